/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The facts of a doctor: the cluster as "dhetcd cluster" shows it, and every host that may matter: this one, all
 * members, where there is no member list whom this host's config.yaml names, and whose job holds one of these. */

#include "basic/error.h"
#include "doctor.h"
#include "jobs/cluster/cluster.h"
#include "deephaven/yaml/config-yaml.h"

#define HOSTS_MAX 32U

static int add_examined_host(Work *w, const char *address) {
        Host *h;

        if (!address || address_check(address) < 0 || w->roster.n_hosts >= HOSTS_MAX)
                return 0;
        FOREACH_HOST (known, w, HOSTS_ALL)
                if (streq(known->address, address))
                        return 0;
        return work_add_host(w, address, NULL, 0, NULL, NULL, 0, &h);
}

static int add_members(Work *w, const json_t *cluster) {
        json_t *row;
        size_t i;

        json_array_foreach (json_object_get(cluster, "members"), i, row) {
                int r = add_examined_host(w, json_get_string(row, "address"));

                if (r < 0)
                        return r;
        }
        return 0;
}

static int add_configured(Work *w, const HostFacts *facts) {
        const char *text = facts->config.initial_cluster;
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (!text || cluster_entries_parse(text, &entries, NULL) < 0)
                return 0;
        for (size_t i = 0; i < entries->n; i++) {
                char address[ADDRESS_MAX];
                uint16_t port;
                int r;

                if (address_from_url(entries->items[i].peer_url, address, &port) < 0)
                        continue;
                r = add_examined_host(w, address);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int add_own_host(Work *w, const HostFacts *facts, char **reterr) {
        const char *url = facts->config.initial_advertise_peer_urls;
        char address[ADDRESS_MAX];
        uint16_t port;
        Host *h;
        int r;

        if (work_this_host(w))
                return 0;
        if (url && address_from_url(url, address, &port) >= 0 && address_is_local(address) > 0)
                r = add_examined_host(w, address);
        else
                r = work_add_this_host(w, facts, &h, reterr);
        return r;
}

static json_t *error_or_null(int r, const char *why) {
        return r < 0 ? json_string(error_text(why, r)) : json_null();
}

static json_t *examine_host(Work *w, Host *h) {
        _cleanup_free_ char *why = NULL, *admin_why = NULL;
        _cleanup_json_ json_t *facts = NULL;
        json_t *admin = NULL;
        HostAdmin found;
        int r, k = 0;

        r = host_examine(h->client, CALL_TIMEOUT, &facts, &why);
        if (r >= 0) {
                host_facts_done(&h->facts);
                host_facts_read(json_incref(facts), &h->facts);
                k = host_admin_user(h->client, CALL_TIMEOUT, &found, &admin_why);
                if (k >= 0) {
                        admin = json_pack("{ss sI sI}", "user", found.name, "uid", (json_int_t) found.uid, "gid",
                                          (json_int_t) found.gid);
                        free(found.name);
                }
        }
        return json_pack("{ss sb so so so so}", "address", h->address, "this_host", (int) h->this_host, "facts",
                         facts ? json_incref(facts) : json_null(), "error", error_or_null(r, why), "admin",
                         admin ?: json_null(), "admin_error", error_or_null(k, admin_why));
}

/* Examines them in turn; the list may grow meanwhile by the coordinators of their locks. */
static int examine_hosts(Work *w, json_t *hosts) {
        for (size_t i = 0; i < w->roster.n_hosts; i++) {
                json_t *host = examine_host(w, w->roster.hosts + i);
                int r;

                if (json_array_append_new(hosts, host) < 0)
                        return -ENOMEM;
                r = add_examined_host(w, w->roster.hosts[i].facts.lock.coordinator);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int find_cluster_hosts(Work *w, const json_t *cluster, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r >= 0)
                r = host_describe(own, CALL_TIMEOUT, &facts, reterr);
        if (r >= 0)
                r = add_members(w, cluster);
        if (r >= 0 && !streq(json_get_string(cluster, "list"), "quorum"))
                r = add_configured(w, &facts);
        return r < 0 ? r : add_own_host(w, &facts, reterr);
}

int doctor_gather(Work *w, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *cluster = NULL, *hosts = json_array();
        _cleanup_free_ char *why = NULL;
        int r, k;

        k = cluster_status(w, &cluster, &why);
        if (k == -ECANCELED || k == -ENOMEM)
                return fail(reterr, k, "%s", error_text(why, k));
        r = find_cluster_hosts(w, cluster, reterr);
        if (r < 0)
                return r;
        r = examine_hosts(w, hosts);
        if (r < 0)
                return r;
        *ret = json_pack("{sI ss so so sO}", "now_usec", (json_int_t) now_real(), "own", work_this_host(w)->address,
                         "cluster", cluster ? json_incref(cluster) : json_null(), "cluster_error",
                         error_or_null(k, why), "hosts", hosts);
        return *ret ? 0 : -ENOMEM;
}
