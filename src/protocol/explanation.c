/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "explanation.h"

#include <assert.h>

#include "basic/string-util.h"

#define SEPARATOR_SIZE 2U /* ". " or "; " */

typedef struct Clause {
        const char *start, *end;
        const NextCommand *command; /* the last one in the clause, or NULL */
        size_t n_commands;
} Clause;

static bool begins_with(const char *s, const char *prefix) {
        return strncmp(s, prefix, strlen(prefix)) == 0;
}

/* Returns the longest advised command that begins here. Of equal ones, the host that the text names decides. */
static const NextCommand *command_at(const Error *error, const char *at) {
        const NextCommand *best = NULL;
        size_t before = (size_t) (at - error->text), longest = 0;

        if (before < 2 || !(at[-1] == '"' || (at[-1] == ' ' && strchr(":,", at[-2]))))
                return NULL;

        FOREACH_ITEM (next, &error->next, items) {
                size_t n = strlen(next->command), host = strlen(next->host ?: "") + strlen(": ");
                bool names_host = next->host && before >= host && begins_with(at - host, next->host);

                if (n == 0 || !begins_with(at, next->command) || !strchr(" \".,;)", at[n]))
                        continue;
                if (n > longest || (n == longest && names_host)) {
                        best = next;
                        longest = n;
                }
        }
        return best;
}

static bool begins_finding(const Error *error, const char *at) {
        STRV_FOREACH (words, error->joined)
                if (at >= error->text + SEPARATOR_SIZE && at[-2] == ';' && begins_with(at, *words))
                        return true;
        return false;
}

/* No clause ends within a command, a quotation or parentheses. */
static Clause read_clause(const Error *error, const char *start) {
        Clause clause = { .start = start };
        const char *at = start;

        while (*at && !begins_with(at, ". ") && !begins_with(at, "; ")) {
                bool quoted = *at == '"';
                const NextCommand *command = command_at(error, at + quoted);
                const char *closing = strchr("\"(", *at) ? strchr(at + 1, quoted ? '"' : ')') : NULL;

                if (command && (!quoted || at[1 + strlen(command->command)] == '"')) {
                        clause.command = command;
                        clause.n_commands++;
                        at += strlen(command->command) + (quoted ? 2 : 0);
                        continue;
                }
                at = (closing ?: at) + 1;
        }

        clause.end = at;
        return clause;
}

/* The advice 'see "COMMAND"' becomes 'see: COMMAND', so that nearly every clause ends with its command. */
static int add_advice(const Clause *clause, Pool **pool, NextCommands *all) {
        NextCommand next = *clause->command;
        int length = (int) (clause->end - clause->start);
        int words = length - (int) (strlen(next.command) + strlen(" \"\""));

        if (clause->n_commands == 1 && words > 0 && begins_with(clause->start + words, " \"") &&
            begins_with(clause->start + words + 2, next.command))
                next.text = pool_format(pool, "%.*s: %s", words, clause->start, next.command);
        else
                next.text = pool_format(pool, "%.*s", length, clause->start);
        if (!next.text)
                return -ENOMEM;

        return next_commands_add(all, pool, next);
}

/* A sentence that was cut or reworded may lack some of its commands. */
static int add_unmentioned(const Error *error, Pool **pool, NextCommands *all) {
        FOREACH_ITEM (item, &error->next, items) {
                NextCommand next = *item;
                int r;

                if (strstr(error->text, next.command))
                        continue;

                next.text = pool_format(pool, "%s%s%s: %s", next.text && *next.text ? next.text : "run",
                                        next.host ? " on " : "", next.host ?: "", next.command);
                if (!next.text)
                        return -ENOMEM;

                r = next_commands_add(all, pool, next);
                if (r < 0)
                        return r;
        }
        return 0;
}

int error_explain(const Error *error, Pool **pool, Explanation *ret) {
        _cleanup_strv_ char **causes = NULL;
        _cleanup_free_ char *cause = NULL;
        NextCommands next = {};
        int r;

        assert(error);

        cause = calloc(1, strlen(error->text) + 1);
        if (!cause)
                return -ENOMEM;

        for (const char *at = error->text;;) {
                const Clause clause = read_clause(error, at);

                /* The first clause of a finding is its cause, even if it has a command. */
                if (clause.command && *cause) {
                        r = add_advice(&clause, pool, &next);
                        if (r < 0)
                                return r;
                } else {
                        at -= *cause ? SEPARATOR_SIZE : 0;
                        strncat(cause, at, (size_t) (clause.end - at));
                }

                at = clause.end + (*clause.end ? SEPARATOR_SIZE : 0);
                if (*at && !begins_finding(error, at))
                        continue;

                r = strv_append_once(&causes, cause);
                if (r < 0)
                        return r;
                if (!*at)
                        break;
                *cause = '\0';
        }

        r = add_unmentioned(error, pool, &next);
        if (r < 0)
                return r;

        *ret = (Explanation){ .causes = pool_take_strv(pool, TAKE_PTR(causes)), .next = next };
        return ret->causes ? 0 : -ENOMEM;
}

const char *error_cause(const Error *error, Pool **pool) {
        Explanation e;

        if (error_explain(error, pool, &e) < 0)
                return error->text;
        if (!e.causes[1])
                return e.causes[0];

        return pool_format(pool, "%s (and %zu more)", e.causes[0], strv_length(e.causes) - 1) ?: error->text;
}
