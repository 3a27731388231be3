/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "advice.h"

#include <assert.h>

#include "error-draft.h"
#include "service-account.h"
#include "string-util.h"

#define SHOWN_LINES 3U
#define APOSTROPHE "'\\''" /* between single quotes */
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/:-=,+@[]"

/* An Advice is an Error without a cause. */

Advice *advise_hint(const Hint *hint) {
        ErrorDraft draft = {};

        draft_add_hint(&draft, hint);
        return (Advice *) draft_finish(&draft);
}

Advice *advise_text(const char *fmt, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);

        return advise_hint(&(Hint){ .text = text });
}

/* Returns whether the word is a result of shell_quote(). */
static bool is_quoted(const char *word) {
        if (*word++ != '\'')
                return false;
        while ((word = strchr(word, '\'')) && starts_with(word, APOSTROPHE))
                word += strlen(APOSTROPHE);
        return streq(word, "'");
}

static void put_word(FILE *f, const char *word, bool in_quotes) {
        bool needs_quotes = !in_quotes && word[strspn(word, PLAIN_CHARACTERS)] != '\0';

        if (!in_quotes && is_quoted(word)) {
                fputs(word, f);
                return;
        }

        fputs(needs_quotes ? "'" : "", f);
        for (; *word; word++)
                if (*word == '\'')
                        fputs(APOSTROPHE, f);
                else
                        fputc(*word, f);
        fputs(needs_quotes ? "'" : "", f);
}

/* Prints the next argument as printf() does. */
_printf_(2, 0) static void put_other(FILE *f, const char *conversion, va_list *ap) {
        va_list copy;

        va_copy(copy, *ap);
        (void) vfprintf(f, conversion, copy);
        va_end(copy);

        if (strchr(conversion, '*'))
                (void) va_arg(*ap, int);
        if (strchr(conversion, 's'))
                (void) va_arg(*ap, const char *);
        else if (strpbrk(conversion, "lz"))
                (void) va_arg(*ap, uint64_t);
        else
                (void) va_arg(*ap, int);
}

_printf_(1, 0) static char *format_command(const char *fmt, va_list *ap) {
        bool in_quotes = false;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        for (size_t n; *fmt; fmt += n) {
                _cleanup_free_ char *part = NULL;

                n = *fmt == '%' ? strcspn(fmt + 1, "%scdioux") + 2 : 1;
                part = xstrndup(fmt, n);
                in_quotes ^= *part == '\'';

                if (n == 1 || streq(part, "%%"))
                        fputc(*part, f);
                else if (streq(part, "%s"))
                        put_word(f, va_arg(*ap, const char *) ?: "", in_quotes);
                else
                        put_other(f, part, ap);
        }
        return memstream_finish(&stream);
}

Advice *advise_on(const char *host, const char *purpose, const char *command, ...) {
        _cleanup_free_ char *line = NULL;
        va_list ap;

        va_start(ap, command);
        line = format_command(streq(command, "%s") ? SHELL_TEXT : command, &ap);
        va_end(ap);

        return advise_hint(&(Hint){ .text = purpose, .command = line, .host = host });
}

Advice *advice_join(Advice *first, Advice *second) {
        return (Advice *) error_new("", first, second);
}

Advice *advice_of(const Error *error) {
        ErrorDraft draft = {};

        if (!error)
                return NULL;

        draft_add_details(&draft, error);
        return (Advice *) draft_finish(&draft);
}

Phrase *quote_lines(const char *host, const char *source, char *const *lines, const char *shown) {
        Quotation q = { .source = source, .host = host, .lines = lines };
        _cleanup_free_ char *line = NULL, *words = NULL;

        assert(source);
        assert(strv_length(lines) > 0);

        line = text_limit(shown ?: lines[strv_length(lines) - 1], QUOTED_LINE_SIZE, /* printable= */ true);

        words = format("\"%s\"", line);
        return as_phrase(error_copy(&(Error){ .text = words, .evidence = &q, .n_evidence = 1 }));
}

Phrase *quote(const char *host, const char *source, const char *line) {
        assert(line);

        return quote_lines(host, source, (char *[]){ (char *) line, NULL }, /* shown= */ NULL);
}

char **output_last_lines(const char *output) {
        _cleanup_free_ char *copy = xstrdup(output);
        _cleanup_strv_ char **lines = NULL;
        char *rest = NULL;

        for (char *line = strtok_r(copy, "\r\n", &rest); line; line = strtok_r(NULL, "\r\n", &rest)) {
                text_make_printable(line);
                strv_append(&lines, line);
                if (strv_length(lines) <= QUOTED_LINES_MAX)
                        continue;

                free(lines[0]);
                memmove(lines, lines + 1, (QUOTED_LINES_MAX + 1) * sizeof(char *));
        }
        return TAKE_PTR(lines);
}

Phrase *quote_output(const char *source, const char *output) {
        _cleanup_strv_ char **lines = output_last_lines(output);
        _cleanup_free_ char *shown = NULL;
        size_t n = strv_length(lines);

        if (n == 0)
                return plain_phrase("it printed nothing");

        shown = strv_join(lines + (n > SHOWN_LINES ? n - SHOWN_LINES : 0), " ");
        return quote_lines(/* host= */ NULL, source, lines, shown);
}

const char *purpose_format(char ret[static PURPOSE_SIZE], const char *fmt, ...) {
        va_list ap;

        va_start(ap, fmt);
        (void) vsnprintf(ret, PURPOSE_SIZE, fmt, ap);
        va_end(ap);
        return ret;
}

const char *shell_word(const char *s, const char *otherwise) {
        return s && *s && *s != '-' && s[strspn(s, PLAIN_CHARACTERS)] == '\0' ? s : otherwise;
}

const char *shell_quote(char ret[static SHELL_QUOTED_SIZE], const char *path) {
        char *end = stpcpy(ret, "'");

        assert(path);

        for (const char *c = path; *c; c++) {
                if ((size_t) (end - ret) + sizeof(APOSTROPHE) >= SHELL_QUOTED_SIZE)
                        return "PATH";
                if (*c == '\'')
                        end = stpcpy(end, APOSTROPHE);
                else
                        *end++ = *c;
        }
        memcpy(end, "'", sizeof("'"));
        return ret;
}

const char *shell_user(char ret[static SHELL_QUOTED_SIZE], const char *name, const char *otherwise) {
        if (!user_name_is_valid(name))
                return otherwise;
        return shell_word(name, NULL) ?: shell_quote(ret, name);
}

const char *shell_path(char ret[static SHELL_QUOTED_SIZE], const char *path, const char *otherwise) {
        if (!path || *path != '/')
                return otherwise;
        return shell_word(path, NULL) ?: shell_quote(ret, path);
}
