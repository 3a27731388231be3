/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Sends requests to systemd and waits for their end. To wait, the bus must be attached to an event loop that nobody
 * else runs meanwhile. A finished job does not imply a healthy service: callers check that themselves. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/error.h"
#include "system-bus.h"
#include "unit-state.h"

/* Calls systemd without waiting for the resulting job. Returns -EEXIST where a transient unit's name is taken. *ret may
 * be NULL. */
int unit_call(sd_bus *bus, sd_bus_message *call, const char *unit, uint64_t timeout, sd_bus_message **ret,
              Error **reterr) _must_check_;

/* Sends `call`, which must answer with a job's path, and waits for that job. 0 for "done"; *ret_result (may be NULL) is
 * systemd's word ("done", "failed", "timeout", …; "timeout" too where the time given here ran out), NULL where no job
 * came about or none is known any more. Where the unit has failed, *reterr is its unit_failure_text().
 *
 * After a restart of the bus, the wait continues on a new connection. Returns -ECONNRESET if the result is unknown,
 * which means that the unit may have run, or may still be running. */
int unit_run(sd_bus *bus, sd_bus_message *call, const char *unit, uint64_t timeout, char **ret_result,
             Error **reterr) _must_check_;

/* Like unit_read_state(), but repeats a failed query until `end` (CLOCK_BOOTTIME), as long as the bus is connected.
 * systemd may not answer while it reloads, or just after a restart of the bus. */
int unit_await_state(sd_bus *bus, const char *unit, uint64_t end, UnitState *ret, Error **reterr) _must_check_;

/* Keeps a unit loaded until unit_release(). Returns whether systemd has granted the reference. */
bool unit_hold(sd_bus *bus, const char *unit);

/* Lets systemd unload a unit that was started with AddRef. Closing the connection does the same. */
void unit_release(sd_bus *bus, const char *unit);

/* StartUnit, StopUnit or RestartUnit, mode "replace". */
int unit_run_verb(sd_bus *bus, const char *method, const char *unit, uint64_t timeout, Error **reterr) _must_check_;

/* Clears a unit's failure and its start limit. */
void unit_reset_failed(sd_bus *bus, const char *unit);

/* Waits for an existing systemd job. Returns -ENXIO if it no longer exists. */
int unit_run_attach(sd_bus *bus, uint32_t id, const char *unit, uint64_t timeout, Error **reterr) _must_check_;

/* EnableUnitFiles or DisableUnitFiles, then Reload. */
int unit_run_enable(sd_bus *bus, bool enable, const char *unit, uint64_t timeout, Error **reterr) _must_check_;

/* systemd reads its unit files again. */
int unit_run_reload(sd_bus *bus, uint64_t timeout, Error **reterr) _must_check_;

/* systemd's word for a job's end as errno: 0 for "done" alone; -EPROTO for one that is not known here. *ret_meaning
 * is a static half sentence. */
int unit_job_result_check(const char *result, const char **ret_meaning) _must_check_;

/* Returns systemd's word for the end of a job whose signal was missed, according to the unit's state; NULL if that is
 * unknown. `method` has requested the job, and `accepted` says whether systemd has answered that request. */
const char *unit_infer_job_result(const char *method, bool accepted, const UnitState *state);
