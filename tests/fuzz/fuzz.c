/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "fuzz.h"

#include <fcntl.h>
#include <jansson.h>
#include <limits.h>

#include "basic/fs.h"

/* Freed memory is kept from use for a while; of the default, 256 MB, each page would have to be got anew. */
const char *__asan_default_options(void);
const char *__asan_default_options(void) {
        return "quarantine_size_mb=8";
}

/* Jansson's random hash seed would change the order in which memory is freed, and so make every run different. */
int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerInitialize(int *argc, char ***argv) {
        json_object_seed(1);
        return 0;
}

const char *fuzz_dir(void) {
        static char dir[PATH_MAX];

        if (dir[0] == '\0') {
                (void) snprintf(dir, sizeof(dir), "%s/dhetcd-fuzz-XXXXXX", getenv("TMPDIR") ?: "/tmp");
                MUST(mkdtemp(dir));
        }
        return dir;
}

const char *fuzz_file(const char *name, const void *data, size_t size) {
        static char path[PATH_MAX];
        _cleanup_close_ int fd = -EBADF;

        MUST(snprintf(path, sizeof(path), "%s/%s", fuzz_dir(), name) < (int) sizeof(path));
        fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
        MUST(fd >= 0 && write_all(fd, data, size) >= 0);
        return path;
}

const char *fuzz_parameter(const uint8_t **data, size_t *size, const char *otherwise) {
        const char *parameter = (const char *) *data;
        const uint8_t *end = *size > 0 ? memchr(*data, '\0', *size) : NULL;

        if (!end || memchr(parameter, '\n', (size_t) (end - *data)))
                return otherwise;
        *size -= (size_t) (end - *data) + 1;
        *data = end + 1;
        return parameter;
}

bool fuzz_is_printable(const char *text) {
        json_t *as_json = json_string(text); /* NULL where it is no UTF-8 */
        bool good = as_json;

        json_decref(as_json);
        for (; *text; text++)
                good = good && (unsigned char) *text >= ' ' && *text != 0x7f;
        return good;
}
