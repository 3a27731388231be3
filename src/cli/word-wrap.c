/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "word-wrap.h"

#include <ctype.h>
#include <stdint.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "table.h"

#define TAB_WIDTH 8U

/* An apostrophe within a word opens no quotation, and nor does a mark that is never closed. */
static const char *end_of_word(const char *word) {
        const char *p = word;

        for (; *p && !strchr(" \t\r\n", *p); p++) {
                const char *closing = strchr("'\"", *p) ? memchr(p + 1, *p, strcspn(p + 1, "\n")) : NULL;

                if (*p == '\\' && p[1] == ' ')
                        p++;
                else if (closing && (p == word || !isalnum((unsigned char) p[-1])))
                        p = closing;
        }
        return p;
}

/* Colours take no room. */
static size_t word_width(const char *word, const char *end) {
        size_t n = 0;

        for (const char *p = word; p < end; p++) {
                if (*p != '\033') {
                        n += ((unsigned char) *p & 0xC0) != 0x80;
                        continue;
                }
                while (p + 1 < end && !isalpha((unsigned char) *p))
                        p++;
        }
        return n;
}

static size_t column_after(size_t column, char blank) {
        if (blank == '\t')
                return column + TAB_WIDTH - column % TAB_WIDTH;
        return blank == ' ' ? column + 1 : 0;
}

char *text_keep_words(const char *text, size_t width) {
        size_t column = 0;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        while (*text) {
                const char *end = end_of_word(text);
                size_t needed = word_width(text, end), left = width - column % width;

                if (end == text) {
                        column = column_after(column, *text);
                        fputc(*text++, f);
                        continue;
                }

                if (needed > left && needed <= width)
                        column += (size_t) fprintf(f, "%*s", (int) left, "");
                (void) fwrite(text, 1, (size_t) (end - text), f);
                column += needed;
                text = end;
        }

        return memstream_finish(&stream);
}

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
