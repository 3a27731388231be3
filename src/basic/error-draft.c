/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "error-draft.h"

#include "string-util.h"

#define COMMAND_SIZE 4096U

/* Takes ownership of an allocated string. */
static char *keep(ErrorDraft *d, char *string) {
        d->size += strlen(string) + 1;
        return pool_take(&d->pool, string);
}

static char *copy_line(ErrorDraft *d, const char *line, size_t max) {
        return line ? keep(d, text_limit(line, max, /* printable= */ true)) : NULL;
}

/* ---- the parts ---- */

void draft_add_reason(ErrorDraft *d, const char *text, const char *host) {
        Reason *last = d->reasons + REASONS_MAX - 1;

        if (!*text)
                return;

        for (Reason *known = d->reasons; known < d->reasons + d->n_reasons; known++) {
                if (!streq(known->text, text))
                        continue;
                if (!streq(known->host, host))
                        known->host = NULL;
                return;
        }

        if (d->n_reasons == REASONS_MAX)
                *last = (Reason){ keep(d, format("%s; %s", last->text, text)) };
        else
                d->reasons[d->n_reasons++] = (Reason){ keep(d, xstrdup(text)), copy_line(d, host, HOST_MAX) };
}

/* A cause may use the space that the causes before it have left over. */
void draft_limit_reasons(ErrorDraft *d, size_t max) {
        size_t total = 0;

        for (size_t i = 0; i < d->n_reasons; i++)
                total += strlen(d->reasons[i].text);
        if (total <= max)
                return;

        for (size_t i = 0; i < d->n_reasons; i++) {
                char *text = keep(d, text_limit(d->reasons[i].text, max / (d->n_reasons - i), /* printable= */ false));

                d->reasons[i].text = text;
                max = strlen(text) < max ? max - strlen(text) : 0;
        }
}

static bool same_hint(const Hint *a, const Hint *b) {
        return streq(a->command, b->command) && streq(a->host, b->host) && (a->command || streq(a->text, b->text));
}

void draft_add_hint(ErrorDraft *d, const Hint *hint) {
        Hint copy = {};

        /* A command that is too long is dropped, because half a command must never be run. */
        if (d->n_hints == HINTS_MAX || (hint->command && strlen(hint->command) > COMMAND_SIZE))
                return;

        copy.text = copy_line(d, hint->text ?: "", PURPOSE_SIZE);
        copy.command = copy_line(d, hint->command, COMMAND_SIZE);
        copy.host = copy_line(d, hint->host, HOST_MAX);
        copy.comment = copy_line(d, hint->comment, PURPOSE_SIZE);

        for (Hint *known = d->hints; known < d->hints + d->n_hints; known++) {
                if (!same_hint(known, &copy))
                        continue;

                /* Of two hints with the same command, the longer one has the condition or the reason. */
                if (!known->comment && (copy.comment || strlen(copy.text) > strlen(known->text)))
                        *known = copy;
                return;
        }
        d->hints[d->n_hints++] = copy;
}

static bool same_quotation(const Quotation *a, const Quotation *b) {
        for (size_t i = 0; a->lines[i] || b->lines[i]; i++)
                if (!streq(a->lines[i], b->lines[i]))
                        return false;
        return streq(a->source, b->source) && streq(a->host, b->host);
}

static void add_quotation(ErrorDraft *d, const Quotation *q, const char *host) {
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

void draft_add_details(ErrorDraft *d, const Error *from) {
        if (from->several_hosts || (from->host && d->host && !streq(from->host, d->host)))
                d->several_hosts = true;
        if (!d->host)
                d->host = copy_line(d, from->host, HOST_MAX);

        for (size_t i = 0; i < from->n_evidence; i++)
                add_quotation(d, from->evidence + i, from->host);
        for (size_t i = 0; i < from->n_hints; i++)
                draft_add_hint(d, from->hints + i);
}

/* A cause without a host inherits the host of the error, unless that host came from one of the other causes. */
static const char *default_host(const Error *error) {
        for (size_t i = 0; i < error->n_reasons; i++)
                if (error->reasons[i].host)
                        return NULL;
        return error->host;
}

void draft_add_error(ErrorDraft *d, const Error *from) {
        const char *host = default_host(from);

        if (from->n_reasons == 0)
                draft_add_reason(d, error_first_cause(from, 0), host);
        for (size_t i = 0; i < from->n_reasons && i < REASONS_MAX; i++)
                draft_add_reason(d, from->reasons[i].text, from->reasons[i].host ?: host);
        draft_add_details(d, from);
}

static bool ends_with_stop(const char *text) {
        return *text && text[strlen(text) - 1] == '.';
}

static char *join_parts(const ErrorDraft *d) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        for (size_t i = 0; i < d->n_reasons; i++)
                fprintf(f, "%s%s", i > 0 ? "; " : "", d->reasons[i].text);
        for (size_t i = 0; i < d->n_hints; i++) {
                _cleanup_free_ char *hint = hint_to_string(d->hints + i);

                /* The message of another program may already end with a full stop. */
                bool has_stop = i == 0 && d->n_reasons > 0 && ends_with_stop(d->reasons[d->n_reasons - 1].text);
                const char *separator = has_stop ? " " : ". ";

                if (*hint)
                        fprintf(f, "%s%s", ftell(f) > 0 ? separator : "", hint);
        }

        return memstream_finish(&stream);
}

/* ---- packing ---- */

/* An error is only shown, and has to reach the log and the bus even if it mentions a file with a Latin-1 name. */
static char *put_string(char **end, const char *s) {
        char *copy = *end;

        if (!s)
                return NULL;
        *end = stpcpy(copy, s) + 1;
        return text_make_valid(copy);
}

/* Lays the error out in one allocation: the struct, its arrays, then all strings. */
static Error *pack(const ErrorDraft *d) {
        size_t arrays = d->n_evidence * (sizeof(Quotation) + sizeof(d->lines[0]));
        char **lines, *end;
        Error *e;

        arrays += d->n_reasons * sizeof(Reason) + d->n_hints * sizeof(Hint);
        e = xcalloc(1, sizeof(Error) + arrays + d->size);

        e->reasons = (Reason *) (e + 1);
        e->hints = (Hint *) (e->reasons + d->n_reasons);
        e->evidence = (Quotation *) (e->hints + d->n_hints);
        lines = (char **) (e->evidence + d->n_evidence);
        end = (char *) (e + 1) + arrays;

        e->text = put_string(&end, d->text);
        e->several_hosts = d->several_hosts;
        e->host = d->several_hosts ? NULL : put_string(&end, d->host);

        for (const Reason *reason = d->reasons; reason < d->reasons + d->n_reasons; reason++) {
                Reason *copy = e->reasons + e->n_reasons++;

                copy->text = put_string(&end, reason->text);
                copy->host = put_string(&end, reason->host);
        }
        for (const Hint *hint = d->hints; hint < d->hints + d->n_hints; hint++) {
                Hint *copy = e->hints + e->n_hints++;

                copy->text = put_string(&end, hint->text);
                copy->command = put_string(&end, hint->command);
                copy->host = put_string(&end, hint->host);
                copy->comment = put_string(&end, hint->comment);
        }
        for (const Quotation *q = d->evidence; q < d->evidence + d->n_evidence; q++) {
                Quotation *copy = e->evidence + e->n_evidence++;

                *copy = (Quotation){ .lines = lines, .restricted = q->restricted };
                copy->source = put_string(&end, q->source);
                copy->host = put_string(&end, q->host);
                STRV_FOREACH (line, q->lines)
                        *lines++ = put_string(&end, *line);
                lines++;
        }

        return e;
}

Error *draft_finish_as(ErrorDraft *d, const char *text) {
        Error *error;

        d->text = keep(d, xstrdup(text));
        error = pack(d);
        pool_free(TAKE_PTR(d->pool));
        return error;
}

Error *draft_finish(ErrorDraft *d) {
        _cleanup_free_ char *text = join_parts(d);

        return draft_finish_as(d, text);
}
