/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven's running processes need a restart, and their hosts a new CA before that. */

#include "basic/advice.h"
#include "inspect/client-ca.h"
#include "inspect/running-clients.h"
#include "subjects.h"

static void report_missing_ca(Examiner *e, RestartReason reason) {
        const DeephavenFacts *node;

        for (size_t i = 0; (node = view_node(e->view, i)); i++) {
                const ClusterChange *missed = node_missed_ca(e->view, node);
                _cleanup_(client_update_done) ClientUpdate update = {};
                _cleanup_free_ char *files = NULL;
                Finding *f;

                if (!missed || missed->reason != reason)
                        continue;

                files = client_ca_describe_lacking(node, missed);
                update = client_update_find(e->view, node);
                f = finding_add(e, node->host, NULL, "%s lack the new CA", files);
                if (update.copy)
                        finding_command(f, update.source, "%s", update.copy,
                                        advise_on(node->host, "Then run", "%s", update.install));
                else
                        finding_check_command(f, "dhetcd doctor", CLIENT_UPDATE_BY_HAND);
        }
}

void check_ca_missing(Examiner *e) {
        report_missing_ca(e, RESTART_NEW_CA);
}

void check_ca_missing_before_renewal(Examiner *e) {
        report_missing_ca(e, RESTART_COMING_CA);
}

static void report_group(Examiner *e, const DeephavenFacts *node, RestartReason reason, const RestartGroup *group) {
        const char *subject = restart_reason_id(reason);
        Finding *f;

        f = finding_add(e, node->host, subject, "%s %s before %s%s", group->list,
                        group->doubtful ? "may have started" : "started", restart_reason_text(reason),
                        group->pending ? ". monit is already restarting these processes" : "");
        if (group->pending)
                return finding_check_command(f, "dhetcd doctor", "when monit has finished");

        finding_command(f, node->host, "%s", group->command,
                        reason == RESTART_COMING_CA ? advise_text("before you continue the renewal") : NULL);
}

/* A need that is only possible is left to the summary of the job, because a restart might never clear it here. */
void check_restart_needed(Examiner *e) {
        for (size_t i = 0; view_node(e->view, i); i++)
                for (RestartReason reason = RESTART_RESTORE; reason & RESTART_URGENT; reason >>= 1) {
                        _cleanup_(restart_group_done) RestartGroup group = {};

                        if (restart_group_find(e->view, view_node(e->view, i), reason, &group) > 0)
                                report_group(e, view_node(e->view, i), reason, &group);
                }
}

void check_restart_before_renewal(Examiner *e) {
        for (size_t i = 0; view_node(e->view, i); i++) {
                _cleanup_(restart_group_done) RestartGroup group = {};

                if (restart_group_before_renewal(e->view, view_node(e->view, i), &group))
                        report_group(e, view_node(e->view, i), RESTART_COMING_CA, &group);
        }
}

bool renewal_awaits_restarts(const View *v) {
        for (size_t i = 0; view_node(v, i); i++) {
                _cleanup_(restart_group_done) RestartGroup group = {};

                if (node_missed_ca(v, view_node(v, i)) || restart_group_before_renewal(v, view_node(v, i), &group))
                        return true;
        }
        return false;
}

/* The other processes that lack a member have a more urgent finding. */
void check_clients_behind(Examiner *e) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const DeephavenFacts *node;

        for (size_t i = 0; (node = view_node(e->view, i)); i++) {
                _cleanup_(restart_group_done) RestartGroup group = {};
                ClientsBehind behind;

                if (restart_group_find(e->view, node, RESTART_ADDITION, &group) > 0 &&
                    node_clients_behind(e->view, node, &pool, &behind))
                        finding_command(finding_add(e, node->host, NULL, "%s", behind.text), node->host, "%s",
                                        behind.command, advise_text("at your next maintenance"));
        }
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

        if (successor && refuses)
                finding_command(f, NULL, "dhetcd add %s", successor->address,
                                advise_text("then restart them, and remove the old member; or add --force, and restart "
                                            "them afterwards"));
        else if (successor)
                finding_command(f, node->host, "%s", command, advise_text("after the job"));
        else
                finding_command(f, node->host, "%s", command,
                                refuses ? advise_text("or add --force, and restart them afterwards") : NULL);
}

static void report_cut_off(Examiner *e, const DeephavenFacts *node, bool certain) {
        _cleanup_free_ char *list = NULL;
        _cleanup_strv_ char **names = NULL;
        Finding *f;

        FOREACH_ITEM (process, node, processes) {
                RestartNeed need = process_needs_restart(e->view, node, process);
                unsigned reasons = certain ? need.certain : need.possible & ~need.certain;

                if ((reasons & RESTART_NO_MEMBER) && process_name_is_deephavens(process->name))
                        strv_append(&names, process->name);
        }
        if (!names)
                return;

        list = strv_join(names, ", ");
        f = finding_add(e, node->host, NULL, "these processes %s cut off from etcd until they are restarted: %s",
                        certain ? "know none of the remaining members, and would be"
                                : "may know none of the remaining members, and would then be",
                        list);
        advise_on_cut_off(e, f, node, names);
}

/* Nobody knows whether a site's own daemon uses etcd, so no restart of it is advised. */
static void report_other_daemons(Examiner *e, const DeephavenFacts *node) {
        _cleanup_free_ char *list = NULL, *command = NULL;
        _cleanup_strv_ char **names = NULL;
        Finding *f;

        FOREACH_ITEM (process, node, processes)
                if ((process_needs_restart(e->view, node, process).possible & RESTART_NO_MEMBER) &&
                    !process_name_is_deephavens(process->name))
                        strv_append(&names, process->name);
        if (!names)
                return;

        list = strv_join(names, ", ");
        command = monit_command(node->admin, "summary", /* name= */ NULL);
        f = finding_add(e, node->host, "other daemons",
                        "these processes are not known to be Deephaven's; one that uses etcd may be cut off until it "
                        "is restarted: %s",
                        list);
        finding_command(f, node->host, "%s", command);
}

/* The row that refuses is silent with --force, and the row that warns takes its place. */
void check_clients_cut_off(Examiner *e) {
        bool refuses = e->check->at[e->moment] == EFFECT_REFUSE;

        if (!view_loses_serving_member(e->view) || refuses == e->view->job.force)
                return;

        for (size_t i = 0; view_node(e->view, i); i++)
                report_cut_off(e, view_node(e->view, i), /* certain= */ true);
}

static bool has_unasked_node(const View *v) {
        for (size_t i = 0; view_node(v, i); i++)
                if (!view_node(v, i)->answered && (i >= v->n_hosts || v->hosts[i].role != ROLE_JOINING))
                        return true;
        return false;
}

void check_clients_at_risk(Examiner *e) {
        const DeephavenProcess unseen = { .running = true };
        const View *v = e->view;
        Finding *f;

        if (!view_loses_serving_member(v))
                return;

        for (size_t i = 0; view_node(v, i); i++) {
                report_cut_off(e, view_node(v, i), /* certain= */ false);
                report_other_daemons(e, view_node(v, i));
        }
        if (!has_unasked_node(v) ||
            !(process_needs_restart(v, &(DeephavenFacts){}, &unseen).possible & RESTART_NO_MEMBER))
                return;

        f = finding_add(e, NULL, NULL,
                        "not every node could be asked for Deephaven's processes. One that began before the remaining "
                        "members were added is cut off from etcd until it is restarted");
        finding_command(f, NULL, DH_MONIT " status", advise_text("on each node, shows the uptimes"));
}
