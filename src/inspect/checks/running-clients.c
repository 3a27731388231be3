/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven's running processes know the members. */

#include "inspect/running-clients.h"
#include "subjects.h"

void check_clients_behind(Examiner *e) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const DeephavenFacts *node;
        ClientsBehind behind;

        for (size_t i = 0; (node = view_node(e->view, i)); i++)
                if (node_clients_behind(e->view, node, &pool, &behind) > 0)
                        finding_command(finding_add(e, node->host, NULL, "%s", behind.text), node->host,
                                        "%s # at your next maintenance", behind.command);
}

static void report_cut_off(Examiner *e, const DeephavenFacts *node, Knowledge knowledge) {
        _cleanup_free_ char *list = NULL, *command = NULL;
        _cleanup_strv_ char **names = NULL;
        bool refuses = e->check->at[e->moment] == EFFECT_REFUSE;
        Finding *f;

        FOREACH_ITEM (process, node, processes)
                if (process_is_client(process) && process_knows_remaining(e->view, node, process) == knowledge &&
                    strv_append(&names, process->name) < 0)
                        e->out_of_memory = true;
        if (!names)
                return;

        list = strv_join(names, ", ");
        command = restart_command(node, names);
        f = finding_add(e, node->host, NULL, "these processes %s cut off from etcd until they are restarted: %s",
                        knowledge == KNOWS_NOT ? "know none of the remaining members, and would be"
                                               : "may know none of the remaining members, and would then be",
                        list ?: "?");
        finding_command(f, node->host, "%s%s", command ?: DH_MONIT " restart all",
                        refuses ? " # or add --force, and restart them afterwards" : "");
}

/* The row that refuses is silent with --force, and the row that warns takes its place. */
void check_clients_cut_off(Examiner *e) {
        bool refuses = e->check->at[e->moment] == EFFECT_REFUSE;

        if (!view_loses_serving_member(e->view) || refuses == e->view->job.force)
                return;

        for (size_t i = 0; view_node(e->view, i); i++)
                report_cut_off(e, view_node(e->view, i), KNOWS_NOT);
}

static bool has_unasked_node(const View *v) {
        for (size_t i = 0; view_node(v, i); i++)
                if (!view_node(v, i)->answered && (i >= v->n_hosts || v->hosts[i].role != ROLE_JOINING))
                        return true;
        return false;
}

void check_clients_at_risk(Examiner *e) {
        const View *v = e->view;
        Finding *f;

        if (!view_loses_serving_member(v))
                return;

        for (size_t i = 0; view_node(v, i); i++)
                report_cut_off(e, view_node(v, i), MAY_KNOW);
        if (!has_unasked_node(v) || process_knows_remaining(v, &(DeephavenFacts){}, &(DeephavenProcess){}) == KNOWS)
                return;

        f = finding_add(e, NULL, NULL,
                        "not every node could be asked for Deephaven's processes. One that began before the remaining "
                        "members were added is cut off from etcd until it is restarted");
        finding_command(f, NULL, DH_MONIT " status # on each node, shows the uptimes");
}
