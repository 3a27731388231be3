/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The step "generate" of an addition. The package shows whether the members have to restart, so the step ends with a
 * trial of those members. A member can run for months with a config.yaml from which it cannot start, and a rollback
 * would not bring it back. */

#include "add.h"
#include "basic/advice.h"
#include "engine/hosts.h"
#include "engine/steps/trial.h"

static Error *advise_on_failure(const Work *w, const Host *h, TrialFault fault) {
        return error_new("The addition may have to restart this member",
                         advise_text("Correct " DH_ETCD_CONFIG
                                     " on %s, or the file that etcd reports. Do not restart etcd there until then",
                                     h->address));
}

/* A member that is replaced has left before the step "restart". */
static bool is_staying_member(const Work *w, const Host *h) {
        return host_is_member(h) && !host_leaves(h);
}

static int try_restarted_members(Work *w, Error **reterr) {
        Trial trial = { .start_only = true, .lenient = true, .advice = advise_on_failure };
        _cleanup_free_ Error *why = NULL;
        int r;

        r = step_trust_new_ca.check(w, &why);
        if (r < 0)
                return fail_with(reterr, r, why);
        if (r == 0 && step_restart.check(w, NULL) == 0)
                return 0;

        trial.wanted = r > 0 ? is_member : is_staying_member;
        work_progress(w, "testing in a private network that the members can start again");
        return trial_pass(w, &trial, reterr);
}

static int generate_apply(void *world, Error **reterr) {
        int r;

        r = step_generate.apply(world, reterr);
        if (r < 0)
                return r;

        return try_restarted_members(world, reterr);
}

static void generate_foresee(void *world, StepForecast *f) {
        step_generate.foresee(world, f);
}

const Step step_generate_and_try = {
        .name = "generate",
        .title = "Generating the configuration package for all nodes",
        .changes = CHANGES_THIS_HOST,
        .asks = CHANGES_MEMBERS,
        .scripts = (const char *const[]){ "generate", NULL },
        .undoes = "nothing was changed",
        .foresee = generate_foresee,
        .apply = generate_apply,
};
