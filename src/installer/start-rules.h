/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether master_install.sh may start. These functions read no file and no clock. */

#include "engine/history/verdicts.h"
#include "protocol/deephaven-facts.h"

typedef struct RunFacts {
        bool interrupted; /* the host is shutting down, the worker's unit was stopped directly, or this is a recovery */
        bool canceled;
        bool canceled_outright; /* the request does not spare the installer */
        bool window_ended;
        bool awaited; /* this is the last run, and deephaven_awaits_last_run() is true */
} RunFacts;

/* Returns why the installer must not start, as a clause that follows "because", or NULL if it may start. */
const char *installer_run_obstacle(const RunFacts *facts);

/* What the job knows about a run of master_install.sh that has exited with an error. */
typedef struct OutageFacts {
        bool ssh_status;   /* the exit status is the one with which ssh reports a failed connection */
        bool ssh_message;  /* the output has one of OpenSSH's messages for that */
        bool node_missing; /* directly after the run, the job had to wait for a login */
        bool etcd_missing; /* directly after the run, the quorum or a member did not answer */
} OutageFacts;

/* Returns the evidence that an outage has ended the run, as a clause, or NULL if there is none. */
const char *installer_outage_evidence(const OutageFacts *facts);

typedef struct RepeatFacts {
        bool turned_off;      /* by RepeatAfterOutage=no */
        bool site_is_back;    /* every node and every member has answered again in time */
        const char *leftover; /* describes a command of the failed run that is still running, or is NULL */
        RunFacts run;         /* `awaited` is ignored */
        uint64_t duration;    /* of the failed run */
        uint64_t time_left;   /* in the maintenance window; UINT64_MAX if the job has none */
} RepeatFacts;

/* Returns why a run that an outage has ended is not repeated, as a clause that follows "because", or NULL. */
const char *installer_repeat_obstacle(const RepeatFacts *facts);

/* Returns whether only the last installer run can bring Deephaven back. That is assumed after this job's own first run.
 * After an unfinished run of an earlier job, Deephaven must have been down on all hosts when this job started. `before`
 * has their state at that time. A host whose state is unknown may be running Deephaven. */
bool deephaven_awaits_last_run(bool first_run_started, bool installation_unfinished, const DeephavenFacts *before,
                               size_t n_before);

/* Returns whether Deephaven is running. It cannot work without a configuration server, so other services count only if
 * no host lists one. */
Fact deephaven_is_running(const DeephavenFacts *hosts, size_t n);

/* Returns whether a shutdown is due within two hours, and before the end of the window unless `deadline` is 0. All
 * times are CLOCK_REALTIME. */
bool shutdown_is_within_job(uint64_t shutdown, uint64_t now, uint64_t deadline);
