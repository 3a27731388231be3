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
        _cleanup_json_ json_t *steps = job_steps(records);
        const json_t *unpack;

        assert_int_equal(json_array_size(steps), 2);
        assert_string_equal(json_get_string(json_array_get(steps, 0), "state"), "undone");
        assert_int_equal(json_get_integer(json_array_get(steps, 0), "ended_usec", 0), 15);
        unpack = json_array_get(steps, 1);
        assert_string_equal(json_get_string(unpack, "state"), "undone");
        assert_string_equal(json_get_string(unpack, "why"), "no");
        assert_int_equal(json_get_integer(unpack, "undone_usec", 0), 50);
        assert_string_equal(json_get_string(json_object_get(unpack, "hosts"), "10.0.0.1"), "ab");
}

/* A log is no promise of what is in it. */
static void test_nonsense(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records =
                records_of("[1,{},{'type':'done'},{'type':1,'step':2},{'step':'x','type':'y'},"
                           "{'type':'intent','step':'a','time':'b'},{'type':'intent','step':'b'}]");
        _cleanup_json_ json_t *steps = job_steps(records), *none = job_steps(NULL);

        assert_int_equal(json_array_size(steps), 1);
        assert_int_equal(json_array_size(none), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_done_and_undone),
                cmocka_unit_test(test_nonsense),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
