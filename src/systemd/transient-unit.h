/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one way to run a transient unit. It runs in dhetcd.slice, and is unloaded once it has ended.
 *
 * What is the same for all units whose names begin alike, above all their sandbox, is in a drop-in of units/, such as
 * dhetcd-job-.service.d: it can be read, measured and overridden like any other. */

#include <stdbool.h>

#include "unit-run.h"

/* The struct owns nothing. Lists end with NULL. A member that is NULL or 0 leaves systemd's default. */
typedef struct TransientUnit {
        const char *name, *description, *documentation;
        /* "oneshot", "notify", or NULL for "simple". Never "exec": before systemd 249, PID 1 spins for ever if such a
         * unit starts a second process just after its main process has ended, and any drop-in may add one. */
        const char *type;

        const char *const *argv;
        const char *const *more_argv; /* follows `argv` */
        const char *const *stop_argv; /* ExecStopPost= */
        int success_status;           /* besides 0; needs a stop_timeout */
        bool may_fail; /* systemd logs no failure of `argv`; the caller judges it, after unit_state_heed_failure() */
        bool remains;  /* the unit and the processes that `argv` has left stay until the unit is stopped */
        uint64_t start_timeout, stop_timeout, runtime_max;

        const char *user, *group, *working_directory, *runtime_directory;
        const char *const *groups, *const *environment;
        const char *input, *output; /* files, as unit-io.h makes them; standard error goes to the journal */
        bool errors_to_output;      /* standard error goes to `output` instead */

        const char *binds_to, *before;
        const char *const *after;
        bool detached; /* otherwise systemd keeps the ended unit until unit_release(), or until the bus is closed */

        bool writes_anywhere; /* otherwise the host is read-only, except for `writable` */
        char *const *writable;
        char *const *hidden; /* these paths need not exist */
        /* Source and destination, in turns. A source that begins with "-" may be missing. */
        char *const *binds, *const *read_only_binds;
        const char *emptied; /* a folder that is covered by a tmpfs */
        bool private_network;

        struct {
                const char *identifier;
                const char *job, *step, *host; /* journal fields for every line of the unit */
        } log;
} TransientUnit;

/* Waits only until systemd has accepted the unit. Returns -EEXIST if its name is taken. */
int transient_unit_start(sd_bus *bus, const TransientUnit *u, uint64_t timeout, Error **reterr) _must_check_;

/* Waits for the unit's start job as unit_run() does, which for a "oneshot" is its whole life. */
int transient_unit_run(sd_bus *bus, const TransientUnit *u, uint64_t timeout, char **ret_result,
                       Error **reterr) _must_check_;

/* Runs a "oneshot" with `input`, which may be NULL, as its standard input. *ret is the first `max` bytes of its output,
 * even if the unit has failed, and stays as it is if nothing could be read. Caller frees. */
int transient_unit_capture(sd_bus *bus, TransientUnit u, const char *input, uint64_t timeout, size_t max, char **ret,
                           Error **reterr) _must_check_;

/* Returns the call of StartTransientUnit, for an event loop that sends it asynchronously. */
int transient_unit_message(sd_bus *bus, const TransientUnit *u, sd_bus_message **ret) _must_check_;

/* Moves running processes into a new scope outside dhetcd's slice, and waits until it is active. */
int transient_scope_run(sd_bus *bus, const char *name, const char *description, const uint32_t *pids, size_t n,
                        uint64_t timeout, Error **reterr) _must_check_;
