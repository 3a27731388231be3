/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Conditions under which a job would fail after its installer has stopped Deephaven. They are checked once, at the
 * start of the job, and never refuse a run that a stopped Deephaven is waiting for. */

#include "basic/advice.h"
#include "basic/time-of-day.h"
#include "deephaven/vendor-scripts.h"
#include "site/member-query.h"
#include "site/cnf-status.h"
#include "engine/hosts.h"
#include "examination.h"
#include "site/folder.h"
#include "inspect/installation.h"
#include "leftovers.h"
#include "start-rules.h"
#include "site/state.h"
#include "systemd/scheduled-shutdown.h"

#define MAY_LEAVE_STOPPED "the installer may fail and leave Deephaven stopped"

typedef struct Obstacles {
        Work *work;
        const DeephavenFacts *nodes;
        size_t n_nodes;
        bool may_refuse;
        int result;
        Error **refusal;
} Obstacles;

/* Adds the obstacle to the refusal, or logs a warning. Takes ownership of `text`. */
static void report_obstacle(Obstacles *o, bool refuses, Error *text) {
        if (refuses && o->may_refuse)
                o->result = fail_also(o->refusal, o->result, -EBUSY, text);
        else
                work_event(o->work, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "%s", text);
        free(text);
}

/* ---- a scheduled shutdown ---- */

/* `host` is NULL for this host. A plan or a rehearsal only warns, because the job may run after the reboot. */
static void check_shutdown(Obstacles *o, const char *host, uint64_t usec) {
        const Work *w = o->work;
        bool is_real = w->transaction && !w->request->kind->rehearses;
        bool is_due = shutdown_is_within_job(usec, now_real(), w->request->options.deadline);
        _cleanup_free_ char *time = NULL;

        if (!is_due && usec < now_real())
                return;

        time = time_of_day_to_string(usec);
        report_obstacle(
                o, is_real && is_due,
                error_new("%s is scheduled to shut down or reboot at %s. If that happens during the "
                          "job, " MAY_LEAVE_STOPPED,
                          host ?: "This host", time,
                          advise_on(host, "Run the job after the reboot, or cancel the shutdown", "shutdown -c")));
}

/* An installation host is not among the nodes. */
static void check_shutdowns(Obstacles *o) {
        check_shutdown(o, /* host= */ NULL, scheduled_shutdown_of_this_host());

        FOREACH_ITEM (node, o, nodes)
                if (node->shutdown_usec > 0 && address_is_local(node->host) <= 0)
                        check_shutdown(o, node->host, node->shutdown_usec - (uint64_t) node->clock_offset);
}

/* ---- scripts that root does not own ---- */

/* On a node that already has Deephaven, the installer may or may not change the owners. */
static void check_new_node(Obstacles *o, const char *node, const HostFacts *facts, const char *member,
                           char *const *new_nodes) {
        if (!facts->scripts_lack_permission)
                return;

        report_obstacle(o, !host_has_deephaven(facts),
                        error_new("%s lacks WritableByOthers=yes, which the Deephaven scripts on %s need. If the "
                                  "installer gives them the same owners there, the addition fails after "
                                  "Deephaven has been stopped",
                                  node, member, advise_script_trust(member, new_nodes)));
}

static void check_script_owners(Obstacles *o) {
        _cleanup_strv_ char **nodes = NULL;
        const Host *member = NULL;

        FOREACH_HOST (h, o->work, HOSTS_PRESENT)
                if (host_is_member(h) && h->facts.scripts_need_permission && (!member || h->this_host))
                        member = h;
        if (!member || NOTES(o->work, install_notes).first_run_left_out)
                return;

        FOREACH_HOST (h, o->work, HOSTS_NEW)
                strv_append(&nodes, h->address);
        FOREACH_HOST (h, o->work, HOSTS_NEW)
                check_new_node(o, h->address, &h->facts, member->address, nodes);
}

/* Queries a host only if it has just answered through dhetcd. sshd penalizes rejected logins, and would then turn the
 * installer away too. */
static bool describe_if_set_up(const Obstacles *o, const char *address, HostFacts *ret) {
        FOREACH_ITEM (node, o, nodes)
                if (streq(node->host, address) && !node->silent && !node->by_login)
                        return describe_address(o->work, address, ret) > 0;
        return false;
}

static const char *find_member_needing_permission(const Obstacles *o, const ClusterStatus *cluster) {
        FOREACH_ITEM (member, cluster, members) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (describe_if_set_up(o, member->address, &facts) && facts.scripts_need_permission)
                        return member->address;
        }
        return NULL;
}

/* A separate first run has no roster, so its new nodes come from cluster.cnf. */
static void check_script_owners_of(Obstacles *o, const ClusterStatus *cluster, char *const *nodes) {
        const char *member;

        if (!nodes)
                return;

        member = find_member_needing_permission(o, cluster);
        if (!member)
                return;

        STRV_FOREACH (node, nodes) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (describe_if_set_up(o, *node, &facts))
                        check_new_node(o, *node, &facts, member, nodes);
        }
}

/* ---- an unhealthy cluster ---- */

/* A host outside the cluster may just be unable to reach the members. */
static bool quorum_is_seen_lost(const Work *w, const ClusterStatus *cluster) {
        bool seen_by_member = cluster_is_queried_elsewhere(w);

        FOREACH_ITEM (member, cluster, members)
                if (streq(member->health, "no leader") || address_is_local(member->address ?: "") > 0)
                        seen_by_member = true;
        return cluster->lost && !cluster->login_refused && seen_by_member;
}

static int match_cnf(Work *w, const ClusterStatus *cluster, CnfDifference *ret) {
        _cleanup_strv_ char **members = NULL;
        _cleanup_(installer_done) Installer i = {};
        int r;

        FOREACH_ITEM (member, cluster, members)
                if (member->address)
                        strv_append(&members, member->address);

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, /* reterr= */ NULL);
        if (r < 0)
                return r;

        return work_match_cnf(w, i.cnf, members, ret);
}

/* A member that the file lacks is being replaced, and the installer does not know it. */
static void check_members(Obstacles *o, const ClusterStatus *cluster, const CnfDifference *cnf, bool deephaven_runs) {
        FOREACH_ITEM (member, cluster, members) {
                if (!member->address || strv_contains(cnf->missing, member->address))
                        continue;
                if (!member_is_seen_down(o->work, member))
                        continue;

                report_obstacle(o, deephaven_runs,
                                error_new("etcd on %s does not answer, so " MAY_LEAVE_STOPPED, member->address,
                                          advise_on(member->address, "To find out why, run", "dhetcd doctor"),
                                          advise_text("Start that member first. If it is lost, see \"Replacing a dead "
                                                      "member\" in runbook.md")));
        }
}

/* A cluster that cannot be queried is not evidence of an obstacle. */
static void check_cluster(Obstacles *o, bool deephaven_runs) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        CnfDifference cnf;
        Work *w = o->work;

        if (cluster_query_status(w, &cluster) < 0)
                return;

        if (quorum_is_seen_lost(w, &cluster))
                report_obstacle(o, deephaven_runs,
                                error_new("etcd has lost its quorum, so " MAY_LEAVE_STOPPED,
                                          advise("To diagnose the cluster, run this on a member", "dhetcd doctor")));
        if (!streq(cluster.list, "quorum") || match_cnf(w, &cluster, &cnf) < 0)
                return;

        check_members(o, &cluster, &cnf, deephaven_runs);
        if (install_expects_setup_check(w))
                check_script_owners_of(o, &cluster, cnf.others);
}

/* ---- commands of an earlier run ---- */

static void check_leftovers(Obstacles *o, bool deephaven_runs) {
        _cleanup_free_ char *leftover = leftovers_await_earlier(o->work);

        if (leftover)
                report_obstacle(o, deephaven_runs,
                                error_new("An earlier installer run did not finish, and %s", leftover,
                                          advise_text("Wait for that command to finish, or end it")));
}

/* ---- all of them ---- */

static bool run_is_awaited(const Work *w, Fact running) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        /* An installer that ran on another host has left no record here. */
        if (running == FACT_NO && !w->request->kind->adds)
                return true;
        return running != FACT_YES && installation_is_unfinished(&run);
}

int obstacles_check(Work *w, const DeephavenFacts *nodes, size_t n, Error **reterr) {
        _cleanup_free_ Error *refusal = NULL;
        Fact running = deephaven_is_running(nodes, n);
        Obstacles o = { .work = w,
                        .nodes = nodes,
                        .n_nodes = n,
                        .may_refuse = !streq(w->request->options.expect, "success") && !run_is_awaited(w, running),
                        .refusal = &refusal };

        check_shutdowns(&o);
        if (w->request->kind->adds)
                check_script_owners(&o);
        else /* The preflight of an addition checks etcd. */
                check_cluster(&o, running == FACT_YES);

        /* This check may take five minutes, so it is left to a job that would otherwise run the installer. */
        if (o.result >= 0 && w->transaction && !w->request->kind->rehearses)
                check_leftovers(&o, running == FACT_YES);
        if (o.result >= 0)
                return 0;

        /* With --expect=success, the expected failure of a first run would fail the job. */
        if (w->request->kind->adds || install_expects_setup_check(w))
                return fail_with(reterr, o.result, refusal);
        return fail(reterr, o.result, "%s", CAUSE(refusal, o.result),
                    advise_text("To run the installer anyway, add --expect=success"));
}
