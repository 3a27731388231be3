/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TryConnect: whether anything between this host and others drops what etcd will send. Nobody here has an internet
 * socket: "dhetcd-worker connect" tries. */

#include "basic/error.h"
#include "basic/string-util.h"
#include "host/command.h"
#include "host/method.h"

#define CONNECT_TIMEOUT (20 * USEC_PER_SEC) /* the worker's own is 5 s */
#define URLS_MAX 64U
#define OUTPUT_SIZE_MAX 8192U /* a line for each */

int try_connect_run(const Call *c, json_t **ret, char **reterr) {
        const char *argv[2 + URLS_MAX + 1] = { DHETCD_LIBEXEC_DIR "/dhetcd-worker", "connect" };
        const Command command = { "connect", "Which hosts can be reached", argv, CONNECT_TIMEOUT, .network = true };
        const json_t *urls = json_object_get(c->request, "urls");
        char text[OUTPUT_SIZE_MAX], address[ADDRESS_MAX], *rest = NULL;
        _cleanup_json_ json_t *results = json_array();
        _cleanup_free_ char *why = NULL;
        uint16_t port;
        json_t *url;
        size_t i;
        int r;

        if (json_array_size(urls) > URLS_MAX)
                return fail(reterr, -E2BIG, "more than %u URLs", URLS_MAX);
        json_array_foreach (urls, i, url) {
                argv[2 + i] = json_string_value(url);
                if (!argv[2 + i] || address_from_url(argv[2 + i], address, &port) < 0)
                        return fail(reterr, -EINVAL, "'%s' is not https://ADDRESS:PORT", SHORT(argv[2 + i] ?: ""));
        }
        r = command_run(c->bus, &command, text, sizeof(text), &why);
        if (r < 0)
                return fail(reterr, r, "no connection can be tried from here: %s", error_text(why, r));
        for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
                if (json_array_append_new(results, json_string(line)) < 0)
                        return -ENOMEM;
        *ret = json_pack("{sO}", "results", results);
        return *ret ? 0 : -ENOMEM;
}
