/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "error.h"

#include <stdarg.h>
#include <string.h>

#include "string-util.h"

static int fail_closed(int error) {
        return error < 0 ? error : -ENOTRECOVERABLE;
}

static void replace_text(Error **reterr, char *text) {
        free(*reterr);
        *reterr = text;
}

int fail(Error **reterr, int error, const char *format, ...) {
        char *text = NULL;
        va_list ap;

        if (reterr) {
                va_start(ap, format);
                text = format_args(format, ap);
                va_end(ap);
                replace_text(reterr, text);
        }

        return fail_closed(error);
}

int fail_prefix(Error **reterr, int error, const char *format, ...) {
        _cleanup_free_ char *context = NULL;
        char *text = NULL;
        va_list ap;

        error = fail_closed(error);
        if (!reterr)
                return error;

        va_start(ap, format);
        context = format_args(format, ap);
        va_end(ap);

        if (asprintf(&text, "%s: %s", context ?: "failed", error_text(*reterr, error)) < 0)
                text = NULL;
        replace_text(reterr, text);

        return error;
}

int fail_to_read(Error **reterr, int error, const char *path, size_t max) {
        static const char *const units[] = { "bytes", "KiB", "MiB" };
        size_t unit = 0;

        if (error == -EBADFD)
                return fail(reterr, error, "%s cannot be read: it is not a regular file", path);
        if (error != -EFBIG)
                return fail(reterr, error, "%s cannot be read: %s", path, strerror(-error));

        for (; max >= 1024 && max % 1024 == 0 && unit + 1 < ELEMENTSOF(units); unit++)
                max /= 1024;
        return fail(reterr, error, "%s cannot be read: it is larger than the limit of %zu %s", path, max, units[unit]);
}

int fail_also(Error **reterr, int first, int error, const char *why) {
        char *text = NULL;

        why = error_text(why, error);
        if (error >= 0 || (first < 0 && (!reterr || !*reterr || strstr(*reterr, why))))
                return first;
        if (first >= 0)
                return fail(reterr, error, "%s", why);
        if (asprintf(&text, "%s; %s", *reterr, why) >= 0)
                replace_text(reterr, text);
        return first;
}

const char *error_text(const char *text, int error) {
        return text ?: strerror(error < 0 ? -error : error);
}
