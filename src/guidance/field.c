/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "field.h"

#include <ctype.h>

#include "basic/string-util.h"

#define COMMAND_INDENT 2U
#define TAB_WIDTH 8U
#define BLANKS " \t\r\n"

/* An apostrophe within a word opens no quotation, and nor does a mark that is never closed. */
static size_t shell_word_length(const char *word) {
        const char *p = word;

        for (; *p && !strchr(BLANKS, *p); p++) {
                const char *closing = strchr("'\"", *p) ? memchr(p + 1, *p, strcspn(p + 1, "\n")) : NULL;

                if (*p == '\\' && p[1] == ' ')
                        p++;
                else if (closing && (p == word || !isalnum((unsigned char) p[-1])))
                        p = closing;
        }
        return (size_t) (p - word);
}

static size_t match_length(const char *text, const char *command) {
        return command && starts_with(text, command) ? strlen(command) : 0;
}

/* A command counts as one word. */
static size_t word_length(const FieldLayout *l, const char *text, const char *command) {
        size_t opening = strspn(text, "\"("), n = match_length(text + opening, command);

        STRV_FOREACH (other, l->commands)
                if (match_length(text + opening, *other) > n)
                        n = strlen(*other);
        return opening + n + strcspn(text + opening + n, BLANKS);
}

/* Returns the column after `n` bytes of a text. Colours take no room. */
static size_t advance(size_t column, const char *text, size_t n) {
        for (const char *p = text; p < text + n; p++)
                if (*p == '\033')
                        while (p + 1 < text + n && !isalpha((unsigned char) *p))
                                p++;
                else if (*p == '\t')
                        column += TAB_WIDTH - column % TAB_WIDTH;
                else if (*p == '\r' || *p == '\n')
                        column = 0;
                else
                        column += ((unsigned char) *p & 0xC0) != 0x80;
        return column;
}

/* Writes the text from the column `indent` on. Each further line starts with `mark`. If that is NULL, spaces fill a row
 * instead of a newline. Any part of such a text may be a command, so it is divided into words as a shell would. */
static void write_words(const FieldLayout *l, size_t indent, const char *mark, const char *text, const char *command) {
        size_t column = indent;

        while (*text) {
                const char *word = text + strspn(text, BLANKS);
                size_t n = mark ? word_length(l, word, command) : shell_word_length(word);
                size_t start = advance(column, text, (size_t) (word - text)), needed = advance(0, word, n);
                size_t left = l->width - start % l->width;

                if (mark && column > indent + strlen(mark) && start + needed > l->width) {
                        fprintf(l->f, "\n%*s%s", (int) indent, "", mark);
                        start = indent + strlen(mark);
                } else
                        fprintf(l->f, "%.*s", (int) (word - text), text);

                if (!mark && needed > left && needed <= l->width)
                        start += (size_t) fprintf(l->f, "%*s", (int) left, "");

                fprintf(l->f, "%.*s", (int) n, word);
                column = start + needed;
                text = word + n;
        }
}

char *text_keep_words(const char *text, size_t width) {
        MemStream stream;
        const FieldLayout layout = { .f = memstream_open(&stream), .width = width };

        write_words(&layout, /* indent= */ 0, /* mark= */ NULL, text, /* command= */ NULL);
        return memstream_finish(&stream);
}

/* Returns the place of the command if the text ends with it. */
static char *find_final(char *text, const char *command) {
        char *at;

        if (!command || !*command || strlen(command) > strlen(text))
                return NULL;

        at = text + strlen(text) - strlen(command);
        return streq(at, command) && (at == text || at[-1] == ' ') ? at : NULL;
}

/* A command at the end gets a line of its own, and so does a comment that does not fit beside it. */
static void write_wrapped(const FieldLayout *l, size_t indent, char *text, const char *command, const char *comment) {
        char *final = find_final(text, command);

        if (final && final > text) {
                final[-1] = '\0';
                write_words(l, indent, *text == '|' ? "|   " : "", text, command);
                indent += COMMAND_INDENT;
                fprintf(l->f, "\n%*s", (int) indent, "");
        }
        if (final)
                fputs(final, l->f);
        else
                write_words(l, indent, *text == '|' ? "|   " : "", text, command);

        if (!*comment || (final && indent + text_width(final) + text_width(comment) <= l->width)) {
                fputs(comment, l->f);
                return;
        }

        fprintf(l->f, "\n%*s", (int) indent, "");
        write_words(l, indent, "# ", comment + 1, command);
}

void field_print_text(const FieldLayout *layout, size_t indent, const char *text, const char *command,
                      const char *comment) {
        _cleanup_free_ char *clean = xstrdup(text);
        _cleanup_free_ char *tail = comment ? format(SHELL_COMMENT "%s", comment) : xstrdup("");

        text_make_printable(clean);
        text_make_printable(tail);

        if (layout->width > 0 && indent > 0)
                write_wrapped(layout, indent, clean, command, tail);
        else
                fprintf(layout->f, "%s%s", clean, tail);
        fputc('\n', layout->f);
}

void field_print_hint(const FieldLayout *layout, size_t indent, const char *lead, const Hint *hint) {
        _cleanup_free_ char *text = hint_to_string(&(Hint){ hint->text, hint->command, hint->host });
        _cleanup_free_ char *line = format("%s%s", lead, text);

        field_print_text(layout, indent, line, hint->command, hint->command ? hint->comment : NULL);
}

size_t field_print_label(const FieldLayout *layout, const char *label) {
        int indent = fprintf(layout->f, "%*s%c ", (int) layout->label_width, label, *label ? ':' : ' ');

        return indent > 0 ? (size_t) indent : 0;
}

void field_print(void *layout, const char *label, const char *text, const char *command) {
        field_print_text(layout, field_print_label(layout, label), text, command, /* comment= */ NULL);
}
