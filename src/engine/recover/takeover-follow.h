/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "job-recover.h"

/* If another host has gone on with the job, or without it: waits for its end there and follows. Returns 0 if
 * nobody did and the job is to be recovered; else its final TxnState, or a negative errno. */
int takeover_follow(Work *w, const Recovery *how, Error **reterr) _must_check_;
