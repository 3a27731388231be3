/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven's running processes know the members. */

#include "basic/advice.h"
#include "inspect/running-clients.h"
#include "subjects.h"

void check_clients_behind(Examiner *e) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const DeephavenFacts *node;
        ClientsBehind behind;

        for (size_t i = 0; (node = view_node(e->view, i)); i++)
                if (node_clients_behind(e->view, node, &pool, &behind) > 0)
                        finding_command(finding_add(e, node->host, NULL, "%s", behind.text), node->host, "%s",
                                        behind.command, advise_text("at your next maintenance"));
}

/* Returns the node that takes the place of the only voter, or NULL. No earlier restart tells a process of it. */
static const ViewHost *only_successor(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (h->role == ROLE_JOINING && view_voters(v) == 1)
                        return h;
        return NULL;
}

static void advise_on_cut_off(Examiner *e, Finding *f, const DeephavenFacts *node, char *const *names) {
        _cleanup_free_ char *command = restart_command(node, names);
        bool refuses = e->check->at[e->moment] == EFFECT_REFUSE;
        const ViewHost *successor = only_successor(e->view);

        if (!command)
                e->out_of_memory = true;
        else if (successor && refuses)
                finding_command(f, NULL, "dhetcd add %s", successor->address,
                                advise_text("then restart them, and remove the old member; or add --force, and restart "
                                            "them afterwards"));
        else if (successor)
                finding_command(f, node->host, "%s", command, advise_text("after the job"));
        else
                finding_command(f, node->host, "%s", command,
                                refuses ? advise_text("or add --force, and restart them afterwards") : NULL);
}

static void report_cut_off(Examiner *e, const DeephavenFacts *node, Knowledge knowledge) {
        _cleanup_free_ char *list = NULL;
        _cleanup_strv_ char **names = NULL;
        Finding *f;

        FOREACH_ITEM (process, node, processes)
                if (process_is_client(process) && process_name_is_deephavens(process->name) &&
                    process_knows_remaining(e->view, node, process) == knowledge &&
                    strv_append(&names, process->name) < 0)
                        e->out_of_memory = true;
        if (!names)
                return;

        list = strv_join(names, ", ");
        f = finding_add(e, node->host, NULL, "these processes %s cut off from etcd until they are restarted: %s",
                        knowledge == KNOWS_NOT ? "know none of the remaining members, and would be"
                                               : "may know none of the remaining members, and would then be",
                        list ?: "?");
        advise_on_cut_off(e, f, node, names);
}

/* Nobody knows whether a site's own daemon uses etcd, so no restart of it is advised. */
static void report_other_daemons(Examiner *e, const DeephavenFacts *node) {
        _cleanup_free_ char *list = NULL, *command = NULL;
        _cleanup_strv_ char **names = NULL;
        Finding *f;

        FOREACH_ITEM (process, node, processes)
                if (process_is_client(process) && !process_name_is_deephavens(process->name) &&
                    process_knows_remaining(e->view, node, process) != KNOWS && strv_append(&names, process->name) < 0)
                        e->out_of_memory = true;
        if (!names)
                return;

        list = strv_join(names, ", ");
        command = monit_command(node->admin, "summary", /* name= */ NULL);
        f = finding_add(e, node->host, "other daemons",
                        "these processes are not known to be Deephaven's; one that uses etcd may be cut off until it "
                        "is restarted: %s",
                        list ?: "?");
        finding_command(f, node->host, "%s", command ?: DH_MONIT " summary");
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

        for (size_t i = 0; view_node(v, i); i++) {
                report_cut_off(e, view_node(v, i), MAY_KNOW);
                report_other_daemons(e, view_node(v, i));
        }
        if (!has_unasked_node(v) || process_knows_remaining(v, &(DeephavenFacts){}, &(DeephavenProcess){}) == KNOWS)
                return;

        f = finding_add(e, NULL, NULL,
                        "not every node could be asked for Deephaven's processes. One that began before the remaining "
                        "members were added is cut off from etcd until it is restarted");
        finding_command(f, NULL, DH_MONIT " status", advise_text("on each node, shows the uptimes"));
}
