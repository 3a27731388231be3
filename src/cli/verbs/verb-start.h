/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>

/* For "dhetcd add" in a unit. If dhetcdd has started the unit after a boot, this follows the job that the unit had
 * requested, and returns its exit code. Only if *ret_is_free is true may the unit request a job. */
int unit_follow_earlier_job(char *instance, bool *ret_is_free);
