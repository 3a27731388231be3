/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How long the addition will take: the forecast of its steps, corrected by what the rehearsal has measured. */

#include "engine/work.h"

/* Records how long the present step has taken until now. */
int estimate_note_step(Work *w, Error **reterr) _must_check_;

/* Logs how long the data would take, and adds a problem if the addition would time out. */
int estimate_check_transfer(Work *w, Error **reterr) _must_check_;

/* Logs the expected time and outage, and makes them the job's last words. `restarts`: the members lack a CA. */
int estimate_report(Work *w, bool restarts, Error **reterr) _must_check_;
