/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "error.h"

#include <assert.h>
#include <stdarg.h>

#include "error-draft.h"
#include "string-util.h"

/* ---- copying and editing ---- */

Error *error_copy(const Error *error) {
        ErrorDraft draft = {};

        if (!error || !error->text)
                return NULL;

        draft_add_error(&draft, error);
        return draft_finish_as(&draft, error->text);
}

Error *error_limit(const Error *error, size_t max) {
        _cleanup_free_ char *text = NULL;
        ErrorDraft draft = {};
        Error shortened;

        if (!error || strlen(error->text) <= max)
                return error_copy(error);

        shortened = *error;
        shortened.text = text = text_limit(error->text, max, /* printable= */ false);

        draft_add_error(&draft, &shortened);
        draft_limit_reasons(&draft, max);
        return draft_finish_as(&draft, text);
}

/* Hints and evidence are made printable when they are added. */
void error_make_printable(Error *error) {
        if (!error)
                return;

        text_make_printable((char *) error->text);
        for (size_t i = 0; i < error->n_reasons; i++)
                text_make_printable((char *) error->reasons[i].text);
}

static void delete_string(const char *text, const char *string) {
        size_t n = strlen(string);

        for (char *at = (char *) text; at && (at = strstr(at, string));)
                memmove(at, at + n, strlen(at + n) + 1);
}

void error_delete_string(Error *error, const char *string) {
        assert(*string);

        if (!error)
                return;

        delete_string(error->text, string);
        for (size_t i = 0; i < error->n_reasons; i++)
                delete_string(error->reasons[i].text, string);
        for (size_t i = 0; i < error->n_hints; i++) {
                delete_string(error->hints[i].text, string);
                delete_string(error->hints[i].command, string);
        }
}

static void replace_error(Error **error, Error *replacement) {
        free(*error);
        *error = replacement;
}

void error_locate(Error **error, const char *host) {
        Error located;

        if (!error || !*error || (*error)->host || (*error)->several_hosts)
                return;

        located = **error;
        located.host = host;
        replace_error(error, error_copy(&located));
}

void error_attach(Error **error, const Quotation *evidence) {
        ErrorDraft draft = {};

        assert(evidence->source);

        if (!error || !*error)
                return;

        draft_add_error(&draft, *error);
        draft_add_details(&draft, &(Error){ .evidence = (Quotation *) evidence, .n_evidence = 1 });
        replace_error(error, draft_finish_as(&draft, (*error)->text));
}

/* ---- formatting ---- */

const char *error_part(ErrorPart *slot, uintptr_t error, bool owned) {
        *slot = (ErrorPart){ .error = (const Error *) error, .owned = owned };
        return slot->error ? error_first_cause(slot->error, 0) : "";
}

/* Returns the host of the causes that were inserted into a format, or NULL if they have different hosts. */
static const char *common_host(const ErrorPart parts[static PARTS_MAX]) {
        const char *host = NULL;

        for (size_t i = 0; i < PARTS_MAX; i++) {
                const Error *part = parts[i].error;

                if (!part || part->n_reasons == 0 || !part->reasons[0].host)
                        continue;
                if (host && !streq(host, part->reasons[0].host))
                        return NULL;
                host = part->reasons[0].host;
        }
        return host;
}

_printf_(2, 0) static Error *format_parts(ErrorPart parts[static PARTS_MAX], const char *fmt, va_list ap) {
        _cleanup_free_ char *cause = format_args(fmt, ap);
        ErrorDraft draft = {};

        draft_add_reason(&draft, cause, common_host(parts));
        for (size_t slot = PARTS_MAX; slot-- > 0;) {
                const Error *part = parts[slot].error;

                if (!part)
                        continue;

                for (size_t i = 1; i < part->n_reasons; i++)
                        draft_add_reason(&draft, part->reasons[i].text, part->reasons[i].host);
                draft_add_details(&draft, part);
                if (parts[slot].owned)
                        free((Error *) part);
        }
        return draft_finish(&draft);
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

        return fail(reterr, r, "%s: %s", context, CAUSE(*reterr, r));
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

int fail_also(Error **reterr, int first, int r, const Error *why) {
        ErrorDraft draft = {};

        if (r >= 0)
                return first;
        if (first >= 0)
                return fail_with(reterr, r, why);
        if (!reterr || !*reterr)
                return first;

        draft_add_error(&draft, *reterr);
        draft_add_error(&draft, CAUSE(why, r));
        replace_error(reterr, draft_finish(&draft));
        return first;
}
