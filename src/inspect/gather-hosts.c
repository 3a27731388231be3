/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The hosts of a view, and their facts. */

#include "gather.h"

#include "basic/error.h"
#include "basic/threads.h"
#include "deephaven/yaml/config-yaml.h"

typedef struct Query {
        const InspectedHost *asked;
        ViewHost *host;
        HostDetail detail;
        bool admin_user, schedules;
        int result;
} Query;

static ViewHost *add_view_host(View *v, const char *address) {
        ViewHost *h;

        v->hosts = xreallocarray(v->hosts, v->n_hosts + 1, sizeof(ViewHost));
        h = v->hosts + v->n_hosts++;
        *h = (ViewHost){};
        (void) snprintf(h->address, sizeof(h->address), "%s", address);
        return h;
}

void view_add_own_facts(View *v, const HostFacts *own) {
        ViewHost *h;

        h = add_view_host(v, "this host");
        h->this_host = true;
        host_facts_copy(own, &h->facts);
}

/* The vendor's scripts run here and on the new nodes. Other members are asked only if this host is not one. */
static bool needs_admin_user(const View *v, const ViewHost *h, HostDetail detail) {
        const ViewHost *own = view_this_host(v);

        if (detail != DETAIL_ADMIN)
                return detail == DETAIL_EXAMINE;
        if (h->this_host || h->role == ROLE_JOINING || h->role == ROLE_JOINED)
                return true;

        return !own || (own->role != ROLE_MEMBER && own->role != ROLE_LEAVING);
}

/* Only Examine tells the schedules and timers, which a removal warns of. Its other facts must not refuse the job. */
static int ask_for_schedules(const InspectedHost *h, ViewHost *host) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        NightFacts *nights;
        int r;

        r = host_examine(h->client, CALL_TIMEOUT, &facts, NULL);
        if (r == -ECANCELED)
                return r;
        if (r < 0 || !facts.nights)
                return 0;

        nights = pool_calloc(&host->facts.pool, 1, sizeof(NightFacts));

        host->facts.backup.nightly = facts.backup.nightly;
        host->facts.nights = nights;
        record_copy(night_facts_type(), facts.nights, &host->facts.pool, nights);
        return 0;
}

static int query_host(const Query *query) {
        const InspectedHost *h = query->asked;
        ViewHost *host = query->host;
        uint64_t sent = now_real();
        int r;

        if (host_facts_known(&host->facts) || host->error)
                return 0;

        if (query->detail == DETAIL_EXAMINE)
                r = host_examine(h->client, CALL_TIMEOUT, &host->facts, &host->error);
        else
                r = host_describe(h->client, CALL_TIMEOUT, &host->facts, &host->error);
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                host->error_code = r;
                host->error = host->error ?: error_new("%s: %s", h->address, strerror(-r));
                return 0;
        }

        host->clock_skew = call_clock_skew((CallTimes){ sent, now_real() }, host->facts.time_usec);
        host_facts_copy(&host->facts, h->facts);

        if (query->schedules && query->detail != DETAIL_EXAMINE) {
                r = ask_for_schedules(h, host);
                if (r < 0)
                        return r;
        }
        if (!query->admin_user)
                return 0;

        r = host_admin_user(h->client, CALL_TIMEOUT, &host->admin, &host->admin_error);
        if (r == -ECANCELED)
                return r;
        if (r < 0 && !host->admin_error)
                host->admin_error = error_new("%s", strerror(-r));
        return 0;
}

static void run_query(void *item) {
        Query *query = item;

        query->result = query_host(query);
}

int inspect_hosts(const InspectedHosts *hosts, HostDetail detail, View *v) {
        _cleanup_free_ Query *queries = xcalloc(hosts->n_items + 1, sizeof(Query));

        FOREACH_ITEM (h, hosts, items) {
                ViewHost *host;

                if (view_host(v, h->address))
                        continue;

                host = add_view_host(v, h->address);
                host->this_host = h->this_host;
                host->role = h->role;
        }

        for (size_t i = 0; i < hosts->n_items; i++) {
                ViewHost *host = view_host(v, hosts->items[i].address);

                queries[i] = (Query){
                        .asked = hosts->items + i,
                        .host = host,
                        .detail = detail,
                        .admin_user = needs_admin_user(v, host, detail),
                        .schedules = v->job.begins && v->job.leaving != 0,
                };
        }
        run_in_parallel(run_query, queries, hosts->n_items, sizeof(Query));

        for (size_t i = 0; i < hosts->n_items; i++)
                if (queries[i].result < 0)
                        return queries[i].result;
        return 0;
}

/* ---- the hosts of an installation ---- */

static void add_address(char ***list, const char *address) {
        if (address && address_check(address) >= 0)
                strv_append(list, address);
}

void view_find_member_hosts(const View *v, const HostFacts *own, char ***addresses) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        FOREACH_VIEW_MEMBER (m, v)
                add_address(addresses, member_address(m));
        if (v->cluster.source == LIST_OF_QUORUM || !own->config.initial_cluster ||
            cluster_entries_parse(own->config.initial_cluster, &entries, NULL) < 0)
                return;

        for (size_t i = 0; i < entries->n; i++) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (address_from_url(entries->items[i].peer_url, address, &port) >= 0)
                        add_address(addresses, address);
        }
}

/* The address of a former member may belong to a stranger by now, so its host is not examined. */
void inspect_awaited_hosts(const Inspector *in, View *v) {
        const ViewHost *own = view_this_host(v);

        if (!in->etcd || !own)
                return;

        STRV_FOREACH (address, own->facts.awaited) {
                _cleanup_free_ char *peer_url = address_url(*address, DH_ETCD_PEER_PORT);

                if (!view_host(v, *address) && inspect_peer_answers(in, peer_url))
                        strv_append(&v->awaited_running, *address);
        }
}

void inspect_related_hosts(const View *v, char ***addresses) {
        FOREACH_VIEW_HOST (h, v) {
                add_address(addresses, h->facts.lock.coordinator);

                STRV_FOREACH (rival, h->facts.history.state.rivals)
                        add_address(addresses, *rival);
        }
}
