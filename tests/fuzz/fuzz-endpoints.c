/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A client's endpoints, which another account writes. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/clients/endpoints.h"

#define ADDED "https://added.invalid:2379"

static bool is_url(const char *url, const void *userdata) {
        return streq(url, userdata);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_strv_ char **before = NULL, **grown = NULL, **shrunk = NULL;
        int invalid = endpoints_split(text, &before);
        size_t n = strv_length(before), kept = 0;

        MUST(invalid >= 0);
        endpoints_append(&text, ADDED, ",");
        MUST(endpoints_split(text, &grown) == invalid);
        MUST(strv_length(grown) == n + 1 && streq(grown[n], ADDED));

        /* Only the entries of that URL go, and the others keep their order. */
        endpoints_remove(text, is_url, grown[0]);
        MUST(endpoints_split(text, &shrunk) == invalid);
        STRV_FOREACH (url, grown) {
                if (streq(*url, grown[0]))
                        continue;
                MUST(kept < strv_length(shrunk) && streq(shrunk[kept], *url));
                kept++;
        }
        MUST(kept == strv_length(shrunk));
        return 0;
}
