/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/host-requests.h"
#include "test-util.h"

static json_t *parse(const char *text) {
        json_t *json = json_loads(text, 0, NULL);

        assert_non_null(json);
        return json;
}

static void test_what_is_written_is_read(void **state) {
        _cleanup_json_ json_t *json = NULL;
        const RestoreRequest sent = { .action = "stage", .bump = 1LL << 40, .keep_used = true };
        _cleanup_(host_request_done) HostRequest got = {};

        json = restore_request_write(&sent);
        assert_int_equal(host_request_read("Restore", json, &got, NULL), 0);
        assert_string_equal(got.restore.action, "stage");
        assert_true(got.restore.bump == 1LL << 40);
        assert_true(got.restore.keep_used);
        assert_null(got.restore.token);
}

static void test_a_list_is_copied(void **state) {
        char *const paths[] = { (char *) "/data/old", NULL };
        _cleanup_json_ json_t *json = prune_data_request_write(&(PruneDataRequest){ .paths = paths });
        _cleanup_(host_request_done) HostRequest got = {};

        assert_int_equal(host_request_read("PruneData", json, &got, NULL), 0);
        assert_string_equal(got.prune_data.paths[0], "/data/old");
        assert_null(got.prune_data.paths[1]);
        assert_ptr_not_equal(got.prune_data.paths, paths);
}

static void test_a_membership_stands_in_the_request(void **state) {
        NodeRecord none;
        const MembershipRecord membership = { .members = &none, .left = &none, .certificates_known = true };
        _cleanup_json_ json_t *json = NULL;
        _cleanup_json_ json_t *expected =
                parse("{\"members\":[],\"left\":[],\"certificates_known\":true,\"phase\":\"retire\"}");
        _cleanup_(renew_request_done) RenewRequest got = {};

        json = renew_request_write(&(RenewRequest){ .phase = "retire", .membership = &membership });
        assert_true(json_equal(json, expected));
        assert_int_equal(renew_request_read(json, &got, NULL), 0);
        assert_true(got.membership->members && got.membership->certificates_known);
}

static void test_unknown_argument_is_ignored(void **state) {
        _cleanup_json_ json_t *json = parse("{\"job\":\"0123abcd\",\"clients\":[\"10.0.0.1\"],"
                                            "\"check\":false,\"made\":null,\"of_a_later_release\":1}");
        _cleanup_(configure_request_done) ConfigureRequest got = {};

        assert_int_equal(configure_request_read(json, &got, NULL), 0);
        assert_int_equal(strv_length(got.clients), 1);
        assert_false(got.check);
        assert_null(got.made);
}

/* A "check" that was taken for false would change the host. */
static void test_wrong_types_are_refused(void **state) {
        static const char *const cases[][3] = {
                { "Configure", "{\"check\":\"true\"}",
                  "an argument of Configure is invalid: \"check\" is not a boolean" },
                { "Configure", "{\"values\":[]}", "an argument of Configure is invalid: \"values\" is not an object" },
                { "Generate", "{\"servers\":{}}", "an argument of Generate is invalid: \"servers\" is not an array" },
                { "Unpack", "{\"number\":2}", "an argument of Unpack is invalid: \"number\" is not a string" },
                { "Restore", "{\"bump\":-1}", "an argument of Restore is invalid: \"bump\" is negative" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_json_ json_t *json = parse(cases[i][1]);
                _cleanup_free_ Error *why = NULL;
                _cleanup_(host_request_done) HostRequest got = {};

                assert_int_equal(host_request_read(cases[i][0], json, &got, &why), -EINVAL);
                assert_string_equal(text_of(why), cases[i][2]);
        }
}

static void test_arguments_of_another_method_are_ignored(void **state) {
        _cleanup_json_ json_t *json = parse("{\"verb\":\"stop\"}");
        _cleanup_(host_request_done) HostRequest got = {};

        assert_int_equal(host_request_read("Describe", json, &got, NULL), 0);
        assert_null(got.manage_unit.verb);
        assert_int_equal(host_request_read("ManageUnit", json, &got, NULL), 0);
        assert_string_equal(got.manage_unit.verb, "stop");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_what_is_written_is_read),
                cmocka_unit_test(test_a_list_is_copied),
                cmocka_unit_test(test_a_membership_stands_in_the_request),
                cmocka_unit_test(test_unknown_argument_is_ignored),
                cmocka_unit_test(test_wrong_types_are_refused),
                cmocka_unit_test(test_arguments_of_another_method_are_ignored),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
