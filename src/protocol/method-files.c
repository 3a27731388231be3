/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "method-files.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define TIMEOUT_DEFAULT (180 * USEC_PER_SEC) /* of those that are given none */
#define SIZE_MAX_OF_FILE (8 * 1024 * 1024)

int method_files(const char *job, const char *step, const char *method, MethodFiles *ret) {
        *ret = (MethodFiles){
                .request = format("%s/%s/" CALLS_FOLDER "/%s.%s.request", DHETCD_HOST_DIR, job, step, method),
                .result = format("%s/%s/" CALLS_FOLDER "/%s.%s.result", DHETCD_HOST_DIR, job, step, method),
                .standby = format("%s/%s/" CALLS_FOLDER "/%s.%s.standby", DHETCD_HOST_DIR, job, step, method),
        };
        return ret->request && ret->result && ret->standby ? 0 : -ENOMEM;
}

void method_files_done(MethodFiles *f) {
        free(f->request);
        free(f->result);
        free(f->standby);
}

int method_answer(const json_t *result, json_t **ret, char **reterr) {
        int r = (int) json_get_integer(result, "error", 0);

        if (r < 0)
                return fail(reterr, r, "%s", json_get_string(result, "why") ?: strerror(-r));
        *ret = json_incref(json_object_get(result, "answer"));
        return 0;
}

uint64_t method_timeout(const json_t *request) {
        return (uint64_t) json_get_integer(request, "timeout", (json_int_t) TIMEOUT_DEFAULT);
}

int method_write_fd(int fd, const json_t *v, char **reterr) {
        _cleanup_free_ char *text = v ? json_to_text(v, JSON_COMPACT) : NULL;
        int r = text ? write_all(fd, text, strlen(text)) : -ENOMEM;

        return r < 0 ? fail(reterr, r, "a message between processes cannot be written: %s", strerror(-r)) : 0;
}

int method_read_fd(int fd, json_t **ret, char **reterr) {
        _cleanup_free_ char *text = NULL;
        struct stat st;

        if (fstat(fd, &st) < 0)
                return -errno;
        if (st.st_size == 0)
                return -ENODATA;
        if (st.st_size > SIZE_MAX_OF_FILE)
                return -E2BIG;
        text = malloc((size_t) st.st_size);
        if (!text)
                return -ENOMEM;
        if (pread(fd, text, (size_t) st.st_size, 0) != st.st_size)
                return -EIO;
        *ret = json_loadb(text, (size_t) st.st_size, JSON_REJECT_DUPLICATES, NULL);
        return json_is_object(*ret) ? 0 : fail(reterr, -EBADMSG, "a message between processes is damaged");
}
