/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Hooks.ending: finds the next steps, logs them, and stores them in the job's log. It cannot fail the job. */
void left_to_do_report(Work *w, TxnState state, const Error *why, bool complete);
