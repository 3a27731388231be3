/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "installer/start-rules.h"

static void test_obstacle(void **state) {
        static const struct {
                RunFacts facts;
                const char *obstacle;
        } cases[] = {
                { {}, NULL },
                { { .canceled = true }, "the job was canceled" },
                { { .window_ended = true }, "the maintenance window has ended" },
                { { .canceled = true, .window_ended = true }, "the job was canceled" },
                { { .interrupted = true, .canceled = true }, "the job was interrupted" },
                { { .awaited = true }, NULL },
                { { .awaited = true, .canceled = true }, NULL },
                { { .awaited = true, .window_ended = true }, NULL },
                { { .awaited = true, .canceled = true, .canceled_outright = true }, "the job was canceled" },
                { { .awaited = true, .interrupted = true }, "the job was interrupted" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_string_equal(installer_run_obstacle(&cases[i].facts) ?: "none", cases[i].obstacle ?: "none");
}

static void test_outage_evidence(void **state) {
        assert_null(installer_outage_evidence(&(OutageFacts){}));
        assert_non_null(strstr(installer_outage_evidence(&(OutageFacts){ .ssh_status = true }), "255"));
        assert_non_null(strstr(installer_outage_evidence(&(OutageFacts){ .ssh_message = true }), "ssh connection"));
        assert_non_null(strstr(installer_outage_evidence(&(OutageFacts){ .node_missing = true }), "a node"));
        assert_non_null(strstr(installer_outage_evidence(&(OutageFacts){ .etcd_missing = true }), "etcd member"));
}

static void test_repeat_obstacle(void **state) {
#define BACK .site_is_back = true, .duration = 600
        static const struct {
                RepeatFacts facts;
                const char *obstacle;
        } cases[] = {
                { { BACK, .time_left = UINT64_MAX }, NULL },
                { { BACK, .time_left = 600 }, NULL },
                { { BACK, .time_left = 599 }, "the rest of the maintenance window is shorter than the failed run" },
                { { BACK, .run.window_ended = true }, "the maintenance window has ended" },
                { { BACK, .time_left = 600, .turned_off = true }, "RepeatAfterOutage=no is set" },
                { { BACK, .time_left = 600, .run = { .canceled = true, .awaited = true } }, "the job was canceled" },
                { { BACK, .time_left = 600, .run.interrupted = true }, "the job was interrupted" },
                { { .duration = 600, .time_left = 600 }, "the outage did not end in time" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_string_equal(installer_repeat_obstacle(&cases[i].facts) ?: "none", cases[i].obstacle ?: "none");
}

static void test_awaits_last_run(void **state) {
        DeephavenProcess running = { .name = "configuration_server", .running = true, .pid = 10 };
        DeephavenProcess stopped = { .name = "configuration_server", .stopped = true };
        const DeephavenFacts up = { .answered = true, .processes = &running, .n_processes = 1 };
        const DeephavenFacts down = { .answered = true, .processes = &stopped, .n_processes = 1 };
        const DeephavenFacts without_monit = { .monit_down = true, .error = "monit is not running" };
        const DeephavenFacts unknown = { .silent = true, .error = "no route to host" };
        const struct {
                bool first_run_started, unfinished;
                DeephavenFacts hosts[2];
                bool awaits;
        } cases[] = {
                { true, true, { up, unknown }, true },   { false, false, { up, up }, false },
                { false, false, { down, down }, false }, /* An administrator has stopped Deephaven. */
                { false, true, { down, down }, true },   { false, true, { down, without_monit }, true },
                { false, true, { down, up }, false },    { false, true, { down, unknown }, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_int_equal(
                        deephaven_awaits_last_run(cases[i].first_run_started, cases[i].unfinished, cases[i].hosts, 2),
                        cases[i].awaits);
}

static void test_deephaven_is_running(void **state) {
#define HOST(...)                                                                                                      \
        { .answered = true, .processes = &(DeephavenProcess){ __VA_ARGS__ }, .n_processes = 1 }
        const DeephavenFacts server_up = HOST("configuration_server", .running = true);
        const DeephavenFacts server_down = HOST("configuration_server", .stopped = true);
        const DeephavenFacts query_up = HOST("db_query_server", .running = true);
        const DeephavenFacts sshd_up = HOST("sshd", .running = true);
        const DeephavenFacts silent = { .silent = true, .error = "no route to host" };
        const struct {
                DeephavenFacts hosts[2];
                Fact running;
        } cases[] = {
                { { server_up, silent }, FACT_YES },  { { server_down, server_up }, FACT_YES },
                { { silent, query_up }, FACT_YES },   { { server_down, query_up }, FACT_NO },
                { { server_down, silent }, FACT_NO }, { { { .monit_down = true }, sshd_up }, FACT_NO },
                { { silent, {} }, FACT_UNKNOWN },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_int_equal(deephaven_is_running(cases[i].hosts, 2), cases[i].running);
}

static void test_shutdown_within_job(void **state) {
        const uint64_t minute = 60 * USEC_PER_SEC, now = 1000000 * minute;

        assert_false(shutdown_is_within_job(0, now, 0));
        assert_false(shutdown_is_within_job(now - 60 * minute, now, 0));
        assert_true(shutdown_is_within_job(now - minute, now, 0));
        assert_true(shutdown_is_within_job(now + 119 * minute, now, 0));
        assert_false(shutdown_is_within_job(now + 121 * minute, now, 0));
        assert_true(shutdown_is_within_job(now + 119 * minute, now, now + 240 * minute));
        assert_false(shutdown_is_within_job(now + 121 * minute, now, now + 240 * minute));
        assert_false(shutdown_is_within_job(now + 60 * minute, now, now + 30 * minute));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_obstacle),
                cmocka_unit_test(test_outage_evidence),
                cmocka_unit_test(test_repeat_obstacle),
                cmocka_unit_test(test_deephaven_is_running),
                cmocka_unit_test(test_shutdown_within_job),
                cmocka_unit_test(test_awaits_last_run),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
