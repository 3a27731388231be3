/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "error.h"

#include <assert.h>
#include <stdarg.h>

#include "pool.h"
#include "string-util.h"

#define COMMAND_SIZE 4096U
#define OPENING_SIZE 40U /* of a joined sentence, and then the rest of a word */

/* ---- building an error ---- */

/* The data of an error that is being built. The strings are cut to their limits, and lie in the pool. */
typedef struct Draft {
        Pool *pool;
        size_t size; /* of all strings */
        bool out_of_memory;
        const char *host;
        bool several_hosts;
        Quotation evidence[QUOTATIONS_MAX];
        char *lines[QUOTATIONS_MAX][QUOTED_LINES_MAX + 1];
        size_t n_evidence;
        NextCommand next[NEXT_COMMANDS_MAX];
        size_t n_next;
        char *joined[JOINED_MAX + 1];
        size_t n_joined;
} Draft;

static char *copy_line(Draft *d, const char *line, size_t max) {
        char *copy;

        if (!line)
                return NULL;

        copy = pool_take(&d->pool, text_limit(line, max, /* printable= */ true));
        if (!copy) {
                d->out_of_memory = true;
                return NULL;
        }

        d->size += strlen(copy) + 1;
        return copy;
}

static void add_command(Draft *d, const NextCommand *command) {
        NextCommand copy;

        /* Half a command must never be run. */
        if (d->n_next == NEXT_COMMANDS_MAX || strlen(command->command) > COMMAND_SIZE)
                return;

        copy.command = copy_line(d, command->command, COMMAND_SIZE);
        copy.host = copy_line(d, command->host, HOST_MAX);
        copy.text = copy_line(d, command->text ?: "", PURPOSE_SIZE);

        for (size_t i = 0; i < d->n_next; i++)
                if (streq(d->next[i].command, copy.command) && streq(d->next[i].host, copy.host))
                        return;
        d->next[d->n_next++] = copy;
}

static bool same_quotation(const Quotation *a, const Quotation *b) {
        for (size_t i = 0; a->lines[i] || b->lines[i]; i++)
                if (!streq(a->lines[i], b->lines[i]))
                        return false;
        return streq(a->source, b->source) && streq(a->host, b->host);
}

static void add_quotation(Draft *d, const Quotation *q, const char *host) {
        size_t n = strv_length(q->lines), first = n > QUOTED_LINES_MAX ? n - QUOTED_LINES_MAX : 0;
        Quotation copy = { .restricted = q->restricted };
        char **lines;

        if (n == 0 || d->n_evidence == QUOTATIONS_MAX)
                return;

        copy.source = copy_line(d, q->source, QUOTED_LINE_SIZE);
        copy.host = copy_line(d, q->host ?: host, HOST_MAX);
        copy.lines = lines = d->lines[d->n_evidence];
        for (size_t i = first; i < n; i++)
                lines[i - first] = copy_line(d, q->lines[i], QUOTED_LINE_SIZE);
        lines[n - first] = NULL;

        for (size_t i = 0; i < d->n_evidence; i++)
                if (same_quotation(d->evidence + i, &copy))
                        return;
        d->evidence[d->n_evidence++] = copy;
}

static void add_data(Draft *d, const Error *from) {
        if (from->several_hosts || (from->host && d->host && !streq(from->host, d->host)))
                d->several_hosts = true;
        if (!d->host)
                d->host = copy_line(d, from->host, HOST_MAX);

        for (size_t i = 0; i < from->n_evidence; i++)
                add_quotation(d, from->evidence + i, from->host);
        for (size_t i = 0; i < from->next.n_items; i++)
                add_command(d, from->next.items + i);
        STRV_FOREACH (words, from->joined)
                if (d->n_joined < JOINED_MAX && !strv_contains(d->joined, *words))
                        d->joined[d->n_joined++] = copy_line(d, *words, QUOTED_LINE_SIZE);
}

static char *put_string(char **end, const char *s) {
        char *copy = *end;

        if (!s)
                return NULL;
        *end = stpcpy(copy, s) + 1;
        return copy;
}

/* Lays the error out in one allocation: the struct, its arrays, then all strings. */
static Error *pack(const Draft *d, const char *text) {
        size_t arrays = d->n_evidence * (sizeof(Quotation) + sizeof(d->lines[0])) + d->n_next * sizeof(NextCommand);
        char **lines, *end;
        Error *e;

        arrays += (d->n_joined + 1) * sizeof(char *);
        e = calloc(1, sizeof(Error) + arrays + d->size + strlen(text) + 1);
        if (!e)
                return NULL;

        e->evidence = (Quotation *) (e + 1);
        e->next.items = (NextCommand *) (e->evidence + d->n_evidence);
        lines = (char **) (e->next.items + d->n_next);
        end = (char *) (e + 1) + arrays;

        e->text = put_string(&end, text);
        e->several_hosts = d->several_hosts;
        e->host = d->several_hosts ? NULL : put_string(&end, d->host);

        for (const Quotation *q = d->evidence; q < d->evidence + d->n_evidence; q++) {
                Quotation *copy = e->evidence + e->n_evidence++;

                *copy = (Quotation){ .lines = lines, .restricted = q->restricted };
                copy->source = put_string(&end, q->source);
                copy->host = put_string(&end, q->host);
                STRV_FOREACH (line, q->lines)
                        *lines++ = put_string(&end, *line);
                lines++;
        }
        for (const NextCommand *next = d->next; next < d->next + d->n_next; next++) {
                NextCommand *copy = e->next.items + e->next.n_items++;

                copy->command = put_string(&end, next->command);
                copy->host = put_string(&end, next->host);
                copy->text = put_string(&end, next->text);
        }

        e->joined = d->n_joined > 0 ? lines : NULL;
        for (size_t i = 0; i < d->n_joined; i++)
                lines[i] = put_string(&end, d->joined[i]);
        return e;
}

/* Returns an error with the sentence, and with the data of `n` errors, of which any may be NULL. */
static Error *combine(const char *text, const Error *const *errors, size_t n) {
        Error *result = NULL;
        Draft d = {};

        for (size_t i = 0; i < n; i++)
                if (errors[i])
                        add_data(&d, errors[i]);

        if (text && !d.out_of_memory)
                result = pack(&d, text);
        pool_free(d.pool);
        return result;
}

Error *error_reword(const Error *error, const char *text) {
        return error ? combine(text, &error, 1) : NULL;
}

Error *error_copy(const Error *error) {
        return error ? combine(error->text, &error, 1) : NULL;
}

/* The error stays as it is if memory runs out. */
static void amend(Error **error, const Error *data) {
        Error *amended = combine((*error)->text, (const Error *[]){ *error, data }, 2);

        if (!amended)
                return;
        free(*error);
        *error = amended;
}

void error_locate(Error **error, const char *host) {
        if (error && *error && !(*error)->host)
                amend(error, &(Error){ .host = host });
}

void error_attach(Error **error, const Quotation *evidence) {
        assert(evidence->source);

        if (error && *error)
                amend(error, &(Error){ .evidence = (Quotation *) evidence, .n_evidence = 1 });
}

/* ---- formatting ---- */

const char *error_part(ErrorPart *slot, uintptr_t error, bool owned) {
        *slot = (ErrorPart){ .error = (const Error *) error, .owned = owned };
        return slot->error ? slot->error->text : "";
}

_printf_(2, 0) static Error *format_parts(ErrorPart parts[static PARTS_MAX], const char *fmt, va_list ap) {
        _cleanup_free_ char *text = format_args(fmt, ap);
        const Error *errors[PARTS_MAX];
        Error *result;

        for (size_t i = 0; i < PARTS_MAX; i++)
                errors[i] = parts[PARTS_MAX - 1 - i].error;
        result = combine(text, errors, PARTS_MAX);

        for (size_t i = 0; i < PARTS_MAX; i++)
                if (parts[i].owned)
                        free((Error *) parts[i].error);
        return result;
}

Error *error_format(ErrorPart parts[static PARTS_MAX], const char *format, ...) {
        Error *result;
        va_list ap;

        va_start(ap, format);
        result = format_parts(parts, format, ap);
        va_end(ap);
        return result;
}

/* ---- failing ---- */

static int fail_closed(int r) {
        if (r < 0)
                return r;
        return -ENOTRECOVERABLE;
}

int fail_format(ErrorPart parts[static PARTS_MAX], Error **reterr, int r, const char *format, ...) {
        _cleanup_free_ Error *error = NULL;
        va_list ap;

        va_start(ap, format);
        error = format_parts(parts, format, ap);
        va_end(ap);

        if (reterr) {
                free(*reterr);
                *reterr = TAKE_PTR(error);
        }
        return fail_closed(r);
}

int fail_with(Error **reterr, int r, const Error *why) {
        return fail(reterr, r, "%s", CAUSE(why, r));
}

int fail_prefix(Error **reterr, int r, const char *format, ...) {
        _cleanup_free_ char *context = NULL;
        va_list ap;

        r = fail_closed(r);
        if (!reterr)
                return r;

        va_start(ap, format);
        context = format_args(format, ap);
        va_end(ap);

        return fail(reterr, r, "%s: %s", context ?: "failed", CAUSE(*reterr, r));
}

int fail_to_read(Error **reterr, int r, const char *path, size_t max) {
        static const char *const units[] = { "bytes", "KiB", "MiB" };
        size_t unit = 0;

        if (r == -EBADFD)
                return fail(reterr, r, "%s cannot be read: it is not a regular file", path);
        if (r != -EFBIG)
                return fail(reterr, r, "%s cannot be read: %s", path, strerror(-r));

        for (; max >= 1024 && max % 1024 == 0 && unit + 1 < ELEMENTSOF(units); unit++)
                max /= 1024;
        return fail(reterr, r, "%s cannot be read: it is larger than the limit of %zu %s", path, max, units[unit]);
}

/* Returns whether the sentence is one of those that fail_also() has joined, and not merely a part of one. */
static bool has_sentence(const char *all, const char *sentence) {
        size_t n = strlen(sentence);

        for (const char *at = all; at; at = strstr(at, "; ")) {
                at += strspn(at, "; ");
                if (strncmp(at, sentence, n) == 0 && (at[n] == '\0' || at[n] == ';'))
                        return true;
        }
        return n == 0;
}

static int append_sentence(Error **reterr, int r, const Error *why) {
        size_t n = strnlen(why->text, OPENING_SIZE);
        _cleanup_free_ char *words = strndup(why->text, n + strcspn(why->text + n, " "));
        const Error separator = { .text = "; ", .joined = (char *[]){ words, NULL } };

        return fail(reterr, r, "%s%s%s", *reterr, &separator, why);
}

int fail_also(Error **reterr, int first, int r, const Error *why) {
        if (r >= 0)
                return first;
        if (first >= 0)
                return fail_with(reterr, r, why);
        if (!reterr || !*reterr)
                return first;

        if (!has_sentence((*reterr)->text, error_text(why, r)))
                return append_sentence(reterr, first, CAUSE(why, r));

        amend(reterr, why);
        return first;
}

/* ---- reading ---- */

const char *error_text(const Error *error, int r) {
        return error ? error->text : strerror(abs(r));
}

bool error_is_plain(const Error *error) {
        return !error->host && error->n_evidence == 0 && error->next.n_items == 0 && strv_length(error->joined) == 0;
}

bool error_advises(const Error *error, const char *command) {
        for (size_t i = 0; error && i < error->next.n_items; i++)
                if (strncmp(error->next.items[i].command, command, strlen(command)) == 0)
                        return true;
        return false;
}
