/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "word-wrap.h"

#include <stdint.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "table.h"

/* The streams are buffered by lines, so each write begins a line, except after a prompt. A pager gets no spaces. */
static ssize_t write_wrapped(void *cookie, const char *data, size_t size) {
        int fd = (int) (intptr_t) cookie, r;
        size_t width = isatty(fd) ? terminal_width(fd) : 0;
        _cleanup_free_ char *text = width > 0 && !memchr(data, '\0', size) ? xstrndup(data, size) : NULL;
        _cleanup_free_ char *wrapped = text ? text_keep_words(text, width) : NULL;

        r = write_all(fd, wrapped ?: data, wrapped ? strlen(wrapped) : size);
        if (r < 0) {
                errno = -r;
                return 0;
        }
        return (ssize_t) size;
}

static FILE *wrap_stream(FILE *plain, int fd) {
        FILE *f;

        if (!isatty(fd))
                return plain;

        f = check_alloc(fopencookie((void *) (intptr_t) fd, "w", (cookie_io_functions_t){ .write = write_wrapped }));

        (void) fflush(plain);
        (void) setvbuf(f, NULL, _IOLBF, 0);
        return f;
}

void word_wrap_begin(void) {
        stdout = wrap_stream(stdout, STDOUT_FILENO);
        stderr = wrap_stream(stderr, STDERR_FILENO);
}
