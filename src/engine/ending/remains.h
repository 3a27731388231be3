/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What stays behind on the hosts when a job has ended: data that the job has set aside, files that an undo has kept,
 * and hosts that the job has gone on without. */

#include "engine/work.h"

/* Keeps the list in the job's log. It cannot fail the job. */
void remains_note(Work *w);
