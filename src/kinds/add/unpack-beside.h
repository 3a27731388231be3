/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts do the work of the step "unpack" while the members restart. Unless a new node has completed it, that step
 * repeats every call: it finds the results, waits for what still runs, and reports the failures. */

#include "engine/work.h"

/* A HostWork for before the restarts: takes the step's snapshot of the host, and sends the package. */
int unpack_beside_prepare(Work *w, Host *h, char **reterr) _must_check_;

/* Returns the result of `restart`, which must not call a new node. The members' facts must stay as they are until that
 * step, whose requests would differ otherwise. */
int unpack_beside(Work *w, int (*restart)(Work *w, char **reterr), char **reterr) _must_check_;
