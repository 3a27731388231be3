/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The answer to GetHistory: an array with one object for each change of the cluster, the oldest first. */

#include "job-record.h"

typedef struct HistoryChange {
        const char *entry; /* the ID of the job's last entry */
        const char *job, *kind;
        char *const *nodes;
        uint64_t usec;
        const char *host;
        Requester requested_by;
        const char *outcome;
        bool installer_unknown; /* the nodes were added, but this host has no record of the last installer run */
        const char *repeats, *repeated_by; /* the other job of an interrupted request, if this host knows it */
        bool taken_over;
        const Requester *taken_over_by;
        const char *ended_job;                              /* the stuck job that it has ended */
        char *const *members, *const *left, *const *missed; /* addresses */
        const char *etcd_cluster_id, *unfinished;
} HistoryChange;
DECLARE_RECORD_PART(HistoryChange, history_change);

typedef struct HistoryChanges {
        Pool *pool;
        const HistoryChange *items;
        size_t n_items;
} HistoryChanges;
DECLARE_RECORD(HistoryChanges, history_changes);
