/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <arpa/inet.h>

#include "basic/error.h"
#include "preflight.h"

/* Of an address in network order. */
static int parse_address(const char *text, uint8_t ret[static 16]) {
        if (inet_pton(AF_INET, text, ret) == 1)
                return 4;
        return inet_pton(AF_INET6, text, ret) == 1 ? 16 : 0;
}

/* "10.0.0.0/8" */
static bool is_in_network(const char *address, char *network) {
        char *slash = strchr(network, '/');
        uint8_t w[16], n[16];
        unsigned bits;
        int size;

        if (!slash)
                return false;
        *slash = '\0';
        bits = (unsigned) strtoul(slash + 1, NULL, 10);
        size = parse_address(network, n);
        if (size == 0 || parse_address(address, w) != size || bits > (unsigned) size * 8)
                return false;
        return memcmp(w, n, bits / 8) == 0 && (bits % 8 == 0 || (w[bits / 8] ^ n[bits / 8]) >> (8 - bits % 8) == 0);
}

/* As Go's programs read NO_PROXY. */
static bool is_exempt(const char *exempt, const char *address) {
        _cleanup_free_ char *copy = strdup(exempt);
        char *saved = NULL;

        for (char *word = copy ? strtok_r(copy, ", \t", &saved) : NULL; word; word = strtok_r(NULL, ", \t", &saved))
                if (streq(word, "*") || streq(word, address) || is_in_network(address, word))
                        return true;
        return false;
}

static int check_exempt(const char *exempt, const char *address, const char *other, char **reterr) {
        if (streq(address, other) || is_exempt(exempt, other))
                return 0;
        return fail(
                reterr, -EHOSTUNREACH,
                "%s: HTTPS_PROXY is set there for %s, and NO_PROXY does not name %s: etcd would send to the proxy what "
                "is for that member. Add all members' addresses to NO_PROXY where the proxy is set (systemctl "
                "show-environment; systemctl cat %s; /etc/systemd/system.conf)",
                address, DH_ETCD_UNIT, other, DH_ETCD_UNIT);
}

int preflight_proxy(const Work *w, const char *address, const HostFacts *facts, char **reterr) {
        const char *exempt = facts->proxy.exempt;
        int r = 0;

        if (!exempt)
                return 0;
        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (r >= 0)
                        r = check_exempt(exempt, address, h->address, reterr);
        for (size_t i = 0; w->request->nodes[i] && r >= 0; i++)
                r = check_exempt(exempt, address, w->request->nodes[i], reterr);
        return r;
}
