/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A change of members that etcd has not answered may take effect for longer where elections take longer. */

#include "basic/fs.h"
#include "engine/cluster/cluster.h"
#include "engine/roster-file.h"
#include "engine/work.h"
#include "inspect/gather.h"
#include "test-util.h"
#include "work-fixture.h"

static Work *make_work(const char *dir) {
        return work_fixture("add", NODES("10.9.0.9"), "{}", dir);
}

static void add_member(Work *w, const char *address, const json_t *settings) {
        Host *h;

        h = work_add_host(w, address, NULL, 0, NULL, NULL, 0);
        h->facts.config.all_settings = settings;
}

static void test_longest_election_timeout(void **state) {
        static const struct {
                const char *value;
                uint64_t msec;
        } table[] = {
                { "5000", 5000 }, { "500", 1000 }, { "soon", 1000 }, { "-1", 50000 }, { "9999999999999999999", 50000 },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_json_ json_t *settings = json_pack("{ss}", "election-timeout", table[i].value);
                _cleanup_(work_freep) Work *w = make_work("/nonexistent");

                add_member(w, "10.9.0.1", NULL);
                assert_int_equal(roster_election_timeout(&w->roster), USEC_PER_SEC);
                add_member(w, "10.9.0.2", settings);
                assert_int_equal(roster_election_timeout(&w->roster), table[i].msec * USEC_PER_MSEC);
        }
}

static void test_recovery_waits_for_two_elections(void **state) {
        _cleanup_json_ json_t *settings = json_pack("{ss}", "election-timeout", "5000");
        char dir[] = "/tmp/dhetcd-test-roster-XXXXXX";
        _cleanup_(work_freep) Work *job = NULL, *recovery = NULL;

        assert_non_null(mkdtemp(dir));
        job = make_work(dir);
        job->roster.cluster_id = strdup("c0ffee123");
        add_member(job, "10.9.0.1", settings);
        assert_return_code(work_save_plan(job, NULL), 0);

        recovery = make_work(dir);
        assert_return_code(work_load_plan(recovery, NULL), 0);
        assert_return_code(remove_tree(dir), 0);
        cluster_note_late(recovery);
        recovery->late_since -= 15500 * USEC_PER_MSEC;
        assert_return_code(cluster_wait_late(recovery, NULL), 0);
        assert_true(now_boot() - recovery->late_since >= 16 * USEC_PER_SEC);
}

static void test_a_large_database_has_time_to_be_hashed(void **state) {
        assert_int_equal(hash_timeout(0), 10 * USEC_PER_SEC);
        assert_true(hash_timeout(8ULL << 30) >= 400 * USEC_PER_SEC);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_longest_election_timeout),
                cmocka_unit_test(test_recovery_waits_for_two_elections),
                cmocka_unit_test(test_a_large_database_has_time_to_be_hashed),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
