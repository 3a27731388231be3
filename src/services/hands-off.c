/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "hands-off.h"

#include "basic/names.h"
#include "engine/notes.h"
#include "may-act.h"
#include "site/effects.h"
#include "site/state.h"
#include "systemd/host-state.h"

const char *services_start_is_forbidden(const Work *w) {
        return installer_state(w)->start_forbidden ?: NOTES(w, install_notes).start_forbidden;
}

static bool can_forbid_start(Work *w) {
        return job_starts_services(w) && job_has_run_installer(w) && !services_start_is_forbidden(w);
}

void services_forbid_start(Work *w, const char *reason) {
        if (!can_forbid_start(w))
                return;

        /* The flag keeps this worker from starting services even if the job log cannot be written. */
        installer_state(w)->start_forbidden = reason;
        (void) (NOTE(w, install_notes, start_forbidden, reason, NULL) < 0);
}

/* Waiting for SIGTERM is not enough: systemd sends none to an
 * ExecStopPost= command, and a canceled worker assumes that any SIGTERM comes from dhetcdd. */
bool worker_is_being_stopped(Work *w) {
        _cleanup_free_ char *unit = format(DHETCD_JOB_UNIT, w->job);

        return work_is_interrupted(w) || (unit_is_being_stopped(unit) && !work_is_canceled_outright(w));
}

static void record_ban(Work *w, const ActFacts *facts) {
        const char *reason = act_find_person(facts);

        if (reason)
                services_forbid_start(w, reason);
}

void services_heed_stop(Work *w) {
        if (can_forbid_start(w))
                record_ban(w, &(ActFacts){ .worker_stopped = worker_is_being_stopped(w) && !host_goes_down() });
}

void services_heed_interruption(Work *w, const TxnRecords *records) {
        if (records->n_items == 0 || txn_stuck_since(w->transaction) > 0)
                return;

        const ActFacts facts = {
                /* systemd sets SERVICE_RESULT for the ExecStopPost= command. The worker's unit has no timeout other
                 * than that of a stop, so "timeout" means that somebody has stopped the unit. */
                .worker_stopped =
                        streq(getenv("SERVICE_RESULT"), "timeout") && !work_is_canceled(w) && !host_goes_down(),
                .unattended_usec = act_time_since((uint64_t) records->items[records->n_items - 1].time, now_real()),
        };

        record_ban(w, &facts);
}
