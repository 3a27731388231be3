/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "basic/cleanup.h"

/* Has a process that stayed after the job's last survey (survey/stay.h) do the next one, and stores the first
 * size - 1 bytes of its answer as a string. Returns 1, or 0 if there is no such process.
 * -ECONNRESET, without a text: it has ended meanwhile. */
int survey_again(const char *job, const char *request, uint64_t timeout, char *ret, size_t size,
                 char **reterr) _must_check_;
