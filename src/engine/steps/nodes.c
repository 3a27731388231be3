/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "nodes.h"

#include "basic/fs.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/clients/membership.h"
#include "disk/history/history.h"

void node_add_name(MembershipRecord *m, NodeRecord *node, const char *name) {
        size_t n = strv_length(node->names);
        char **names = pool_calloc(&m->pool, n + 2, sizeof(char *));

        for (size_t i = 0; i < n; i++)
                names[i] = node->names[i];
        names[n] = pool_text(&m->pool, name);
        node->names = names;
}

static void add_name(MembershipRecord *m, NodeRecord *node, const char *name) {
        if (!name || !*name || host_name_is_loopback(name) || strv_contains(node->names, name))
                return;

        node_add_name(m, node, name);
}

/* Returns { NAME: ADDRESS } for the host names among this host's endpoints. A host edits its files without a network,
 * so it may not be able to resolve them. */
static json_t *resolve_endpoints(void) {
        _cleanup_strv_ char **urls = NULL;
        json_t *resolved = json_object();

        if (root_client_endpoints(&urls, NULL) < 0)
                return resolved;
        STRV_FOREACH (url, urls) {
                char host[HOST_MAX], address[ADDRESS_MAX];
                uint16_t port;

                if (host_from_url(*url, host, &port) >= 0 && name_has_one_address(host, address) &&
                    !streq(host, address))
                        (void) json_object_set_new(resolved, host, json_string(address));
        }
        return resolved;
}

static void make_room(MembershipRecord *m, size_t n) {
        m->members = pool_calloc(&m->pool, n, sizeof(NodeRecord));
        m->left = pool_calloc(&m->pool, n, sizeof(NodeRecord));
}

static NodeRecord *add_node(MembershipRecord *m, const char *address, bool left, json_t *resolved) {
        NodeRecord *node = left ? m->left + m->n_left++ : m->members + m->n_members++;
        const char *name;
        json_t *value;

        json_object_foreach (resolved, name, value)
                if (streq(json_string_value(value), address))
                        add_name(m, node, name);

        node->address = pool_strdup(&m->pool, address);
        return node;
}

/* A member may advertise several client URLs. Endpoints get the one at its own address, or else the first that is not
 * on the loopback interface. */
static void add_urls(MembershipRecord *m, NodeRecord *node, const Host *h) {
        _cleanup_strv_ char **urls = NULL;

        add_name(m, node, h->facts.hostname ?: h->hostname);

        endpoints_split(h->client_url ?: "", &urls); /* Invalid entries are left out. */

        STRV_FOREACH (url, urls) {
                char host[HOST_MAX];
                uint16_t port;

                if (host_from_url(*url, host, &port) < 0 || host_name_is_loopback(host))
                        continue;

                add_name(m, node, host);
                if (node->url && !streq(host, h->address))
                        continue;

                node->url = pool_strdup(&m->pool, *url);
        }
}

/* This host's CAFile= may have the CA that a member's own files lack. */
static void complete_anchor(const Work *w, Pool **pool, PortFacts *port) {
        _cleanup_certificates_ Certificates chain = {}, configured = {};
        _cleanup_free_ char *text = NULL;
        X509 *anchor;

        if (!w->config->etcd_ca_file || !streq(port->anchor, ""))
                return;
        if (read_file(w->config->etcd_ca_file, PEM_SIZE_MAX, /* follow= */ true, &text, NULL) < 0 ||
            certificates_parse(text, &configured, NULL) < 0 || certificates_parse(port->chain, &chain, NULL) < 0)
                return;
        anchor = certificates_find_anchor(&configured, &chain);
        if (!anchor)
                return;

        port->anchor = pool_take(pool, certificates_format(&(Certificates){ &anchor, 1 }));
}

static void add_tls(const Work *w, MembershipRecord *m, NodeRecord *node, const Host *h) {
        TlsFacts *tls;

        if (!h->facts.tls)
                return;

        node->tls = tls = tls_facts_copy(h->facts.tls, &m->pool);

        complete_anchor(w, &m->pool, &tls->client);
}

/* Returns whether the facts have each certificate that others may have to verify. */
static bool has_certificates(const TlsFacts *tls) {
        if (!tls || !tls->client.chain || !*tls->client.chain)
                return false;

        return (tls->peer.chain && *tls->peer.chain) || !tls->peer.trust;
}

void nodes_membership(const Work *w, NodesMoment moment, MembershipRecord *ret) {
        _cleanup_json_ json_t *resolved = resolve_endpoints();

        *ret = (MembershipRecord){ .certificates_known = moment == NODES_AFTER_JOB };
        make_room(ret, w->roster.n_hosts);

        FOREACH_HOST (h, w, HOSTS_ALL) {
                bool gone = host_leaves(h) && moment != NODES_DURING_JOB;
                NodeRecord *node;

                if (h->number == 0 && !gone)
                        continue;

                node = add_node(ret, h->address, gone, resolved);
                node->joins = h->joins > 0;

                add_urls(ret, node, h);
                if (gone || (h->joins > 0 && moment != NODES_AFTER_JOB))
                        continue;

                if (!has_certificates(h->facts.tls))
                        ret->certificates_known = false;
                add_tls(w, ret, node, h);
        }
}

void nodes_removed_by_jobs(MembershipRecord *ret) {
        _cleanup_(history_done) History history = {};
        _cleanup_json_ json_t *resolved = NULL;

        *ret = (MembershipRecord){};
        if (history_load(HISTORY_PATH, &history, NULL) < 0) /* A check reports a damaged history. */
                return;

        make_room(ret, history.last.n_hosts);

        FOREACH_ITEM (host, &history.last, hosts) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                if (!host->left_by || history_find_job(&history, host->left_by, 0, &entry) <= 0 ||
                    streq(entry.kind, ENTRY_ADOPTION))
                        continue;

                resolved = resolved ?: resolve_endpoints();
                add_node(ret, host->address, /* left= */ true, resolved);
        }
}

static bool has_left(const MembershipRecord *m, const char *address) {
        FOREACH_ITEM (node, m, left)
                if (streq(node->address, address))
                        return true;
        return false;
}

void nodes_of_survivor(const Work *w, const Host *own, MembershipRecord *ret) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        _cleanup_json_ json_t *resolved = resolve_endpoints();
        NodeRecord *node;

        /* A list that does not parse names nobody. */
        if (cluster_entries_parse(own->facts.config.initial_cluster ?: "", &entries, NULL) < 0)
                entries = NULL;

        *ret = (MembershipRecord){};
        make_room(ret, w->roster.n_hosts + (entries ? entries->n : 0));

        node = add_node(ret, own->address, /* left= */ false, resolved);
        add_urls(ret, node, own);

        add_tls(w, ret, node, own);

        for (size_t i = 0; entries && i < entries->n; i++) {
                char host[HOST_MAX], address[ADDRESS_MAX];
                uint16_t port;

                if (streq(entries->items[i].name, own->name) ||
                    host_from_url(entries->items[i].peer_url, host, &port) < 0 ||
                    !name_has_one_address(host, address) || streq(address, own->address))
                        continue;
                add_node(ret, address, /* left= */ true, resolved);
        }

        /* A node of an unfinished addition has the later nodes in its clients' endpoints, but not in config.yaml. */
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (h->role != ROLE_LEFT || has_left(ret, h->address))
                        continue;
                add_node(ret, h->address, /* left= */ true, resolved);
        }
}
