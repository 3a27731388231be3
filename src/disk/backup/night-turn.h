/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The sign that a job of this host is making the nightly backup. It is a lock on a file, and ends with its process. */

#include <stdbool.h>

#include "basic/error.h"

/* Returns a descriptor, which holds the turn until it is closed. */
int night_turn_take(Error **reterr) _must_check_;
bool night_turn_is_taken(void);
