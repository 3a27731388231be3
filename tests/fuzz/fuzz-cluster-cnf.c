/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* cluster.cnf, which people write and root's shell sources. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/cnf/cnf-nodes.h"

/* What is there parses, and is the same bytes again. */
static ClusterCnf *parse(const char *text, size_t size) {
        _cleanup_free_ Error *why = NULL;
        ClusterCnf *c = NULL;
        int r = cluster_cnf_parse(text, size, &c, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return NULL;
        MUST(strlen(c->text) == size && memcmp(c->text, text, size) == 0);
        return c;
}

static bool has_entry(const ClusterCnf *c, const CnfEntry *like) {
        for (size_t i = 0; i < c->n_entries; i++)
                if (streq(c->entries[i].key, like->key) && streq(c->entries[i].value, like->value))
                        return true;
        return false;
}

/* Above the generated part, every old entry is unchanged. The exceptions belong to the added node: the two roles that
 * were requested, and a value that was empty. */
static void check_entries(const ClusterCnf *old, const ClusterCnf *new, unsigned node) {
        for (size_t i = 0; i < old->n_entries; i++) {
                const CnfEntry *e = old->entries + i;
                bool edited = e->node == node &&
                              (streq(e->suffix, "ROLE_ETCD") || streq(e->suffix, "ROLE_QUERY") || !*e->value);

                MUST(e->generated || edited || has_entry(new, e));
        }
}

/* Refused with nothing changed, or the host is an etcd node of a file without an error, and cannot be added twice. */
static void check_addition(const char *text, size_t size, const char *host) {
        char *hosts[] = { (char *) host, NULL }, *roles[] = { (char *) "QUERY=true", NULL };
        const CnfAddition addition = { .hosts = hosts, .roles = roles };
        _cleanup_(cluster_cnf_freep) ClusterCnf *old = parse(text, size), *new = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_free_ char *new_text = NULL, *again = NULL;
        _cleanup_free_ Error *why = NULL;
        const char *equals = strchr(host, '=');
        const CnfNode *node;
        int r = cluster_cnf_add(old, &addition, &new_text, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        new = parse(new_text, strlen(new_text));
        MUST(new && !cluster_cnf_error(new) && !cluster_cnf_has_generated(new));
        MUST(cluster_cnf_nodes(new, NULL, &nodes) == 0);
        node = cnf_nodes_find(nodes, equals ? equals + 1 : host);
        MUST(node && node->etcd);
        MUST(new->n_nodes == old->n_nodes + (node->number > old->n_nodes));
        MUST(streq(cluster_cnf_value(new, node->number, "ROLE_QUERY"), "true"));
        check_entries(old, new, node->number);
        MUST(cluster_cnf_add(new, &addition, &again, NULL) == 0 && strcmp(again, new->text) == 0);
}

/* Refused with nothing changed, or the file has no error and one node less, if it had the host. */
static void check_removal(const ClusterCnf *old, const char *host) {
        char *hosts[] = { (char *) host, NULL };
        _cleanup_(cluster_cnf_freep) ClusterCnf *new = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_free_ char *new_text = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = cluster_cnf_remove(old, &(CnfRemoval){ .hosts = hosts, .all_roles = true }, &new_text, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        new = parse(new_text, strlen(new_text));
        MUST(new && !cluster_cnf_error(new));
        MUST(cluster_cnf_nodes(new, NULL, &nodes) == 0);
        MUST(new->n_nodes == old->n_nodes - 1 || (new->n_nodes == old->n_nodes && !cnf_nodes_find(nodes, host)));
}

/* Without hosts only the generated part goes. */
static void check_dropping(const char *text, size_t size) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(text, size), *new = NULL;
        _cleanup_free_ char *new_text = NULL;

        if (cluster_cnf_add(c, &(CnfAddition){}, &new_text, NULL) < 0)
                return;
        MUST(strlen(new_text) <= size && memcmp(new_text, text, strlen(new_text)) == 0);
        new = parse(new_text, strlen(new_text));
        MUST(!cluster_cnf_has_generated(new));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        const char *host = fuzz_parameter(&data, &size, "10.128.1.153"), *text = (const char *) data;
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(text, size);
        _cleanup_free_ char *role = NULL;

        if (cluster_cnf_role(host, &role, NULL) >= 0)
                MUST(strchr(role, '='));
        if (!c)
                return 0;
        check_addition(text, size, host);
        check_removal(c, host);
        check_dropping(text, size);
        return 0;
}
