/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "kinds/install/may-run.h"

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

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_obstacle),
                cmocka_unit_test(test_awaits_last_run),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
