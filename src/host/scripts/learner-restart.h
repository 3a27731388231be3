/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A new member announces itself through raft, and serves once it has applied that entry. If the entry arrives inside
 * the leader's snapshot, etcd misses it, and announces itself again only after 7 s. A restart ends that wait. */

#include <systemd/sd-event.h>

#include "host/method.h"

typedef struct LearnerRestart {
        const Call *call;
        const char *data_path;
        uint64_t created, applied; /* when the database and the applied snapshot were first seen; CLOCK_BOOTTIME */
        bool awaited;              /* the script has finished, and the caller is waiting until etcd is ready */
        bool requested;
        sd_event_source *timer;
} LearnerRestart;

/* Restarts dh-etcd at most once, while the call waits for a unit. Does nothing if the member has data already. */
int learner_restart_begin(const Call *c, const char *data_path, LearnerRestart *l) _must_check_;
void learner_restart_done(LearnerRestart *l);
