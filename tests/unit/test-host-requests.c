/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/host-requests.h"
#include "test-util.h"

static json_t *parse(const char *text) {
        json_t *json = json_loads(text, 0, NULL);

        assert_non_null(json);
        return json;
}

static void test_what_is_written_is_read(void **state) {
        _cleanup_json_ json_t *left_out = parse("[\"10.0.0.3\"]"), *json = NULL;
        const RestoreRequest sent = { .action = "stage", .bump = 1LL << 40, .keep_used = true, .left_out = left_out };
        HostRequest got;

        json = restore_request_write(&sent);
        assert_int_equal(host_request_read("Restore", json, &got, NULL), 0);
        assert_string_equal(got.restore.action, "stage");
        assert_true(got.restore.bump == 1LL << 40);
        assert_true(got.restore.keep_used);
        assert_true(json_equal(got.restore.left_out, left_out));
        assert_ptr_not_equal(got.restore.left_out, left_out);
        assert_null(got.restore.token);
}

static void test_a_membership_stands_in_the_request(void **state) {
        _cleanup_json_ json_t *membership = parse("{\"members\":[],\"left\":[]}"), *json = NULL;
        _cleanup_json_ json_t *expected = parse("{\"members\":[],\"left\":[],\"phase\":\"retire\"}");
        RenewRequest got;

        json = renew_request_write(&(RenewRequest){ .phase = "retire", .membership = membership });
        assert_true(json_equal(json, expected));
        assert_int_equal(renew_request_read(json, &got, NULL), 0);
        assert_ptr_equal(got.membership, json);
}

static void test_a_request_of_1_0(void **state) {
        _cleanup_json_ json_t *json = parse("{\"job\":\"0123abcd\",\"trust\":\"PEM\",\"clients\":[\"10.0.0.1\"],"
                                            "\"check\":false,\"made\":null,\"of_a_later_release\":1}");
        ConfigureRequest got;

        assert_int_equal(configure_request_read(json, &got, NULL), 0);
        assert_string_equal(got.trust, "PEM");
        assert_int_equal(json_array_size(got.clients), 1);
        assert_false(got.check);
        assert_null(got.made);
}

/* A "check" that was taken for false would change the host. */
static void test_wrong_types_are_refused(void **state) {
        static const char *const cases[][3] = {
                { "Configure", "{\"check\":\"true\"}", "the argument \"check\" of Configure must be true or false" },
                { "Configure", "{\"values\":[]}", "the argument \"values\" of Configure must be an object" },
                { "Generate", "{\"servers\":{}}", "the argument \"servers\" of Generate must be an array" },
                { "Unpack", "{\"number\":2}", "the argument \"number\" of Unpack must be a string" },
                { "Deliver", "{\"offset\":-1}", "the argument \"offset\" of Deliver must be an integer from 0 on" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_json_ json_t *json = parse(cases[i][1]);
                _cleanup_free_ char *why = NULL;
                HostRequest got;

                assert_int_equal(host_request_read(cases[i][0], json, &got, &why), -EINVAL);
                assert_string_equal(why, cases[i][2]);
        }
}

static void test_arguments_of_another_method_are_ignored(void **state) {
        _cleanup_json_ json_t *json = parse("{\"verb\":\"stop\"}");
        HostRequest got;

        assert_int_equal(host_request_read("Describe", json, &got, NULL), 0);
        assert_null(got.manage_unit.verb);
        assert_int_equal(host_request_read("ManageUnit", json, &got, NULL), 0);
        assert_string_equal(got.manage_unit.verb, "stop");
}

static void test_a_string_that_is_not_utf8(void **state) {
        assert_null(unlock_request_write(&(UnlockRequest){ .outcome = "\xff" }));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_what_is_written_is_read),
                cmocka_unit_test(test_a_membership_stands_in_the_request),
                cmocka_unit_test(test_a_request_of_1_0),
                cmocka_unit_test(test_wrong_types_are_refused),
                cmocka_unit_test(test_arguments_of_another_method_are_ignored),
                cmocka_unit_test(test_a_string_that_is_not_utf8),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
