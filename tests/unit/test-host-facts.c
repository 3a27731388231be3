/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/host-facts.h"
#include "test-util.h"

static HostFacts parse(const char *text) {
        _cleanup_free_ char *copy = strdup(text);
        HostFacts facts;
        json_t *v;

        for (char *c = copy; *c; c++)
                if (*c == '\'')
                        *c = '"';
        v = json_loads(copy, 0, NULL);
        assert_non_null(v);
        host_facts_read(v, &facts);
        return facts;
}

/* What one side writes the other one reads; what another host sends in its place is as if it were not there. */
static void test_facts(void **state) {
        static const char *const answers[] = {
                "{'version': 1, 'unit': [], 'lock': 'x', 'etcd_uid': 'y', 'addresses': 3}", "{}", "[]"
        };
        json_t *answer = json_object();
        HostFacts facts;

        FACT(answer, version, json_string("1"));
        FACT(answer, unit.job, json_true());
        FACT(answer, unit.active_state, json_string("active"));
        FACT(answer, config.name, NULL);
        FACT(answer, data_parent.uid, json_integer(7));
        FACT(answer, time_usec, json_integer(8));
        host_facts_read(answer, &facts);
        assert_string_equal(facts.version, "1");
        assert_string_equal(facts.unit.active_state, "active");
        assert_true(facts.unit.job);
        assert_null(facts.config.name);
        assert_int_equal(facts.data_parent.uid, 7);
        assert_int_equal(facts.data_parent.gid, -1);
        assert_int_equal(facts.time_usec, 8);
        host_facts_done(&facts);

        for (size_t i = 0; i < ELEMENTSOF(answers); i++) {
                facts = parse(answers[i]);
                assert_null(facts.version);
                assert_null(facts.unit.active_state);
                assert_null(facts.lock.job);
                assert_int_equal(facts.etcd_uid, -1);
                assert_int_equal(json_array_size(facts.addresses), 0);
                host_facts_done(&facts);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_facts),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
