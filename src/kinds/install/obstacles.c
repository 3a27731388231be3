/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Conditions under which a job would fail after its installer has stopped Deephaven. They are checked once, at the
 * start of the job, and never refuse a run that a stopped Deephaven is waiting for. */

#include "basic/advice.h"
#include "basic/time-of-day.h"
#include "engine/cnf-status.h"
#include "examination.h"
#include "folder.h"
#include "inspect/installation.h"
#include "may-run.h"
#include "state.h"
#include "systemd/scheduled-shutdown.h"

#define MAY_LEAVE_STOPPED "the installer may fail and leave Deephaven stopped"

typedef struct Obstacles {
        Work *work;
        bool may_refuse;
        int result;
        Error **refusal;
} Obstacles;

/* Adds the obstacle to the refusal, or logs a warning. Takes ownership of `text`. */
static void report_obstacle(Obstacles *o, bool refuses, Error *text) {
        if (!text)
                o->result = -ENOMEM;
        else if (refuses && o->may_refuse)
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
                          host ?: "This host", time ?: "?",
                          advise_on(host, "Run the job after the reboot, or cancel the shutdown", "shutdown -c")));
}

/* An installation host is not among the nodes. */
static void check_shutdowns(Obstacles *o, const DeephavenFacts *nodes, size_t n) {
        check_shutdown(o, /* host= */ NULL, scheduled_shutdown_of_this_host());

        for (size_t i = 0; i < n; i++)
                if (nodes[i].shutdown_usec > 0 && address_is_local(nodes[i].host) <= 0)
                        check_shutdown(o, nodes[i].host, nodes[i].shutdown_usec - (uint64_t) nodes[i].clock_offset);
}

/* ---- scripts that root does not own ---- */

static void check_script_owners(Obstacles *o) {
        const Host *member = NULL;

        FOREACH_HOST (h, o->work, HOSTS_PRESENT)
                if (host_is_member(h) && h->facts.scripts_need_permission)
                        member = h;
        if (!member || NOTES(o->work, engine_notes).first_run_left_out)
                return;

        /* On a node that already has Deephaven, the installer may or may not change the owners. */
        FOREACH_HOST (h, o->work, HOSTS_NEW)
                if (h->facts.scripts_lack_permission)
                        report_obstacle(
                                o, !host_has_deephaven(&h->facts),
                                error_new(
                                        "%s lacks WritableByOthers=yes, which the Deephaven scripts on %s need. If the "
                                        "installer gives them the same owners there, the addition fails after "
                                        "Deephaven has been stopped",
                                        h->address, member->address,
                                        advise_text("Set WritableByOthers=yes in the section [scripts] of "
                                                    "/etc/dhetcd/dhetcd.conf on every member and every new node. Do "
                                                    "not rely on chown, because the installer may undo it")));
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

/* A member that the file lacks is being replaced, and the installer does not know it. */
static int list_stopped_members(Work *w, const ClusterStatus *cluster, char ***ret) {
        _cleanup_strv_ char **members = NULL, **down = NULL;
        CnfDifference cnf;
        _cleanup_(installer_done) Installer i = {};
        int r;

        FOREACH_ITEM (member, cluster, members) {
                if (!member->address)
                        continue;
                if (strv_append(&members, member->address) < 0)
                        return -ENOMEM;
                if (member_is_seen_down(w, member) && strv_append(&down, member->address) < 0)
                        return -ENOMEM;
        }
        if (!down)
                return 0;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, /* reterr= */ NULL);
        if (r < 0)
                return r;

        r = work_match_cnf(w, i.cnf, members, &cnf);
        if (r < 0)
                return r;

        STRV_FOREACH (member, down)
                if (!strv_contains(cnf.missing, *member) && strv_append(ret, *member) < 0)
                        return -ENOMEM;
        return 0;
}

/* The comparison of cluster.cnf with the members has already warned if etcd cannot be queried. */
static void check_etcd(Obstacles *o, bool deephaven_runs) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_strv_ char **stopped = NULL;
        Work *w = o->work;

        if (cluster_query_status(w, &cluster) < 0)
                return;

        if (quorum_is_seen_lost(w, &cluster))
                report_obstacle(o, deephaven_runs,
                                error_new("etcd has lost its quorum, so " MAY_LEAVE_STOPPED,
                                          advise("To diagnose the cluster, run this on a member", "dhetcd doctor")));
        if (!streq(cluster.list, "quorum") || list_stopped_members(w, &cluster, &stopped) < 0)
                return;

        STRV_FOREACH (member, stopped)
                report_obstacle(o, deephaven_runs,
                                error_new("etcd on %s does not answer, so " MAY_LEAVE_STOPPED, *member,
                                          advise_on(*member, "To find out why, run", "dhetcd doctor")));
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
                        .may_refuse = !w->request->options.expect && !run_is_awaited(w, running),
                        .refusal = &refusal };

        check_shutdowns(&o, nodes, n);
        if (w->request->kind->adds)
                check_script_owners(&o);
        else /* The preflight of an addition checks etcd. */
                check_etcd(&o, running == FACT_YES);

        if (o.result < 0)
                return fail(reterr, o.result, "%s", CAUSE(refusal, o.result),
                            w->request->kind->adds ? NULL
                                                   : advise_text("To run the installer anyway, add --expect=success"));
        return 0;
}
