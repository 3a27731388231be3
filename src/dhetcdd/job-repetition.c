/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-repetition.h"

#include "basic/config.h"

static const char *find_recovery_obstacle(const RepetitionFacts *facts) {
        const RecoveryNote *recovery = facts->notes->recovery;

        if (facts->taken_over || facts->notes->takeover || facts->notes->ended_by)
                return "another host or job has ended it";
        if (!recovery)
                return "its recovery has not recorded the state of the site";
        if (recovery->worker_stopped)
                return "somebody has stopped its worker";
        if (recovery->was_stuck)
                return "it was stuck, and a person may have taken charge";
        if (recovery->removed_member)
                return "it has already removed the old member";
        if (recovery->left_out)
                return "its recovery has left out an unreachable host";
        if (recovery->upgrade)
                return "it may have been an upgrade of Deephaven";
        if (recovery->may_not_start)
                return "it was not allowed to start Deephaven's services";
        if (facts->now > recovery->repeat_until)
                return "too little of the maintenance window is left";
        return NULL;
}

static const char *find_obstacle(const RepetitionFacts *facts) {
        const JobOptions *options = facts->options;

        if (facts->stopped)
                return "somebody has stopped or canceled it";
        if (facts->unit_masked)
                return UNIT_IS_MASKED;
        if (options->repeats)
                return "it is itself a repetition";
        if (facts->other_job)
                return OTHER_JOB_REQUESTED;
        if (options->installer_dir && facts->turned_off)
                return "RepeatAfterOutage=no is set";
        if (options->ssh_agent && streq(facts->notes->interrupted, INTERRUPTED_HOST))
                return "it needs an ssh agent from before the boot";
        return find_recovery_obstacle(facts);
}

bool repetition_is_due(const RepetitionFacts *facts, const char **ret_why) {
        const RecoveryNote *recovery = facts->notes->recovery;

        *ret_why = NULL;
        if (!facts->notes->interrupted || (recovery && recovery->complete))
                return false;

        *ret_why = find_obstacle(facts);
        return !*ret_why;
}

static bool has_other_change(const JobQueue *q, const Job *j) {
        for (size_t i = 0; i < q->n; i++)
                if (q->jobs[i] != j && job_state_is_open(q->jobs[i]->state) && job_changes_cluster(q->jobs[i]->kind))
                        return true;
        return false;
}

Job *job_new_repetition(const JobQueue *q, const Job *j, const char *jobs_dir, bool unit_masked, const char **ret_why) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        JobNotes notes;
        Job *second;

        txn_load_notes(jobs_dir, j->id, job_notes_type(), &pool, &notes);

        const RepetitionFacts facts = {
                .options = &j->record.order.options,
                .notes = &notes,
                .stopped = j->record.stopped || j->record.cancel,
                .unit_masked = unit_masked,
                .taken_over = j->record.taken_over_from,
                .other_job = has_other_change(q, j),
                .turned_off = config_load(NULL, &config, NULL, NULL) >= 0 && !config->install_repeats,
                .now = now_real(),
        };
        if (!repetition_is_due(&facts, ret_why))
                return NULL;

        if (job_new(j->kind, j->record.order.nodes, &j->record.order.options, j->record.order.uid, &second) < 0) {
                *ret_why = "no job ID could be generated";
                return NULL;
        }

        job_add_units(second, j->record.order.units);
        STRV_FOREACH (unit, j->record.requesting_units)
                job_add_requesting_unit(second, *unit);

        job_options_set(&second->record.order.options, "repeats", json_string(j->id));
        job_options_set(&second->record.order.options, OPTION_AFTER_BOOT,
                        json_boolean(streq(notes.interrupted, INTERRUPTED_HOST)));

        /* The job of a timer would leave the installation unfinished. */
        job_options_remove(&second->record.order.options, "timer");
        return second;
}

Job *job_find_repetition(const JobQueue *q, const Job *j) {
        for (size_t i = 0; i < q->n; i++)
                if (streq(q->jobs[i]->record.order.options.repeats, j->id))
                        return q->jobs[i];
        return NULL;
}
