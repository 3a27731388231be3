/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The listen-*-urls of config.yaml, and the listeners that another host reports. */

#include "fuzz.h"

#include "basic/listen-urls.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        ListenUrl url, again;

        for (const char *rest = text; listen_urls_next(&rest, &url);) {
                _cleanup_free_ char *written = address_url(url.address, url.port);

                MUST(listen_urls_next(&(const char *){ written }, &again));
                MUST(streq(url.address, again.address) && listen_url_is_taken(&url, &again));
        }
        return 0;
}
