/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The functions of error.h that only read an error. */

#include "error.h"
#include "string-util.h"

const char *error_text(const Error *error, int r) {
        return error ? error->text : strerror(abs(r));
}

const char *error_first_cause(const Error *error, int r) {
        if (error && error->n_reasons > 0)
                return error->reasons[0].text;
        if (error && error->n_hints > 0)
                return "";
        return error_text(error, r);
}

char *hint_to_string(const Hint *hint) {
        if (!hint->command && hint->host)
                return format("%s: %s", hint->host, hint->text);
        if (!hint->command)
                return xstrdup(hint->text);

        return format("%s%s%s: %s%s%s", *hint->text ? hint->text : "Run", hint->host ? " on " : "", hint->host ?: "",
                      hint->command, hint->comment ? " # " : "", hint->comment ?: "");
}

bool error_is_plain(const Error *error) {
        return !error->host && error->n_evidence == 0 && error->n_hints == 0 && error->n_reasons <= 1;
}

bool error_advises(const Error *error, const char *command) {
        for (size_t i = 0; error && i < error->n_hints; i++)
                if (error->hints[i].command && starts_with(error->hints[i].command, command))
                        return true;
        return false;
}
