/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-record.h"

static const char *const state_names[_JOB_STATE_MAX] = {
        [JOB_QUEUED] = "queued",     [JOB_RUNNING] = "running",         [JOB_SUCCEEDED] = "succeeded",
        [JOB_REFUSED] = "refused",   [JOB_ROLLED_BACK] = "rolled-back", [JOB_STUCK] = "stuck",
        [JOB_CANCELED] = "canceled", [JOB_RESCUED] = "rescued",         [JOB_FAILED] = "failed",
};

const char *job_state_to_string(JobState s) {
        return s >= 0 && s < _JOB_STATE_MAX ? state_names[s] : "unknown";
}

JobState job_state_from_string(const char *s) {
        for (JobState i = 0; i < _JOB_STATE_MAX; i++)
                if (streq(state_names[i], s))
                        return i;
        return _JOB_STATE_INVALID;
}

DEFINE_RECORD(Requester, requester,
        FIELD(user, .empty = EMPTY_NULL),
        FIELD(unit, .empty = EMPTY_NULL),
        FIELD(reason, .empty = EMPTY_OMIT));

DEFINE_RECORD(RecordedEnd, recorded_end,
        FIELD(state, .empty = EMPTY_NULL),
        FIELD(text, .empty = EMPTY_NULL),
        FIELD(ended_usec));

DEFINE_RECORD(JobRollback, job_rollback,
        FIELD_RECORD(requested_by, requester),
        FIELD(force),
        FIELD(queued_usec),
        FIELD_RECORD(end, recorded_end, .flat = true));

DEFINE_RECORD(JobOrder, job_order,
        FIELD(job),
        FIELD(kind),
        FIELD(nodes),
        FIELD_RECORD(options, job_options),
        FIELD(uid, .absent = -1, .empty = EMPTY_OMIT),
        FIELD(user),
        FIELD_RECORD(requested_by, requester),
        FIELD(units, .empty = EMPTY_OMIT),
        FIELD(queued_usec));

DEFINE_RECORD(JobRecord, job_record,
        FIELD_RECORD(order, job_order, .flat = true),
        FIELD(requesting_units, .empty = EMPTY_OMIT),
        FIELD(ended_usec),
        FIELD(state),
        FIELD(text),
        FIELD(text_prefix),
        FIELD(cancel),
        FIELD(spare_installer, .empty = EMPTY_OMIT),
        FIELD(stopped, .empty = EMPTY_OMIT),
        FIELD(repeated_by),
        FIELD(not_repeated),
        FIELD(taken_over_from),
        FIELD(revert),
        FIELD(why_revert),
        FIELD(stuck_text),
        FIELD(recover),
        FIELD(without),
        FIELD_RECORD(taken_over_by, requester),
        FIELD_RECORD(own_end, recorded_end),
        FIELD_LIST(rollbacks, job_rollback, .empty = EMPTY_OMIT),
        FIELD_RECORD(problem, problem));

char *requester_to_string(const Requester *requester) {
        if (requester->user && requester->unit)
                return format("%s through %s", requester->user, requester->unit);
        if (requester->unit)
                return format("%s (user unknown)", requester->unit);
        return copy_or_null(requester->user);
}

char *requester_with_reason(const Requester *requester) {
        _cleanup_free_ char *who = requester_to_string(requester);

        if (!requester->reason)
                return xstrdup(who ?: "?");
        return format("%s (reason: %s)", who ?: "?", requester->reason);
}

int job_reason_check(const char *reason, Error **reterr) {
        _cleanup_free_ char *printable = text_limit(reason, JOB_REASON_MAX, /* printable= */ true);

        if (!reason[strspn(reason, " ")])
                return fail(reterr, -EINVAL, "The reason is empty");
        if (strlen(reason) > JOB_REASON_MAX)
                return fail(reterr, -EINVAL, "The reason is longer than %u bytes", JOB_REASON_MAX);
        if (!streq(printable, reason))
                return fail(reterr, -EINVAL, "The reason must be one line of UTF-8 text, without control characters");
        return 0;
}

static const JobRollback *last_rollback(const JobRecord *record) {
        return record->n_rollbacks > 0 ? record->rollbacks + record->n_rollbacks - 1 : NULL;
}

Requester job_order_requester(const JobOrder *order) {
        return order->requested_by ? *order->requested_by : (Requester){ .user = order->user };
}

Requester job_record_requester(const JobRecord *record) {
        const JobRollback *rollback = last_rollback(record);

        if (record->revert)
                return rollback ? rollback->requested_by : (Requester){};
        return job_order_requester(&record->order);
}

bool job_record_forces(const JobRecord *record) {
        const JobRollback *rollback = last_rollback(record);

        if (record->revert && rollback)
                return rollback->force;
        return record->order.options.force;
}

const char *job_record_last_words(const JobRecord *record) {
        const JobRollback *rollback = last_rollback(record);

        return rollback && rollback->end.text ? rollback->end.text : record->text;
}
