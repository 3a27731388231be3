/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* At the end of a job, passes what the job knows to next_steps_find(), and stores the result. */

#include "left-to-do.h"

#include "client-servers.h"
#include "engine/aftermath.h"
#include "engine/cluster/rolling-restart.h"
#include "engine/ending/former-access.h"
#include "engine/notes.h"
#include "engine/outline.h"
#include "engine/preview.h"
#include "guidance/job-outcome.h"
#include "guidance/next-steps-text.h"
#include "inspect/root-client.h"
#include "inspect/unattended.h"
#include "services/restarts.h"
#include "site/job-site.h"
#include "site/old-node.h"

/* ---- the input ---- */

static void add_differences(Work *w, Tasks *tasks) {
        _cleanup_free_ char *missing = outline_list_missing(w), *extra = outline_list_extra(w);

        if (missing)
                tasks_add(tasks, "nodes-lack",
                          format("A new node lacks config.yaml settings or unit drop-ins that all existing members "
                                 "have. Add those that it needs: %s",
                                 missing),
                          NULL);
        if (extra)
                tasks_add(tasks, "members-lack",
                          format("A new node has config.yaml settings that the existing members lack. Add "
                                 "those that they need: %s",
                                 extra),
                          NULL);
}

/* Adds a task if the backup or doctor timer has left the cluster with a member. The job enables nothing itself, because
 * another host may lack an ssh key or the settings for notifications. */
static void former_timers_add_task(Work *w, Tasks *left) {
        const Host *member = NULL;
        TimerCensus census = {};
        const char *timers;

        if (txn_is_back(w->transaction) || (!w->request->kind->removes && !w->request->kind->leaves_out))
                return;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (h->reach == REACH_SILENT || host_examine(h->client, CALL_TIMEOUT, &facts, NULL) < 0)
                        continue;

                timer_census_add(&census, &facts, host_leaves(h));
                if (host_votes(h) && !host_leaves(h) && (!member || h->this_host))
                        member = h;
        }

        timers = timer_census_lost(&census);
        if (!timers || !member)
                return;

        tasks_add_on(left, member->address, "timers",
                     xstrdup("Enable the timers that have left the cluster with a member. Choose a host that reaches "
                             "the others by ssh, and can send notifications"),
                     format("systemctl enable --now %s", timers));
}

/* The installer may withhold the root client from the members that are query nodes. Giving it to a second member is
 * optional, so the summary only mentions that, and the doctor has the commands. */
static int note_only_root_client(Work *w) {
        _cleanup_(root_client_census_done) RootClientCensus census = {};

        if (!job_has_changed_members(w))
                return 0;

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (host_leaves(h))
                        continue;
                if (h->reach == REACH_SILENT || host_examine(h->client, CALL_TIMEOUT, &facts, NULL) < 0)
                        return 0;

                root_client_census_add(&census, h->address, &facts);
        }

        if (!root_client_census_steps(&census))
                return 0;

        return NOTE(w, job_notes, only_root_client, census.holder, /* reterr= */ NULL);
}

/* This also revokes the ssh key of a member that the job has removed. */
static void list_further_tasks(Work *w, char *const *members, bool complete, Tasks *tasks) {
        bool changed = complete && job_has_changed_members(w), back = txn_is_back(w->transaction);

        if (changed && job_adds_members(w->request->kind) && !back)
                add_differences(w, tasks);
        client_servers_add_tasks(w, tasks);

        if (w->plan->list_tasks && complete && !back)
                w->plan->list_tasks(w, tasks);
        else
                restarts_add_tasks(w, tasks);

        if (changed) {
                former_timers_add_task(w, tasks);
                former_access_end(w, members, tasks);
        }

        preview_add_tasks(w, tasks);
}

static JobState job_state_of(TxnState state) {
        switch (state) {
        case TXN_SUCCEEDED:
                return JOB_SUCCEEDED;
        case TXN_ROLLED_BACK:
                return JOB_ROLLED_BACK;
        case TXN_STUCK:
                return JOB_STUCK;
        default:
                return JOB_FAILED;
        }
}

/* ---- the result ---- */

static int note_installation(Work *w, TxnState state, const UnfinishedInstallation *now) {
        const UnfinishedInstallation *before = NOTES(w, job_notes).unfinished_installation;

        if (!before && !now->text)
                return 0;
        if (before && streq(before->finish, now->finish) && streq(before->give_up, now->give_up))
                return 0; /* a stuck job ends again with each retry */

        if (now->text)
                work_event(w, EVENT_INSTALLATION_UNFINISHED, state == TXN_SUCCEEDED ? LOG_NOTICE : LOG_WARNING, NULL,
                           "Deephaven's installation is unfinished: %s", now->text);
        return NOTE(w, job_notes, unfinished_installation, now->text ? now : NULL, NULL);
}

/* The other steps deal with a failure or an outage, which has events of its own. */
static bool is_routine_task(const Hint *task) {
        char *const others[] = { "start-etcd",     "check-etcd", "start-services",
                                 "check-services", "fix-cause",  "decide",
                                 "repeat",         "show",       NULL };

        return !strv_contains(others, task->id);
}

static int note_steps(Work *w, const NextSteps *steps) {
        const StepsNote note = { steps->next.items, steps->give_up.items, steps->next.n, steps->give_up.n };

        FOREACH_TASK (task, &steps->next) {
                _cleanup_free_ char *text = task_to_string(task);

                if (!is_routine_task(task))
                        continue;

                log_event(EVENT_LEFT_TO_DO, LOG_NOTICE,
                          &(EventContext){ .job = w->job, .job_units = w->request->units },
                          "Left to do after job %s: %s", w->job, text);
        }

        /* A rollback replaces the lists of the job's first end. */
        if (steps->next.n == 0 && !NOTES(w, job_notes).steps && !txn_is_reverted(w->transaction))
                return 0;

        return NOTE(w, job_notes, steps, &note, NULL);
}

static int find_and_note(Work *w, TxnState state, const Error *why, bool complete) {
        _cleanup_free_ char *path = format("%s/job.json", w->dir);
        _cleanup_(job_record_done) JobRecord record = {};
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(job_site_done) JobSite site = {};
        _cleanup_(tasks_done) Tasks tasks = {};
        int r;

        job_site_gather(w, state, complete, &site);

        if (complete && state == TXN_SUCCEEDED) {
                r = note_only_root_client(w);
                if (r < 0)
                        return r;
        }

        if (state != TXN_STUCK)
                list_further_tasks(w, site.facts.members, complete, &tasks);

        r = job_record_load(path, &record, NULL);
        if (r < 0)
                return r;

        const JobNotes notes = NOTES(w, job_notes);
        JobOutcome job = {
                .kind = w->request->kind,
                .order = &record.order,
                .state = job_state_of(state),
                .problem = why,
                .canceled = record.cancel && !txn_has_failure(w->transaction),
                .reverted = txn_is_reverted(w->transaction),
                .restart_failed = cluster_has_open_restart(w, /* step= */ NULL),
                .installer_outdated = notes.older_installer,
        };

        job_outcome_complete(&job, &site.pool);

        next_steps_find(
                &(Situation){ &job, site.relevant ? &site.facts : NULL, notes.etcd_trouble, notes.deephaven, &tasks },
                &steps);

        r = note_installation(w, state, &steps.unfinished);
        if (r < 0 || state == TXN_STUCK) /* dhetcdd finds the steps of a stuck job, since they change with each retry */
                return r;

        r = note_steps(w, &steps);
        if (r < 0)
                return r;

        return old_node_note_lost_roles(w, site.facts.members);
}

void left_to_do_report(Work *w, TxnState state, const Error *why, bool complete) {
        int r;

        if (state == TXN_REFUSED)
                return;

        r = find_and_note(w, state, why, complete);
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL, "The next steps could not be recorded: %s",
                           strerror(-r));
}
