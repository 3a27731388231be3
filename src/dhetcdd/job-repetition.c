/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-repetition.h"

#include "basic/config.h"

bool repetition_is_due(ActFacts facts, const JobRecord *record, const JobNotes *notes, uint64_t now,
                       const char **ret_why) {
        const RecoveryNote *recovery = notes->recovery ?: &(RecoveryNote){};
        const JobOptions *options = &record->order.options;

        *ret_why = NULL;
        if (!notes->interrupted || recovery->complete)
                return false;

        facts.may_be_taken_over = record->taken_over_from || notes->takeover || notes->ended_by;
        facts.worker_stopped = recovery->worker_stopped;
        facts.was_stuck = recovery->was_stuck;
        facts.unattended_usec = act_time_since(notes->interrupted_usec, now);
        facts.stopped = record->stopped || record->cancel;
        facts.is_repetition = options->repeats;
        facts.recovery_unknown = !notes->recovery;
        facts.removed_member = recovery->removed_member;
        facts.left_out = recovery->left_out;
        facts.may_not_start = recovery->may_not_start;
        facts.lost_agent = options->ssh_agent && streq(notes->interrupted, INTERRUPTED_HOST);
        facts.window_used = now > recovery->repeat_until;
        facts.keeps_version = fact_of(!recovery->upgrade);

        *ret_why = act_find_repeat_obstacle(&facts);
        return !*ret_why;
}

bool request_supersedes_repetition(const JobKind *kind, const JobOptions *options) {
        bool is_preview = job_find_option(kind, "yes-i-lose-quorum") && !options->confirmed;

        return job_changes_cluster(kind) && !is_preview;
}

static bool has_other_change(const JobQueue *q, const Job *j) {
        for (size_t i = 0; i < q->n; i++) {
                const Job *other = q->jobs[i];

                if (other != j && job_state_is_open(other->state) &&
                    request_supersedes_repetition(other->kind, &other->record.order.options))
                        return true;
        }
        return false;
}

Job *job_new_repetition(const JobQueue *q, const Job *j, const char *jobs_dir, bool unit_masked, const char **ret_why) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        JobNotes notes;
        Job *second;

        txn_load_notes(jobs_dir, j->id, job_notes_type(), &pool, &notes);

        const ActFacts facts = {
                .unit_masked = unit_masked,
                .other_job = has_other_change(q, j),
                .turned_off = j->record.order.options.installer_dir && config_load(NULL, &config, NULL, NULL) >= 0 &&
                              !config->install_repeats,
        };
        if (!repetition_is_due(facts, &j->record, &notes, now_real(), ret_why))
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
