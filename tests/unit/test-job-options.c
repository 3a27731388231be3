/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "kinds/kinds.h"
#include "protocol/job-record.h"

static json_t *sample_value(const JobOption *option) {
        if (option->type == 'b')
                return json_boolean(!streq(option->name, "wait"));
        if (option->type == 't')
                return json_integer(7);
        return json_string(option->values[1] ?: "value");
}

static void test_every_option_has_a_member(void **state) {
        FOREACH_JOB_KIND (kind)
                for (const JobOption *option = kind->options; option && option->name; option++) {
                        _cleanup_json_ json_t *json = json_object();
                        JobOptions without = job_options_parse(json), with;

                        assert_int_equal(json_object_set_new(json, option->name, sample_value(option)), 0);
                        with = job_options_parse(json);
                        if (memcmp(&with, &without, sizeof(with)) == 0)
                                fail_msg("the option %s of %s is not parsed", option->name, kind->name);
                }
}

static void test_stored_form_is_kept(void **state) {
        _cleanup_json_ json_t *json = json_pack("{s:{s:b, s:s, s:i, s:[i]}}", "options", "wait", 0, "old", "10.0.0.2",
                                                "timer", 1, "of-a-later-release", 1);
        _cleanup_(job_order_done) JobOrder order = {};
        _cleanup_json_ json_t *written = NULL;

        assert_int_equal(job_order_read(json, &order, NULL), 0);
        assert_true(order.options.no_wait);
        assert_string_equal(order.options.old, "10.0.0.2");
        assert_false(order.options.timer); /* It has the wrong type. */
        assert_int_equal(order.options.wait_timeout, -1);

        written = job_order_write(&order);
        assert_true(json_equal(json_object_get(written, "options"), json_object_get(json, "options")));
}

static void test_change(void **state) {
        _cleanup_(job_options_done) JobOptions options = {}, copy = {};

        job_options_set(&options, "until", json_string("05:00"));
        copy = job_options_copy(&options);
        job_options_remove(&options, "until");
        assert_null(options.until);
        assert_string_equal(copy.until, "05:00");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_every_option_has_a_member),
                cmocka_unit_test(test_stored_form_is_kept),
                cmocka_unit_test(test_change),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
