/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"
#include "txn-records.h"

#include "basic/string-util.h"
#include "dhetcdd/job-steps.h"

static void test_done_and_undone(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records =
                records_of("[{'type':'intent','step':'lock','time':10},{'type':'done','step':'lock','time':15},"
                           "{'type':'intent','step':'unpack','time':20},"
                           "{'type':'snapshot','step':'unpack','time':21,'digests':{'10.0.0.1':'ab'}},"
                           "{'type':'failed','step':'unpack','time':30,'why':'no'},"
                           "{'type':'undo','time':31},"
                           "{'type':'end','state':'rolled-back','time':50}]");
        _cleanup_(job_view_done) JobView view = {};
        const JobStep *unpack;

        job_view_add_steps(&view, NULL, records);
        records = txn_records_free(records);
        assert_int_equal(view.n_steps, 2);
        assert_string_equal(view.steps[0].state, "undone");
        assert_int_equal(view.steps[0].ended_usec, 15);
        unpack = view.steps + 1;
        assert_string_equal(unpack->state, "undone");
        assert_string_equal(unpack->why, "no");
        assert_int_equal(unpack->undone_usec, 50);
        assert_string_equal(json_get_string(unpack->hosts, "10.0.0.1"), "ab");
}

static void test_lasting_steps_are_not_undone(void **state) {
        const JobKind kind = { .lasting_steps = (const char *const[]){ "install", NULL } };
        _cleanup_(txn_records_freep) TxnRecords *records =
                records_of("[{'type':'intent','step':'install','time':10},{'type':'done','step':'install','time':15},"
                           "{'type':'intent','step':'lock','time':16},{'type':'done','step':'lock','time':17},"
                           "{'type':'intent','step':'backup','time':20},{'type':'undo','time':31},"
                           "{'type':'end','state':'rolled-back','time':50}]");
        _cleanup_(job_view_done) JobView view = {};

        job_view_add_steps(&view, &kind, records);
        assert_string_equal(view.steps[0].state, "done");
        assert_int_equal(view.steps[0].undo_usec, 0);
        assert_string_equal(view.steps[1].state, "undone");
        assert_string_equal(view.steps[2].state, "failed");
}

static void test_newest_note_counts(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records = records_of("[{'type':'note','key':'summary','value':'old'},"
                                                                      "{'type':'note','key':'backup','value':7},"
                                                                      "{'type':'note','key':'summary','value':'new'}]");
        _cleanup_(pool_freep) Pool *pool = NULL;
        JobNotes notes;

        job_read_notes(records, &pool, &notes);
        records = txn_records_free(records);
        assert_string_equal(notes.summary, "new");
        assert_null(notes.backup);
}

/* A log is no promise of what is in it. */
static void test_nonsense(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records =
                records_of("[1,{},{'type':'done'},{'type':1,'step':2},{'step':'x','type':'y'},"
                           "{'type':'intent','step':'a','time':'b'},{'type':'intent','step':'b'}]");
        _cleanup_(job_view_done) JobView view = {};

        job_view_add_steps(&view, NULL, NULL);
        assert_int_equal(view.n_steps, 0);
        job_view_add_steps(&view, NULL, records);
        assert_int_equal(view.n_steps, 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_done_and_undone),
                cmocka_unit_test(test_lasting_steps_are_not_undone),
                cmocka_unit_test(test_newest_note_counts),
                cmocka_unit_test(test_nonsense),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
