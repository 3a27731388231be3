/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-status.h"

#include "engine/gather.h"
#include "engine/hosts.h"
#include "inspect/installation.h"
#include "inspect/site-facts.h"
#include "node-queries.h"
#include "state.h"

#define ASKING_USEC (120 * USEC_PER_SEC) /* After this time, the nodes that were not asked yet remain undecided. */

/* ---- the jobs of this host ---- */

typedef struct Node {
        const Work *w;
        const char *address;
} Node;

static bool shows_member(const JobRecord *job, const void *userdata) {
        const Node *node = userdata;
        const JobKind *kind;

        if (!streq(job->state, "succeeded") && !streq(job->state, "failed") && !job->why_revert)
                return false;
        if (!job->order.kind || !node->w->lookup.find(job->order.kind, &kind) ||
            (!job_adds_members(kind) && !kind->removes))
                return false;

        return strv_contains(job->order.nodes, node->address) || streq(job->order.options.old, node->address);
}

bool address_was_member(const Work *w, const char *address) {
        _cleanup_(job_record_done) JobRecord job = {};

        return newest_job(shows_member, &(Node){ w, address }, &job);
}

/* ---- cluster.cnf ---- */

/* Returns CnfEvidence.answers. A lost host has an empty answer, so that it is not asked. Caller frees. */
static json_t *collect_answers(const Work *w) {
        json_t *answers = json_copy(installer_state(w)->host_addresses) ?: json_object();

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->facts.addresses || (host_is_lost(h) && !json_object_get(answers, h->address)))
                        (void) json_object_set_new(answers, h->address, json_from_strv(h->facts.addresses));
        return answers;
}

/* Asks the first of the hosts that has not been asked yet. Returns 0 if there is none. */
static int ask_next_host(Work *w, char *const *hosts) {
        STRV_FOREACH (host, hosts) {
                _cleanup_(host_facts_done) HostFacts facts = {};
                _cleanup_strv_ char **by_login = NULL;
                int r;

                if (json_object_get(installer_state(w)->host_addresses, *host))
                        continue;

                r = describe_address(w, *host, &facts);
                if (r < 0)
                        return r;
                if (r == 0)
                        (void) (install_query_addresses(w, *host, &by_login) < 0);

                json_object_set_new_nocheck(installer_state(w)->host_addresses, *host,
                                            json_from_strv(facts.addresses ?: by_login));
                return 1;
        }
        return 0;
}

int work_match_cnf(Work *w, const ClusterCnf *cnf, char *const *members, CnfDifference *ret) {
        SiteFacts site = { .members = members, .new_nodes = w->request->named };
        uint64_t deadline = now_boot() + ASKING_USEC;
        json_t *answers = collect_answers(w);
        int r;

        json_decref(installer_state(w)->host_addresses);
        installer_state(w)->host_addresses = answers;

        site_read_history(&site, /* run= */ NULL, &installer_state(w)->cnf_pool);

        do {
                r = cnf_match_file(cnf, &(CnfEvidence){ &site, answers }, &installer_state(w)->cnf_pool, ret);
                if (r < 0 || now_boot() >= deadline)
                        return r;

                r = ask_next_host(w, ret->to_ask);
        } while (r > 0);
        return r;
}

int work_match_cnf_at(Work *w, const char *path, char *const *members, CnfDifference *ret) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        r = cluster_cnf_read(path, &cnf, NULL);
        if (r < 0)
                return r;

        return work_match_cnf(w, cnf, members, ret);
}

bool cnf_node_is_in_job(const Work *w, const CnfNode *node) {
        _cleanup_json_ json_t *answers = collect_answers(w);

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (cnf_node_among(node, (char *[]){ h->address, NULL }, answers))
                        return true;
        return cnf_node_is_this_host(node);
}

int list_nodes_outside_job(const Work *w, char ***ret) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        int r;

        r = installed_cnf_nodes(&nodes, /* reterr= */ NULL);
        if (r < 0)
                return r;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (!cnf_node_is_in_job(w, node))
                        strv_append(ret, cnf_node_label(node) ?: "a node without a valid name");
        return nodes->n > 0 ? 0 : -ENODATA;
}
