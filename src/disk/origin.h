/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The newest rescue or restore of this host's member. Of two clusters, the one with the later origin is current. */

#include "basic/record.h"

typedef struct DataOrigin {
        Pool *pool;
        const char *job, *kind;
        int64_t usec;          /* CLOCK_REALTIME */
        char *const *left_out; /* addresses */
} DataOrigin;
DECLARE_RECORD(DataOrigin, data_origin);

/* Returns false, with *ret empty, if the host has no readable origin. */
bool data_origin_find(DataOrigin *ret);

/* Records a new origin at the present time. Only the first call for a job counts. */
int data_origin_set(const char *job, const char *kind, char *const *left_out, char **reterr) _must_check_;
