/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The booleans, numbers and time spans of dhetcd.conf(5), as systemd reads them. Each function returns -EINVAL for
 * another text, and -ERANGE for a value outside of min and max. */

#include <stdint.h>

#include "cleanup.h"

/* Returns 1 or 0 for the words of systemd.syntax(7), in any case. */
int boolean_from_string(const char *s) _must_check_;

int number_from_string(const char *s, uint64_t min, uint64_t max, uint64_t *ret) _must_check_;

/* Reads a span of systemd.time(7), such as "90", "5min" or "1h 30min", and rounds it up to whole seconds. */
int seconds_from_string(const char *s, uint64_t min, uint64_t max, uint64_t *ret) _must_check_;
