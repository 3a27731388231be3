/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, steps 6 and 7: the members are restarted, here one at a time and the leader last. etcd ignores initial-cluster
 * once it has data, so nobody gains anything by it: it is done only where restart=always asks for the page to the
 * letter. */

#include "add.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"

static bool is_requested(const Work *w) {
        return streq(w->request->options.restart ?: w->config->restart, "always");
}

static int restart_check(Work *w, Error **reterr) {
        if (is_requested(w))
                return 1;

        return skip_step(reterr, "a running etcd does not read the changed files");
}

static int restart_apply(Work *w, Error **reterr) {
        return cluster_rolling_restart(w, step_restart.name, /* wanted= */ NULL, reterr);
}

static void restart_foresee(Work *w, StepForecast *f) {
        f->skipped = !is_requested(w);
        f->restarts = is_requested(w) ? CHANGES_MEMBERS | CHANGES_NEW : 0;
        f->why = is_requested(w) ? "restart=always: one at a time; the leader comes last, after it has "
                                   "transferred the leadership"
                                 : "a running etcd does not read the changed files";
}

const Step step_restart = {
        .name = "restart",
        .title = "Restarting members one at a time",
        .asks = CHANGES_MEMBERS | CHANGES_NEW,
        .foresee = restart_foresee,
        .check = restart_check,
        .apply = restart_apply,
};
