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
        fail_msg("The step %s of an earlier release is gone", name);
        return 0;
}

static size_t commit_of(const StepList *l) {
        size_t i = 0;

        while (i < l->n && !l->steps[i]->point_of_no_return)
                i++;
        return i;
}

static void test_steps_of_1_0_0(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(plans); i++) {
                _cleanup_(step_list_done) StepList l = {};
                size_t commit;

                plan_expand(plan_of(plans[i].kind), 1, &l);
                commit = commit_of(&l);
                for (const char *const *name = plans[i].before; *name; name++)
                        assert_true(place_of(&l, *name) < commit);
                if (!plans[i].after)
                        continue;
                assert_int_equal(place_of(&l, plans[i].after[0]), commit);
                for (const char *const *name = plans[i].after + 1; *name; name++)
                        assert_true(place_of(&l, name[-1]) < place_of(&l, name[0]));
        }
}

#define ADDITION                                                                                                       \
        "preflight lock backup generate add-early trust-new-ca unpack add-learner start sync !promote "                \
        "finish restart verify unlock"

#define REPLACEMENT                                                                                                    \
        "preflight lock backup generate unpack remove-dead-early trust-new-ca remove-dead add-learner start sync "     \
        "!promote remove-member remove-stop finish restart verify unlock"

typedef struct Released {
        const JobKind *kind;
        const char *steps; /* "!" marks the point of no return */
} Released;

static void assert_order_is_kept(const Released *released) {
        _cleanup_free_ char *names = strdup(released->steps);
        _cleanup_(step_list_done) StepList l = {};
        size_t next = 0, commit;
        char *rest = names, *name;

        plan_expand(plan_of(released->kind), 1, &l);
        commit = l.n;
        while ((name = strsep(&rest, " "))) {
                size_t place = place_of(&l, name + (*name == '!'));

                assert_true(place >= next);
                next = place + 1;
                if (*name == '!')
                        commit = place;
        }
        assert_int_equal(commit_of(&l), commit);
}

static void test_steps_of_1_1_0(void **state) {
        static const Released released[] = {
                { &kind_add, ADDITION },
                { &kind_backup, "save" },
                { &kind_defrag, "defrag-probe lock defrag-check backup compact !defrag disarm verify unlock" },
                { &kind_grow, "install " ADDITION " install-again" },
                { &kind_install, "install" },
                { &kind_rehearse, "preflight lock generate unpack scratch start gate roll-back" },
                { &kind_remove,
                  "remove-probe remove-lock backup !remove-member remove-stop finish remove-verify unlock" },
                { &kind_renew, "renew-probe lock generate renew-prepare backup renew-trust renew-members "
                               "renew-clients !renew-gate renew-restart renew-finish renew-retire verify unlock" },
                { &kind_repair,
                  "repair-probe repair-lock repair-config repair-owner repair-verify !repair-learner unlock" },
                { &kind_replace, REPLACEMENT },
                { &kind_rescue, "rescue-probe rescue-lock rescue-stop rescue-data rescue-config !rescue-start "
                                "rescue-release rescue-verify unlock" },
                { &kind_restore, "restore-probe restore-lock restore-unpack restore-stage restore-save restore-block "
                                 "restore-config restore-swap !restore-decide restore-start restore-verify unlock" },
                { &kind_verify_backup, "prove" },
        };

        for (size_t i = 0; i < ELEMENTSOF(released); i++)
                assert_order_is_kept(released + i);
}

static void test_steps_of_1_2_0(void **state) {
        static const Released released[] = {
                { &kind_abandon, "abandon-probe !abandon-decide abandon-stop" },
                { &kind_add, ADDITION },
                { &kind_backup, "save prove copy prune" },
                { &kind_defrag, "defrag-probe lock defrag-check backup compact !defrag disarm verify unlock" },
                { &kind_grow, "install " ADDITION " install-again" },
                { &kind_install, "install" },
                { &kind_prune_data, "prune-probe lock !prune-decide prune unlock" },
                { &kind_rehearse, "preflight lock generate unpack scratch start gate roll-back" },
                { &kind_remove,
                  "remove-probe remove-lock backup !remove-member remove-stop finish remove-verify unlock" },
                { &kind_renew, "renew-probe lock generate renew-prepare backup renew-trust renew-members renew-clients "
                               "renew-try !renew-gate renew-restart renew-finish renew-retire verify unlock" },
                { &kind_repair,
                  "repair-probe repair-lock repair-config repair-owner repair-verify !repair-learner unlock" },
                { &kind_replace, REPLACEMENT },
                { &kind_rescue, "rescue-probe rescue-lock rescue-try rescue-stop rescue-data rescue-config "
                                "!rescue-start rescue-release rescue-verify unlock" },
                { &kind_restore,
                  "restore-probe restore-lock restore-unpack restore-stage restore-try restore-save restore-block "
                  "restore-config restore-swap !restore-decide restore-start restore-verify unlock" },
                { &kind_verify_backup, "prove" },
        };

        for (size_t i = 0; i < ELEMENTSOF(released); i++)
                assert_order_is_kept(released + i);
}

/* The other plans of 1.3.0 are those of 1.2.0. */
static void test_steps_of_1_3_0(void **state) {
        static const Released repair = {
                &kind_repair,
                "repair-probe repair-lock repair-config repair-owner repair-try repair-verify !repair-learner unlock",
        };

        assert_order_is_kept(&repair);
}

/* The other plans of 1.4.0 are those of 1.3.0. */
static void test_steps_of_1_4_0(void **state) {
        static const Released grow = { &kind_grow, "examine first-backup install " ADDITION " install-again" };

        assert_order_is_kept(&grow);
}

/* The other plans of 1.5.0 are those of 1.4.0. */
static void test_steps_of_1_5_0(void **state) {
        static const Released grow = { &kind_grow,
                                       "examine first-backup prepare-installer install " ADDITION " install-again" };

        assert_order_is_kept(&grow);
}

/* A step that is taken for another one would report that one's progress. */
static void test_steps_are_told_apart(void **state) {
        FOREACH_JOB_KIND (kind) {
                _cleanup_(step_list_done) StepList l = {};
                const Plan *plan = plan_of(kind);

                plan_expand(plan, 1, &l);
                assert_int_equal(l.n, plan->n);
                for (size_t i = 0; i < l.n; i++)
                        for (size_t k = 0; k < plan->n; k++)
                                assert_int_equal(step_is(l.steps[i], plan->steps[k]), i == k);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_steps_of_1_0_0),       cmocka_unit_test(test_steps_of_1_1_0),
                cmocka_unit_test(test_steps_of_1_2_0),       cmocka_unit_test(test_steps_of_1_3_0),
                cmocka_unit_test(test_steps_of_1_4_0),       cmocka_unit_test(test_steps_of_1_5_0),
                cmocka_unit_test(test_steps_are_told_apart),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
