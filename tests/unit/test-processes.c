/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "dhetcdd/account-deephaven.h"
#include "engine/processes/compare.h"
#include "protocol/deadlines.h"

#define RUNS(n)                                                                                                        \
        { .name = (n), .status = "OK", .running = true, .dated = true }
#define STOPPED(n)                                                                                                     \
        { .name = (n), .status = "Not monitored", .stopped = true }
#define STARTS(n)                                                                                                      \
        { .name = (n), .status = "Initializing" }
#define HOST(address, ...)                                                                                             \
        {                                                                                                              \
                .host = (address), .version = "/1", .admin = "irisadmin", .answered = true,                            \
                .processes = (DeephavenProcess[]){ __VA_ARGS__ },                                                      \
                .n_processes = sizeof((DeephavenProcess[]){ __VA_ARGS__ }) / sizeof(DeephavenProcess)                  \
        }

static char *account_of(const DeephavenFacts *before, const DeephavenFacts *now, size_t n, const char *state) {
        _cleanup_(job_view_done) JobView view = {};
        DeephavenNote note;

        assert_int_equal(processes_compare(before, now, n, &view.pool, &note), 0);
        assert_string_equal(note.state, state);
        view.deephaven = &note;
        assert_int_equal(account_add_missing(&view), 0);
        assert_int_equal(account_add_deephaven(&view), 0);
        return job_view_account_text(&view);
}

static void test_as_before(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x"), RUNS("y"), STOPPED("z")), { .host = "bare" } };
        _cleanup_free_ char *text = account_of(before, before, 2, DEEPHAVEN_AS_BEFORE);

        assert_string_equal(text, "Deephaven: all 2 processes that ran before the job are running\n");
}

static void test_configuration_server_comes_first(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x")), HOST("b", RUNS("y"), RUNS("configuration_server")) };
        const DeephavenFacts now[] = { HOST("a", STARTS("x")), HOST("b", RUNS("y"), STOPPED("configuration_server")) };
        _cleanup_free_ char *text = account_of(before, now, 2, DEEPHAVEN_STOPPED);

        assert_string_equal(text, "Not running: configuration_server on b (Not monitored). There, run: sudo -u "
                                  "irisadmin /usr/illumon/latest/bin/dh_monit start configuration_server\n"
                                  "Not running: x on a (Initializing). There, run: sudo -u irisadmin "
                                  "/usr/illumon/latest/bin/dh_monit start x\n");
}

/* No answer is no statement, either way. */
static void test_silence(void **state) {
        const DeephavenFacts before = HOST("a", RUNS("x")), silent = { .silent = true, .error = "it is off" };
        const DeephavenFacts without_monit = { .host = "a", .version = "/1" };
        _cleanup_free_ char *after = account_of(&before, &silent, 1, DEEPHAVEN_UNKNOWN),
                            *always = account_of(&without_monit, &silent, 1, DEEPHAVEN_UNKNOWN);

        assert_non_null(strstr(after, "May be down: x on a (it is off)"));
        assert_string_equal(always, "Deephaven: whether its processes run is unknown without monit\n");
}

static void test_host_outside_is_named(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x")),
                                          { .host = "q", .silent = true, .outside = true, .error = "not asked" } };
        _cleanup_free_ char *text = account_of(before, before, 2, DEEPHAVEN_AS_BEFORE);

        assert_non_null(strstr(text, "Not checked: the processes on q (not asked)"));
}

static void test_host_outside_after_unfinished_installation(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x")), { .host = "q", .silent = true, .outside = true } };
        _cleanup_(job_view_done) JobView view = { .unfinished_installation = &(UnfinishedInstallation){} };
        _cleanup_free_ char *text = NULL;
        DeephavenNote note;

        assert_int_equal(processes_compare(before, before, 2, &view.pool, &note), 0);
        assert_false(note.outdated_known);
        view.deephaven = &note;
        assert_int_equal(account_add_missing(&view), 0);
        text = job_view_account_text(&view);
        assert_non_null(strstr(text, "Deephaven: the installer may have stopped it on q,"));
}

static void test_configuration_server_without_baseline(void **state) {
        const DeephavenFacts now = HOST("a", STOPPED("configuration_server"));
        const DeephavenFacts before[] = { now, { .host = "a", .version = "/1", .error = "monit does not answer" } };

        for (size_t i = 0; i < ELEMENTSOF(before); i++) {
                _cleanup_(job_view_done) JobView view = { .unfinished_installation = &(UnfinishedInstallation){} };
                _cleanup_free_ char *text = NULL;
                DeephavenNote note;

                assert_int_equal(processes_compare(before + i, &now, 1, &view.pool, &note), 0);
                view.deephaven = &note;
                assert_int_equal(account_add_missing(&view), 0);
                text = job_view_account_text(&view);
                assert_non_null(strstr(text, "its configuration_server is not running"));
                assert_int_equal(strstr(text, "did not run before") != NULL, before[i].answered);
        }
}

static void test_patience(void **state) {
        const DeephavenFacts before = HOST("a", RUNS("x"));
        const struct {
                DeephavenFacts now;
                uint64_t patience;
        } cases[] = {
                { HOST("a", RUNS("x")), 0 },
                { HOST("a", STARTS("x")), PROCESSES_TIMEOUT },
                { HOST("a", STOPPED("x")), PROCESSES_GRACE },
                { { .error = "monit does not answer" }, MONIT_RETURN_TIMEOUT },
                { { .silent = true }, 0 },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                assert_int_equal(processes_patience(&before, &cases[i].now, RANK_OTHERS), cases[i].patience);
                assert_int_equal(processes_patience(&before, &cases[i].now, RANK_CONFIGURATION), 0);
        }
}

static void test_stopped_configuration_server(void **state) {
        const DeephavenFacts runs = HOST("a", RUNS("configuration_server"), STOPPED("x")),
                             stopped = HOST("a", STOPPED("configuration_server")),
                             starts = HOST("a", STARTS("configuration_server"), STOPPED("x"));

        assert_true(configuration_server_was_stopped(&runs, &stopped, 1));
        assert_false(configuration_server_was_stopped(&runs, &starts, 1));
        assert_false(configuration_server_was_stopped(&stopped, &stopped, 1));
}

static void test_versions(void **state) {
        static const struct {
                DeephavenFacts before, now;
                bool same;
        } cases[] = {
                { { .version = "/1" }, { .version = "/1" }, true },
                { { .version = "/1" }, { .version = "/2" }, false },
                { { .version = "/1" }, {}, false },
                { { .version = "/1" }, { .silent = true }, false },
                { { .silent = true }, { .version = "/1" }, false },
                { {}, { .version = "/2" }, true },
                { {}, { .silent = true }, true },
                { { .silent = true, .outside = true }, { .silent = true }, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                DeephavenFacts before = cases[i].before;
                _cleanup_free_ char *why = NULL;

                before.host = "a";
                assert_int_equal(versions_are_as_before(&before, &cases[i].now, 1, &why), cases[i].same);
                assert_int_equal(why == NULL, cases[i].same);
        }
}

static void test_outdated(void **state) {
        const DeephavenFacts dated =
                HOST("a", RUNS("x"), { .name = "y", .running = true, .dated = true, .outdated = true });
        const DeephavenFacts undated = HOST("a", { .name = "x", .running = true });
        _cleanup_(pool_freep) Pool *pool = NULL;
        DeephavenNote note;

        assert_int_equal(processes_compare(&dated, &dated, 1, &pool, &note), 0);
        assert_true(note.outdated_known);
        assert_int_equal(note.n_outdated, 1);
        assert_string_equal(note.outdated[0].name, "y");

        assert_int_equal(processes_compare(&undated, &undated, 1, &pool, &note), 0);
        assert_false(note.outdated_known);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_as_before),
                cmocka_unit_test(test_configuration_server_comes_first),
                cmocka_unit_test(test_silence),
                cmocka_unit_test(test_host_outside_is_named),
                cmocka_unit_test(test_configuration_server_without_baseline),
                cmocka_unit_test(test_patience),
                cmocka_unit_test(test_versions),
                cmocka_unit_test(test_outdated),
                cmocka_unit_test(test_host_outside_after_unfinished_installation),
                cmocka_unit_test(test_stopped_configuration_server),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
