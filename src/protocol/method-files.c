/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "method-files.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define SIZE_MAX_OF_FILE (8 * 1024 * 1024)

MethodFiles method_files(const char *job, const char *step, const char *method) {
        return (MethodFiles){
                .request = format("%s/%s/" CALLS_FOLDER "/%s.%s.request", DHETCD_HOST_DIR, job, step, method),
                .result = format("%s/%s/" CALLS_FOLDER "/%s.%s.result", DHETCD_HOST_DIR, job, step, method),
        };
}

void method_files_done(MethodFiles *f) {
        free(f->request);
        free(f->result);
}

DEFINE_RECORD(MethodResult, method_result,
        FIELD(answer),
        FIELD(error, .empty = EMPTY_OMIT),
        FIELD(why),
        FIELD_RECORD(problem, problem));

int method_answer(const json_t *result, json_t **ret, Error **reterr) {
        _cleanup_(method_result_done) MethodResult read = {};
        int r;

        r = method_result_read(result, &read, reterr);
        if (r < 0)
                return r;
        if (read.error < 0 && !read.problem && read.why)
                return fail(reterr, read.error, "%s", read.why);
        if (read.error < 0)
                return fail_with(reterr, read.error, read.problem);

        *ret = json_incref((json_t *) read.answer);
        return 0;
}

int method_write_fd(int fd, const json_t *v, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        int r;

        r = json_encode(v, JSON_COMPACT, &text, reterr);
        if (r < 0)
                return r;

        r = write_all(fd, text, strlen(text));
        return r < 0 ? fail(reterr, r, "a message between processes cannot be written: %s", strerror(-r)) : 0;
}

int method_read_fd(int fd, json_t **ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        struct stat st;

        if (fstat(fd, &st) < 0)
                return -errno;
        if (st.st_size == 0)
                return -ENODATA;
        if (st.st_size > SIZE_MAX_OF_FILE)
                return -E2BIG;
        text = xmalloc((size_t) st.st_size);
        if (pread(fd, text, (size_t) st.st_size, 0) != st.st_size)
                return -EIO;
        *ret = json_loadb(text, (size_t) st.st_size, JSON_REJECT_DUPLICATES, NULL);
        return json_is_object(*ret) ? 0 : fail(reterr, -EBADMSG, "a message between processes is damaged");
}
