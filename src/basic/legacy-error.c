/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "legacy-error.h"

#include <assert.h>

#include "string-util.h"

#define TEXT_SIZE_MAX (64U * 1024U)
#define SEPARATOR_SIZE 2U /* ". " or "; " */

typedef struct Clause {
        const char *start, *end;
        const NextCommand *command; /* the last one in the clause, or NULL */
        const char *command_at;
} Clause;

static bool begins_with(const char *s, const char *prefix) {
        return strncmp(s, prefix, strlen(prefix)) == 0;
}

static bool follows_its_host(const Error *error, const NextCommand *next, const char *at) {
        size_t n = strlen(next->host ?: "") + strlen(": ");

        return next->host && (size_t) (at - error->text) >= n && begins_with(at - n, next->host);
}

/* Returns the longest advised command that begins here. Of equal ones, the host that the text names decides. */
static const NextCommand *command_at(const Error *error, const char *at) {
        const NextCommand *best = NULL;
        size_t before = (size_t) (at - error->text), longest = 0;

        if (before < 2 || !(at[-1] == '"' || (at[-1] == ' ' && strchr(":,", at[-2]))))
                return NULL;

        FOREACH_ITEM (next, &error->next, items) {
                size_t n = strlen(next->command);

                if (n == 0 || !begins_with(at, next->command) || !strchr(" \".,;)", at[n]))
                        continue;
                if (n > longest || (n == longest && follows_its_host(error, next, at))) {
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
                        clause.command_at = at + quoted;
                        at += strlen(command->command) + (quoted ? 2 : 0);
                        continue;
                }
                at = (closing ?: at) + 1;
        }

        clause.end = at;
        return clause;
}

/* Returns the clause, with the host if only the data has it. The advice 'see "COMMAND"' becomes 'see: COMMAND'. */
static char *write_advice(const Clause *clause, const char *host, Pool **pool) {
        const char *at = clause->command_at, *command = clause->command->command;
        const char *where = host ? pool_format(pool, " (on %s)", host) : "";
        const char *end = at + strlen(command);

        if (!where)
                return NULL;
        if (at - clause->start > 2 && at[-2] == ':')
                return pool_format(pool, "%.*s%s%.*s", (int) (at - 2 - clause->start), clause->start, where,
                                   (int) (clause->end - at + 2), at - 2);
        if (at - clause->start > 2 && at[-1] == '"' && end + 1 == clause->end)
                return pool_format(pool, "%.*s%s: %s", (int) (at - 2 - clause->start), clause->start, where, command);
        return pool_format(pool, "%.*s%s", (int) (clause->end - clause->start), clause->start, where);
}

/* A host does not name itself in its own advice, so such a clause stands for each host that has given the advice. */
static int add_advice(const Error *error, const Clause *clause, Pool **pool, NextCommands *all) {
        bool named = follows_its_host(error, clause->command, clause->command_at);

        FOREACH_ITEM (item, &error->next, items) {
                NextCommand next = *item;
                int r;

                if (named ? item != clause->command : !streq(item->command, clause->command->command))
                        continue;

                next.text = write_advice(clause, named ? NULL : item->host, pool);
                if (!next.text)
                        return -ENOMEM;

                /* Of two clauses with one command, the longer has the condition or the reason. */
                FOREACH_ITEM (known, all, items)
                        if (streq(known->command, next.command) && streq(known->host, next.host) &&
                            strlen(known->text) < strlen(next.text))
                                known->text = next.text;

                r = next_commands_add(all, pool, next);
                if (r < 0)
                        return r;
        }
        return 0;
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

static int set_reasons(Error *error, Pool **pool, char *const *causes) {
        if (!causes)
                return -ENOMEM;

        error->reasons = pool_calloc(pool, strv_length(causes), sizeof(Reason));
        if (!error->reasons)
                return -ENOMEM;

        error->n_reasons = 0;
        STRV_FOREACH (cause, causes)
                error->reasons[error->n_reasons++] = (Reason){ *cause, error->host };
        return 0;
}

static int set_hints(Error *error, Pool **pool, NextCommands *clauses) {
        /* A command inside a cause, or inside the clause of another command, has no text of its own. It still needs a
         * hint, so that it stays in `next` when the error is wrapped. */
        FOREACH_ITEM (item, &error->next, items) {
                int r = next_commands_add(clauses, pool, (NextCommand){ item->command, item->host, "" });
                if (r < 0)
                        return r;
        }

        error->hints = pool_calloc(pool, clauses->n_items, sizeof(Hint));
        if (!error->hints)
                return -ENOMEM;

        FOREACH_ITEM (clause, clauses, items)
                error->hints[error->n_hints++] = (Hint){
                        .text = clause->text, .command = clause->command, .host = clause->host, .verbatim = true
                };
        return 0;
}

/* No release wrote more than this, and the time to divide a text grows with the product of these sizes. */
static bool is_plausible(const Error *error) {
        return strlen(error->text) <= TEXT_SIZE_MAX && error->next.n_items <= NEXT_COMMANDS_MAX &&
               strv_length(error->joined) < REASONS_MAX;
}

int legacy_error_split(Error *error, Pool **pool) {
        _cleanup_strv_ char **causes = NULL;
        _cleanup_free_ char *cause = NULL;
        NextCommands next = {};
        int r;

        assert(error);

        error->n_hints = 0;
        if (!is_plausible(error))
                return set_reasons(error, pool, (char *[]){ (char *) error->text, NULL });

        cause = calloc(1, strlen(error->text) + 1);
        if (!cause)
                return -ENOMEM;

        for (const char *at = error->text;;) {
                const Clause clause = read_clause(error, at);

                /* The first clause of a finding is its cause, even if it has a command. */
                if (clause.command && *cause) {
                        r = add_advice(error, &clause, pool, &next);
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

        r = set_reasons(error, pool, pool_take_strv(pool, TAKE_PTR(causes)));
        if (r < 0)
                return r;

        return set_hints(error, pool, &next);
}
