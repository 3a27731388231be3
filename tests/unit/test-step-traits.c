/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcdd does not link the plans, so the traits of a job type repeat the names of some steps. */

#include "test-util.h"

#include "kinds/kinds.h"
#include "kinds/plans.h"

static void assert_plan_has_step(const JobKind *kind, const char *name) {
        _cleanup_(step_list_done) StepList steps = {};

        if (!name)
                return;

        plan_expand(plan_of(kind), 1, &steps);
        for (size_t i = 0; i < steps.n; i++)
                if (streq(steps.steps[i]->name, name))
                        return;
        fail_msg("%s has no step \"%s\"", kind->name, name);
}

static void test_named_steps_exist(void **state) {
        FOREACH_JOB_KIND (kind) {
                assert_int_equal(!kind->already, !kind->first_change_step);
                assert_plan_has_step(kind, kind->first_change_step);
                assert_plan_has_step(kind, kind->after_snapshots_step);
                for (const char *const *name = kind->lasting_steps; name && *name; name++)
                        assert_plan_has_step(kind, *name);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_named_steps_exist),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
