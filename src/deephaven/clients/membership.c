/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "membership.h"

#include <netdb.h>

#include "basic/error.h"
#include "basic/names.h"
#include "endpoints.h"

#define NODES_MAX 128U

void membership_done(Membership *m) {
        for (size_t i = 0; i < m->n_nodes; i++) {
                free(m->nodes[i].url);
                member_tls_done(&m->nodes[i].tls);
        }
        free(m->nodes);
        json_decref(m->resolved);
}

static int add_node(Membership *m, const NodeRecord *node, bool left, Error **reterr) {
        const char *address = node->address, *url = node->url;
        Node *n;
        int r;

        if (m->n_nodes == NODES_MAX)
                return fail(reterr, -E2BIG, "The request names more than %u nodes", NODES_MAX);
        if (!address)
                return fail(reterr, -EINVAL, "One of the nodes in the request has no address");

        n = m->nodes + m->n_nodes++;
        *n = (Node){
                .address = address,
                .names = node->names,
                .joins = node->joins,
                .left = left,
        };
        if (url) {
                r = url_from_endpoint(url, &n->url);
                if (r < 0)
                        return fail(reterr, r, "'%s' is not a valid client URL", SHORT(url));
        } else
                n->url = address_url(address, DH_ETCD_CLIENT_PORT);
        return member_tls_parse(node->tls, &n->tls, reterr);
}

int membership_parse(const MembershipRecord *request, Membership *ret, Error **reterr) {
        int r;

        ret->nodes = xcalloc(NODES_MAX, sizeof(Node));
        ret->resolved = json_object();

        ret->certificates_known = request->certificates_known;
        FOREACH_ITEM (node, request, members) {
                r = add_node(ret, node, /* left= */ false, reterr);
                if (r < 0)
                        return r;
        }
        FOREACH_ITEM (node, request, left) {
                r = add_node(ret, node, /* left= */ true, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- endpoints ---- */

static bool resolve_one(const char *name, int flags, char ret[static ADDRESS_MAX]) {
        struct addrinfo *found;
        bool one = true;

        if (getaddrinfo(name, NULL, &(struct addrinfo){ .ai_flags = flags, .ai_socktype = SOCK_STREAM }, &found) != 0)
                return false;
        for (const struct addrinfo *i = found; i && one; i = i->ai_next) {
                char address[ADDRESS_MAX];

                one = getnameinfo(i->ai_addr, i->ai_addrlen, address, sizeof(address), NULL, 0, NI_NUMERICHOST) == 0 &&
                      (i == found || streq(address, ret));
                if (one)
                        strcpy(ret, address);
        }
        freeaddrinfo(found);
        return one;
}

bool name_has_one_address(const char *name, char ret[static ADDRESS_MAX]) {
        return resolve_one(name, 0, ret);
}

static bool is_address(const char *host) {
        char address[ADDRESS_MAX];

        return resolve_one(host, AI_NUMERICHOST, address);
}

/* "dh2" is "DH2.example.com", but "dh2.example.org" is not. */
static bool is_same_host(const char *a, const char *b) {
        size_t label = strcspn(a, ".");

        if (strcasecmp(a, b) == 0)
                return true;
        if ((strchr(a, '.') && strchr(b, '.')) || is_address(a) || is_address(b))
                return false;
        return label == strcspn(b, ".") && strncasecmp(a, b, label) == 0;
}

static bool names_node(const Membership *m, const char *url, const Node *node) {
        char host[HOST_MAX], address[ADDRESS_MAX];
        uint16_t port;

        if (host_from_url(url, host, &port) < 0)
                return false;
        STRV_FOREACH (name, node->names)
                if (is_same_host(host, *name))
                        return true;
        if (!json_object_get(m->resolved, host))
                (void) json_object_set_new(m->resolved, host,
                                           json_string(name_has_one_address(host, address) ? address : ""));
        return streq(host, node->address) || streq(json_get_string(m->resolved, host), node->address);
}

static const Node *find_node(const Membership *m, const char *url, bool left) {
        for (size_t i = 0; i < m->n_nodes; i++)
                if (m->nodes[i].left == left && names_node(m, url, m->nodes + i))
                        return m->nodes + i;
        return NULL;
}

static bool lists_node(const Membership *m, char *const *urls, const Node *node) {
        STRV_FOREACH (url, urls)
                if (names_node(m, *url, node))
                        return true;
        return false;
}

bool membership_is_listed(const Membership *m, const char *endpoints) {
        _cleanup_strv_ char **urls = NULL;

        endpoints_split(endpoints, &urls);
        for (size_t i = 0; i < m->n_nodes; i++)
                if (!m->nodes[i].joins && lists_node(m, urls, m->nodes + i))
                        return true;
        return false;
}

typedef struct Removal {
        const Membership *membership;
        bool renew;
} Removal;

/* A name that a remaining member has too, a load balancer's for one, stays. */
static bool is_gone(const char *url, const void *userdata) {
        const Removal *removal = userdata;
        char address[ADDRESS_MAX];
        uint16_t port;

        if (find_node(removal->membership, url, /* left= */ false))
                return false;
        if (find_node(removal->membership, url, /* left= */ true))
                return true;
        return removal->renew && address_from_url(url, address, &port) >= 0 && address_check(address) >= 0 &&
               port == DH_ETCD_CLIENT_PORT;
}

char *membership_edit_endpoints(const Membership *m, const char *text, bool renew, const char *separator) {
        char *edited = xstrdup(text);
        _cleanup_strv_ char **urls = NULL;
        bool any_member = false, any_stays = false, any_unknown = false;
        Removal removal = { m, renew };

        endpoints_split(text, &urls);

        for (size_t i = 0; i < m->n_nodes; i++)
                any_member = any_member || !m->nodes[i].left;
        removal.renew = renew && any_member;
        STRV_FOREACH (url, urls) {
                if (is_gone(*url, &removal))
                        continue;
                any_stays = true;
                any_unknown = any_unknown || !find_node(m, *url, /* left= */ false);
        }

        for (size_t i = 0; i < m->n_nodes; i++) {
                const Node *node = m->nodes + i;

                /* An entry that names no known node may be any old member. */
                if (node->left || !(node->joins || !any_stays || (renew && !any_unknown)) || lists_node(m, urls, node))
                        continue;
                endpoints_append(&edited, node->url, separator);
        }
        if (any_stays || any_member)
                endpoints_remove(edited, is_gone, &removal);
        return edited;
}

/* ---- trust ---- */

static int add_port(TrustEdit *e, const PortTls *port) {
        int r;

        r = trust_edit_add_chain(e, &port->chain);
        if (r < 0)
                return r;
        return certificates_add_all(&e->offers, &port->anchor);
}

int membership_trust_edit(const Membership *m, unsigned roles, TrustEdit *e) {
        int r;

        /* Hosts outside the job have client certificates too, so nobody knows that a users' CA is not needed. */
        e->drop = m->certificates_known && !(roles & TRUST_USERS);

        for (size_t i = 0; i < m->n_nodes; i++) {
                const MemberTls *tls = &m->nodes[i].tls;

                if (m->nodes[i].left)
                        continue;
                if (roles & TRUST_SERVERS) {
                        r = add_port(e, &tls->client);
                        if (r < 0)
                                return r;
                }
                if (roles & TRUST_PEERS) {
                        r = add_port(e, &tls->peer);
                        if (r < 0)
                                return r;
                }
                if (roles & TRUST_USERS) {
                        r = certificates_add_all(&e->add, &tls->client.trust);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}
