/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "next-steps.h"

#include <assert.h>

#include "basic/string-util.h"
#include "next-steps-parts.h"

void next_steps_done(NextSteps *steps) {
        tasks_done(&steps->next);
        tasks_done(&steps->give_up);
        steps->pool = pool_free(steps->pool);
}

static void add_all(Tasks *to, const Tasks *from) {
        FOREACH_TASK (task, from)
                tasks_add_copy(to, task);
}

/* A member that has to be stopped may be serving clients from another cluster, so that comes before all else. Processes
 * that cannot use etcd are restarted before the installer, which can wait, and would make a later restart needless. */
static bool is_urgent(const Situation *s, const Hint *task) {
        if (streq(task->id, "restart"))
                return s->site && !s->etcd && s->deephaven && s->deephaven->n_needs_restart > 0 &&
                       !tasks_have_id(s->tasks, "clients");
        return streq(task->id, "stop-member");
}

static void add_further_tasks(const Situation *s, bool urgent, Tasks *tasks) {
        if (!s->tasks)
                return;

        FOREACH_TASK (task, s->tasks)
                if (is_urgent(s, task) == urgent)
                        tasks_add_copy(tasks, task);
}

/* ---- the cause ---- */

const char *task_hints_title(const Hint *task) {
        return streq(task->id, "decide") ? "Decide how to continue" : "Fix the cause";
}

/* Selects the hints that no later step repeats. A failure without any hint gets the command that shows its log. */
static void select_hints(const JobOutcome *job, const Tasks *later, Pool **pool, Hint *task) {
        const Error *problem = job->problem ?: PLAIN("");
        Hint *hints = pool_calloc(pool, problem->n_hints + 1, sizeof(Hint));

        task->hints = hints;
        FOREACH_ITEM (hint, problem, hints)
                if ((hint->command || *hint->text) && !tasks_have_command(later, hint->command))
                        hints[task->n_hints++] = *hint;

        if (task->n_hints > 0 || job->canceled)
                return;

        hints[task->n_hints++] =
                (Hint){ FULL_LOG_PURPOSE, pool_format(pool, "journalctl DHETCD_JOB=%s", job->order->job) };
}

/* Hints are often alternatives, and some discard data. They stay together with their conditions, and the step has no
 * command of its own that a program could run blindly. */
static void fix_cause(const JobOutcome *job, const Tasks *later, NextSteps *steps) {
        Hint task = {};

        if (!job || !job_went_wrong(job->state, job->reverted) || job->order->options.missed)
                return;

        task.id = job->preview ? "decide" : "fix-cause";
        task.text = task_hints_title(&task);

        select_hints(job, later, &steps->pool, &task);
        if (task.n_hints == 0)
                return;

        FOREACH_ITEM (hint, &task, hints) {
                _cleanup_free_ char *text = hint_to_string(hint);

                task.text = pool_format(&steps->pool, "%s. %s", task.text, text);
        }

        tasks_add_copy(&steps->next, &task);
}

/* ---- the field "unfinished_installation" ---- */

static void describe_unfinished(const SiteFacts *site, const Tasks *change, NextSteps *steps) {
        UnfinishedInstallation *unfinished = &steps->unfinished;
        bool is_known = change->n > 0 && change->items->command && !streq(change->items->id, "cnf-check");

        unfinished->text = site->unfinished;
        unfinished->host = pool_strdup(&steps->pool, is_known ? change->items->host : site->dir_host);
        unfinished->finish =
                pool_take(&steps->pool, is_known ? tasks_join_commands(change) : steps_installer_command(site));

        /* The field has one host for both commands. */
        if (steps->give_up.n > 0 && streq(steps->give_up.items->host, unfinished->host))
                unfinished->give_up = pool_take(&steps->pool, tasks_join_commands(&steps->give_up));
}

/* ---- the order ---- */

/* Nothing can be completed before the job itself has ended, and etcd may not serve until then. */
static void list_for_stuck_job(const Situation *s, NextSteps *steps) {
        fix_cause(s->job, &(Tasks){}, steps);

        steps_start_deephaven(s, &steps->next);
        tasks_add(&steps->next, "show", xstrdup("When the job has ended, follow the steps in its new summary"),
                  format("dhetcd show --brief %s", s->job->order->job));
        tasks_done(&steps->give_up);
}

static bool repeats_job(const Tasks *tasks) {
        return tasks_have_id(tasks, "repeat") || tasks_have_id(tasks, "grow") || tasks_have_id(tasks, "add") ||
               tasks_have_id(tasks, "replace");
}

/* Between the two runs of a manual addition or replacement, the last run would stop the services again. */
static bool services_wait_for_installer(const Situation *s, const Tasks *change) {
        if (!s->job || s->job->state != JOB_SUCCEEDED || !s->site || !s->site->awaits_nodes)
                return false;
        return change->n > 0 && change->items[change->n - 1].command;
}

/* These steps are optional, so only their text has the command. */
static void add_services_after_installer(const Situation *s, Tasks *tasks) {
        _cleanup_(tasks_done) Tasks services = {};

        steps_start_deephaven(s, &services);
        FOREACH_TASK (task, &services)
                tasks_add(tasks, task->id,
                          format("Only if you postpone the steps above: %s with \"%s\"%s%s", task->text, task->command,
                                 task->host ? " on " : "", task->host ?: ""),
                          /* command= */ NULL);
}

/* Ending an outage comes first, unless the cause of the failure blocks that. A member that has failed to restart would
 * fail again, and Deephaven cannot start without a quorum. */
static void list_in_order(const Situation *s, const Tasks *change, NextSteps *steps) {
        _cleanup_(tasks_done) Tasks blocked = {}, later = {};
        bool etcd_is_blocked = s->etcd && s->job && s->job->restart_failed;

        add_all(&later, change);
        if (s->job && steps_may_repeat(s->job) && !repeats_job(change) && !(s->tasks && repeats_job(s->tasks)))
                steps_repeat_job(s->job, "repeat", &later);
        steps_withhold_commands(&later);

        add_further_tasks(s, /* urgent= */ true, &steps->next);
        steps_restore_etcd(s->etcd, tasks_have_id(change, "replace") ? s->site->silent : NULL,
                           etcd_is_blocked ? &blocked : &steps->next);
        if (services_wait_for_installer(s, change))
                add_services_after_installer(s, &later);
        else
                steps_start_deephaven(s, etcd_is_blocked && streq(s->etcd->state, ETCD_DOWN) ? &blocked : &steps->next);
        add_further_tasks(s, /* urgent= */ false, &later);

        fix_cause(s->job, &later, steps);

        add_all(&steps->next, &blocked);
        add_all(&steps->next, &later);
}

void next_steps_find(const Situation *s, NextSteps *steps) {
        _cleanup_(tasks_done) Tasks change = {};

        assert(s);
        assert(steps);

        *steps = (NextSteps){};
        if (s->site)
                steps_complete_change(s->site, s->job, &change, &steps->give_up);
        steps_withhold_commands(&change);
        steps_withhold_commands(&steps->give_up);

        if (s->site && s->site->unfinished)
                describe_unfinished(s->site, &change, steps);

        if (s->job && s->job->state == JOB_STUCK)
                list_for_stuck_job(s, steps);
        else
                list_in_order(s, &change, steps);
}
