/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "json-file.h"

#include "advice.h"
#include "fs.h"

#define FILE_SIZE_MAX (8U * 1024U * 1024U)

int record_take_format(json_t *record, const char *path, Error **reterr) {
        const json_t *version = json_object_get(record, "format");

        if (!version)
                return 0;
        if (!json_is_integer(version) || json_integer_value(version) < 1)
                return fail(reterr, -EBADMSG, "%s is damaged: its format version is invalid", path);
        if (json_integer_value(version) > RECORD_FORMAT)
                return fail(reterr, -EPROTONOSUPPORT,
                            "%s has format %" JSON_INTEGER_FORMAT ", and dhetcd " DHETCD_VERSION
                            " reads formats up to %d",
                            path, json_integer_value(version), RECORD_FORMAT,
                            advise_text("Install the newer dhetcd that wrote it"));
        (void) json_object_del(record, "format");
        return 0;
}

json_t *record_with_format(const json_t *record) {
        json_t *copy = json_pack("{si}", "format", RECORD_FORMAT);

        if (json_object_update_missing(copy, (json_t *) record) < 0) {
                json_decref(copy);
                return NULL;
        }
        return copy;
}

int json_file_read(const char *path, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *v = NULL;
        _cleanup_free_ char *text = NULL;
        int r = read_file(path, FILE_SIZE_MAX, /* follow= */ false, &text, NULL);

        if (r == -ENOENT)
                return r;
        if (r < 0)
                return fail_to_read(reterr, r, path, FILE_SIZE_MAX);
        v = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        if (!v)
                return fail(reterr, -EBADMSG, "%s is damaged", path);
        r = record_take_format(v, path, reterr);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(v);
        return 0;
}

int json_file_write(const char *path, const json_t *v, Error **reterr) {
        _cleanup_json_ json_t *record = json_is_object(v) ? record_with_format(v) : json_incref((json_t *) v);
        _cleanup_free_ char *text = record ? json_dumps(record, JSON_INDENT(2)) : NULL;
        int r;

        if (!text)
                return -EILSEQ;
        r = write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}
