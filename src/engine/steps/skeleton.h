/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every plan has the same skeleton:
 *
 *      examine → lock → prepare → try → decide → finish → verify → unlock
 *
 * The engine has the only implementation of examine, lock, verify and unlock, and gate.h and trial.h for "try". A
 * kind supplies the steps between them. The name and the title of a step are parameters, since logs and programs know
 * them. A kind that changes no host has no lock. */

#include "examine.h"
#include "lock.h"
#include "steps.h"
#include "verify.h"

#define STEP_EXAMINE(...) (&(const Step){ .asks = CHANGES_ALL, .refuses = true, .apply = examine_apply, __VA_ARGS__ })

#define STEP_LOCK(...)                                                                                                 \
        (&(const Step){ .title = "Locking the hosts and taking the first snapshots",                                   \
                        .asks = CHANGES_ALL,                                                                           \
                        .undoes = "every host is restored to its first snapshot, and unlocked",                        \
                        .refuses = true,                                                                               \
                        .locks_all = true,                                                                             \
                        .apply = lock_apply,                                                                           \
                        __VA_ARGS__ })

#define STEP_VERIFY(...) (&(const Step){ .asks = CHANGES_ALL, .dispensable = true, .apply = verify_apply, __VA_ARGS__ })

/* For Step.happened, where the job can go back at any time: without the commit record in its log, it does. */
static inline int happened_only_if_logged(Work *w, Error **reterr) {
        return 0;
}
