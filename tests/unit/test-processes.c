/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "dhetcdd/account-deephaven.h"
#include "dhetcdd/old-formats/old-job.h"
#include "services/compare.h"
#include "services/login.h"
#include "services/start-facts.h"
#include "systemd/scheduled-shutdown.h"
#include "protocol/deadlines.h"
#include "guidance/next-steps-text.h"
#include "guidance/next-steps.h"

/* clang-format off */
#define RUNS_AS(n, id) { .name = (n), .status = "OK", .running = true, .active = true, .dated = true, .pid = (id) }
#define RUNS(n) RUNS_AS(n, 7)
#define STOPPED(n) { .name = (n), .status = "Not monitored", .stopped = true, .active = true }
#define STARTS(n) { .name = (n), .status = "Initializing", .starting = true, .active = true }
#define WAITS(n) { .name = (n), .status = "Waiting", .starting = true, .unchecked = true, .active = true }
#define RESTARTS(n) { .name = (n), .status = "OK - restart pending", .running = true, .starting = true, .pid = 7 }
#define BROKEN(n) { .name = (n), .status = "Execution failed", .active = true }
#define ALERTS(n) { .name = (n), .status = "Connection failed", .active = true, .pid = 7 }
#define PASSIVE(n) { .name = (n), .status = "OK", .running = true, .pid = 7 }
#define HOST(address, ...) {                                                                                           \
                .host = (address), .version = "/1", .admin = "irisadmin", .answered = true,                            \
                .processes = (DeephavenProcess[]){ __VA_ARGS__ },                                                      \
                .n_processes = sizeof((DeephavenProcess[]){ __VA_ARGS__ }) / sizeof(DeephavenProcess) }
/* clang-format on */

#define MONIT "sudo -u irisadmin /usr/illumon/latest/bin/dh_monit"

static char *account_of_view(JobView *view, const char *headline) {
        _cleanup_free_ char *warning = job_describe_warning(view);
        _cleanup_(next_steps_done) NextSteps steps = {};

        assert_string_equal(warning ?: "", headline);
        account_add_warnings(view);
        account_add_deephaven(view);
        next_steps_find(&(Situation){ .etcd = view->notes.etcd_trouble, .deephaven = view->notes.deephaven }, &steps);
        view->next_steps = steps.next.items;
        view->n_next_steps = steps.next.n;
        return job_view_account_text(view);
}

static char *account_of(const Comparison *c, const char *state, const char *headline) {
        _cleanup_(job_view_done) JobView view = {};
        DeephavenNote note;

        processes_compare(c, &view.pool, &note);
        assert_string_equal(note.state, state);
        view.notes.deephaven = &note;
        return account_of_view(&view, headline);
}

static void test_as_before(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x"), RUNS("y"), STOPPED("z")), { .host = "bare" } };
        _cleanup_free_ char *text = account_of(&(Comparison){ before, before, 2, true }, DEEPHAVEN_AS_BEFORE, "");

        assert_string_equal(
                text,
                "Deephaven: all 2 processes that ran before the job are running, on the hosts that were checked\n");
}

static void test_configuration_server_comes_first(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x")), HOST("b", RUNS("y z"), RUNS("configuration_server")) };
        const DeephavenFacts now[] = { HOST("a", STARTS("x")),
                                       HOST("b", STOPPED("y z"), STOPPED("configuration_server")) };
        _cleanup_free_ char *text = account_of(&(Comparison){ before, now, 2 }, DEEPHAVEN_STOPPED,
                                               "Deephaven is down: 2 processes not running");

        assert_string_equal(
                text, "Not running: configuration_server, y z on b (Not monitored)\n"
                      "Still starting: x on a (Initializing)\n"
                      "Next steps:\n"
                      "  1. Start the services that are down. On b: for name in configuration_server 'y z'; do " MONIT
                      " start \"$name\"; done\n"
                      "  2. Check that the services have finished starting. On a: " MONIT " status x\n");
}

static void test_many_services_share_a_line(void **state) {
        const DeephavenFacts before = HOST("h", RUNS("a"), RUNS("b"), RUNS("c"), RUNS("d"), RUNS("it's"), RUNS("all"));
        const DeephavenFacts now =
                HOST("h", STOPPED("a"), STOPPED("b"), STOPPED("c"), STOPPED("d"), STOPPED("it's"), STOPPED("all"));
        _cleanup_free_ char *text =
                account_of(&(Comparison){ &before, &now, 1 }, DEEPHAVEN_STOPPED, "Deephaven: 6 processes not running");

        assert_string_equal(text,
                            "Not running: a, b, c, d, it's, all on h (Not monitored)\nNext steps:\n"
                            "  1. Start the services that are down. On h: for name in a b c d 'it'\\''s'; do " MONIT
                            " start \"$name\"; done\n");
}

/* An installer on another host may have stopped it, but monit shows the same after "unmonitor". Any other service may
 * be stopped on purpose. */
static void test_outage_from_before_the_job_leads(void **state) {
        const DeephavenFacts down = HOST("a", STOPPED("configuration_server"), RUNS("sshd"));
        const DeephavenFacts broken = HOST("a", BROKEN("configuration_server"));
        const DeephavenFacts intended = HOST("a", RUNS("configuration_server"), STOPPED("db_acl_write_server"));
        const DeephavenFacts standby[] = { down, HOST("b", RUNS("configuration_server")) };

        free(account_of(&(Comparison){ &down, &down, 1 }, DEEPHAVEN_AS_BEFORE, "Deephaven may be down"));
        free(account_of(&(Comparison){ &broken, &broken, 1 }, DEEPHAVEN_AS_BEFORE, "Deephaven may be down"));
        free(account_of(&(Comparison){ &intended, &intended, 1 }, DEEPHAVEN_AS_BEFORE, ""));
        free(account_of(&(Comparison){ standby, standby, 2 }, DEEPHAVEN_AS_BEFORE, ""));
}

static void test_other_services_are_counted_apart(void **state) {
        DeephavenFacts before = HOST("h", RUNS("port"), RUNS("a"), RUNS("b"));
        const DeephavenFacts now = HOST("h", STOPPED("port"), STOPPED("a"), STOPPED("b"));

        before.processes[0].other_type = true;
        free(account_of(&(Comparison){ &before, &now, 1 }, DEEPHAVEN_STOPPED,
                        "Deephaven: 2 processes not running (and 1 other service)"));
        before.processes[1].other_type = true;
        free(account_of(&(Comparison){ &before, &now, 1 }, DEEPHAVEN_STOPPED, "Deephaven: 3 services not running"));
}

/* `missing` keeps its meaning: the processes that ran before. */
static void test_wanted_means_monitored(void **state) {
        static const struct {
                DeephavenProcess before, now;
                const char *headline, *label;
                bool missing;
        } cases[] = {
                { STOPPED("x"), STOPPED("x"), "", "Deephaven" },
                { STOPPED("x"), BROKEN("x"), "Deephaven: x not running", "Not running" },
                { STOPPED("other"), BROKEN("x"), "Deephaven: x not running", "Not running" },
                { STARTS("x"), STOPPED("x"), "Deephaven: x not running", "Not running" },
                { ALERTS("x"), STOPPED("x"), "Deephaven: x not running", "Not running", true },
                { STARTS("x"), ALERTS("x"), "Deephaven: x failing", "Failing" },
                { ALERTS("x"), ALERTS("x"), "", "Failed before" },
                { BROKEN("x"), BROKEN("x"), "", "Failed before" },
                { BROKEN("x"), STOPPED("x"), "", "Failed before" },
                { RUNS("x"), ALERTS("x"), "Deephaven: x failing", "Failing", true },
                { RUNS("x"), STARTS("x"), "Deephaven: x still starting", "Still starting", true },
                { RUNS("x"), RESTARTS("x"), "Deephaven: x still starting", "Still starting", true },
                { WAITS("x"), WAITS("x"), "Deephaven may not be running", "dh_monit start x" },
                { RUNS("x"), RUNS("other"), "Deephaven: x not running", "Not running", true },
                { { "x", "Not monitored", .stopped = true, .inherited = true },
                  STOPPED("x"),
                  "Deephaven: x not running",
                  "Not running" },
                { { "etcd", "OK", .running = true, .unreported = true },
                  { "etcd", "Gone", .unreported = true },
                  "",
                  "Deephaven" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const DeephavenFacts before = HOST("a", cases[i].before), now = HOST("a", cases[i].now);
                _cleanup_free_ char *text =
                        account_of(&(Comparison){ &before, &now, 1, true },
                                   cases[i].missing ? DEEPHAVEN_STOPPED : DEEPHAVEN_AS_BEFORE, cases[i].headline);

                assert_non_null(strstr(text, cases[i].label));
        }
}

static void test_waiting_is_no_news_without_installer(void **state) {
        const DeephavenFacts facts = HOST("a", RUNS("x"), WAITS("y"));
        const Comparison c = { &facts, &facts, 1 };
        _cleanup_free_ char *text = account_of(&c, DEEPHAVEN_AS_BEFORE, "");

        assert_string_equal(text, "Deephaven: the 1 process that ran before the job is running\n");
        assert_int_equal(processes_patience(&c, 0, RANK_OTHERS), 0);
}

static void test_restart_by_installer_needs_no_date(void **state) {
        const DeephavenFacts before = HOST("a", PASSIVE("x")), now = HOST("a", { "x", "OK", true, .pid = 8 });
        const Comparison cases[] = { { &before, &now, 1, true, true },
                                     { &before, &now, 1, true, false },
                                     { &before, &before, 1, true, true } };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(pool_freep) Pool *pool = NULL;
                DeephavenNote note;

                processes_compare(cases + i, &pool, &note);
                assert_int_equal(note.outdated_known, i == 0);
        }
}

static void test_restart_of_a_service_without_process_id(void **state) {
        const DeephavenProcess program = { .name = "db_tdcp", .running = true, .other_type = true };
        const DeephavenFacts old = HOST("a", program, RUNS("db_dis"), RUNS("sshd"), RUNS("tailer"));
        const DeephavenFacts new = HOST("a", program, RUNS_AS("db_dis", 8), RUNS("sshd"), RUNS_AS("tailer", 9));
        const DeephavenFacts partly = HOST("a", program, RUNS_AS("db_dis", 8), RUNS("sshd"), RUNS("tailer"));
        const DeephavenFacts alone = HOST("a", program), bare = { .host = "a" };
        const DeephavenFacts unreachable = { .host = "a", .silent = true };
        const struct {
                DeephavenFacts before[2], now[2];
                bool is_installed, expected;
        } cases[] = {
                { { old, old }, { new, old }, true, true },          { { old, old }, { new, new }, false, false },
                { { old, old }, { old, new }, true, false },         { { old, old }, { partly, new }, true, false },
                { { alone, old }, { alone, new }, true, true },      { { alone, old }, { alone, old }, true, false },
                { { alone, alone }, { alone, alone }, true, false }, { { bare, old }, { new, old }, true, true },
                { { unreachable, old }, { new, new }, true, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const Comparison c = { cases[i].before, cases[i].now, 2, true, cases[i].is_installed };

                if (process_began_with_installer(&c, 0, &program) != cases[i].expected)
                        fail_msg("case %zu", i);
        }
}

static void test_vendors_names(void **state) {
        assert_true(process_name_is_deephavens("tailer2") && process_name_is_deephavens("db_dis_2"));
        assert_false(process_name_is_deephavens("db_disk") || process_name_is_deephavens("sshd"));
}

static void test_inheritance(void **state) {
        const DeephavenFacts first = HOST("a", RUNS("x"), STOPPED("y"), BROKEN("z"));
        DeephavenFacts second = HOST("a", STOPPED("x"), STOPPED("y"), STOPPED("z")),
                       third = HOST("a", STOPPED("x"), STOPPED("y"));

        processes_inherit(&first, 1, &second);
        processes_inherit(&second, 1, &third);
        assert_true(third.processes[0].inherited && second.processes[2].inherited);
        assert_false(third.processes[1].inherited);
        assert_int_equal(process_put_back(third.processes, &third), PUT_BACK_NOTHING);
}

/* No answer is no statement, either way. */
static void test_silence(void **state) {
        const DeephavenFacts before = HOST("a", RUNS("x")), silent = { .silent = true, .error = "it is off" };
        const DeephavenFacts without_monit = { .host = "a", .version = "/1" };
        _cleanup_free_ char *after = account_of(&(Comparison){ &before, &silent, 1 }, DEEPHAVEN_UNKNOWN,
                                                "Deephaven may not be running"),
                            *always = account_of(&(Comparison){ &without_monit, &silent, 1 }, DEEPHAVEN_UNKNOWN, "");

        assert_non_null(strstr(after, "May be down: x on a (it is off)"));
        assert_string_equal(always, "Deephaven: not checked, because monit is not available\n");
}

static void test_unknown_leads_after_an_installer(void **state) {
        const DeephavenFacts facts[] = { HOST("a", RUNS("x")),
                                         { .host = "q", .silent = true, .outside = true, .error = "no login" } };
        _cleanup_free_ char *without = account_of(&(Comparison){ facts, facts, 2 }, DEEPHAVEN_AS_BEFORE, ""),
                            *with = account_of(&(Comparison){ facts, facts, 2, true }, DEEPHAVEN_AS_BEFORE,
                                               "Deephaven may not be running");

        assert_non_null(strstr(without, "Not checked: the processes on q (no login)"));
        assert_string_equal(with, "Deephaven: the installer may have stopped it on q, where its state is unknown (no "
                                  "login)\nNext steps:\n  1. Check whether the installer has stopped Deephaven, and "
                                  "start what is down. On q: /usr/illumon/latest/bin/dh_monit summary\n");
}

static void test_monit_is_down_after_the_installer(void **state) {
        const DeephavenFacts idle = HOST("a", STOPPED("x")), bare = { .host = "a" };
        const DeephavenFacts down = { .host = "a", .version = "/1", .monit_down = true, .error = "it is down" };
        const char *warning = "Deephaven may not be running";

        free(account_of(&(Comparison){ &idle, &down, 1, true }, DEEPHAVEN_AS_BEFORE, warning));
        free(account_of(&(Comparison){ &bare, &down, 1, true, true }, DEEPHAVEN_UNKNOWN, warning));
        free(account_of(&(Comparison){ &bare, &down, 1, true }, DEEPHAVEN_UNKNOWN, ""));
}

static void test_new_node_with_another_version(void **state) {
        const DeephavenFacts before[] = { HOST("a", RUNS("x")), { .host = "new" } };
        DeephavenFacts now[] = { before[0], { .host = "new", .version = "/1" } };
        _cleanup_free_ char *why = NULL;

        assert_true(versions_are_as_before(&(Comparison){ before, now, 2, true }, false, &why));
        now[1].version = "/2";
        assert_false(versions_are_as_before(&(Comparison){ before, now, 2, true }, false, &why));
}

static void test_stopped_without_baseline(void **state) {
        const DeephavenFacts before = { .host = "a", .version = "/1", .error = "monit does not answer" };
        const DeephavenFacts now = HOST("a", STOPPED("x"));

        free(account_of(&(Comparison){ &before, &now, 1, true }, DEEPHAVEN_UNKNOWN, "Deephaven: x not running"));
        free(account_of(&(Comparison){ &before, &now, 1, false }, DEEPHAVEN_UNKNOWN, ""));
}

static void test_monit_answers_again(void **state) {
        DeephavenFacts before[] = { HOST("a", STOPPED("x")),
                                    { .host = "b", .version = "/1", .monit_down = true, .error = "it is down" } };
        const DeephavenFacts now[] = { HOST("a", RUNS("x")), HOST("b", RUNS("x")) };
        _cleanup_free_ char *was_down = NULL, *was_unknown = NULL;

        was_down = account_of(&(Comparison){ before, now, 2, true, true }, DEEPHAVEN_AS_BEFORE, "");
        assert_non_null(strstr(was_down, "(2 processes)"));
        assert_null(strstr(was_down, "Not checked"));

        before[1].monit_down = false;
        was_unknown = account_of(&(Comparison){ before, now, 2, true, true }, DEEPHAVEN_AS_BEFORE, "");
        assert_non_null(strstr(was_unknown, "monit answers now, but did not before the job"));
}

static void test_note_of_release_1_4(void **state) {
        ProcessNote stopped = { .host = "a", .name = "x" }, unchecked = { .host = "q", .unknown = true };
        _cleanup_(job_view_done) JobView missing = {
                .notes.deephaven = &(DeephavenNote){ DEEPHAVEN_STOPPED, .missing = &stopped, .n_missing = 1 },
        };
        _cleanup_(job_view_done) JobView doubt = {
                .record.state = "rolled-back",
                .notes.deephaven = &(DeephavenNote){ DEEPHAVEN_AS_BEFORE, .unchecked = &unchecked, .n_unchecked = 1 },
                .notes.unfinished_installation = &(UnfinishedInstallation){ "it stopped", "finish" },
        };

        old_job_convert(&missing, &(TxnRecords){});
        old_job_convert(&doubt, &(TxnRecords){});
        free(account_of_view(&missing, "Deephaven: x not running"));
        free(account_of_view(&doubt, "Deephaven may not be running"));
}

static void test_etcd_leads(void **state) {
        ProcessNote member = { .host = "a", .name = "etcd", .status = "stopped", .command = START_ETCD_COMMAND };
        _cleanup_(job_view_done) JobView down = { .notes.etcd_trouble = &(EtcdTrouble){ ETCD_DOWN, &member, 1 } };
        _cleanup_(job_view_done)
                JobView degraded = { .notes.etcd_trouble = &(EtcdTrouble){ ETCD_DEGRADED, &member, 1 } };
        _cleanup_free_ char *text = account_of_view(&down, "Deephaven's etcd is down");

        assert_string_equal(
                text, "Not running: etcd on a (stopped)\nNext steps:\n  1. Start etcd. On a: " START_ETCD_COMMAND "\n");
        free(account_of_view(&degraded, "Deephaven's etcd has a member down"));
}

static void test_patience(void **state) {
        const struct {
                DeephavenProcess before;
                DeephavenFacts now;
                uint64_t without_installer, with_installer;
        } cases[] = {
                { RUNS("x"), HOST("a", RUNS("x")), 0, 0 },
                { RUNS("x"), HOST("a", STARTS("x")), PROCESSES_STALL, PROCESSES_STALL },
                { STOPPED("x"), HOST("a", STARTS("x")), PROCESSES_STALL, PROCESSES_STALL },
                { STARTS("x"), HOST("a", STARTS("x")), 0, PROCESSES_STALL },
                { RUNS("x"), HOST("a", BROKEN("x")), PROCESSES_TIMEOUT, PROCESSES_TIMEOUT },
                { BROKEN("x"), HOST("a", BROKEN("x")), 0, 0 },
                { RUNS("x"), HOST("a", ALERTS("x")), PROCESSES_TIMEOUT, PROCESSES_TIMEOUT },
                { RUNS("x"), HOST("a", { "x", "A word of a later release", .active = true, .pid = 7 }), 0, 0 },
                { PASSIVE("x"), HOST("a", { "x", "Does not exist" }), PROCESSES_GRACE, PROCESSES_GRACE },
                { RUNS("x"), HOST("a", STOPPED("x")), PROCESSES_GRACE, PROCESSES_GRACE },
                { STOPPED("x"), HOST("a", STOPPED("x")), 0, 0 },
                { RUNS("x"), { .error = "monit does not answer" }, MONIT_RETURN_TIMEOUT, MONIT_RETURN_TIMEOUT },
                { RUNS("x"), { .silent = true }, 0, 0 },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const DeephavenFacts before = HOST("a", cases[i].before);
                Comparison c = { &before, &cases[i].now, 1 };

                assert_int_equal(processes_patience(&c, 0, RANK_OTHERS), cases[i].without_installer);
                c.installer_ran = true;
                assert_int_equal(processes_patience(&c, 0, RANK_OTHERS), cases[i].with_installer);
                if (cases[i].now.answered)
                        assert_int_equal(processes_patience(&c, 0, RANK_CONFIGURATION), 0);
        }
}

static void test_progress(void **state) {
        const DeephavenFacts stages[] = {
                HOST("a", { "x", "Not monitored - start pending", .starting = true }),
                HOST("a", STARTS("x")),
                HOST("a", RUNS("x")),
        };

        for (size_t i = 1; i < ELEMENTSOF(stages); i++)
                assert_true(processes_progress(&(Comparison){ stages, stages + i, 1 }) >
                            processes_progress(&(Comparison){ stages, stages + i - 1, 1 }));
}

static void test_stopped_configuration_server(void **state) {
        const DeephavenFacts runs = HOST("a", RUNS("configuration_server"), STOPPED("x")),
                             stopped = HOST("a", STOPPED("configuration_server")),
                             starts = HOST("a", STARTS("configuration_server"), STOPPED("x"));

        assert_true(configuration_server_was_stopped(&(Comparison){ &runs, &stopped, 1 }));
        assert_false(configuration_server_was_stopped(&(Comparison){ &runs, &starts, 1 }));
        assert_false(configuration_server_was_stopped(&(Comparison){ &stopped, &stopped, 1 }));
}

static void test_two_looks(void **state) {
        const DeephavenFacts first = HOST("a", RUNS("steady"), RUNS("again"), RUNS("starts"), STARTS("late"));
        DeephavenFacts second = HOST("a", RUNS("steady"), RUNS_AS("again", 8), STARTS("starts"), RUNS("late"));

        processes_compare_looks(&first, &second);
        assert_true(second.processes[0].running && second.processes[3].running);
        assert_false(process_is_alive(second.processes + 1) || process_is_alive(second.processes + 2));
}

static void test_were_stopped(void **state) {
        const DeephavenFacts runs = HOST("a", RUNS("x")), again = HOST("a", RUNS_AS("x", 8)),
                             stopped = HOST("a", STOPPED("x")), no_id = HOST("a", RUNS_AS("x", 0));

        assert_false(processes_have_changed(&(Comparison){ &runs, &runs, 1 }));
        assert_true(processes_have_changed(&(Comparison){ &runs, &again, 1 }));
        assert_true(processes_have_changed(&(Comparison){ &runs, &stopped, 1 }));
        assert_true(processes_have_changed(&(Comparison){ &stopped, &runs, 1 }));
        assert_true(processes_have_changed(&(Comparison){ &no_id, &no_id, 1 }));
}

static void test_put_back(void **state) {
        static const struct {
                DeephavenProcess before, now;
                PutBack action;
        } cases[] = {
                { RUNS("x"), STOPPED("x"), PUT_BACK_START },
                { STARTS("x"), STOPPED("x"), PUT_BACK_START },
                { ALERTS("x"), STOPPED("x"), PUT_BACK_START },
                { BROKEN("x"), STOPPED("x"), PUT_BACK_MONITOR },
                { PASSIVE("x"), STOPPED("x"), PUT_BACK_START },
                { PASSIVE("x"), { "x", "Does not exist" }, PUT_BACK_START },
                { PASSIVE("x"), { "x", "Does not exist - start pending", .starting = true }, PUT_BACK_NOTHING },
                { PASSIVE("x"), PASSIVE("x"), PUT_BACK_NOTHING },
                { { "x", "Does not exist" }, { "x", "Does not exist" }, PUT_BACK_NOTHING },
                { { "x", "OK", .running = true, .other_type = true }, STOPPED("x"), PUT_BACK_MONITOR },
                { { "x", "Does not exist" }, STOPPED("x"), PUT_BACK_MONITOR },
                { { "etcd", "OK", .running = true, .active = true, .unreported = true },
                  STOPPED("etcd"),
                  PUT_BACK_MONITOR },
                { STOPPED("x"), STOPPED("x"), PUT_BACK_NOTHING },
                { RUNS("x"), BROKEN("x"), PUT_BACK_NOTHING },
                { RUNS("x"), STOPPED("y"), PUT_BACK_NOTHING },
                { RUNS("All"), STOPPED("All"), PUT_BACK_NOTHING },
                { RUNS("x all"), STOPPED("x all"), PUT_BACK_NOTHING },
                { RUNS("-c"), STOPPED("-c"), PUT_BACK_NOTHING },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                assert_int_equal(process_put_back(&cases[i].before, &(DeephavenFacts) HOST("a", cases[i].now)),
                                 cases[i].action);
}

static void test_obstacles(void **state) {
        const DeephavenFacts runs = HOST("a", RUNS("x"), STARTS("y")), down = { .version = "/1", .monit_down = true };
        DeephavenFacts without_version = runs;

        without_version.version = NULL;
        assert_null(processes_obstacle(&runs, &runs));
        assert_null(processes_obstacle(&runs, &down));
        assert_non_null(processes_obstacle(&down, &runs));
        assert_non_null(processes_obstacle(&without_version, &without_version));
        assert_non_null(processes_obstacle(&runs, &(DeephavenFacts){ .version = "/1", .error = "sudo refuses" }));
        assert_non_null(processes_obstacle(&(DeephavenFacts) HOST("a", RUNS("x"), STOPPED("y")), &down));
        assert_null(processes_obstacle(&(DeephavenFacts) HOST("a", RUNS("x"), PASSIVE("y")), &down));
        assert_non_null(processes_obstacle(&(DeephavenFacts) HOST("a", RUNS("x"), { "y", "Does not exist" }), &down));
}

static void test_versions(void **state) {
        const DeephavenFacts runs = HOST("a", RUNS("x")), idle = HOST("a", STOPPED("x"));
        DeephavenFacts further = runs;

        further.outside = true;

        const struct {
                DeephavenFacts before, now;
                bool same;
        } cases[] = {
                { runs, { .version = "/1" }, true },
                { runs, { .version = "/2" }, false },
                { idle, { .version = "/2" }, false },
                { further, { .version = "/2" }, false },
                { runs, {}, false },
                { runs, { .silent = true }, false },
                { idle, { .silent = true }, true },
                { further, { .silent = true }, true },
                { { .host = "a", .silent = true }, { .version = "/1" }, false },
                { {}, { .version = "/2" }, true },
                { {}, { .silent = true }, true },
                { { .silent = true, .outside = true }, { .silent = true }, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *why = NULL;

                assert_int_equal(
                        versions_are_as_before(&(Comparison){ &cases[i].before, &cases[i].now, 1 }, false, &why),
                        cases[i].same);
                assert_int_equal(why == NULL, cases[i].same);
        }
}

static void test_outdated(void **state) {
        const DeephavenFacts dated =
                HOST("a", RUNS("x"), { .name = "y", .running = true, .dated = true, .outdated = true });
        const DeephavenFacts undated = HOST("a", { .name = "x", .running = true });
        _cleanup_(pool_freep) Pool *pool = NULL;
        DeephavenNote note;

        processes_compare(&(Comparison){ &dated, &dated, 1 }, &pool, &note);
        assert_true(note.outdated_known);
        assert_int_equal(note.n_outdated, 1);
        assert_string_equal(note.outdated[0].name, "y");

        processes_compare(&(Comparison){ &undated, &undated, 1 }, &pool, &note);
        assert_false(note.outdated_known);
}

#define ANSWER                                                                                                         \
        "Welcome\n\nlatest=/usr/illumon/1\nMonit 5.34.3 uptime: 0m\n\nProcess 'x'\n  status  OK\n  pid  12\n\n"        \
        "Process 'y'\n  status  OK\n  pid  123\n\n"

static void test_answer_of_a_login(void **state) {
        _cleanup_(deephaven_facts_done) DeephavenFacts all = {}, hidden = {}, cut = {};

        assert_int_equal(login_read_answer(ANSWER "/proc/1\n/proc/123\n", &all), 0);
        assert_string_equal(all.version, "/usr/illumon/1");
        assert_false(all.processes[0].running);
        assert_true(all.processes[1].running);

        assert_int_equal(login_read_answer(ANSWER "/proc/999\n", &hidden), 0);
        assert_true(hidden.processes[0].running);

        assert_int_equal(login_read_answer(ANSWER, &cut), -EBADMSG);
}

static void test_shutdown_file(void **state) {
        static const char *const invalid[] = {
                "", "USEC=\n5", "USEC=-5", "USEC=5x", "WALL_MESSAGE=USEC=5", "USEC=18446744073709551615"
        };

        assert_int_equal(scheduled_shutdown_parse("USEC=1798876800000000\nMODE=reboot\n"), 1798876800000000);
        assert_int_equal(scheduled_shutdown_parse("Welcome\r\nUSEC=17\r\n"), 17);
        for (size_t i = 0; i < ELEMENTSOF(invalid); i++)
                assert_int_equal(scheduled_shutdown_parse(invalid[i]), 0);
}

/* The first host keeps version /1. `second` is the answer of another host, which ran a service with that version. */
static bool may_start(const ActFacts *facts, DeephavenFacts second) {
        DeephavenProcess process = { .name = "db_query_server", .running = true };
        const DeephavenFacts host = { .host = "h", .version = "/1", .processes = &process, .n_processes = 1 };
        const DeephavenFacts before[] = { host, host }, now[] = { host, second };
        _cleanup_free_ char *why = NULL;
        bool result = processes_may_start(facts, &(Comparison){ before, now, 2, true }, &why);

        assert_int_equal(result, !why);
        return result;
}

static void assert_start_needs(ActFacts *facts, Fact *fact) {
        const DeephavenFacts same = { .version = "/1" };

        *fact = FACT_UNKNOWN;
        assert_false(may_start(facts, same));
        *fact = FACT_NO;
        assert_false(may_start(facts, same));
        *fact = FACT_YES;
        assert_true(may_start(facts, same));
}

static void assert_start_depends_on(ActFacts *facts, bool *flag) {
        *flag = !*flag;
        assert_false(may_start(facts, (DeephavenFacts){ .version = "/1" }));
        *flag = !*flag;
}

static void assert_common_conditions(ActFacts *facts) {
        assert_start_needs(facts, &facts->quorum);
        assert_start_depends_on(facts, &facts->installer_ended);
        assert_start_depends_on(facts, &facts->exiting);
        assert_start_depends_on(facts, &facts->was_stuck);
        assert_start_depends_on(facts, &facts->undecided);
        assert_start_depends_on(facts, &facts->may_be_taken_over);

        facts->forbidden = "the installer was killed";
        assert_false(may_start(facts, (DeephavenFacts){ .version = "/1" }));
        facts->forbidden = NULL;

        assert_false(may_start(facts, (DeephavenFacts){ .version = "/2" }));
        assert_false(may_start(facts, (DeephavenFacts){ .version = NULL }));
}

static void test_start_after_reinstallation(void **state) {
        for (int rolled_back = 0; rolled_back <= 1; rolled_back++) {
                ActFacts facts = { .rolled_back = rolled_back,
                                   .installer_ended = true,
                                   .keeps_version = FACT_YES,
                                   .quorum = FACT_YES,
                                   .same_members = FACT_NO,
                                   .all_serve = FACT_NO };

                assert_common_conditions(&facts);
                assert_start_needs(&facts, &facts.keeps_version);
                assert_true(may_start(&facts, (DeephavenFacts){ .silent = true }));

                facts.is_recovery = true;
                assert_true(may_start(&facts, (DeephavenFacts){ .version = "/1" }));
        }
}

static void test_start_after_possible_upgrade(void **state) {
        ActFacts facts = { .rolled_back = true,
                           .installer_ended = true,
                           .quorum = FACT_YES,
                           .same_members = FACT_YES,
                           .all_serve = FACT_YES };

        assert_common_conditions(&facts);
        assert_start_needs(&facts, &facts.all_serve);
        assert_start_needs(&facts, &facts.same_members);
        assert_start_depends_on(&facts, &facts.rolled_back);
        assert_start_depends_on(&facts, &facts.is_recovery);
        assert_false(may_start(&facts, (DeephavenFacts){ .silent = true }));
}

static void test_outdated_node_keeps_only_itself_down(void **state) {
        const DeephavenFacts current = { .host = "a", .answered = true, .version = "/2" },
                             outdated = { .host = "b", .answered = true, .version = "/1" };
        const DeephavenFacts before[] = { current, outdated }, now[] = { current, current };
        _cleanup_free_ char *why = NULL;

        assert_true(versions_are_as_before(&(Comparison){ before, now, 2 }, /* reinstalls= */ true, &why));
        assert_false(versions_are_as_before(&(Comparison){ before, now, 2 }, /* reinstalls= */ false, &why));
        assert_null(processes_obstacle(&current, &current));
        assert_non_null(processes_obstacle(&outdated, &current));
}

static void test_outdated_first_member_blocks_nothing(void **state) {
        const DeephavenFacts current = { .host = "b", .answered = true, .version = "/2" },
                             outdated = { .host = "a", .answered = true, .version = "/1" };
        const DeephavenFacts before[] = { outdated, current }, now[] = { current, current };
        _cleanup_free_ char *why = NULL;

        assert_true(versions_are_as_before(&(Comparison){ before, now, 2, .own_host = 1 }, true, &why));
        assert_false(versions_are_as_before(&(Comparison){ before, now, 2, .own_host = 0 }, true, &why));
}

#define SERVERS(server, authentication)                                                                                \
        HOST("a", server("configuration_server"), authentication("authentication_server"))

static void test_extent_of_an_outage(void **state) {
        const DeephavenFacts up = SERVERS(RUNS, RUNS), silent = { .silent = true, .error = "it is off" };
        const DeephavenFacts b = HOST("b", RUNS("x"), RUNS("y")), c = HOST("c", RUNS("x"), RUNS("y"));
        const DeephavenFacts no_x = HOST("?", STOPPED("x"), RUNS("y")), none = HOST("?", STOPPED("x"), STOPPED("y"));
        const DeephavenFacts before[] = { up, b, c };
        const struct {
                DeephavenFacts now[3];
                const char *extent, *warning;
        } cases[] = {
                { { up, b, c }, NULL, NULL },
                { { SERVERS(STOPPED, STOPPED), none, none }, EXTENT_ALL, "Deephaven is down: 6 processes not running" },
                { { SERVERS(STOPPED, RUNS), b, silent },
                  EXTENT_ALL,
                  "Deephaven is down: configuration_server not running" },
                { { up, silent, c }, EXTENT_PART, "Deephaven is running, but its state on b is unknown" },
                { { up, silent, silent }, EXTENT_PART, "Deephaven is running, but its state on 2 hosts is unknown" },
                { { up, no_x, c }, EXTENT_PART, "Deephaven: x not running" },
                { { up, no_x, no_x }, EXTENT_PART, "Deephaven: 2 processes not running" },
                { { up, none, silent }, EXTENT_PART, "Deephaven: 2 processes not running" },
                { { up, none, no_x }, NULL, "Deephaven: 3 processes not running" },
                { { SERVERS(RUNS, STOPPED), b, c }, NULL, "Deephaven: authentication_server not running" },
                { { silent, b, c }, NULL, "Deephaven may not be running" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(job_view_done) JobView view = {};
                _cleanup_free_ char *warning = NULL;
                DeephavenNote note;

                processes_compare(&(Comparison){ before, cases[i].now, 3, true }, &view.pool, &note);
                view.notes.deephaven = &note;
                warning = job_describe_warning(&view);
                assert_string_equal(note.extent ?: "none", cases[i].extent ?: "none");
                assert_string_equal(warning ?: "none", cases[i].warning ?: "none");
        }
}

static void test_downtime_is_over_although_a_host_is_in_question(void **state) {
        const char *warning = "Deephaven is running, but its state on b is unknown";
        ProcessNote lost = { .host = "b", .name = "x", .condition = SERVICE_UNKNOWN, .unknown = true };
        DeephavenNote note = { DEEPHAVEN_UNKNOWN, .down = &lost, .n_down = 1, .extent = EXTENT_PART,
                               .downtime = { .from_usec = USEC_PER_SEC, .resumed_usec = 42 * USEC_PER_SEC } };
        _cleanup_(job_view_done) JobView view = { .notes.deephaven = &note };
        _cleanup_free_ char *text = account_of_view(&view, warning);

        assert_non_null(strstr(text, "Downtime: Deephaven was down for at most 42s, starting at "));
        assert_non_null(strstr(text, ", apart from the services listed above\n"));
}

static void test_downtime_does_not_grow_when_a_lost_host_returns(void **state) {
        DeephavenNote note = { DEEPHAVEN_AS_BEFORE, .running = 1,
                               .downtime = { .from_usec = USEC_PER_SEC,
                                             .until_usec = 3000 * USEC_PER_SEC,
                                             .resumed_usec = 42 * USEC_PER_SEC } };
        _cleanup_(job_view_done) JobView view = { .notes.deephaven = &note };
        _cleanup_free_ char *text = account_of_view(&view, "");

        assert_non_null(strstr(text, "Downtime: Deephaven was down for at most 42s, starting at "));
        assert_non_null(strstr(text, ", apart from services that returned later\n"));
}

static void test_outage_of_the_installer(void **state) {
        const InstallerOutage outages[] = { { "install", "ssh failed", .output = "lost connection" },
                                            { "install-again", "etcd was down", "the job was canceled" } };
        _cleanup_(job_view_done) JobView view = { .notes.installer_outages = outages, .notes.n_installer_outages = 2 };
        _cleanup_free_ char *text = account_of_view(&view, "");

        assert_string_equal(text, "Installer: the first run failed, and was repeated because ssh failed\n"
                                  "  | lost connection\n"
                                  "Installer: the last run failed, and etcd was down. It was not "
                                  "repeated, because the job was canceled\n");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_start_after_reinstallation),
                cmocka_unit_test(test_start_after_possible_upgrade),
                cmocka_unit_test(test_outdated_node_keeps_only_itself_down),
                cmocka_unit_test(test_outdated_first_member_blocks_nothing),
                cmocka_unit_test(test_extent_of_an_outage),
                cmocka_unit_test(test_downtime_is_over_although_a_host_is_in_question),
                cmocka_unit_test(test_downtime_does_not_grow_when_a_lost_host_returns),
                cmocka_unit_test(test_outage_of_the_installer),
                cmocka_unit_test(test_shutdown_file),
                cmocka_unit_test(test_as_before),
                cmocka_unit_test(test_configuration_server_comes_first),
                cmocka_unit_test(test_many_services_share_a_line),
                cmocka_unit_test(test_outage_from_before_the_job_leads),
                cmocka_unit_test(test_other_services_are_counted_apart),
                cmocka_unit_test(test_wanted_means_monitored),
                cmocka_unit_test(test_waiting_is_no_news_without_installer),
                cmocka_unit_test(test_restart_by_installer_needs_no_date),
                cmocka_unit_test(test_restart_of_a_service_without_process_id),
                cmocka_unit_test(test_vendors_names),
                cmocka_unit_test(test_inheritance),
                cmocka_unit_test(test_silence),
                cmocka_unit_test(test_unknown_leads_after_an_installer),
                cmocka_unit_test(test_monit_is_down_after_the_installer),
                cmocka_unit_test(test_new_node_with_another_version),
                cmocka_unit_test(test_stopped_without_baseline),
                cmocka_unit_test(test_monit_answers_again),
                cmocka_unit_test(test_note_of_release_1_4),
                cmocka_unit_test(test_etcd_leads),
                cmocka_unit_test(test_patience),
                cmocka_unit_test(test_progress),
                cmocka_unit_test(test_stopped_configuration_server),
                cmocka_unit_test(test_two_looks),
                cmocka_unit_test(test_were_stopped),
                cmocka_unit_test(test_put_back),
                cmocka_unit_test(test_obstacles),
                cmocka_unit_test(test_versions),
                cmocka_unit_test(test_outdated),
                cmocka_unit_test(test_answer_of_a_login),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
