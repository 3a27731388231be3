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

/* `since`: lines from then on (CLOCK_REALTIME). Returns the exit code that goes with the job's end. */
int follow_job(const char *job, uint64_t since, FollowMode mode);

/* SIGINT and SIGTERM wait for follow_job(), which heeds them: for who asks for a job that they cancel. */
void follow_block_signals(sigset_t *ret_before);

/* Sends the call, which answers with a job, and stays with that; with --no-block it is only named. */
int follow_call(sd_bus *bus, sd_bus_message *call, uint64_t since);
/* The same with StartJob, from `args`; verb-start.c. */
int start_job(sd_bus *bus, const char *kind, char **nodes);
