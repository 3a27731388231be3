/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "node-queries.h"

#include "inspect/cnf-match.h"
#include "node-replies.h"
#include "state.h"
#include "systemd/host-state.h"
#include "installer-ssh.h"

#define LAST_LOGIN_USEC (120 * USEC_PER_SEC) /* No further node is tried after this time. */

static bool lists_node(Work *w, const ClusterStatus *cluster, const CnfNode *node) {
        _cleanup_strv_ char **own = NULL;

        (void) (install_query_addresses(w, cnf_node_label(node), &own) < 0);
        FOREACH_ITEM (member, cluster, members)
                if (strv_contains(own ?: node->addresses, member->address))
                        return true;
        return false;
}

static int query_node(Work *w, const CnfNode *node, ClusterStatus *ret, Error **reterr) {
        _cleanup_free_ char *output = NULL;
        int r;

        r = login_run(w, cnf_node_label(node), CLUSTER_QUERY, &output, reterr);
        if (r < 0)
                return r;

        r = cluster_reply_parse(output, ret, reterr);
        if (r < 0)
                return r;

        /* A host outside the cluster may just be unable to reach the members. */
        if (ret->lost && !lists_node(w, ret, node)) {
                cluster_status_done(ret);
                return fail(reterr, -EHOSTUNREACH, "it cannot reach a quorum");
        }
        return 0;
}

/* One member may be cut off from the others, so a lost quorum counts only if no other node finds one. */
static int query_nodes(Work *w, const CnfNodes *nodes, ClusterStatus *ret, char ***failures) {
        uint64_t deadline = now_boot() + LAST_LOGIN_USEC;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                _cleanup_free_ Error *why = NULL;
                ClusterStatus cluster = {};
                int r;

                if (!node->etcd || !cnf_node_label(node))
                        continue;
                if (now_boot() >= deadline || host_goes_down())
                        break;

                r = query_node(w, node, &cluster, &why);
                if (r < 0) {
                        strv_append(failures, PURPOSE("%s: %s", cnf_node_label(node), error_first_cause(why, r)));
                        continue;
                }

                cluster_status_done(ret);
                *ret = cluster;
                if (!ret->lost)
                        break;
        }
        return ret->members ? 0 : -ENODATA;
}

/* A job needs the members several times, and reports the same failure only once. */
static void warn_of_failures(Work *w, char *const *failures) {
        _cleanup_free_ char *text = strv_join(failures, "; ");

        if (!failures || streq(text, NOTES(w, install_notes).cluster_unknown))
                return;

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "The etcd members could not be checked through the installer's login. %s", text);
        (void) (NOTE(w, install_notes, cluster_unknown, text, NULL) < 0);
}

int install_query_cluster(Work *w, ClusterStatus *ret) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_strv_ char **failures = NULL;
        int r;

        r = install_list_nodes(w, &nodes, /* reterr= */ NULL);
        if (r < 0)
                return r;

        r = query_nodes(w, nodes, ret, &failures);
        if (r < 0)
                warn_of_failures(w, failures);
        return r;
}

bool install_may_log_in(const Work *w) {
        return w->transaction || (w->shows_plan && !w->request->options.no_ssh_check);
}

int install_query_addresses(Work *w, const char *node, char ***ret) {
        _cleanup_free_ char *output = NULL;
        int r;

        if (!job_has_login(w) || !install_may_log_in(w))
                return -EPERM;

        r = login_run(w, node, ADDRESS_QUERY, &output, NULL);
        if (r < 0)
                return r;

        return address_reply_parse(output, ret);
}
