/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A job's log names its steps, so today's plans must make sense of the logs of earlier releases. */

#include "basic/string-util.h"
#include "engine/plan.h"
#include "kinds/plans.h"
#include "test-util.h"

#define STEPS(...) ((const char *const[]){ __VA_ARGS__, NULL })
#define BEFORE_PROMOTION                                                                                               \
        "preflight", "lock", "backup", "generate", "trust-new-ca", "unpack", "add-learner", "start", "sync"

/* The plans of 1.0.0. `after` begins with the point of no return. */
static const struct {
        const JobKind *kind;
        const char *const *before, *const *after;
} plans[] = {
        { &kind_add, STEPS(BEFORE_PROMOTION, "add-early"), STEPS("promote", "finish", "restart", "verify", "unlock") },
        { &kind_grow, STEPS("install", BEFORE_PROMOTION, "add-early"),
          STEPS("promote", "finish", "restart", "verify", "unlock", "install-again") },
        { &kind_replace, STEPS(BEFORE_PROMOTION, "remove-dead"),
          STEPS("promote", "remove-member", "remove-stop", "finish", "restart", "verify", "unlock") },
        { &kind_remove, STEPS("remove-probe", "remove-lock", "backup"),
          STEPS("remove-member", "remove-stop", "finish", "remove-verify", "unlock") },
        { &kind_repair, STEPS("repair-probe", "repair-lock", "repair-config", "repair-owner", "repair-verify"),
          STEPS("repair-learner", "unlock") },
        { &kind_rescue, STEPS("rescue-probe", "rescue-lock", "rescue-stop", "rescue-data", "rescue-config"),
          STEPS("rescue-start", "rescue-release", "rescue-verify", "unlock") },
        { &kind_backup, STEPS("save") },
        { &kind_install, STEPS("install") },
};

static size_t place_of(const StepList *l, const char *name) {
        for (size_t i = 0; i < l->n; i++)
                if (streq(l->steps[i]->name, name))
                        return i;
        fail_msg("The step %s of 1.0.0 is gone", name);
        return 0;
}

static void test_steps_of_1_0_0(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(plans); i++) {
                _cleanup_(step_list_done) StepList l = {};
                size_t commit = 0;

                assert_int_equal(plan_expand(plan_of(plans[i].kind), 1, &l), 0);
                while (commit < l.n && !l.steps[commit]->point_of_no_return)
                        commit++;
                for (const char *const *name = plans[i].before; *name; name++)
                        assert_true(place_of(&l, *name) < commit);
                if (!plans[i].after)
                        continue;
                assert_int_equal(place_of(&l, plans[i].after[0]), commit);
                for (const char *const *name = plans[i].after + 1; *name; name++)
                        assert_true(place_of(&l, name[-1]) < place_of(&l, name[0]));
        }
}

/* A step that is taken for another one would report that one's progress. */
static void test_steps_are_told_apart(void **state) {
        FOREACH_JOB_KIND (kind) {
                _cleanup_(step_list_done) StepList l = {};
                const Plan *plan = plan_of(kind);

                assert_int_equal(plan_expand(plan, 1, &l), 0);
                assert_int_equal(l.n, plan->n);
                for (size_t i = 0; i < l.n; i++)
                        for (size_t k = 0; k < plan->n; k++)
                                assert_int_equal(step_is(l.steps[i], plan->steps[k]), i == k);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_steps_of_1_0_0),
                cmocka_unit_test(test_steps_are_told_apart),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
