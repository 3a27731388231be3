/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A machine that was reverted to an image has no record of the members that were added since. But it may have been
 * prepared for them, and their etcd keeps connecting to its peer port. */

#include "gather.h"

#include "basic/tcp-table.h"
#include "etcd/etcd-log.h"

#define CALLERS_MAX 8U /* each may cost a timeout */

static void add_outsider(const View *v, const char *address, char ***list) {
        if (address_check(address) < 0 || view_host(v, address) || strv_contains(*list, address) ||
            strv_length(*list) >= EXAMINED_HOSTS_MAX)
                return;

        strv_append(list, address);
}

typedef struct Callers {
        const View *view;
        char ***list;
} Callers;

static void add_caller(const TcpEntry *entry, void *userdata) {
        const Callers *c = userdata;

        if (entry->local_port == DH_ETCD_PEER_PORT && entry->remote_port != 0 && strv_length(*c->list) < CALLERS_MAX)
                add_outsider(c->view, entry->remote, c->list);
}

/* A connection that etcd has rejected may be in its journal only. */
static void list_rejected(const View *v, char *const *journal, char ***list) {
        for (size_t i = strv_length(journal); i > 0 && strv_length(*list) < CALLERS_MAX; i--) {
                char source[ADDRESS_MAX];
                _cleanup_free_ char *words = etcd_log_rejection_in(journal[i - 1], source);

                if (words)
                        add_outsider(v, source, list);
        }
}

/* Anybody may connect, so only a host with a peer port of its own counts. */
static void add_callers(const Inspector *in, const View *v, char ***list) {
        _cleanup_strv_ char **callers = NULL;

        (void) tcp_table_walk(add_caller, &(Callers){ v, &callers });
        list_rejected(v, view_this_host(v)->facts.journal, &callers);

        STRV_FOREACH (address, callers) {
                _cleanup_free_ char *peer_url = address_url(*address, DH_ETCD_PEER_PORT);

                if (!strv_contains(*list, *address) && inspect_peer_answers(in, peer_url))
                        add_outsider(v, *address, list);
        }
}

void inspect_outsiders(const Inspector *in, const View *v, char ***ret) {
        const ViewHost *own = view_this_host(v);

        if (!in->etcd || !own || !own->facts.nights || !member_works(view_member_at(v, own->address)))
                return;

        FOREACH_ITEM (login, &own->facts, logins)
                if (login->waits)
                        add_outsider(v, login->address, ret);

        FOREACH_ITEM (schedule, own->facts.nights, schedules)
                STRV_FOREACH (node, schedule->nodes)
                        add_outsider(v, *node, ret);

        add_callers(in, v, ret);
}
