/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd is stopped, and not started by a boot either: before rescue-start nobody may be answered from data that an undo
 * would discard. */

#include "engine/steps/steps.h"
#include "rescue.h"

static int rescue_stop_apply(void *world, char **reterr) {
        Work *w = world;
        Host *own = work_this_host(w);
        _cleanup_(host_facts_done) HostFacts facts = {};
        bool enabled;
        int r = host_describe(own->client, CALL_TIMEOUT, &facts, reterr);

        if (r < 0)
                return r;
        enabled = streq(facts.unit.unit_file_state, "enabled");
        r = txn_remember(w->transaction, "enabled", json_boolean(enabled), reterr);
        if (r >= 0 && enabled)
                r = host_unit_verb(own->client, w->job, step_rescue_stop.name, "disable", CALL_TIMEOUT, reterr);
        return r < 0 ? r
                     : host_unit_verb(own->client, w->job, step_rescue_stop.name, "stop", w->config->step_timeout_usec,
                                      reterr);
}

const Step step_rescue_stop = {
        .name = "rescue-stop",
        .title = "Stopping etcd on this host",
        .changes = CHANGES_THIS_HOST,
        .apply = rescue_stop_apply,
};
