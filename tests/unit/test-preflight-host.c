/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a host's facts say against adding it, or adding another one beside it. */

#include "jobs/preflight/preflight.h"
#include "test-util.h"

#define FACTS                                                                                                          \
        "{'unit': {'load_state': 'not-found', 'active_state': 'inactive', 'unit_file_state': ''},"                     \
        " 'data_directories': {}, 'data_parent_free_bytes': 9000000000, 'listening': []"

/* 10.9.0.2 and 10.9.0.3 are to be added to 10.9.0.1. */
static Work *make_addition(void) {
        _cleanup_json_ json_t *request = json_pack("{s[ss] s{}}", "nodes", "10.9.0.2", "10.9.0.3", "options");
        EtcdMember one = { .id = 0xa1,
                           .name = (char *) "etcd-1",
                           .peer_urls = (char *[]){ "https://10.9.0.1:2380", NULL },
                           .client_urls = (char *[]){ "https://10.9.0.1:2379", NULL } };
        EtcdMembers members = { .items = &one, .n = 1 };
        Work *w;

        assert_return_code(work_new_probe(request, "/nonexistent", -1, &w, NULL), 0);
        assert_return_code(preflight_plan_hosts(w, &members, NULL), 0);
        w->roster.cluster_id = strdup("c1");
        return w;
}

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

static void test_new(void **state) {
        static const struct {
                const char *facts;
                int error;
                const char *words;
        } table[] = {
                { FACTS "}", 0, NULL },
                { FACTS ", 'data_directory': {'path': '/old', 'free_bytes': 0}}", 0, NULL },
                { FACTS ", 'data_parent_free_bytes': 1000}", -ENOSPC, "the file system of /var/lib/etcd/dh, see" },
                { FACTS ", 'data_directories': {'c1': {'state': 'empty', 'free_bytes': 1000}}}", -ENOSPC,
                  "the file system of /var/lib/etcd/dh/c1, see" },
                { FACTS ", 'data_parent_free_bytes': 1000,"
                        " 'data_directories': {'c1': {'state': 'empty', 'free_bytes': 9000000000}}}",
                  0, NULL },
                { FACTS ", 'data_directories': {'c1': {'state': 'in-use', 'free_bytes': 9000000000}}}", -ENOTEMPTY,
                  "/var/lib/etcd/dh/c1 is not empty" },
                { FACTS ", 'unit': {'load_state': 'masked', 'unit_file_state': 'masked'}}", -EPERM,
                  "10.9.0.2: dh-etcd.service is masked there" },
                { FACTS ", 'unit': {'load_state': 'masked', 'unit_file_state': 'masked-runtime'}}", -EPERM,
                  "systemctl unmask --runtime dh-etcd.service" },
                { FACTS ", 'proxy': null}", 0, NULL },
                { FACTS ", 'proxy': {'exempt': ''}}", -EHOSTUNREACH, "NO_PROXY does not name 10.9.0.1" },
                { FACTS ", 'proxy': {'exempt': 'localhost, 10.9.0.1'}}", -EHOSTUNREACH, "does not name 10.9.0.3" },
                { FACTS ", 'proxy': {'exempt': '10.9.0.1,10.9.0.3'}}", 0, NULL },
                { FACTS ", 'proxy': {'exempt': '*'}}", 0, NULL },
                { FACTS ", 'proxy': {'exempt': '10.9.0.0/30'}}", 0, NULL },
                { FACTS ", 'proxy': {'exempt': '10.9.0.0/31'}}", -EHOSTUNREACH, "does not name 10.9.0.3" },
                { FACTS ", 'proxy': {'exempt': '10.0.0.0/8'}}", 0, NULL },
                { FACTS ", 'proxy': {'exempt': '11.0.0.0/8,10.9.0.0/99,x/8,2001:db8::/32'}}", -EHOSTUNREACH,
                  "10.9.0.1" },
                { FACTS ", 'proxy': {'exempt': '0.0.0.0/0'}}", 0, NULL },
        };
        _cleanup_(work_freep) Work *w = make_addition();

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(host_facts_done) HostFacts facts = parse(table[i].facts);
                _cleanup_free_ char *why = NULL;
                int r = preflight_new(w, "10.9.0.2", &facts, 1000, &why);

                if (r != table[i].error || (why && !strstr(why, table[i].words)))
                        fail_msg("row %zu: %d, %s", i, r, why);
        }
}

/* One that has data needs neither token nor initial-cluster. */
static void test_member(void **state) {
        static const struct {
                const char *cluster, *config;
                int error;
                const char *words;
        } table[] = {
                { "c1", "", 0, NULL },
                { "c1", ", 'initial_cluster_token': null", 0, NULL },
                { "c1", ", 'initial_cluster_token': 'c1'", 0, NULL },
                { "c1", ", 'initial_cluster_token': 'c2'", -EUCLEAN, "is of cluster 'c2', not 'c1'" },
                { "c3", ", 'initial_cluster_token': 'c1'", -EUCLEAN, "is of cluster 'c3', not 'c1'" },
        };
        _cleanup_(work_freep) Work *w = make_addition();

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *why = NULL,
                                    *text = format("{'cluster_id': '%s', 'has_config': true, 'config': {'name': "
                                                   "'etcd-1', 'initial_advertise_peer_"
                                                   "urls': 'https://10.9.0.1:2380', 'strict_reconfig_check': true%s}}",
                                                   table[i].cluster, table[i].config);
                _cleanup_(host_facts_done) HostFacts facts = parse(text);

                FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                        int r = preflight_member(w, h, &facts, &why);

                        if (r != table[i].error || (why && !strstr(why, table[i].words)))
                                fail_msg("row %zu: %d, %s", i, r, why);
                }
        }
}

static void test_clock(void **state) {
        static const struct {
                int seconds, error;
                const char *words;
        } table[] = {
                { 0, 0, NULL },
                { 50, 0, NULL },
                { 70, -ETIME, "s ahead of this host's. Set it" },
                { -5, 0, NULL },
                { -20, -ETIME, "20 s behind this host's: certificates that are made now are not valid there yet" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                HostFacts facts = { .time_usec = (int64_t) now_real() + table[i].seconds * (int64_t) USEC_PER_SEC };
                _cleanup_free_ char *why = NULL;
                int r = preflight_clock("10.9.0.2", &facts, &why);

                if (r != table[i].error || (why && !strstr(why, table[i].words)))
                        fail_msg("row %zu: %d, %s", i, r, why);
        }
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
                cmocka_unit_test(test_new),
                cmocka_unit_test(test_member),
                cmocka_unit_test(test_clock),
                cmocka_unit_test(test_facts),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
