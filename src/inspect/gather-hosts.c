/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The hosts of a view, and their facts. */

#include "gather.h"

#include "basic/error.h"
#include "deephaven/yaml/config-yaml.h"
#include "engine/cluster/quorum.h"
#include "engine/hosts.h"

#define EXAMINED_HOSTS_MAX 32U

typedef struct Query {
        View *view;
        HostDetail detail;
} Query;

static int add_view_host(View *v, const char *address, ViewHost **ret) {
        ViewHost *grown = reallocarray(v->hosts, v->n_hosts + 1, sizeof(ViewHost));

        if (!grown)
                return -ENOMEM;
        v->hosts = grown;

        *ret = v->hosts + v->n_hosts++;
        **ret = (ViewHost){};
        (void) snprintf((*ret)->address, sizeof((*ret)->address), "%s", address);
        return 0;
}

int view_add_own_facts(View *v, const HostFacts *own) {
        ViewHost *h;
        int r;

        r = add_view_host(v, "this host", &h);
        if (r < 0)
                return r;

        h->this_host = true;
        host_facts_read(json_incref(own->answer), &h->facts);
        return 0;
}

/* The vendor's scripts run here and on the new nodes. Other members are asked only if this host is not one. */
static bool needs_admin_user(const Work *w, const Host *h, HostDetail detail) {
        if (detail != DETAIL_ADMIN)
                return detail == DETAIL_EXAMINE;

        return h->this_host || h->joins > 0 || !host_is_member(work_this_host(w));
}

static int query_facts(Host *h, HostDetail detail, HostFacts *ret, char **reterr) {
        json_t *answer;
        int r;

        if (detail != DETAIL_EXAMINE)
                return host_describe(h->client, CALL_TIMEOUT, ret, reterr);

        r = host_examine(h->client, CALL_TIMEOUT, &answer, reterr);
        if (r < 0)
                return r;

        host_facts_read(answer, ret);
        return 0;
}

static int query_host(Work *w, Host *h, void *userdata, char **reterr) {
        const Query *query = userdata;
        ViewHost *host = view_host(query->view, h->address);
        int r;

        if (host->facts.answer || host->error)
                return 0;

        r = query_facts(h, query->detail, &host->facts, &host->error);
        if (r == -ECANCELED || r == -ENOMEM)
                return r;
        if (r < 0) {
                host->error_code = r;
                host->error = host->error ?: format("%s: %s", h->address, strerror(-r));
                return host->error ? 0 : -ENOMEM;
        }

        host->clock_skew = host->facts.time_usec - (int64_t) now_real();
        host_facts_done(&h->facts);
        host_facts_read(json_incref(host->facts.answer), &h->facts);
        if (!needs_admin_user(w, h, query->detail))
                return 0;

        r = host_admin_user(h->client, CALL_TIMEOUT, &host->admin, &host->admin_error);
        if (r == -ECANCELED || r == -ENOMEM)
                return r;
        if (r < 0 && !host->admin_error)
                host->admin_error = strdup(strerror(-r));
        return 0;
}

int view_gather_hosts(Work *w, HostDetail detail, View *v) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                ViewHost *host;
                int r;

                if (view_host(v, h->address))
                        continue;

                r = add_view_host(v, h->address, &host);
                if (r < 0)
                        return r;
                host->this_host = h->this_host;
                host->role = h->role;
        }
        return query_hosts(w, query_host, &(Query){ v, detail });
}

/* ---- for the doctor ---- */

static int add_examined_host(Work *w, const char *address) {
        Host *h;

        if (!address || address_check(address) < 0 || w->roster.n_hosts >= EXAMINED_HOSTS_MAX ||
            work_find_host(w, address))
                return 0;

        return work_add_host(w, address, NULL, 0, NULL, NULL, 0, &h);
}

static int add_host_of_url(Work *w, const char *url) {
        char address[ADDRESS_MAX];
        uint16_t port;

        if (!url || address_from_url(url, address, &port) < 0)
                return 0;

        return add_examined_host(w, address);
}

static int add_configured_hosts(Work *w, const HostFacts *own) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (!own->config.initial_cluster || cluster_entries_parse(own->config.initial_cluster, &entries, NULL) < 0)
                return 0;

        for (size_t i = 0; i < entries->n; i++) {
                int r = add_host_of_url(w, entries->items[i].peer_url);

                if (r < 0)
                        return r;
        }
        return 0;
}

static int add_own_host(Work *w, const HostFacts *own, char **reterr) {
        char address[ADDRESS_MAX];
        uint16_t port;
        Host *h;

        if (work_this_host(w))
                return 0;
        if (address_from_url(own->config.initial_advertise_peer_urls ?: "", address, &port) >= 0 &&
            address_is_local(address) > 0)
                return work_add_host(w, address, NULL, 0, NULL, NULL, 0, &h);

        return work_add_this_host(w, own, &h, reterr);
}

static int find_examined_hosts(Work *w, const HostFacts *own, const View *v, char **reterr) {
        int r;

        FOREACH_VIEW_MEMBER (m, v) {
                r = add_examined_host(w, member_address(m));
                if (r < 0)
                        return r;
        }
        if (v->cluster.source != LIST_OF_QUORUM) {
                r = add_configured_hosts(w, own);
                if (r < 0)
                        return r;
        }
        return add_own_host(w, own, reterr);
}

/* A member that a rescue or a restore has left out matters only while its etcd runs. */
static int add_left_out_hosts(Work *w, const ViewHost *h, char ***tried) {
        for (size_t i = 0; w->etcd && i < json_array_size(h->facts.origin.left_out) && i < EXAMINED_HOSTS_MAX; i++) {
                const char *address = json_string_value(json_array_get(h->facts.origin.left_out, i));
                _cleanup_free_ char *peer_url = NULL;
                int r;

                if (!address || address_check(address) < 0 || work_find_host(w, address) ||
                    strv_contains(*tried, address))
                        continue;
                peer_url = address_url(address, DH_ETCD_PEER_PORT);
                if (!peer_url || strv_append(tried, address) < 0)
                        return -ENOMEM;

                r = quorum_peer_answers(w, peer_url) ? add_examined_host(w, address) : 0;
                if (r < 0)
                        return r;
        }
        return 0;
}

/* The roster grows by the hosts whose jobs hold the locks that are found, and by members that were left out. */
static int examine_hosts(Work *w, View *v) {
        _cleanup_strv_ char **tried = NULL;
        size_t asked;

        do {
                int r;

                asked = w->roster.n_hosts;
                r = view_gather_hosts(w, DETAIL_EXAMINE, v);
                if (r < 0)
                        return r;

                FOREACH_VIEW_HOST (h, v) {
                        r = add_examined_host(w, h->facts.lock.coordinator);
                        if (r < 0)
                                return r;
                        r = add_left_out_hosts(w, h, &tried);
                        if (r < 0)
                                return r;
                }
        } while (w->roster.n_hosts > asked);
        return 0;
}

/* A host that cannot ask etcd at all is examined all the same. */
static int examine_cluster(Work *w, HostFacts *own, View *v, char **reterr) {
        int r;

        r = view_open(w, own, reterr);
        if (r < 0)
                return r;

        return view_gather_cluster(w, own, v, reterr);
}

int view_gather_installation(Work *w, View *v, char **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_free_ char *why = NULL;
        int r;

        v->now = now_real();
        v->job.id = w->job;
        r = examine_cluster(w, &own, v, &why);
        if (r == -ECANCELED || r == -ENOMEM || !own.answer)
                return fail(reterr, r, "%s", error_text(why, r));
        if (r < 0) {
                view_cluster_done(&v->cluster);
                v->cluster.error_code = r;
                v->cluster.error = strdup(error_text(why, r));
        }

        r = find_examined_hosts(w, &own, v, reterr);
        if (r < 0)
                return r;

        return examine_hosts(w, v);
}
