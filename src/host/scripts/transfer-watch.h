/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd is ready only once it has its data, which takes long where the database is large or the link is slow. While a
 * new member starts, its data directory is watched: as long as that grows, neither dhetcd nor systemd gives up. */

#include <systemd/sd-event.h>

#include "disk/data-place.h"
#include "host/method.h"

typedef struct Received {
        uint64_t bytes; /* of the database, and of a snapshot that is arriving */
        time_t logged;  /* when an entry was last written to the WAL */
} Received;

typedef struct TransferWatch {
        const Call *call;
        const char *unit; /* is stopped when the transfer stalls */
        uint64_t stall_timeout;
        DataPlace data;
        Received received;
        uint64_t begun, grown; /* CLOCK_BOOTTIME */
        bool is_long;          /* data has arrived, and an ordinary start would have ended */
        bool stalled;
        sd_event_source *timer;
} TransferWatch;

/* Watches whenever the call waits for a unit. Strings are borrowed. */
int transfer_watch_begin(const Call *c, const char *unit, uint64_t stall_timeout, TransferWatch *w,
                         Error **reterr) _must_check_;
void transfer_watch_done(TransferWatch *w);

/* Returns whether dh-etcd is still starting, and has been getting its data for long. */
bool transfer_goes_on(const TransferWatch *w);

/* Waits until the started etcd is ready. Fails if it exits, or no more data arrives. */
int transfer_wait(TransferWatch *w, Error **reterr) _must_check_;

/* Gives dh-etcd its own start timeout back, if a watch of this job has taken it away. */
int transfer_restore_timeout(const Call *c, Error **reterr) _must_check_;
