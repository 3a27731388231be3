/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "env-file.h"

#define BLANKS " \t"
#define BREAKS "\r\n"

void env_line_done(EnvLine *line) {
        free(line->name);
        free(line->value);
        *line = (EnvLine){};
}

static void cut_at_trailing_blanks(char *start, char *end) {
        while (end > start && strchr(BLANKS BREAKS, end[-1]))
                end--;
        *end = '\0';
}

/* Copies a value without its quotes and escapes, and returns its end; NULL if a quote is not closed. Quotes count only
 * before the first character that is outside of quotes. */
static const char *copy_value(const char *from, char *value) {
        char *end = value;

        for (from += strspn(from, BLANKS); *from == '"' || *from == '\''; from += strspn(from, BLANKS)) {
                char quote = *from++;

                for (; *from && *from != quote; *end++ = *from++)
                        from += quote == '"' && *from == '\\' && from[1];
                if (!*from++)
                        return NULL;
        }

        for (; *from && !strchr(BREAKS, *from); *end++ = *from++)
                from += *from == '\\' && from[1];
        cut_at_trailing_blanks(value, end);
        return from;
}

bool env_file_next(const char *text, EnvLine *line) {
        const char *at = line->end ?: text;
        size_t n;

        env_line_done(line);

        at += strspn(at, BLANKS BREAKS);
        while (*at == '#' || *at == ';') {
                at += strcspn(at, BREAKS);
                at += strspn(at, BLANKS BREAKS);
        }
        if (*at == '\0')
                return false;

        n = strcspn(at, "=" BREAKS);
        *line = (EnvLine){ .start = at, .end = at + n, .name = xstrndup(at, n) };
        cut_at_trailing_blanks(line->name, line->name + n);
        if (at[n] != '=')
                return true;

        line->value = xmalloc(strlen(at));
        line->end = copy_value(at + n + 1, line->value);
        if (!line->end) {
                free(TAKE_PTR(line->value));
                line->end = at + strlen(at);
                line->open_quote = true;
        }
        return true;
}

char *env_file_get(const char *text, const char *name) {
        char *value = NULL;

        for (EnvLine line = {}; env_file_next(text, &line);)
                if (line.value && streq(line.name, name)) {
                        free(value);
                        value = TAKE_PTR(line.value);
                }
        return value;
}
