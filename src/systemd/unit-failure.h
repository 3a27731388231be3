/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Why a unit failed, in the host's own words. systemd knows the status only while the unit is loaded, so a transient
 * unit needs the property AddRef. */

#include "unit-state.h"

#define UNIT_STATUS_SIZE 64U

/* Writes how a service ended: "217/USER", "status 3", "signal 6", "timeout", or unit_kill_cause(); "" if it did
 * not fail. */
const char *unit_failure_status(const UnitState *state, char ret[static UNIT_STATUS_SIZE]);

/* Returns why a service's process was killed, by its result and by whether SIGKILL has ended it; NULL if it was not.
 * Before version 243 systemd does not tell the kernel's kills from others. */
const char *unit_kill_cause(const char *result, bool by_sigkill);

/* Describes the crash of a worker that has left its job unfinished, as in "crashed with signal SEGV". The arguments
 * are like $SERVICE_RESULT and $EXIT_STATUS. Returns NULL for any other end, such as a SIGKILL. Caller frees. */
char *worker_crash_text(const char *result, const char *status);

/* Gives a unit with TransientUnit.may_fail the result that it would have had without. */
void unit_state_heed_failure(UnitState *state);

/* Returns whether systemd failed to set up the service's process, so that its program never ran. */
bool unit_failed_in_setup(const UnitState *state);

/* Returns "UNIT failed (STATUS): LINE", where LINE is the unit's last line in this host's journal. What a vendor's
 * program prints may be secret, so of such a unit only systemd's own lines are quoted. Waits up to a second for the
 * journal. The caller frees the text. */
char *unit_failure_text(const char *unit, const UnitState *state);
