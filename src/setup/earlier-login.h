/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A host has only one ssh login for all other hosts. Setup may therefore replace a login that was configured manually
 * only if no host outside the setup depends on it. */

#include "action.h"

/* Returns 1 if this host has to keep its current login, and then adds a note with the reason. Returns 0 if it can
 * switch to the key of setup. Fails if neither login reaches all hosts. */
int earlier_login_is_needed(Action *a, Error **reterr) _must_check_;
