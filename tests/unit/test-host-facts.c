/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/host-facts.h"
#include "test-util.h"

static int parse(const char *text, HostFacts *ret) {
        _cleanup_free_ char *copy = strdup(text);
        _cleanup_json_ json_t *v = NULL;

        for (char *c = copy; *c; c++)
                if (*c == '\'')
                        *c = '"';
        v = json_loads(copy, 0, NULL);
        assert_non_null(v);
        return host_facts_read(v, ret, NULL);
}

/* What one side writes the other one reads, also if a file's name is not UTF-8. */
static void test_facts(void **state) {
        _cleanup_(host_facts_done) HostFacts written = {
                .version = "1",
                .time_usec = 8,
                .unit = { .job = true, .active_state = "active" },
                .data_parent = { 7, -1 },
        };
        _cleanup_(host_facts_done) HostFacts facts = {};

        written.data_directory.link = pool_text(&written.pool, "a\xff");
        written.journal = pool_texts(&written.pool, (char *[]){ (char[]){ "b\xff" }, (char[]){ "c\n" }, NULL });
        host_facts_copy(&written, &facts);
        assert_string_equal(facts.version, "1");
        assert_string_equal(facts.unit.active_state, "active");
        assert_true(facts.unit.job);
        assert_null(facts.config.name);
        assert_int_equal(facts.data_parent.uid, 7);
        assert_int_equal(facts.data_parent.gid, -1);
        assert_int_equal(facts.time_usec, 8);
        assert_string_equal(facts.data_directory.link, "a?");
        assert_string_equal(facts.journal[0], "b?");
        assert_string_equal(facts.journal[1], "c\n");
}

static void test_earlier_releases(void **state) {
        _cleanup_(host_facts_done) HostFacts facts = {};

        assert_int_equal(parse("{'lock':null,'etcd_uid':null,'state_free_bytes':null,'listening':[2380],"
                               "'unit':{'program':null},'data_directories':{'c1':{'state':'empty','free_bytes':null}}}",
                               &facts),
                         0);
        assert_true(host_facts_known(&facts));
        assert_null(facts.tls);
        assert_null(facts.unit.dependents);
        assert_int_equal(facts.etcd_uid, -1);
        assert_true(host_facts_listens(&facts, 2380) && !host_facts_listens(&facts, 2379));
        assert_string_equal(host_facts_directory(&facts, "c1").state, "empty");
        assert_int_equal(host_facts_directory(&facts, "c1").free_bytes, -1);
        assert_null(host_facts_directory(&facts, "c2").state);
}

static void test_invalid(void **state) {
        static const char *const answers[] = { "{'version':1}",    "{'unit':[]}",     "{'lock':'x'}",
                                               "{'etcd_uid':'y'}", "{'addresses':3}", "[]" };

        for (size_t i = 0; i < ELEMENTSOF(answers); i++) {
                HostFacts facts;

                assert_int_equal(parse(answers[i], &facts), -EBADMSG);
                assert_false(host_facts_known(&facts));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_facts),
                cmocka_unit_test(test_earlier_releases),
                cmocka_unit_test(test_invalid),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
