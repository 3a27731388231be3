/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* At the end of a job: finds what is left for the operator, logs it, and keeps it in the job's log as the note "left":
 * [ { "id", "text", "command" (or null) } ], in the order in which it is to be done. It cannot fail the job. */
void left_to_do_report(Work *w);
