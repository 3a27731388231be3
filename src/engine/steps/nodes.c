/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "nodes.h"

#include "basic/fs.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/clients/membership.h"

static bool is_loopback(const char *host) {
        return streq(host, "localhost") || streq(host, "::1") || strncmp(host, "127.", 4) == 0;
}

static void add_name(json_t *names, const char *name) {
        if (name && *name && !is_loopback(name) && !json_has_string(names, name))
                (void) json_array_append_new(names, json_string(name));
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

static json_t *node_new(const char *address, json_t *resolved) {
        json_t *names = json_array(), *value;
        const char *name;

        json_object_foreach (resolved, name, value)
                if (streq(json_string_value(value), address))
                        add_name(names, name);
        return json_pack("{ss so}", "address", address, "names", names);
}

/* A member may advertise several client URLs. Endpoints get the one at its own address, or else the first that is not
 * on the loopback interface. */
static int add_urls(json_t *node, const Host *h) {
        _cleanup_strv_ char **urls = NULL;
        json_t *names = json_object_get(node, "names");
        int r;

        add_name(names, h->facts.hostname ?: h->hostname);
        r = endpoints_split(h->client_url ?: "", &urls);
        if (r < 0)
                return r;
        STRV_FOREACH (url, urls) {
                char host[HOST_MAX];
                uint16_t port;

                if (host_from_url(*url, host, &port) < 0 || is_loopback(host))
                        continue;
                add_name(names, host);
                if (json_object_get(node, "url") && !streq(host, h->address))
                        continue;
                if (json_object_set_new(node, "url", json_string(*url)) < 0)
                        return -ENOMEM;
        }
        return 0;
}

/* This host's CAFile= may have the CA that a member's own files lack. */
static int complete_anchor(const Work *w, json_t *port) {
        _cleanup_certificates_ Certificates chain = {}, configured = {};
        _cleanup_free_ char *text = NULL, *pem = NULL;
        X509 *anchor;

        if (!w->config->etcd_ca_file || !streq(json_get_string(port, "anchor"), ""))
                return 0;
        if (read_file(w->config->etcd_ca_file, PEM_SIZE_MAX, /* follow= */ true, &text, NULL) < 0 ||
            certificates_parse(text, &configured, NULL) < 0 ||
            certificates_parse(json_get_string(port, "chain"), &chain, NULL) < 0)
                return 0;
        anchor = certificates_find_anchor(&configured, &chain);
        if (!anchor)
                return 0;
        pem = certificates_format(&(Certificates){ &anchor, 1 });
        return pem && json_object_set_new(port, "anchor", json_string(pem)) >= 0 ? 0 : -ENOMEM;
}

static int add_tls(const Work *w, json_t *node, const Host *h) {
        json_t *tls = json_deep_copy(h->facts.tls);

        if (json_object_set_new(node, "tls", tls) < 0)
                return -ENOMEM;
        return complete_anchor(w, json_object_get(tls, "client"));
}

/* Returns whether the facts have each certificate that others may have to verify. */
static bool has_certificates(const Host *h) {
        const json_t *client = json_object_get(h->facts.tls, "client"), *peer = json_object_get(h->facts.tls, "peer");

        if (*(json_get_string(client, "chain") ?: "") == '\0')
                return false;
        return *(json_get_string(peer, "chain") ?: "") != '\0' || !json_get_string(peer, "trust");
}

int nodes_membership(const Work *w, NodesMoment moment, json_t **ret) {
        _cleanup_json_ json_t *members = json_array(), *left = json_array(), *resolved = resolve_endpoints();
        bool known = moment == NODES_AFTER_JOB;
        int r;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                bool gone = host_leaves(h) && moment != NODES_DURING_JOB;
                json_t *node;

                if (h->number == 0 && !gone)
                        continue;
                node = node_new(h->address, resolved);
                if (json_array_append_new(gone ? left : members, node) < 0 ||
                    json_object_set_new(node, "joins", json_boolean(h->joins > 0)) < 0)
                        return -ENOMEM;
                r = add_urls(node, h);
                if (r < 0)
                        return r;
                if (gone)
                        continue;

                known = known && has_certificates(h);
                if (!h->facts.tls || (h->joins > 0 && moment != NODES_AFTER_JOB))
                        continue;
                r = add_tls(w, node, h);
                if (r < 0)
                        return r;
        }

        *ret = json_pack("{sO sO sb}", "members", members, "left", left, "certificates_known", (int) known);
        return *ret ? 0 : -ENOMEM;
}

int nodes_of_survivor(const Work *w, const Host *own, json_t **ret) {
        _cleanup_json_ json_t *left = json_array(), *resolved = resolve_endpoints();
        _cleanup_json_ json_t *node = node_new(own->address, resolved);
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        char host[HOST_MAX], address[ADDRESS_MAX];
        uint16_t port;
        int r;

        if (!node)
                return -ENOMEM;
        r = add_urls(node, own);
        if (r < 0)
                return r;
        if (own->facts.tls) {
                r = add_tls(w, node, own);
                if (r < 0)
                        return r;
        }

        /* A list that does not parse names nobody. */
        if (cluster_entries_parse(own->facts.config.initial_cluster ?: "", &entries, NULL) < 0)
                entries = NULL;
        for (size_t i = 0; entries && i < entries->n; i++) {
                if (streq(entries->items[i].name, own->name) ||
                    host_from_url(entries->items[i].peer_url, host, &port) < 0 ||
                    !name_has_one_address(host, address) || streq(address, own->address))
                        continue;
                if (json_array_append_new(left, node_new(address, resolved)) < 0)
                        return -ENOMEM;
        }

        /* A node of an unfinished addition has the later nodes in its clients' endpoints, but not in config.yaml. */
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (h->role != ROLE_LEFT || json_find(left, "address", h->address))
                        continue;
                if (json_array_append_new(left, node_new(h->address, resolved)) < 0)
                        return -ENOMEM;
        }

        *ret = json_pack("{s[O] sO}", "members", node, "left", left);
        return *ret ? 0 : -ENOMEM;
}
