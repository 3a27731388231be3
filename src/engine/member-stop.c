/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member-stop.h"

#include "basic/error.h"
#include "basic/names.h"
#include "forecast.h"
#include "inspect/checks/check.h"

void member_announce_dependents(Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_free_ char *units = strv_join(h->facts.unit.dependents, ", ");

                if (!units || *units == '\0')
                        continue;

                if (host_leaves(h))
                        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, h,
                                   "%s: These units depend on " DH_ETCD_UNIT
                                   ", and stay stopped once the member is removed: %s. Remove that dependency before "
                                   "you start them again",
                                   h->address, units);
                else if (forecast_stops_member(w, h)) {
                        h->dependents = strv_copy(h->facts.unit.dependents);
                        work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, h,
                                   "%s: These units are stopped whenever " DH_ETCD_UNIT
                                   " is, and started again after it: %s",
                                   h->address, units);
                }
        }
}

void member_check_dependents(Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                STRV_FOREACH (unit, h->dependents)
                        if (!strv_contains(h->facts.unit.dependents, *unit))
                                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h,
                                           "%s: %s ran before the job, and is not running now. On that host, see: "
                                           "systemctl status %s",
                                           h->address, *unit, shell_word(*unit, "UNIT"));
}

int member_retire(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = host_unit_verb(h->client, w->job, MEMBER_RETIRE_STEP, "stop", w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;

        r = host_unit_verb(h->client, w->job, MEMBER_RETIRE_STEP, "disable", CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        /* The member has left already, so data that stays in place does not hold up the job. */
        r = host_prepare_data_directory(h->client, w->job, MEMBER_RETIRE_STEP,
                                        &(PrepareDataDirectoryRequest){ .move_aside = true }, CALL_TIMEOUT, &why);
        if (r < 0)
                work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h, "%s: etcd's data was not moved aside: %s",
                           h->address, error_text(why, r));
        return 0;
}
