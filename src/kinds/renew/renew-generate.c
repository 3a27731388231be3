/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The generator makes a package, unless an earlier job's first phase has kept one. */

#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "renew.h"

#define OF_FIRST_PHASE "the package of the first phase is used"

static int generate_check(Work *w, Error **reterr) {
        int r;

        if (!NOTES(w, renew_notes).resumed)
                return 1;

        r = first_phase_take(w, reterr);
        if (r < 0)
                return r;

        return skip_step(reterr, OF_FIRST_PHASE);
}

static int generate_apply(Work *w, Error **reterr) {
        return step_generate.apply(w, reterr);
}

static void generate_foresee(Work *w, StepForecast *f) {
        step_generate.foresee(w, f);
        if (w->request->options.resumes)
                *f = (StepForecast){ .skipped = true, .why = OF_FIRST_PHASE };
}

/* It has the name of an addition's step, under which the host keeps what the generator has made. */
const Step step_renew_generate = {
        .name = "generate",
        .title = "Generating a package with new certificates for all members",
        .changes = CHANGES_THIS_HOST,
        .scripts = (const char *const[]){ "generate", NULL },
        .undoes = "nothing was changed",
        .foresee = generate_foresee,
        .refuses = true,
        .check = generate_check,
        .apply = generate_apply,
};
