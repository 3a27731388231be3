/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "finding.h"

static json_t *finding_to_next(const void *record) {
        const FindingRecord *f = record;

        return hints_to_next(f->hints, f->n_hints);
}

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
        FIELD(only_checks, .empty = EMPTY_OMIT),
        FIELD(fixable),
        FIELD_LIST(hints, hint, .key = "next", .derive = finding_to_next),
        FIELD_LIST(next_steps, task, .empty = EMPTY_OMIT),
        FIELD_LIST(give_up_steps, task, .empty = EMPTY_OMIT),
        FIELD_RECORD(fix, finding_fix, .empty = EMPTY_NULL));
