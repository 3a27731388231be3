/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "history-change.h"

DEFINE_RECORD(HistoryChange, history_change,
        FIELD(entry),
        FIELD(job, .required = true),
        FIELD(kind, .required = true),
        FIELD(nodes),
        FIELD(usec),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD_RECORD(requested_by, requester),
        FIELD(outcome, .required = true),
        FIELD(installer_unknown, .empty = EMPTY_OMIT),
        FIELD(repeats),
        FIELD(repeated_by),
        FIELD(taken_over),
        FIELD_RECORD(taken_over_by, requester),
        FIELD(ended_job, .empty = EMPTY_NULL),
        FIELD(members),
        FIELD(left),
        FIELD(missed),
        FIELD(etcd_cluster_id, .empty = EMPTY_NULL),
        FIELD(unfinished, .empty = EMPTY_NULL));

DEFINE_RECORD(HistoryChanges, history_changes,
        FIELD_LIST(items, history_change));
