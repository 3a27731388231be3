/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "field.h"

#include <assert.h>

#include "basic/advice.h"
#include "basic/string-util.h"

#define COMMAND_INDENT 2U

static size_t match_length(const char *text, const char *command) {
        return command && strncmp(text, command, strlen(command)) == 0 ? strlen(command) : 0;
}

/* A command counts as one word. */
static size_t word_length(const FieldLayout *l, const char *text, const char *command) {
        size_t opening = strspn(text, "\"("), n = match_length(text + opening, command);

        STRV_FOREACH (other, l->commands)
                if (match_length(text + opening, *other) > n)
                        n = strlen(*other);
        return opening + n + strcspn(text + opening + n, " ");
}

/* Writes the text from the column `indent` on. Each further line begins with `mark`. */
static void write_words(const FieldLayout *l, size_t indent, const char *mark, const char *text, const char *command) {
        size_t column = indent;

        while (*text) {
                size_t blanks = strspn(text, " "), n = blanks + word_length(l, text + blanks, command);
                size_t needed = text_width(text) - text_width(text + n);

                if (column > indent + strlen(mark) && column + needed > l->width) {
                        fprintf(l->f, "\n%*s%s%.*s", (int) indent, "", mark, (int) (n - blanks), text + blanks);
                        column = indent + strlen(mark) + needed - blanks;
                } else {
                        fprintf(l->f, "%.*s", (int) n, text);
                        column += needed;
                }
                text += n;
        }
}

/* Returns the place of the command if at most a comment follows it. */
static char *find_final(char *text, const char *command) {
        for (char *at = command && *command ? strstr(text, command) : NULL; at; at = strstr(at + 1, command)) {
                const char *rest = at + strlen(command);

                if ((at == text || at[-1] == ' ') && (!*rest || strncmp(rest, " # ", strlen(" # ")) == 0))
                        return at;
        }
        return NULL;
}

static void write_wrapped(const FieldLayout *l, size_t indent, char *text, const char *command) {
        char *final = find_final(text, command);
        const char *comment;

        if (final && final > text)
                final[-1] = '\0';
        if (final != text)
                write_words(l, indent, *text == '|' ? "|   " : "", text, command);
        if (!final)
                return;

        if (final > text) {
                indent += COMMAND_INDENT;
                fprintf(l->f, "\n%*s", (int) indent, "");
        }

        comment = final + strlen(command);
        if (!*comment || indent + text_width(final) <= l->width) {
                fputs(final, l->f);
                return;
        }

        fprintf(l->f, "%s\n%*s", command, (int) indent, "");
        write_words(l, indent, "# ", comment + 1, command);
}

void field_print_text(const FieldLayout *layout, size_t indent, const char *text, const char *command) {
        _cleanup_free_ char *clean = xstrdup(text);

        text_make_printable(clean);

        if (layout->width > 0 && indent > 0)
                write_wrapped(layout, indent, clean, command);
        else
                fputs(clean, layout->f);
        fputc('\n', layout->f);
}

void field_print(void *layout, const char *label, const char *text, const char *command) {
        const FieldLayout *l = layout;
        int indent;

        assert(label);

        indent = fprintf(l->f, "%*s%c ", (int) l->label_width, label, *label ? ':' : ' ');
        field_print_text(l, indent > 0 ? (size_t) indent : 0, text, command);
}

static void print_finding_field(const FieldLayout *layout, const FindingRecord *f, const char *label, const char *text,
                                const char *command) {
        _cleanup_strv_ char **commands = NULL;
        FieldLayout with_commands = *layout;

        hints_list_commands(f->hints, f->n_hints, &commands);
        with_commands.commands = commands;
        field_print(&with_commands, label, text, command);
}

void field_print_evidence(const FieldLayout *layout, const FindingRecord *f) {
        print_finding_field(layout, f, "seen", f->evidence ?: "?", /* command= */ NULL);
}

void field_print_fix(const FieldLayout *layout, const FindingRecord *f) {
        const char *command = f->command;

        assert(command);

        if (streq(f->id, "version-hazard")) /* Its command fixes nothing, and exists for readers of JSON. */
                return;

        FOREACH_ITEM (hint, f, hints) /* the same without its comment */
                if (hint->command && starts_with(f->command, hint->command) &&
                    starts_with(f->command + strlen(hint->command), " # "))
                        command = hint->command;

        if (f->where && layout->width > 0) {
                fprintf(layout->f, "  fix on %s:\n", SHORT(f->where));
                print_finding_field(layout, f, "", f->command, command);
        } else
                print_finding_field(layout, f, f->where ? PURPOSE("  fix on %s", SHORT(f->where)) : "fix", f->command,
                                    command);
}
