/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A repair restarts nothing, so only a trial shows that etcd still starts with what the repair has changed. */

#include "engine/hosts.h"
#include "engine/steps/trial.h"
#include "repair.h"

static bool is_changed(const Work *w, const char *host) {
        return repair_find(w, "config-list", host) || repair_find(w, "config-state", host) ||
               repair_find(w, "data-owner", host);
}

static bool is_tried(const Work *w, const Host *h) {
        return !host_is_lost(h) && is_changed(w, h->address);
}

/* A running etcd changes its data while that would be copied, and a learner cannot start alone. */
static bool needs_own_data(const Work *w, const Host *h) {
        const HostFacts *facts = &h->facts;

        return host_is_member(h) && repair_find(w, "data-owner", h->address) &&
               streq(facts->data_directory.state, "in-use") && !streq(facts->unit.active_state, "active") &&
               !facts->config.wal_dir && !facts->data_directory.link;
}

static int repair_try_check(Work *w, Error **ret_why) {
        if (is_changed(w, NULL))
                return 1;

        return skip_step(ret_why, "no config.yaml and no data directory was changed");
}

static int repair_try_apply(Work *w, Error **reterr) {
        return trial_pass(w, &(Trial){ .wanted = is_tried, .start_only = true, .has_own_data = needs_own_data },
                          reterr);
}

const Step step_repair_try = {
        .name = "repair-try",
        .title = "Trying etcd on the repaired hosts, in a private network",
        .check = repair_try_check,
        .apply = repair_try_apply,
};
