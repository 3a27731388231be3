/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Releases up to 1.6.0 stored and sent an error as one text, with its advice in it. This reader divides such a text
 * exactly as 1.6.0 did: a clause is advice if it contains a command of `next`, and a cause starts at each element of
 * `joined`. Errors of later releases have their parts, and are never parsed. */

#include "problem.h"

/* Fills in the causes and hints, which point into the pool. `text`, `next` and `joined` stay as they are. */
int legacy_error_split(Error *error, Pool **pool) _must_check_;
