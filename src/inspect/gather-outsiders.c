/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A machine that was reverted to an image has no record of the members that were added since. But it may have been
 * prepared for them, and their etcd keeps connecting to its peer port. */

#include "gather.h"

#include <arpa/inet.h>
#include <inttypes.h>

#include "etcd/etcd-log.h"

#define CALLERS_MAX 8U /* each may cost a timeout */

static void add_outsider(const View *v, const char *address, char ***list) {
        if (address_check(address) < 0 || view_host(v, address) || strv_contains(*list, address) ||
            strv_length(*list) >= EXAMINED_HOSTS_MAX)
                return;

        strv_append(list, address);
}

/* The kernel prints an address as one or four words in the machine's byte order. */
static bool parse_socket_address(const char *hex, char ret[static ADDRESS_MAX]) {
        struct in6_addr address = {};
        uint32_t *words = address.s6_addr32;
        int n;

        n = sscanf(hex, "%8" SCNx32 "%8" SCNx32 "%8" SCNx32 "%8" SCNx32, words, words + 1, words + 2, words + 3);
        if (n == 1)
                return inet_ntop(AF_INET, words, ret, ADDRESS_MAX);
        if (n == 4 && IN6_IS_ADDR_V4MAPPED(&address))
                return inet_ntop(AF_INET, words + 3, ret, ADDRESS_MAX);
        return n == 4 && inet_ntop(AF_INET6, &address, ret, ADDRESS_MAX);
}

static void list_callers(const View *v, const char *table, char ***list) {
        _cleanup_(fclosep) FILE *f = fopen(table, "re");
        char line[512];

        while (f && strv_length(*list) < CALLERS_MAX && fgets(line, sizeof(line), f)) {
                char remote[33], address[ADDRESS_MAX];
                unsigned port, remote_port;

                if (sscanf(line, " %*u: %*[0-9A-F]:%x %32[0-9A-F]:%x", &port, remote, &remote_port) != 3)
                        continue;
                if (port != DH_ETCD_PEER_PORT || remote_port == 0 || !parse_socket_address(remote, address))
                        continue;

                add_outsider(v, address, list);
        }
}

/* A connection that etcd has rejected may be in its journal only. */
static void list_rejected(const View *v, char *const *journal, char ***list) {
        for (size_t i = strv_length(journal); i > 0 && strv_length(*list) < CALLERS_MAX; i--) {
                char source[ADDRESS_MAX];
                _cleanup_free_ char *words = etcd_log_rejection_in(journal[i - 1], source);

                if (!words)
                        continue;

                add_outsider(v, source, list);
        }
}

/* Anybody may connect, so only a host with a peer port of its own counts. */
static void add_callers(const Inspector *in, const View *v, char ***list) {
        _cleanup_strv_ char **callers = NULL;

        list_callers(v, "/proc/self/net/tcp", &callers);

        list_callers(v, "/proc/self/net/tcp6", &callers);

        list_rejected(v, view_this_host(v)->facts.journal, &callers);

        STRV_FOREACH (address, callers) {
                _cleanup_free_ char *peer_url = address_url(*address, DH_ETCD_PEER_PORT);

                if (strv_contains(*list, *address) || !inspect_peer_answers(in, peer_url))
                        continue;

                add_outsider(v, *address, list);
        }
}

void inspect_outsiders(const Inspector *in, const View *v, char ***ret) {
        const ViewHost *own = view_this_host(v);

        if (!in->etcd || !own || !own->facts.nights || !member_works(view_member_at(v, own->address)))
                return;

        FOREACH_ITEM (login, &own->facts, logins) {
                if (!login->waits)
                        continue;

                add_outsider(v, login->address, ret);
        }

        FOREACH_ITEM (schedule, own->facts.nights, schedules)
                STRV_FOREACH (node, schedule->nodes)
                        add_outsider(v, *node, ret);

        add_callers(in, v, ret);
}
