/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "examination.h"

#include <assert.h>

#include "basic/advice.h"
#include "cnf-members.h"
#include "engine/deferred-refusal.h"
#include "site/member-query.h"
#include "site/folder.h"
#include "inspect/installation.h"
#include "install.h"
#include "site/installer-ssh.h"
#include "site/old-node.h"
#include "pending.h"
#include "master-install.h"
#include "site/state.h"

#define JAVA_TIMEOUT (60 * USEC_PER_SEC)

/* ---- cluster.cnf ---- */

int missing_in_cnf(Work *w, const Installer *i, char ***ret, Error **reterr) {
        _cleanup_strv_ char **missing = NULL;
        CnfDifference cnf;
        int r;

        if (!w->request->kind->adds)
                return 0;

        r = work_match_cnf(w, i->cnf, w->request->named, &cnf);
        if (r < 0)
                return r;

        STRV_FOREACH (node, cnf.missing) {
                char *address = (char *) cnf_host(&cnf, *node).label;
                const CnfAddition addition = { .hosts = (char *[]){ address, NULL }, .resolver = &cnf_system_resolver };
                _cleanup_free_ char *edited = NULL;
                _cleanup_free_ Error *why = NULL;

                r = cluster_cnf_add(i->cnf, &addition, &edited, &why);
                if (r == -ENXIO)
                        return fail(reterr, r, "%s/" CNF_FILE ": %s", i->dir, CAUSE(why, r),
                                    advise("Once the node's name resolves on this host, replace NAME with it and run",
                                           "dhetcd cnf add --installer-dir=%s NAME=%s", SHELL_QUOTED(i->dir), address));
                if (r < 0)
                        return fail(reterr, r, "%s cannot be added to %s/" CNF_FILE ": %s", address, i->dir,
                                    CAUSE(why, r));
                strv_append(&missing, address);
        }
        *ret = TAKE_PTR(missing);
        return 0;
}

/* Computes cluster.cnf as it will be for the next installer run or, with `for_last_run`, for the last one. `missing` is
 * the result of missing_in_cnf(). */
static int future_cnf(const Work *w, const Installer *i, char *const *missing, bool for_last_run, ClusterCnf **ret,
                      Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *added = NULL;
        _cleanup_free_ char *with_new = NULL, *without_old = NULL;
        OldNodeEdit edit;
        int r;

        r = old_node_find_edit(w, i, for_last_run, &edit);
        if (r < 0)
                return r;

        if (missing) {
                r = cluster_cnf_add(i->cnf, &(CnfAddition){ .hosts = missing, .resolver = &cnf_system_resolver },
                                    &with_new, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "the nodes cannot be added to %s/" CNF_FILE, i->dir);
        }

        const char *text = with_new ?: i->cnf->text;

        r = cluster_cnf_parse(text, strlen(text), edit.node ? &added : ret, reterr);
        if (r < 0 || !edit.node)
                return r;

        const CnfRemoval removal = { (char *[]){ (char *) edit.node, NULL }, edit.all_roles, &cnf_system_resolver };

        r = cluster_cnf_remove(added, &removal, &without_old, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s cannot be removed from %s/" CNF_FILE, edit.node, i->dir);

        return cluster_cnf_parse(without_old, strlen(without_old), ret, reterr);
}

/* ---- the folder, java, ssh and sudo ---- */

static int check_java(Work *w, const Installer *i, Error **reterr) {
        const Program java = { NULL, i, (const char *const[]){ "java", "-version", NULL }, now_boot() + JAVA_TIMEOUT };
        _cleanup_free_ Error *why = NULL;
        _cleanup_(program_end_done) ProgramEnd end = {};
        int r;

        r = program_run(w, &java, &end, &why);
        if (r < 0 && end.status <= 0)
                return fail_with(reterr, r, why);
        if (end.status != PROGRAM_NOT_FOUND && end.status != PROGRAM_NOT_EXECUTABLE)
                return 0;

        return fail(reterr, -ENOENT, "the installer's jar needs java, which a login of %s does not find", i->user,
                    advise_text("Install it, or name its directory as Environment=PATH=DIR:$PATH in the section "
                                "[scripts] of dhetcd.conf"));
}

/* Lists the nodes that cluster.cnf will have at the next installer run. */
static int list_future_nodes(const Work *w, const Installer *i, char *const *missing, CnfNodes **ret, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *future = NULL;
        int r;

        r = future_cnf(w, i, missing, /* for_last_run= */ w->step == &step_install_again, &future, reterr);
        if (r < 0)
                return r;

        return cluster_cnf_nodes(future, &cnf_system_resolver, ret);
}

static int report_pending_changes(Work *w, const Installer *i, char *const *missing, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *future = NULL, *edited = NULL;
        int r;

        r = future_cnf(w, i, missing, /* for_last_run= */ true, &future, reterr);
        if (r < 0)
                return r;

        if (!i->outdated && cluster_cnf_has_generated(future))
                return pending_changes_report(w, future, reterr);

        pending_changes_foresee_deletion(w, i->cnf);

        r = cluster_cnf_parse(future->text, future->generated, &edited, reterr);
        if (r < 0)
                return r;

        return pending_changes_report(w, edited, reterr);
}

static int find_jar(Work *w, Installer *i, Error **reterr) {
        if (i->jar)
                return 0;

        installer_done(i);
        return folder_inspect(installer_dir(w), /* need_jar= */ true, i, reterr);
}

static bool has_node(const CnfNodes *nodes, const CnfNode *node) {
        STRV_FOREACH (address, node->addresses)
                if (cnf_nodes_find(nodes, *address))
                        return true;
        STRV_FOREACH (spelling, node->spellings)
                if (cnf_nodes_find(nodes, *spelling))
                        return true;
        return false;
}

static bool is_dropped_by_job(const Work *w, const CnfNode *node) {
        return old_node_is_dead(w, node) || strv_contains(node->addresses, NOTES(w, install_notes).old_node);
}

/* The folder's file may be older than the installed one. A node may also have been dropped on purpose. */
static void warn_of_dropped_nodes(Work *w, const Installer *i, const CnfNodes *future) {
        _cleanup_(cnf_nodes_freep) CnfNodes *installed = NULL;

        if (installed_cnf_nodes(&installed, NULL) < 0)
                return;

        for (const CnfNode *node = installed->items; node < installed->items + installed->n; node++) {
                const char *name = node->host && cnf_host_is_valid(node->host) ? node->host : "?";

                if (!has_node(future, node) && !is_dropped_by_job(w, node))
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                                   "%s/" CNF_FILE " lacks the node %s (%s) of " CNF_INSTALLED
                                   ", so the installer will not update the member list on that node",
                                   i->dir, name, node->addresses ? node->addresses[0] : "unresolved");
        }
}

/* INSTALLER_ROUTE only tells ssh where to connect. */
static void warn_of_unresolved_names(Work *w, const CnfNodes *nodes) {
        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (node->etcd && !node->host_resolves && node->spellings && cnf_host_is_valid(node->spellings[0]))
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                                   "The name %s of an etcd node does not resolve on this host. The installer requires "
                                   "that, and may fail after it has stopped Deephaven",
                                   node->spellings[0], advise_text("Add the name to DNS or /etc/hosts"));
}

int install_examine(Work *w, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_strv_ char **missing = NULL;
        int r;

        assert(installer_dir(w));

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        r = work_defer_refusal(w, installer_check_downgrade(w, &i, reterr), reterr);
        if (r < 0)
                return r;

        if (!w->request->kind->adds && !install_expects_setup_check(w)) {
                r = work_defer_refusal(w, cnf_check_before_run(w, &i, reterr), reterr);
                if (r < 0)
                        return r;
        }

        r = missing_in_cnf(w, &i, &missing, reterr);
        if (r < 0)
                return r;

        if (missing || i.jar || NOTES(w, install_notes).old_node) {
                r = find_jar(w, &i, reterr);
                if (r < 0)
                        return r;

                r = work_defer_refusal(w, check_java(w, &i, reterr), reterr);
                if (r < 0)
                        return r;
        }

        r = list_future_nodes(w, &i, missing, &nodes, reterr);
        if (r < 0)
                return r;

        r = work_defer_refusal(w, report_pending_changes(w, &i, missing, reterr), reterr);
        if (r < 0)
                return r;

        warn_of_dropped_nodes(w, &i, nodes);
        warn_of_unresolved_names(w, nodes);
        if (w->request->options.no_ssh_check)
                return 0;

        return installer_ssh_check(w, &i, nodes, reterr);
}

/* ---- the installer and the cluster ---- */

int install_examine_before(Work *w, int (*examine)(Work *w, Error **reterr), Error **reterr) {
        int r;

        installer_state(w)->before_installer = true;
        r = examine(w, reterr);
        installer_state(w)->before_installer = w->request->kind->rehearses;
        return r;
}

bool install_is_examining(const Work *w) {
        return installer_state(w)->before_installer;
}

int install_note_cluster(Work *w, Error **reterr) {
        InstallerState *state = installer_state(w);

        state->members_before = TAKE_PTR(w->roster.examined);
        if (!state->members_before || state->may_upgrade)
                return 0;
        return NOTE(w, install_notes, reinstalls_for, ID_TEXT(state->members_before->cluster_id), reterr);
}

int install_examine_directory(Work *w, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        return old_node_refuse_infrastructure(w, &i, reterr);
}

/* Fails if cluster.cnf will not list the members that the job leaves. */
static int check_cnf_fits(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_strv_ char **missing = NULL;
        Installer future = *i;
        int r;

        if (!w->request->old)
                return cnf_check_after_addition(w, i, reterr);

        r = missing_in_cnf(w, i, &missing, reterr);
        if (r < 0)
                return r;

        r = future_cnf(w, i, missing, /* for_last_run= */ true, &cnf, reterr);
        if (r < 0)
                return r;

        future.cnf = cnf;
        return cnf_check_after_addition(w, &future, reterr);
}

int install_examine_cluster(Work *w, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        if (w->request->old) {
                r = old_node_decide(w, &i, reterr);
                if (r < 0)
                        return r;

                r = work_defer_refusal(w, install_examine(w, reterr), reterr);
                if (r < 0)
                        return r;
        }

        r = check_cnf_fits(w, &i, reterr);
        if (r < 0)
                return r;

        return runs_decide(w, &i, reterr);
}

int install_examine_again(Work *w, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        r = check_cnf_fits(w, &i, reterr);
        if (r < 0)
                return r;

        r = installer_refuse_upgrade(w, &i, NOTES(w, install_notes).installs ?: "", reterr);
        if (r < 0)
                return r;

        r = install_examine(w, reterr);
        if (r < 0 || install_last_run_is_awaited(w))
                return r;

        return pending_changes_check_approval(w, reterr);
}

static bool installation_is_complete(Work *w) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        CnfDifference installed;
        _cleanup_strv_ char **members = NULL;

        if (installation_is_unfinished(&run) || member_addresses(w, &members) < 0)
                return false;
        return work_match_cnf_at(w, CNF_INSTALLED, members, &installed) >= 0 && !cnf_may_differ(&installed);
}

int install_skip_if_complete(Work *w, Error **reterr) {
        int r;

        if (!w->request->options.timer && !installation_is_complete(w))
                return 0;

        r = NOTE(w, install_notes, complete, true, reterr);
        if (r < 0)
                return r;

        return 1;
}
