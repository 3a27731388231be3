/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Edits of cluster.cnf. Each host is one edit of the text, which is parsed again for the next host. */

#include <assert.h>
#include <strings.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/string-util.h"
#include "cnf-nodes.h"

#define ROLES_MAX 32U

static const char key_characters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

int cluster_cnf_role(const char *text, char **ret, Error **reterr) {
        size_t n = strspn(text, key_characters);
        bool value = streq(text + n, "") || streq(text + n, "=true");

        if (n == 0 || n > ROLES_MAX || (!value && !streq(text + n, "=false")))
                return fail(reterr, -EINVAL, "'%s' is not a valid role", SHORT(text),
                            advise_text("Use ROLE or ROLE=false, for example QUERY"));
        if (strncmp(text, "ETCD", n) == 0 && n == 4 && !value)
                return fail(reterr, -EINVAL, "ETCD=false is not allowed, because the added nodes are etcd nodes");
        *ret = format("%.*s=%s", (int) n, text, value ? "true" : "false");
        return 0;
}

/* ---- edits of the text ---- */

/* Takes ownership of the text, and makes it the file. */
static int replace_text(ClusterCnf **c, char *text, Error **reterr) {
        _cleanup_free_ char *owned = text;
        ClusterCnf *parsed;
        int r;

        r = cluster_cnf_parse(owned, strlen(owned), &parsed, reterr);
        if (r < 0)
                return r;
        cluster_cnf_free(*c);
        *c = parsed;
        return 0;
}

/* The quote that the file has around values of this key, or else around the first node's name. */
static const char *quote_for(const ClusterCnf *c, const char *suffix) {
        const CnfEntry *like = cluster_cnf_find(c, 1, suffix);

        if (!like && strncmp(suffix, "ROLE_", 5) != 0)
                like = cluster_cnf_find(c, 1, "NAME");
        return like && like->quote ? "\"" : "";
}

/* Changes a value in its place, or adds its line after the node's last. A new node begins after an empty line. */
static int set_value(ClusterCnf **cnf, unsigned node, const char *suffix, const char *value, Error **reterr) {
        const ClusterCnf *c = *cnf;
        const CnfEntry *e = cluster_cnf_find(c, node, suffix);
        const char *quote = quote_for(c, suffix);
        size_t at = 0;
        bool gap = false;

        if (e)
                return replace_text(
                        cnf, format("%.*s%s%s", (int) e->start, c->text, value, c->text + e->start + strlen(e->value)),
                        reterr);

        for (size_t i = 0; i < c->n_entries; i++)
                if (c->entries[i].node == node)
                        at = c->entries[i].next_line;
        if (at == 0) {
                size_t last;

                at = strlen(c->text);
                for (last = at - 1; last > 0 && c->text[last - 1] != '\n';)
                        last--;
                gap = c->text[last + strspn(c->text + last, " \t\n")] != '\0';
        }
        return replace_text(cnf,
                            format("%.*s%s%sDH_NODE_%u_%s=%s%s%s\n%s", (int) at, c->text,
                                   c->text[at - 1] == '\n' ? "" : "\n", gap ? "\n" : "", node, suffix, quote, value,
                                   quote, c->text + at),
                            reterr);
}

/* Drops the lines of a node. The nodes after it move up, since the numbers may have no gap. */
static int drop_node(ClusterCnf **cnf, unsigned node, Error **reterr) {
        const ClusterCnf *c = *cnf;
        char *text = xmalloc(strlen(c->text) + 1), *end = text; /* a lower number is never longer */
        size_t done = 0;

        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;
                char prefix[sizeof("DH_NODE_4294967295_")];

                if (e->node < node)
                        continue;
                if (e->node == node) {
                        end = mempcpy(end, c->text + done, e->line_start - done);
                        done = e->next_line;
                        continue;
                }
                (void) snprintf(prefix, sizeof(prefix), "DH_NODE_%u_", e->node - 1);
                end = mempcpy(end, c->text + done, e->key_start - done);
                end = stpcpy(end, prefix);
                done = e->key_start + (size_t) (e->suffix - e->key);
        }
        strcpy(end, c->text + done);
        return replace_text(cnf, text, reterr);
}

/* The file without its generated part; refused if it has errors. */
static int begin_edit(const ClusterCnf *c, char *const *hosts, ClusterCnf **ret, Error **reterr) {
        const CnfFinding *wrong = cluster_cnf_error(c);

        if (wrong && wrong->line > 0)
                return fail(reterr, -EINVAL, "line %zu: %s", wrong->line, wrong->text);
        if (wrong)
                return fail(reterr, -EINVAL, "%s", wrong->text);
        STRV_FOREACH (host, hosts)
                if (strv_contains(host + 1, *host))
                        return fail(reterr, -EINVAL, "%s is named twice", SHORT(*host));
        return replace_text(ret, xstrndup(c->text, c->generated), reterr);
}

static int end_edit(const ClusterCnf *c, char **ret, Error **reterr) {
        const CnfFinding *wrong = cluster_cnf_error(c);

        if (wrong)
                return fail(reterr, -EINVAL, "after this change %s", wrong->text);
        *ret = xstrdup(c->text);
        return 0;
}

/* ---- which node a host is ---- */

/* Returns the node that has this name or address, or an address of this name; or NULL. */
static const CnfNode *find_node(const CnfNodes *nodes, const CnfResolver *resolver, const char *host) {
        const CnfNode *node = cnf_nodes_find(nodes, host);
        _cleanup_strv_ char **addresses = NULL;
        char buffer[ADDRESS_MAX];

        if (node || !resolver || cnf_address(host, buffer) || !cnf_host_is_valid(host))
                return node;

        (void) resolver->addresses_of(host, &addresses);
        STRV_FOREACH (address, addresses) {
                node = cnf_nodes_find(nodes, *address);
                if (node)
                        return node;
        }
        return NULL;
}

static const CnfNode *first_unresolved(const CnfNodes *nodes) {
        for (size_t i = 0; i < nodes->n; i++)
                if (nodes->items[i].unresolved)
                        return nodes->items + i;
        return NULL;
}

static bool resolves_to(const CnfResolver *resolver, const char *name, const char *address) {
        _cleanup_strv_ char **addresses = NULL;

        if (!resolver)
                return false;
        (void) resolver->addresses_of(name, &addresses);
        return strv_contains(addresses, address);
}

/* The installer appends DH_DOMAIN_ROOT to a node's name. Returns whether the name had it. */
static bool strip_domain(const ClusterCnf *c, char *name) {
        const char *domain = cluster_cnf_domain(c);
        char *dot;

        if (!domain || strlen(name) < strlen(domain) + 2)
                return false;
        dot = name + strlen(name) - strlen(domain) - 1;
        if (*dot != '.' || strcasecmp(dot + 1, domain) != 0)
                return false;
        *dot = '\0';
        return true;
}

static Advice *advise_name(const char *address) {
        return advise_text("Add the node's name to DNS or /etc/hosts, because the installer has to resolve the name of "
                           "every etcd node. If only the reverse lookup is missing, give the node as NAME=%s",
                           address);
}

/* The NAME for an address: its name in the name service, if that resolves to the address again. */
static int name_address(const ClusterCnf *c, const CnfNodes *nodes, const CnfResolver *resolver, const char *address,
                        char **ret, Error **reterr) {
        const CnfNode *unknown = first_unresolved(nodes);
        _cleanup_free_ char *name = NULL;

        if (resolver)
                (void) resolver->name_of(address, &name);
        if (name && cnf_host_is_valid(name) && resolves_to(resolver, name, address)) {
                if (cluster_cnf_domain(c) && !strip_domain(c, name))
                        name[strcspn(name, ".")] = '\0';
                *ret = TAKE_PTR(name);
                return 0;
        }

        if (unknown)
                return fail(reterr, -ENXIO, "%s has no host name on this host, and may be node %u, because %s", address,
                            unknown->number, unknown->unresolved, advise_name(address));
        if (cluster_cnf_domain(c))
                return fail(reterr, -ENXIO, "%s has no host name on this host, and the installer needs one in %s",
                            address, SHORT(cluster_cnf_domain(c)), advise_name(address));
        *ret = xstrdup(address);
        return 0;
}

/* ---- adding ---- */

typedef struct NewHost {
        char *name;    /* NULL if only an address was given */
        char *address; /* canonical; NULL if only a name was given */
} NewHost;

static void new_host_done(NewHost *h) {
        free(h->name);
        free(h->address);
}

/* NAME, ADDRESS or NAME=ADDRESS. */
static int new_host_parse(const char *text, NewHost *ret, Error **reterr) {
        const char *equals = strchr(text, '=');
        char buffer[ADDRESS_MAX];
        const char *address = cnf_address(equals ? equals + 1 : text, buffer);

        if (address)
                ret->address = xstrdup(address);
        if (equals || !address)
                ret->name = xstrndup(text, strcspn(text, "="));
        if ((equals && !address) || (ret->name && !cnf_host_is_valid(ret->name)))
                return fail(reterr, -EINVAL, "'%s' is neither an address nor a host name", SHORT(text));
        if (address && address_check(address) < 0)
                return fail(reterr, -EINVAL, "%s cannot be the address of a node", address);
        return 0;
}

static bool has_names(const CnfNodes *nodes) {
        for (size_t i = 0; i < nodes->n; i++)
                if (nodes->items[i].name)
                        return true;
        return false;
}

/* A file without any NAME gets the key that its nodes have. */
static int add_unnamed(ClusterCnf **c, unsigned number, const NewHost *h, const char *given_key, Error **reterr) {
        const char *host = h->address ?: h->name;
        _cleanup_free_ char *key = NULL;

        if (!given_key && !(*c)->host_key)
                return fail(reterr, -EINVAL, "its nodes have no DH_NODE_n_NAME, which the installer requires",
                            advise_text("Add these lines, or name the key that has a node's host with --host-key="));
        if (given_key && (*c)->host_key && !streq(given_key, (*c)->host_key))
                return fail(reterr, -EINVAL, "its nodes name their hosts in DH_NODE_n_%s, not in DH_NODE_n_%s",
                            (*c)->host_key, given_key);
        if ((*c)->host_key && address_check(cluster_cnf_host(*c, 1)) >= 0 && !h->address)
                return fail(reterr, -EINVAL, "the existing nodes are named like %s, but %s is not",
                            cluster_cnf_host(*c, 1), host);

        key = xstrdup(given_key ?: (*c)->host_key);
        return set_value(c, number, key, host, reterr);
}

/* Returns whether the installer would not find the address by the node's name. */
static bool needs_route(const ClusterCnf *c, const NewHost *h, const CnfResolver *resolver) {
        const char *domain = cluster_cnf_domain(c);
        _cleanup_free_ char *qualified = NULL;

        if (streq(h->name, h->address))
                return false;
        qualified = domain ? format("%s.%s", h->name, domain) : xstrdup(h->name);
        return !resolves_to(resolver, qualified, h->address);
}

static int add_named(ClusterCnf **c, unsigned number, const NewHost *h, const CnfAddition *a, Error **reterr) {
        int r;

        r = set_value(c, number, "NAME", h->name, reterr);
        if (r < 0)
                return r;
        if (a->host_key && !streq(a->host_key, "NAME")) {
                r = set_value(c, number, a->host_key, h->address ?: h->name, reterr);
                if (r < 0)
                        return r;
        }
        if (!h->address)
                return 0;

        /* Where the installer needs a route to the first node, it will need one to this node. */
        if (!cluster_cnf_value(*c, 1, "INSTALLER_ROUTE") && !needs_route(*c, h, a->resolver))
                return 0;
        return set_value(c, number, "INSTALLER_ROUTE", h->address, reterr);
}

/* Sets ROLE_ETCD and the given roles. The node's other roles stay as they are. */
static int set_roles(ClusterCnf **c, unsigned number, char *const *roles, Error **reterr) {
        int r;

        r = set_value(c, number, "ROLE_ETCD", "true", reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (role, roles) {
                size_t length = strcspn(*role, "=");
                _cleanup_free_ char *suffix = format("ROLE_%.*s", (int) length, *role);

                assert((*role)[length] == '=');

                r = set_value(c, number, suffix, *role + length + 1, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* A node of the file becomes an etcd node in its own place. One whose name does not resolve learns its address. */
static int extend_node(ClusterCnf **c, const CnfNode *node, const NewHost *h, char *const *roles, Error **reterr) {
        bool learns = h->address && node->unresolved && !node->route;
        int r;

        if (h->address && !learns && !strv_contains(node->addresses, h->address))
                return fail(reterr, -EINVAL, "%s is node %u, which has %s and not %s", h->name, node->number,
                            node->addresses ? *node->addresses : SHORT(node->route), h->address);
        if (learns) {
                r = set_value(c, node->number, "INSTALLER_ROUTE", h->address, reterr);
                if (r < 0)
                        return r;
        }
        return set_roles(c, node->number, roles, reterr);
}

static int add_host(ClusterCnf **c, const char *text, const CnfAddition *a, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(new_host_done) NewHost h = {};
        unsigned number = (*c)->n_nodes + 1;
        const CnfNode *node = NULL;
        int r;

        r = new_host_parse(text, &h, reterr);
        if (r < 0)
                return r;
        r = cluster_cnf_nodes(*c, a->resolver, &nodes);
        if (r < 0)
                return r;

        if (h.address)
                node = cnf_nodes_find(nodes, h.address);
        if (!node && !h.name && has_names(nodes)) {
                r = name_address(*c, nodes, a->resolver, h.address, &h.name, reterr);
                if (r < 0)
                        return r;
        }
        if (!node && h.name)
                node = find_node(nodes, a->resolver, h.name);
        if (node)
                return extend_node(c, node, &h, a->roles, reterr);

        if (number > CNF_NODES_MAX)
                return fail(reterr, -EINVAL, "more than %u nodes", CNF_NODES_MAX);
        if (has_names(nodes)) {
                (void) strip_domain(*c, h.name);
                r = add_named(c, number, &h, a, reterr);
        } else
                r = add_unnamed(c, number, &h, a->host_key, reterr);
        if (r < 0)
                return r;

        return set_roles(c, number, a->roles, reterr);
}

int cluster_cnf_add(const ClusterCnf *c, const CnfAddition *a, char **ret, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *now = NULL;
        const char *key = a->host_key;
        int r;

        if (key && (key[strspn(key, key_characters)] != '\0' || *key == '\0' || strncmp(key, "ROLE_", 5) == 0))
                return fail(reterr, -EINVAL, "'%s' is not a node key that names a host", SHORT(key));
        r = begin_edit(c, a->hosts, &now, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (host, a->hosts) {
                r = add_host(&now, *host, a, reterr);
                if (r < 0)
                        return r;
        }
        return end_edit(now, ret, reterr);
}

/* ---- removing ---- */

static int remove_host(ClusterCnf **c, const char *host, const CnfRemoval *removal, char ***unlisted, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        const CnfNode *node, *unknown;
        int r;

        r = cluster_cnf_nodes(*c, removal->resolver, &nodes);
        if (r < 0)
                return r;
        node = find_node(nodes, removal->resolver, host);

        unknown = first_unresolved(nodes);
        if (!node && unknown)
                return fail(reterr, -EINVAL, "no node is known as %s, and node %u has no address: %s", SHORT(host),
                            unknown->number, unknown->unresolved,
                            advise_text("If node %u is meant, use its name", unknown->number));
        if (!node || (!node->etcd && !removal->all_roles)) {
                strv_append(unlisted, host);
                return 0;
        }

        if (node->other_roles && !removal->all_roles)
                return set_value(c, node->number, "ROLE_ETCD", "false", reterr);
        return drop_node(c, node->number, reterr);
}

int cluster_cnf_remove(const ClusterCnf *c, const CnfRemoval *removal, char **ret, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *now = NULL;
        _cleanup_strv_ char **unlisted = NULL;
        bool changed;
        int r;

        r = begin_edit(c, removal->hosts, &now, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (host, removal->hosts) {
                r = remove_host(&now, *host, removal, &unlisted, reterr);
                if (r < 0)
                        return r;
        }

        changed = strv_length(unlisted) < strv_length(removal->hosts);
        if (removal->ret_unlisted)
                *removal->ret_unlisted = TAKE_PTR(unlisted);
        return end_edit(changed ? now : c, ret, reterr);
}
