/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "deephaven/clients/endpoints.h"
#include "deephaven/clients/membership.h"

#define A "https://10.0.0.1:2379"
#define B "https://10.0.0.2:2379"
#define C "https://10.0.0.3:2379"
#define STAYS "{\"address\":\"10.0.0.1\",\"names\":[\"balancer.invalid\"]}"
#define OTHER "{\"address\":\"10.0.0.2\",\"names\":[\"dh2.site.invalid\",\"balancer.invalid\"]}"
#define JOINS "{\"address\":\"10.0.0.3\",\"joins\":true}"

static void expect(const char *request, bool renew, const char *before, const char *after) {
        _cleanup_json_ json_t *parsed = json_loads(request, 0, NULL);
        _cleanup_(membership_done) Membership m = {};
        _cleanup_(membership_record_done) MembershipRecord record = {};
        _cleanup_free_ char *once = NULL, *twice = NULL;

        assert_int_equal(membership_record_read(parsed, &record, NULL), 0);
        assert_int_equal(membership_parse(&record, &m, NULL), 0);
        /* No name is looked up. */
        assert_int_equal(
                json_object_update_new(m.resolved, json_pack("{ss ss ss ss}", "dh2", "", "DH2.site.invalid", "",
                                                             "dh2.other.invalid", "", "balancer.invalid", "")),
                0);
        once = membership_edit_endpoints(&m, before, renew, "\n");
        assert_string_equal(once, after);
        twice = membership_edit_endpoints(&m, once, renew, "\n");
        assert_string_equal(twice, after);
}

static void test_split(void **state) {
        _cleanup_strv_ char **urls = NULL, **none = NULL;
        _cleanup_free_ char *joined = NULL;

        assert_int_equal(endpoints_split("# " C "\n" A "/,10.0.0.2:2379\r\nhttp://10.0.0.3:2379 word\n", &urls), 2);
        joined = strv_join(urls, " ");
        assert_string_equal(joined, A " " B);
        assert_int_equal(endpoints_split(" \n", &none), 0);
        assert_null(none);
}

static void test_add(void **state) {
        static const char request[] = "{\"members\":[" STAYS "," OTHER "," JOINS "]}";

        expect(request, false, A "\n", A "\n" C "\n");
        expect(request, false, A, A "\n" C);
        expect(request, false, A "\r\n", A "\r\n" C "\r\n");
        expect(request, false, B ", " A "\n", B ", " A ", " C "\n");
        expect(request, false, "dh2:4001\n10.0.0.1:2379\n", "dh2:4001\n10.0.0.1:2379\n10.0.0.3:2379\n");
        expect(request, false, A " # first\n", A " # first\n" C "\n");
        expect(request, true, "https://10.0.0.9:2379\n" A "\n", A "\n" B "\n" C "\n");
}

static void test_remove(void **state) {
        static const char request[] = "{\"members\":[" STAYS "],\"left\":[" OTHER "]}";

        expect(request, false, A "\n" B "\n" C "\n", A "\n" C "\n");
        expect(request, false, B "\r\n" A "\r\n", A "\r\n");
        expect(request, false, A "," B "\n", A "\n");
        expect(request, false, "\xef\xbb\xbf" B "\n" A "\n", "\xef\xbb\xbf" A "\n");
        expect(request, false, A "," B "," B, A);
        expect(request, false, "dh2:2379\nDH2.site.invalid:1\ndh2.other.invalid:2379\n", "dh2.other.invalid:2379\n");
        expect(request, false, "https://balancer.invalid:443\n" B "\n", "https://balancer.invalid:443\n");
        expect(request, false, B "\n", A "\n");
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_split),
                cmocka_unit_test(test_add),
                cmocka_unit_test(test_remove),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
