/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a worker does with a job that it has not begun itself. Each function sets *ret to the state in which it leaves
 * the job, or returns a negative errno if that is still open and another worker has to go on. */

#include "engine/work.h"

typedef struct Recovery {
        TxnLimits limits;
        bool retry;          /* a job that is stuck is taken up again */
        const char *without; /* the address of a host that the operator leaves out; NULL: none */
        bool by_operator;    /* a person has asked for this try */
        bool checks_revert;  /* the job had ended, and it was being checked whether it can be rolled back */
} Recovery;

/* Brings a job whose worker has died to an end, forward or back. */
int job_recover(Work *w, const Recovery *how, TxnState *ret, Error **reterr) _must_check_;

/* Rolls back a job that has succeeded. TXN_REFUSED where that would undo more than the job itself did. */
int job_revert(Work *w, const Recovery *how, TxnState *ret, Error **reterr) _must_check_;

/* To be called when a worker is stuck, or with `fenced` when a host no longer heeds it. Returns 1 if another host
 * has gone on; this one then follows. Returns 0 and leaves *ret alone if none has. */
int job_accept_takeover(Work *w, const Recovery *how, bool fenced, TxnState *ret, Error **reterr) _must_check_;
