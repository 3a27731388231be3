/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "finding.h"

/* clang-format off */
DEFINE_RECORD(FindingFix, finding_fix,
        FIELD(initial_cluster, .key = "initial-cluster"),
        FIELD(initial_cluster_state, .key = "initial-cluster-state"),
        FIELD(job),
        FIELD(coordinator),
        FIELD(member),
        FIELD(removed));

DEFINE_RECORD(FindingRecord, finding_record,
        FIELD(id),
        FIELD(severity),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(subject),
        FIELD(cause),
        FIELD(evidence),
        FIELD(command, .empty = EMPTY_NULL),
        FIELD(where, .empty = EMPTY_NULL),
        FIELD(fixable),
        FIELD_RECORD(next, next_commands, .flat = true),
        FIELD_LIST(next_steps, left_task, .empty = EMPTY_OMIT),
        FIELD_LIST(give_up_steps, left_task, .empty = EMPTY_OMIT),
        FIELD_RECORD(fix, finding_fix, .empty = EMPTY_NULL));
/* clang-format on */
