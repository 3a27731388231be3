/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "listeners.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define LISTENERS_MAX 1024U
#define SOCKETS_MAX 65536U /* the kernel lists the listeners first */

/* A line starts like "0: 0100007F:094B 00000000:0000 0A": the local address and port, the remote ones, and the state.
 * Addresses are 32-bit words in host byte order. */
static bool parse_listener(const char *line, char ret_address[static ADDRESS_MAX], uint16_t *ret_port) {
        uint32_t words[4] = {};
        unsigned state;
        char hex[33];
        int n;

        if (sscanf(line, " %*u: %32[0-9A-F]:%hx %*[0-9A-F]:%*x %x", hex, ret_port, &state) != 3 || state != TCP_LISTEN)
                return false;

        n = sscanf(hex, "%8x%8x%8x%8x", words, words + 1, words + 2, words + 3);
        return inet_ntop(n == 1 ? AF_INET : AF_INET6, words, ret_address, ADDRESS_MAX);
}

static void read_listeners(const char *path, json_t *ports, char ***urls) {
        static const uint16_t of_etcd[] = { DH_ETCD_CLIENT_PORT, DH_ETCD_PEER_PORT, SCRATCH_CLIENT_PORTS };
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        char line[512], address[ADDRESS_MAX];

        for (unsigned n = 0; f && n < SOCKETS_MAX && fgets(line, sizeof(line), f); n++) {
                _cleanup_free_ char *url = NULL;
                uint16_t port;

                if (!parse_listener(line, address, &port))
                        continue;

                for (size_t i = 0; i < ELEMENTSOF(of_etcd); i++)
                        if (port == of_etcd[i] && !host_facts_listens(&(HostFacts){ .listening = ports }, port))
                                (void) json_array_append_new(ports, json_integer(port));

                url = address_url(address, port);
                if (strv_length(*urls) < LISTENERS_MAX)
                        strv_append_once(urls, url);
        }
}

void listeners_add_facts(HostFacts *facts) {
        _cleanup_strv_ char **urls = NULL;
        json_t *ports = json_array();

        read_listeners("/proc/self/net/tcp", ports, &urls);
        read_listeners("/proc/self/net/tcp6", ports, &urls);
        facts->listening = pool_take_json(&facts->pool, ports);
        facts->listeners = pool_texts(&facts->pool, urls);
}
