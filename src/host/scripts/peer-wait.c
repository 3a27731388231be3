/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "peer-wait.h"

#include <inttypes.h>
#include <unistd.h>

#include "basic/names.h"
#include "etcd/etcd-log.h"
#include "host/member.h"
#include "join-failure.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define PAUSE_SECONDS 4U

bool learner_has_missed_peers(uint64_t since) {
        _cleanup_strv_ char **lines = join_failure_lines(since);

        return etcd_log_has_missed_peers(lines);
}

static int start_unless_restarted(const Call *c, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0 || unit.job != 0 || streq(unit.active_state, "active"))
                return r;

        unit_reset_failed(c->bus, DH_ETCD_UNIT); /* Quick restarts may have used up the start limit. */
        return member_queue_start(c, reterr);
}

int learner_wait_for_peers(TransferWatch *watch, uint64_t since, uint64_t timeout, Error **reterr) {
        uint64_t begun = now_boot();

        call_event(watch->call, EVENT_STEP_PROGRESS, LOG_INFO,
                   "etcd could not reach its peers; retrying for %" PRIu64 " s", timeout / USEC_PER_SEC);

        while (now_boot() - begun < timeout) {
                _cleanup_free_ Error *why = NULL;
                int r;

                (void) sleep(PAUSE_SECONDS);
                r = start_unless_restarted(watch->call, reterr);
                if (r < 0)
                        return r;

                r = transfer_wait(watch, &why);
                if (r >= 0) {
                        call_event(watch->call, EVENT_STEP_PROGRESS, LOG_INFO, "etcd has reached its peers");
                        return 0;
                }
                if (watch->stalled || !learner_has_missed_peers(since))
                        return fail_with(reterr, r, why);
        }

        return fail(reterr, -EREMOTEIO, "etcd cannot reach its peers (waited %" PRIu64 " s)",
                    (now_boot() - begun) / USEC_PER_SEC);
}
