/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deephaven's processes on every node of cluster.cnf, around a run of the installer. */

#include "basic/fs.h"
#include "deephaven/installation-host.h"
#include "disk/own-address.h"
#include "engine/deferred-refusal.h"
#include "engine/steps/script-trial.h"
#include "examination.h"
#include "inspect/installation.h"
#include "install.h"
#include "pending.h"
#include "repetition.h"
#include "services/ask.h"
#include "site/cnf-status.h"
#include "site/folder.h"
#include "site/old-node.h"
#include "site/state.h"
#include "start-rules.h"

#define DEFAULT_ADMIN_USER "irisadmin"

static bool is_among_hosts(const Work *w, const CnfNode *node, char *const *hosts) {
        /* The job does not call the host of a dead member. If that host has other roles, the installer still does. */
        if (old_node_is_dead(w, node))
                return !node->other_roles || NOTES(w, install_notes).lost_roles;

        return cnf_node_among(node, hosts, installer_state(w)->host_addresses) ||
               (cnf_node_is_in_job(w, node) && !on_installation_host());
}

/* Lists the hosts that are queried through dhetcd. An installation host has no key for that, and no services. */
static void list_job_hosts(const Work *w, const CnfNodes *nodes, char ***ret) {
        char own[256];

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                strv_append(ret, h->address);
        if (*ret || on_installation_host())
                return;

        if (address_is_local(host_own_address(own)) > 0)
                strv_append(ret, own);

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (node->etcd && node->addresses && !is_among_hosts(w, node, *ret))
                        strv_append(ret, node->addresses[0]);
}

/* Returns the user for dh_monit if this host has none of its own to tell. The nodes' dh_users is not sourced, because
 * the installer's user has more rights than the owner of that file. */
static const char *assume_admin_user(const Installer *i) {
        const char *user = installer_user_setting(i, "DH_ADMIN_USER");

        /* If even a member has no dh_monit, no node can be assumed to have it. */
        if (path_exists(DH_MONIT) != 0 || path_exists(DH_ETCD_LATEST) != 0)
                return NULL;
        return user ?: DEFAULT_ADMIN_USER;
}

static int ask_every_node(Work *w, bool with_further, ProcessHosts *ret, Error **reterr) {
        _cleanup_strv_ char **hosts = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(installer_done) Installer i = {};
        size_t n_own;
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        r = cluster_cnf_nodes(i.cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        list_job_hosts(w, nodes, &hosts);

        n_own = strv_length(hosts);
        for (const CnfNode *node = nodes->items; with_further && node < nodes->items + nodes->n; node++)
                if (cnf_node_label(node) && !is_among_hosts(w, node, hosts))
                        strv_append_once(&hosts, cnf_node_label(node));

        return process_hosts_ask_first(w, hosts, n_own, assume_admin_user(&i), ret);
}

int install_note_processes(Work *w, Error **reterr) {
        _cleanup_(process_hosts_done) ProcessHosts hosts = {};
        int r;

        r = ask_every_node(w, /* with_further= */ true, &hosts, reterr);
        if (r < 0)
                return r;

        if (!w->request->kind->adds) {
                r = obstacles_check(w, hosts.facts, hosts.n, reterr);
                if (r < 0)
                        return r;
        }

        return processes_note_before(&hosts, reterr);
}

int install_note_processes_of(Work *w, const char *node, Error **reterr) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_(process_hosts_done) ProcessHosts hosts = {};
        const char *admin = NULL;
        int r;

        FOREACH_ITEM (host, &notes, deephaven_before)
                if (address_is_local(host->host) > 0)
                        admin = host->admin;

        r = process_hosts_ask_first(w, (char *[]){ (char *) node, NULL }, /* n_own= */ 0, admin, &hosts);
        if (r < 0)
                return r;

        return NOTE_APPEND(w, install_notes, deephaven_before, hosts.facts, /* error= */ NULL, reterr);
}

/* `facts` is NULL if the nodes were not queried. A run that a stopped Deephaven is waiting for is never refused. */
static int check_approval_and_obstacles(Work *w, const DeephavenFacts *facts, size_t n, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};
        int r;

        r = repetition_check(w, facts, n, reterr);
        if (r < 0)
                return r;

        if (!facts || !deephaven_awaits_last_run(/* first_run_started= */ false, installation_is_unfinished(&earlier),
                                                 facts, n)) {
                r = pending_changes_check_approval(w, reterr);
                if (r < 0)
                        return r;
        }
        return obstacles_check(w, facts, n, reterr);
}

/* A job tries the scripts only before a first installer run, because a failing script stops Deephaven only then. A
 * repetition has no time to lose, and neither has a job whose installer a stopped Deephaven is waiting for. */
static bool should_try_scripts(const Work *w, const DeephavenFacts *facts, size_t n) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};

        if (deephaven_is_running(facts, n) != FACT_YES && installation_is_unfinished(&earlier))
                return false;
        if (!w->transaction)
                return w->tries_scripts && !work_is_refused(w);

        return !w->request->kind->rehearses && !w->request->options.repeats && !install_skips_first_run(w);
}

int install_examine_nodes(Work *w, Error **reterr) {
        bool is_real = w->transaction && !w->request->kind->rehearses;
        _cleanup_(process_hosts_done) ProcessHosts hosts = {};
        bool uses_login;
        int r;

        /* The doctor examines schedules without the installer's login. */
        if (!w->transaction && !w->shows_plan)
                return check_approval_and_obstacles(w, /* facts= */ NULL, 0, reterr);

        /* The installer's login may be why a plan is refused already, and sshd penalizes repeated failures. */
        uses_login = is_real || (!w->request->options.no_ssh_check && !work_is_refused(w));

        r = ask_every_node(w, /* with_further= */ uses_login, &hosts, reterr);
        if (r < 0)
                return r;

        for (const DeephavenFacts *host = hosts.facts; host < hosts.facts + hosts.n; host++)
                if (host->error && !is_real)
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                                   "The job can neither check nor start Deephaven's processes on %s: %s", host->host,
                                   host->error);

        r = check_approval_and_obstacles(w, hosts.facts, hosts.n, reterr);
        if (r < 0 || !should_try_scripts(w, hosts.facts, hosts.n))
                return r;

        return script_trial_pass(w, install_may_upgrade(w), reterr);
}
