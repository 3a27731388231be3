/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "basic/string-util.h"
#include "cluster-cnf.h"

#define ROLES_MAX 32U
#define HOST_SIZE_MAX 253U

int cluster_cnf_role(const char *text, char **ret, char **reterr) {
        size_t n = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
        bool value = streq(text + n, "") || streq(text + n, "=true");

        if (n == 0 || n > ROLES_MAX || (!value && !streq(text + n, "=false")))
                return fail(reterr, -EINVAL, "'%s' is no role: write it like QUERY or QUERY=false", SHORT(text));
        if (strncmp(text, "ETCD", n) == 0 && n == 4 && !value)
                return fail(reterr, -EINVAL, "The nodes that are added are etcd nodes: ETCD=false cannot be");
        *ret = format("%.*s=%s", (int) n, text, value ? "true" : "false");
        return *ret ? 0 : -ENOMEM;
}

/* ---- adding; each returns the new text, or NULL ---- */

/* To a node that is there in other roles. The text up to its value stays as it is, and so does a comment after it. */
static char *add_etcd_role(const ClusterCnf *c, unsigned node) {
        const CnfEntry *e = cluster_cnf_find(c, node, "ROLE_ETCD");
        size_t at = 0;

        if (e)
                return format("%.*strue%s", (int) e->start, c->text, c->text + e->start + strlen("false"));
        for (size_t i = 0; i < c->n_entries; i++)
                if (c->entries[i].node == node)
                        at = c->entries[i].next_line;
        return format("%.*s%sDH_NODE_%u_ROLE_ETCD=true%s%s", (int) at, c->text, c->text[at - 1] == '\n' ? "" : c->eol,
                      node, c->eol, c->text + at);
}

/* What has to be between the text and a new node: the end of the last line, and an empty one. */
static char *gap_after(const ClusterCnf *c) {
        size_t size = strlen(c->text), last = size;
        bool ended = size == 0 || c->text[size - 1] == '\n';

        last -= ended && size > 0;
        while (last > 0 && c->text[last - 1] != '\n')
                last--;
        return format("%s%s", ended ? "" : c->eol, c->text[last + strspn(c->text + last, " \t\r\n")] ? c->eol : "");
}

static char *add_node(const ClusterCnf *c, unsigned node, const char *host, const char *host_key,
                      const CnfAddition *a) {
        const CnfEntry *like = cluster_cnf_find(c, 1, host_key);
        const char quote[2] = { like ? like->quote : '\0', '\0' };
        _cleanup_free_ char *gap = gap_after(c);
        char *text = gap ? format("%s%sDH_NODE_%u_%s=%s%s%s%sDH_NODE_%u_ROLE_ETCD=true%s", c->text, gap, node, host_key,
                                  quote, host, quote, c->eol, node, c->eol)
                         : NULL;

        STRV_FOREACH (role, a->roles) {
                _cleanup_free_ char *before = text;

                if (text && strncmp(*role, "ETCD=", 5) != 0)
                        text = format("%sDH_NODE_%u_ROLE_%s%s", before, node, *role, c->eol);
                else
                        before = NULL;
        }
        return text;
}

/* ---- whether they can be added ---- */

static int check_added_host(const ClusterCnf *c, const CnfAddition *a, const char *host, char **reterr) {
        static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:_-";
        unsigned node = cluster_cnf_node_of_host(c, host), count = 0;

        /* A number, true and false name no host: a key with such values would not be found as the one that does. */
        if (*host == '-' || strlen(host) > HOST_SIZE_MAX || host[strspn(host, allowed)] != '\0' ||
            host[strspn(host, "0123456789")] == '\0' || streq(host, "true") || streq(host, "false"))
                return fail(reterr, -EINVAL, "'%s' is neither an address nor the name of a host", SHORT(host));
        STRV_FOREACH (other, a->hosts)
                count += streq(*other, host);
        if (count > 1)
                return fail(reterr, -EINVAL, "%s is named twice", host);
        if (node > 0 && cluster_cnf_is_etcd(c, node))
                return fail(reterr, -EINVAL, "%s is there already, as etcd node %u", host, node);
        if (c->host_key && (address_check(cluster_cnf_host(c, 1)) >= 0) != (address_check(host) >= 0))
                return fail(reterr, -EINVAL, "the nodes that are there are named like %s, and %s is not",
                            cluster_cnf_host(c, 1), host);
        return 0;
}

/* The key that names the host of the new nodes. */
static int choose_host_key(const ClusterCnf *c, const CnfAddition *a, const char **ret, char **reterr) {
        const char *key = a->host_key ?: c->host_key;

        if (!key)
                return fail(reterr, -EINVAL,
                            "how its nodes name their hosts is not clear; give the key with --host-key=: ADDRESS for "
                            "DH_NODE_n_ADDRESS");
        if (key[strspn(key, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")] != '\0' || *key == '\0' ||
            strncmp(key, "ROLE_", 5) == 0)
                return fail(reterr, -EINVAL, "'%s' is no key of a node that names a host", SHORT(key));
        if (c->host_key && !streq(key, c->host_key))
                return fail(reterr, -EINVAL, "its nodes name their hosts in DH_NODE_n_%s, not in DH_NODE_n_%s",
                            c->host_key, key);
        *ret = key;
        return 0;
}

static int check_addition(const ClusterCnf *c, const CnfAddition *a, const char **ret_key, char **reterr) {
        const CnfFinding *wrong = cluster_cnf_error(c);
        int r;

        if (wrong && wrong->line > 0)
                return fail(reterr, -EINVAL, "line %zu: %s", wrong->line, wrong->text);
        if (wrong)
                return fail(reterr, -EINVAL, "%s", wrong->text);
        if (!a->hosts || !*a->hosts)
                return 0;
        if (c->n_nodes + strv_length(a->hosts) > CNF_NODES_MAX)
                return fail(reterr, -EINVAL, "more than %u nodes", CNF_NODES_MAX);
        r = choose_host_key(c, a, ret_key, reterr);
        STRV_FOREACH (host, a->hosts)
                if (r >= 0)
                        r = check_added_host(c, a, *host, reterr);
        return r;
}

int cluster_cnf_add(const ClusterCnf *c, const CnfAddition *a, char **ret, char **reterr) {
        _cleanup_free_ char *text = strndup(c->text, c->generated);
        const char *key = NULL;
        unsigned n_nodes = c->n_nodes;
        int r = text ? check_addition(c, a, &key, reterr) : -ENOMEM;

        STRV_FOREACH (host, a->hosts) {
                unsigned node = cluster_cnf_node_of_host(c, *host);
                _cleanup_(cluster_cnf_freep) ClusterCnf *now = NULL;

                if (r >= 0)
                        r = cluster_cnf_parse(text, strlen(text), &now, reterr);
                if (r < 0)
                        return r;
                free(text);
                text = node > 0 ? add_etcd_role(now, node) : add_node(now, ++n_nodes, *host, key, a);
                if (!text)
                        return -ENOMEM;
        }
        if (r >= 0)
                *ret = TAKE_PTR(text);
        return r;
}
