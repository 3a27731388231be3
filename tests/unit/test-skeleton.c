/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What holds for the plan of every kind, and the state that the engine keeps for it. */

#include "basic/fs.h"
#include "engine/notes.h"
#include "engine/steps/skeleton.h"
#include "work-fixture.h"

static int place_of(const Plan *plan, int (*apply)(Work *w, Error **reterr)) {
        for (unsigned i = 0; i < plan->n; i++)
                if (plan->steps[i]->apply == apply)
                        return (int) i;
        return -1;
}

static void test_every_plan_has_the_skeleton(void **state) {
        FOREACH_JOB_KIND (kind) {
                const Plan *plan = plan_of(kind);
                int lock = place_of(plan, lock_apply), verify = place_of(plan, verify_apply);
                int unlock = place_of(plan, step_unlock.apply), decide = -1;

                print_message("%s\n", kind->name);
                for (int i = 0; i < (int) plan->n; i++) {
                        const Step *s = plan->steps[i];

                        assert_true(s->changes == 0 || (lock >= 0 && lock < i));
                        assert_true(!s->locks_all || i == lock);
                        assert_true(!s->dispensable || (decide >= 0 && s->changes == 0));
                        assert_int_equal(s->point_of_no_return, s->happened != NULL);
                        if (s->point_of_no_return && decide < 0)
                                decide = i;
                }
                assert_int_equal(verify >= 0, plan->verification != NULL);
                if (lock < 0) {
                        assert_true(decide < 0 || kind == &kind_abandon); /* which must pass the locks of stuck jobs */
                        continue;
                }

                assert_non_null(plan->examination);
                if (kind->rehearses) { /* it always goes back */
                        assert_int_equal(decide, -1);
                        continue;
                }
                assert_int_equal(place_of(plan, examine_apply), lock - 1);
                assert_in_range(decide, lock + 1, unlock - 1);
                /* A repair runs the checks while it can still go back, and a deletion of old data changes no member. */
                if (kind != &kind_repair && kind != &kind_prune_data)
                        assert_int_equal(verify, unlock - 1);
        }
}

static void check_notes(Work *w) {
        const JobNotes notes = NOTES(w, job_notes);

        assert_string_equal(notes.summary, "second");
        assert_null(notes.backup);
        assert_int_equal(notes.n_voter_history, 2);
        assert_int_equal(notes.voter_history[1].voters, 2);
        assert_null(NOTES(w, engine_notes).failed_checks);
}

static void write_notes(Work *w) {
        assert_null(NOTES(w, job_notes).summary);
        assert_return_code(note_summary(w, NULL, "first"), 0);
        assert_return_code(note_summary(w, NULL, "second"), 0);
        assert_return_code(NOTE(w, engine_notes, failed_checks, "taken back", NULL), 0);
        assert_return_code(NOTE(w, engine_notes, failed_checks, NULL, NULL), 0);
        for (VoterCount count = { .voters = 1 }; count.voters <= 2; count.voters++)
                assert_return_code(NOTE_APPEND(w, job_notes, voter_history, &count, NULL, NULL), 0);
        check_notes(w);
}

static void open_log(Work *w) {
        w->transaction = txn_free(w->transaction);
        assert_return_code(
                txn_new(w->dir, w->steps.steps, w->steps.n, &work_ops, &(TxnLimits){}, w, &w->transaction, NULL), 0);
}

static void test_notes_of_a_probe_and_of_a_job(void **state) {
        char dir[] = "/tmp/test-skeleton-XXXXXX";
        _cleanup_(work_freep) Work *w = work_fixture("add", NODES("10.9.0.2"), "{}", mkdtemp(dir));

        write_notes(w);
        open_log(w);
        write_notes(w);
        open_log(w);
        check_notes(w);
        assert_return_code(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_every_plan_has_the_skeleton),
                cmocka_unit_test(test_notes_of_a_probe_and_of_a_job),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
