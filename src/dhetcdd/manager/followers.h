/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* After a boot, the units that were waiting for an open job are started again, so that "systemctl stop", the unit's
 * status and OnFailure= work as they did before. Such a follower must not request a job of its own. dhetcdd therefore
 * first writes a marker with the job ID, which every unit tries to claim before it does anything else.
 * tests/model/follower.pml checks the rules. */

#include "dispatcher.h"

typedef struct Followers {
        JobStore *store; /* borrowed, like the dispatcher */
        Dispatcher *dispatcher;
        json_t *starts; /* { PATH: UNIT }: the pending start jobs that this daemon has asked systemd for */
        sd_bus_slot *slot;
} Followers;

void followers_done(Followers *f);

/* Writes the markers unless that was done in this boot, and starts each unit whose marker is unclaimed. Call it before
 * any method is served. */
int followers_start(Followers *f) _must_check_;

/* Removes the marker of a unit, and sets *ret to its job ID, or to NULL if the unit has no marker. `unit` is NULL for a
 * caller whose unit is unknown. */
int followers_claim(const char *unit, char **ret, Error **reterr) _must_check_;
