/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Stays with one job until it has ended: prints its lines from the journal, and learns of its end from the daemon. A
 * daemon that restarts, or a bus that is unreachable for a while, is tolerated. */

#include <signal.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

typedef enum FollowMode {
        FOLLOW_OWN,    /* we requested the job: ^C (the second on a terminal) and SIGTERM cancel it */
        FOLLOW_WATCH,  /* ^C only stops watching: EXIT_SIGNAL and its number */
        FOLLOW_SILENT, /* the same; with --json the caller reports its end */
} FollowMode;

/* Follows a job, showing its lines from `since` (CLOCK_REALTIME) on. Returns the exit code for its outcome, or
 * for that of the job that repeats it. */
int follow_job(const char *job, uint64_t since, FollowMode mode);

/* Blocks SIGINT and SIGTERM until follow_job() handles them. Call it before requesting a job that they should
 * cancel. */
void follow_block_signals(sigset_t *ret_before);

/* Requests a job with the options in `args`, and follows it. With --no-block, only prints its ID. */
int start_job(sd_bus *bus, const char *kind, char **nodes);
