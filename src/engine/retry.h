/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The retry loop of all steps. */

#include "work.h"

typedef int (*Attempt)(Work *w, void *userdata, Error **reterr);

typedef struct Retry {
        uint64_t timeout;                /* counted from the first failure */
        uint64_t interval;               /* 0: POLL_INTERVAL */
        bool (*is_transient)(int error); /* NULL: every error is */
        bool announce;                   /* the first failure is logged as progress */
} Retry;

/* Repeats an attempt until it returns 0 or more, which is then returned. Returns the attempt's last error when that is
 * not transient or the time is up, and -ECANCELED or -ESHUTDOWN at once. */
int work_retry(Work *w, const Retry *retry, Attempt attempt, void *userdata, Error **reterr) _must_check_;
