/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd is stopped, and its start blocked: before rescue-start nobody may be answered from data that an undo would
 * discard. It is disabled too, so that no boot starts it with force-new-cluster once the block is lifted. */

#include "engine/notes.h"
#include "rescue.h"

static int rescue_stop_apply(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        _cleanup_(host_facts_done) HostFacts facts = {};
        bool enabled;
        int r = host_describe(own->client, CALL_TIMEOUT, &facts, reterr);

        if (r < 0)
                return r;
        enabled = streq(facts.unit.unit_file_state, "enabled");
        r = NOTE(w, rescue_notes, enabled, enabled, reterr);
        if (r < 0)
                return r;

        if (enabled) {
                r = host_unit_verb(own->client, w->job, step_rescue_stop.name, "disable", CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }
        return host_unit_verb(own->client, w->job, step_rescue_stop.name, "stop", w->config->step_timeout_usec, reterr);
}

static void rescue_stop_foresee(Work *w, StepForecast *f) {
        f->stops = CHANGES_THIS_HOST;
}

const Step step_rescue_stop = {
        .name = "rescue-stop",
        .title = "Stopping etcd on this host",
        .changes = CHANGES_THIS_HOST,
        .foresee = rescue_stop_foresee,
        .apply = rescue_stop_apply,
};
