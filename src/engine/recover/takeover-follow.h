/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* On the former host: if another host took the job over, waits for its end there and brings only this host to the same
 * outcome. Returns 0 if nobody did and the job is to be recovered; else its final TxnState, or a negative errno. */
int takeover_follow(Work *w, const TxnLimits *limits, char **reterr) _must_check_;

/* Ends a job that another host has completed. Returns the state. */
int takeover_end_succeeded(Work *w, const char *text, char **reterr) _must_check_;
