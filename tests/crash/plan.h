/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A transaction of the engine over the tree of world.h: eight steps that do to files what the steps of an addition do,
 * with a snapshot before each, a point of no return, a step after it, and the host's own record of what it did. */

#include "txn/txn-log.h"

typedef enum Scenario {
        SCENARIO_COMMIT,          /* from the beginning to the end */
        SCENARIO_ROLLBACK,        /* the last step before the point of no return fails */
        SCENARIO_RECOVER_BACK,    /* the worker died just before the point of no return: the recovery */
        SCENARIO_RECOVER_FORWARD, /* the worker died just after it */
        _SCENARIO_MAX,
} Scenario;
const char *scenario_to_string(Scenario s);
Scenario scenario_from_string(const char *name); /* _SCENARIO_MAX where there is none of that name */

/* Makes BASE what it is when the scenario begins. */
int scenario_prepare(Scenario s);

/* Runs (recovers) the transaction. Fails as the engine does; the state it ended in, or a negative errno. A failing undo
 * or forward step is tried again for `recover_usec`. */
int scenario_run(Scenario s, uint64_t recover_usec);
int plan_recover(uint64_t recover_usec, Error **reterr);

/* Whether the scenario, prepared and undisturbed, comes to the end that it is named for. Says what is wrong. */
bool scenario_ends_well(Scenario s);

/* Whether the transaction can only end as succeeded: what is not undone has happened. To be asked before
 * plan_recover(). */
bool plan_must_commit(void);

/* The oracle, after plan_recover(): the log has ended, and the tree is on the log's side of the commit, with nothing
 * left over; a second recovery changes nothing. TXN_SUCCEEDED: new, TXN_ROLLED_BACK: old; < 0: neither, and said. */
int plan_check(bool must_commit);

/* Recovers what was interrupted, and asks the oracle. */
int plan_recover_and_check(void);
