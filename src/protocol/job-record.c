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

/* clang-format off */
DEFINE_RECORD(JobOrder, job_order,
        FIELD(job),
        FIELD(kind),
        FIELD(nodes),
        FIELD(options),
        FIELD(uid, .absent = -1, .empty = EMPTY_OMIT),
        FIELD(user),
        FIELD(queued_usec));

DEFINE_RECORD(JobRecord, job_record,
        FIELD_RECORD(order, job_order, .flat = true),
        FIELD(ended_usec),
        FIELD(state),
        FIELD(text),
        FIELD(cancel),
        FIELD(taken_over_from),
        FIELD(revert),
        FIELD(why_revert),
        FIELD(stuck_text),
        FIELD(recover),
        FIELD(without));
/* clang-format on */
