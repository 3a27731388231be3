/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Forward: what fails or dies anywhere, and where it ends. */

#include "txn-world.h"

static void test_commits(void **state) {
        new_world();
        assert_end(drive(false, 0), TXN_SUCCEEDED);
        for (unsigned i = 0; i < STEPS; i++)
                assert_int_equal(w->applied[i], 1);
        assert_int_equal(drive(false, 0), -EEXIST);
}

static void test_skips(void **state) {
        new_world();
        w->skip_second = true;
        assert_int_equal(drive(false, 0), TXN_SUCCEEDED);
        assert_int_equal(w->applied[1], 0);

        new_world();
        w->skip_second = true;
        w->fail_step = 2;
        w->fail_point = AFTER_APPLY;
        assert_end(drive(false, 0), TXN_ROLLED_BACK);
        assert_int_equal(w->n_undo, 2); /* what was skipped is not undone */
}

static unsigned records_of(const char *step) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        unsigned n = 0;

        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
        for (size_t i = 0; i < records->n_items; i++)
                n += streq(records->items[i].step, step);
        return n;
}

static void test_fails_everywhere(void **state) {
        for (unsigned step = 0; step < STEPS; step++)
                for (int point = MAY_BEGIN; point <= AFTER_PROVE; point++) {
                        bool happens = step > COMMIT || (step == COMMIT && point >= AFTER_APPLY),
                             asked = step > 1 || (step == 1 && point > BEFORE_CHECK);

                        new_world();
                        w->fail_step = (int) step;
                        w->fail_point = point;
                        assert_end(drive(false, 60 * USEC_PER_SEC), happens ? TXN_SUCCEEDED
                                                                    : asked ? TXN_ROLLED_BACK
                                                                            : TXN_REFUSED);
                        for (unsigned i = 1; i < w->n_undo; i++)
                                assert_true(w->undo_order[i] < w->undo_order[i - 1]);
                        if (point == MAY_BEGIN) /* no intent of it; after the commit nobody is asked */
                                assert_int_equal(records_of(plan[step]->name), step > COMMIT ? 3 : 1);
                        assert_int_equal(w->fail_times, point == MAY_BEGIN && step > COMMIT);
                }
}

static void test_forward_never_works(void **state) {
        new_world();
        w->fail_step = 4;
        w->fail_point = BEFORE_APPLY;
        w->fail_times = UINT_MAX;
        assert_int_equal(drive(false, 0), TXN_STUCK);
        assert_int_equal(w->n_undo, 0);
        w->fail_times = 0;
        assert_end(drive(true, 0), TXN_SUCCEEDED);
}

/* A step that is tried again takes no second snapshot: what its first try has left is nothing to keep. */
static void test_tried_again_without_a_snapshot(void **state) {
        new_world();
        w->fail_step = 4;
        w->fail_point = AFTER_APPLY;
        w->fail_times = 3;
        assert_end(drive(false, 60 * USEC_PER_SEC), TXN_SUCCEEDED);
        assert_int_equal(w->applied[4], 4);
        assert_int_equal(w->snapshots[4], 1);
}

/* The worker is killed at every point of every step, and again in the recovery. */
static void test_killed_everywhere(void **state) {
        for (unsigned step = 0; step < STEPS; step++)
                for (int point = BEFORE_CHECK; point < BEFORE_UNDO; point++)
                        for (unsigned again = 0; again <= STEPS; again++) {
                                bool happens = step > COMMIT || (step == COMMIT && point >= AFTER_APPLY);

                                new_world();
                                assert_true(killed_at(step, point, run));
                                if (again < STEPS) /* killed a second time, if the recovery comes there */
                                        (void) killed_at(again, happens ? AFTER_APPLY : AFTER_UNDO, recover);
                                /* Killed before its first record nothing is known of it, and nothing was done. */
                                assert_int_equal(drive(true, 0), happens     ? TXN_SUCCEEDED
                                                                 : step == 0 ? TXN_REFUSED
                                                                 : step == 1 && point == BEFORE_CHECK
                                                                         ? TXN_REFUSED
                                                                         : TXN_ROLLED_BACK);
                                assert_int_equal(bits(), happens ? (1 << STEPS) - 1 : 0);
                        }
}

/* What can neither be undone nor tried again fails for good, and takes along what was done before the commit. */
static void test_final(void **state) {
        for (unsigned step = 2; step < STEPS; step += 2) {
                unsigned before = step > COMMIT ? (1 << step) - 1 : 0;

                new_world();
                make_final(step);
                assert_end(drive(false, 0), TXN_SUCCEEDED);

                new_world();
                make_final(step);
                w->fail_step = (int) step;
                w->fail_point = BEFORE_APPLY;
                assert_int_equal(drive(false, 60 * USEC_PER_SEC), TXN_FAILED);
                assert_int_equal(bits(), before);
                assert_int_equal(drive(true, 0), TXN_FAILED);
                assert_int_equal(w->applied[step], 0);

                /* Refused before it was begun, it has changed nothing. */
                new_world();
                make_final(step);
                w->fail_step = (int) step;
                w->fail_point = BEFORE_CHECK;
                assert_int_equal(drive(false, 0), step > COMMIT ? TXN_FAILED : TXN_ROLLED_BACK);
                assert_int_equal(bits(), before);

                new_world();
                make_final(step);
                assert_true(killed_at(step, AFTER_APPLY, run));
                assert_int_equal(drive(true, 0), TXN_FAILED);
                assert_int_equal(w->abandoned, 1);
                assert_int_equal(w->applied[step], 1);
                assert_int_equal(bits(), step > COMMIT ? (1 << STEPS) - 1 : 0);
                assert_int_equal(drive(true, 0), TXN_FAILED);
        }
}

static void cancel_final_step(const Error *explanation) {
        new_world();
        make_final(1);
        w->fail_step = 1;
        w->fail_point = BEFORE_APPLY;
        w->cancels = true;
        w->cancel_text = explanation;
        assert_int_equal(run(), TXN_FAILED);
}

static void test_canceled_final_step_has_a_cause(void **state) {
        cancel_final_step(NULL);
        assert_non_null(strstr(w->last_why, "the host was shut down"));

        cancel_final_step(PLAIN("its changes are kept"));
        assert_non_null(strstr(w->last_why, "its changes are kept"));
}

/* A plan without a point of no return. */
static void test_final_alone(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;

        new_world();
        make_final(2);
        w->fail_step = 2;
        w->fail_point = AFTER_APPLY;
        assert_int_equal(txn_new(dir, plan, 3, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(txn_run(t, NULL), TXN_FAILED);
        assert_int_equal(bits(), 0);
}

/* One that failed at its end can be rolled back like one that succeeded. */
static void test_final_reverted(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;

        new_world();
        make_final(4);
        assert_true(killed_at(4, AFTER_APPLY, run));
        assert_int_equal(drive(true, 0), TXN_FAILED);
        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(txn_begin_revert_check(t, NULL), 0);
        assert_int_equal(txn_refuse_revert(t, PLAIN("no"), NULL), 0);
        t = txn_free(t);
        assert_int_equal(drive(true, 0), TXN_FAILED);

        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(txn_revert(t, PLAIN("asked for"), NULL), TXN_ROLLED_BACK);
        assert_int_equal(bits(), 0);
}

static void test_remembers(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;

        new_world();
        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_null(txn_recall(t, "id"));
        assert_int_equal(txn_remember(t, "id", json_integer(7), NULL, NULL), 0);
        assert_int_equal(txn_remember(t, "id", json_integer(8), NULL, NULL), 0);
        t = txn_free(t);
        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(json_integer_value(txn_recall(t, "id")), 8);
}

/* The log was lost with its host: whether the point of no return happened is known from the world alone. */
static void test_adopts(void **state) {
        for (unsigned begun = 1; begun <= STEPS; begun++) {
                bool succeeded = begun > COMMIT;

                new_world();
                for (unsigned i = 0; i < begun; i++)
                        w->bit[i] = true;
                for (unsigned twice = 0; twice < 2; twice++) { /* a crash came between */
                        _cleanup_(txn_freep) Txn *t = NULL;

                        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
                        assert_int_equal(
                                txn_adopt(t, /* reverted= */ false, /* back= */ false, PLAIN("its host is gone"), NULL),
                                0);
                }
                assert_end(drive(true, 0), succeeded ? TXN_SUCCEEDED : TXN_ROLLED_BACK);
                for (unsigned i = 0; i <= COMMIT; i++)
                        assert_int_equal(w->applied[i], 0);
                if (!succeeded)
                        assert_string_equal(w->last_why, "its host is gone");
        }
}

/* It had succeeded, and was being rolled back: what has happened does not matter any more. */
static void test_adopts_reverted(void **state) {
        new_world();
        for (unsigned i = 0; i < STEPS; i++)
                w->bit[i] = true;
        for (unsigned twice = 0; twice < 2; twice++) {
                _cleanup_(txn_freep) Txn *t = NULL;

                assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
                assert_int_equal(txn_adopt(t, /* reverted= */ true, /* back= */ false, PLAIN("its host is gone"), NULL),
                                 0);
        }
        assert_end(drive(true, 0), TXN_ROLLED_BACK);
}

/* The new nodes may be another job's by now: nobody asks for them again. */
static void test_adopts_what_is_back(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;

        new_world();
        w->bit[0] = w->bit[1] = true;
        w->unknown = true;
        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(txn_adopt(t, /* reverted= */ false, /* back= */ true, PLAIN("its host is gone"), NULL), 0);
        t = txn_free(t);
        assert_end(drive(true, 0), TXN_ROLLED_BACK);
}

static void test_ends(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;

        new_world();
        assert_int_equal(txn_new(dir, plan, STEPS, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_int_equal(txn_end(t, TXN_ROLLED_BACK, PLAIN("by another host"), NULL), TXN_ROLLED_BACK);
        t = txn_free(t);
        assert_int_equal(w->ended, TXN_ROLLED_BACK);
        assert_int_equal(drive(true, 0), TXN_ROLLED_BACK);
}

/* An earlier release, whose plan lacks the step `newer_step`. */
static unsigned newer_step;

static int run_earlier_plan(void) {
        _cleanup_(txn_freep) Txn *t = NULL;
        const Step *steps[STEPS];
        size_t n = 0;

        for (unsigned i = 0; i < STEPS; i++)
                if (i != newer_step)
                        steps[n++] = plan[i];
        assert_int_equal(txn_new(dir, steps, n, &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        return txn_run(t, NULL);
}

static void test_log_of_a_shorter_plan(void **state) {
        for (newer_step = 1; newer_step < STEPS; newer_step++)
                for (unsigned step = 1; step < STEPS; step++) {
                        if (newer_step == COMMIT || step == newer_step)
                                continue;
                        new_world();
                        assert_true(killed_at(step, AFTER_APPLY, run_earlier_plan));
                        assert_int_equal(recover(), step >= COMMIT ? TXN_SUCCEEDED : TXN_ROLLED_BACK);
                        assert_int_equal(w->applied[newer_step], step >= COMMIT && newer_step > step);
                        if (step < COMMIT)
                                assert_int_equal(bits(), 0);
                }
}

/* The newer step lies behind the point of no return, and before a step that the earlier release has begun. */
static void test_newer_step_is_not_made_up_for(void **state) {
        _cleanup_(txn_freep) Txn *t = NULL;
        Step newer = *plan[1];
        const Step *steps[] = { plan[0], plan[1], plan[2], plan[COMMIT], &newer, plan[4] };

        newer.name = "newer";
        new_world();
        assert_true(killed_at(4, AFTER_APPLY, run));
        assert_int_equal(txn_new(dir, steps, ELEMENTSOF(steps), &ops, &(TxnLimits){}, NULL, &t, NULL), 0);
        assert_false(txn_was_begun(t, &newer));
        assert_int_equal(txn_recover(t, NULL), TXN_SUCCEEDED);
        assert_int_equal(records_of("newer"), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_commits),
                cmocka_unit_test(test_skips),
                cmocka_unit_test(test_fails_everywhere),
                cmocka_unit_test(test_forward_never_works),
                cmocka_unit_test(test_tried_again_without_a_snapshot),
                cmocka_unit_test(test_killed_everywhere),
                cmocka_unit_test(test_final),
                cmocka_unit_test(test_canceled_final_step_has_a_cause),
                cmocka_unit_test(test_final_alone),
                cmocka_unit_test(test_final_reverted),
                cmocka_unit_test(test_remembers),
                cmocka_unit_test(test_adopts),
                cmocka_unit_test(test_adopts_reverted),
                cmocka_unit_test(test_adopts_what_is_back),
                cmocka_unit_test(test_ends),
                cmocka_unit_test(test_log_of_a_shorter_plan),
                cmocka_unit_test(test_newer_step_is_not_made_up_for),
        };

        return cmocka_run_group_tests(tests, setup, teardown);
}
