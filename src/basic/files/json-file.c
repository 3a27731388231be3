/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-file.h"

#include "basic/error.h"
#include "fs.h"

#define FILE_SIZE_MAX (8U * 1024U * 1024U)

int json_file_read(const char *path, json_t **ret, char **reterr) {
        _cleanup_free_ char *text = NULL;
        int r = path ? read_file(path, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) : -ENOMEM;

        if (r == -ENOENT || r == -ENOMEM)
                return r;
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", path, strerror(-r));
        *ret = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        return *ret ? 0 : fail(reterr, -EBADMSG, "%s is damaged", path);
}

int json_file_write(const char *path, const json_t *v, char **reterr) {
        _cleanup_free_ char *text = v ? json_to_text(v, JSON_INDENT(2)) : NULL;
        int r;

        if (!path || !text)
                return -ENOMEM;
        r = write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}
