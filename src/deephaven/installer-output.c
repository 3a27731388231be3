/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-output.h"

#include "basic/string-util.h"

/* The bytes of an escape sequence from ESC on: "\033[0;31m", "\033]0;title\007", "\033(B", or ESC alone. */
static size_t escape_size(const char *p, const char *end) {
        const char *start = p++;

        if (p < end && *p == '[') {
                for (p++; p < end && !(*p >= '@' && *p <= '~');)
                        p++;
                return (size_t) (p - start) + (p < end);
        }
        if (p < end && *p == ']') {
                while (p < end && *p != '\a')
                        p++;
                return (size_t) (p - start) + (p < end);
        }
        return end - p >= 2 && *p == '(' ? 3 : 1;
}

char *installer_line_clean(const char *text, size_t size) {
        char *line = xmalloc((size < INSTALLER_LINE_SIZE_MAX ? size : INSTALLER_LINE_SIZE_MAX) + 1), *out = line;

        for (const char *p = text, *end = text + size; p < end && out < line + INSTALLER_LINE_SIZE_MAX;) {
                if (*p == '\033') {
                        p += escape_size(p, end);
                        continue;
                }
                /* A progress bar that overwrites itself: its last picture. */
                if (*p == '\r' && p + 1 < end)
                        out = line;
                else if (*p != '\r')
                        *out++ = *p == '\0' ? ' ' : *p;
                p++;
        }
        *out = '\0';
        text_make_printable(line);
        return line;
}
