/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-match.h"

typedef struct Match {
        const CnfEvidence *evidence;
        CnfDifference *result;
        Pool **pool;
        char *const *unplaced;   /* the members that are not known to be a node with any role */
        bool any_node_may_match; /* one of those may even be a node without the etcd role */
} Match;

json_t *view_host_addresses(const View *v) {
        json_t *answers = json_object();

        FOREACH_VIEW_HOST (h, v)
                (void) json_object_set_new(answers, h->address, json_from_strv(h->facts.addresses));
        return answers;
}

const char *cnf_node_label(const CnfNode *node) {
        if (node->addresses)
                return node->addresses[0];
        return node->host && cnf_host_is_valid(node->host) ? node->host : NULL;
}

static const json_t *answer_of_node(const CnfNode *node, const json_t *answers) {
        STRV_FOREACH (address, node->addresses)
                if (json_array_size(json_object_get(answers, *address)) > 0)
                        return json_object_get(answers, *address);
        return NULL;
}

static bool reports_node(const json_t *answer, const CnfNode *node) {
        STRV_FOREACH (address, node->addresses)
                if (json_has_string(answer, *address))
                        return true;
        return false;
}

/* The node's own answer takes precedence, because many hosts have the same address on a bridge for containers. */
const char *cnf_node_among(const CnfNode *node, char *const *hosts, const json_t *answers) {
        const json_t *own = answer_of_node(node, answers);

        STRV_FOREACH (host, hosts)
                if (strv_contains(node->addresses, *host))
                        return *host;
        STRV_FOREACH (host, hosts)
                if (own ? json_has_string(own, *host) : reports_node(json_object_get(answers, *host), node))
                        return *host;
        return NULL;
}

static void add_to_list(Match *m, char *const **list, const char *item) {
        size_t n = strv_length(*list);
        char **longer = pool_calloc(m->pool, n + 2, sizeof(char *)), *copy = pool_text(m->pool, item);

        for (size_t i = 0; i < n; i++)
                longer[i] = (*list)[i];
        longer[n] = copy;
        *list = longer;
}

static void place_member(Match *m, const CnfNodes *nodes, char *member) {
        bool is_node = false, is_etcd_node = false;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                const json_t *answer = answer_of_node(node, m->evidence->answers);

                if (answer && !reports_node(answer, node)) /* The site translates addresses. */
                        m->any_node_may_match = true;
                if (!cnf_node_among(node, (char *[]){ member, NULL }, m->evidence->answers))
                        continue;

                is_node = true;
                is_etcd_node = is_etcd_node || node->etcd;
                m->result->indirect = m->result->indirect || !strv_contains(node->addresses, member);
        }
        if (!is_etcd_node)
                add_to_list(m, &m->result->missing, member);
        if (!is_node)
                add_to_list(m, &m->unplaced, member);
}

/* Returns the address of a new node that is most likely in the members' network, or NULL. */
static const char *closest_address(const json_t *answer, const char *member) {
        const char *best = NULL;
        size_t longest = 0;

        for (size_t i = 0; i < json_array_size(answer); i++) {
                const char *address = json_string_value(json_array_get(answer, i));
                size_t n = 0;

                while (address[n] && address[n] == member[n])
                        n++;
                if (n > longest && address_check(address) >= 0) {
                        best = address;
                        longest = n;
                }
        }
        return best;
}

static CnfHost match_node(Match *m, const CnfNode *node) {
        const CnfEvidence *e = m->evidence;
        const json_t *answer = answer_of_node(node, e->answers);
        const char *member = cnf_node_among(node, e->site->members, e->answers), *address, *label;
        CnfDifference *result = m->result;
        bool undecided;

        address = member ?: cnf_node_among(node, e->site->new_nodes, e->answers);
        address = address ?: cnf_node_among(node, e->site->former, e->answers);
        if (!address && result->indirect)
                address = closest_address(answer, e->site->members[0]);

        label = cnf_node_label(node) ?: "?";
        if (address && strv_contains(node->addresses, address))
                label = address;

        undecided = m->unplaced && (node->etcd || m->any_node_may_match) && !address && !answer;
        result->uncertain = result->uncertain || undecided;
        if (node->addresses && (undecided || (node->etcd && result->indirect && !address)))
                add_to_list(m, &result->to_ask, label);

        if (node->etcd && !member)
                add_to_list(m, undecided ? &result->undecided : &result->others, label);

        return (CnfHost){ pool_text(m->pool, label), pool_text(m->pool, address ?: label),
                          pool_texts(m->pool, node->other_roles) };
}

void cnf_match(const CnfNodes *nodes, const CnfEvidence *evidence, Pool **pool, CnfDifference *ret) {
        Match m = { evidence, ret, pool };

        *ret = (CnfDifference){ .known = true, .hosts = pool_calloc(pool, nodes->n, sizeof(CnfHost)) };

        STRV_FOREACH (member, evidence->site->members)
                place_member(&m, nodes, *member);
        STRV_FOREACH (member, m.unplaced)
                if (ret->indirect && json_array_size(json_object_get(evidence->answers, *member)) == 0)
                        m.any_node_may_match = true;

        for (size_t i = 0; i < nodes->n; i++)
                ret->hosts[ret->n_hosts++] = match_node(&m, nodes->items + i);

        STRV_FOREACH (member, m.unplaced)
                add_to_list(&m, &ret->to_ask, *member);
}

int cnf_match_file(const ClusterCnf *cnf, const CnfEvidence *evidence, Pool **pool, CnfDifference *ret) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        int r;

        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        cnf_match(nodes, evidence, pool, ret);
        if (cluster_cnf_error(cnf))
                *ret = (CnfDifference){
                        .known = true, .has_errors = true, .hosts = ret->hosts, .n_hosts = ret->n_hosts
                };
        return 0;
}
