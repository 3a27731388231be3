/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/monit-output.h"

static void expect_process(const DeephavenFacts *facts, const char *name, bool running, bool stopped, unsigned pid) {
        const DeephavenProcess *process = deephaven_find_process(facts, name);

        assert_non_null(process);
        assert_int_equal(process->running, running);
        assert_int_equal(process->stopped, stopped);
        assert_int_equal(process->pid, pid);
}

static void test_status(void **state) {
        static const char text[] = "Monit 5.34.3 uptime: 0m\n\n"
                                   "\033[1;36mProcess 'configuration_server'\033[0m\r\n"
                                   "  status                       \033[0;92mOK\033[0m\r\n"
                                   "  monitoring status            Monitored\r\n"
                                   "  monitoring mode              active\r\n"
                                   "  pid                          210\r\n"
                                   "  parent pid                   1\r\n\r\n"
                                   "System 'dh1'\n"
                                   "  status                       Resource limit matched\n"
                                   "  pid                          7\n\n"
                                   "Process 'authentication_server'\n"
                                   "  status                       Execution failed | Does not exist\n\n"
                                   "Process 'etcd'\n"
                                   "  status                       OK\n\n"
                                   "Remote Host 'the  firm's proxy'\n"
                                   "  status                       OK\n"
                                   "  monitoring mode              passive\n\n"
                                   "Process 'web_api_service'\n"
                                   "  status                       Not monitored\n"
                                   "  monitoring status            Not monitored";
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

        assert_int_equal(monit_output_parse(text, &facts), 0);
        assert_true(facts.answered);
        assert_int_equal(facts.n_processes, 6);
        expect_process(&facts, "configuration_server", true, false, 210);
        expect_process(&facts, "authentication_server", false, false, 0);
        expect_process(&facts, "web_api_service", false, true, 0);
        expect_process(&facts, "dh1", true, false, 0);
        expect_process(&facts, "the  firm's proxy", true, false, 0);
        assert_string_equal(facts.processes[2].status, "Execution failed | Does not exist");

        FOREACH_ITEM (process, &facts, processes) {
                assert_int_equal(process->unreported, streq(process->name, "dh1") || streq(process->name, "etcd"));
                assert_int_equal(process->active, streq(process->name, "configuration_server"));
        }
        assert_true(facts.processes[4].other_type);
}

static void test_summaries(void **state) {
        static const char *const texts[] = {
                "Monit 5.34.3 uptime: 0m\n"
                " Service Name                     Status                      Type          \n"
                " dh1                              OK                          System        \n"
                " a                                OK                          Process       \n"
                " b c                              Not monitored               Process       \n",
                "┌───┬───────────────┬─────────┐\n"
                "│ a │ OK            │ Process │\n"
                "│ b c │ Not monitored │ Process │\n"
                "│ dh1 │ OK │ System │\n"
                "└───┴───────────────┴─────────┘\n",
                "The Monit daemon 5.14 uptime: 3d 1h 2m\n\n"
                "Process 'a'                         Running\n"
                "Process 'b c'                       Not monitored\n"
                "System 'dh1'                        Running\n",
        };

        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(texts[i], &facts), 0);
                assert_true(facts.answered);
                assert_int_equal(facts.n_processes, 3);
                expect_process(&facts, "a", true, false, 0);
                expect_process(&facts, "b c", false, true, 0);
        }
}

static void test_words_of_a_status(void **state) {
        static const struct {
                const char *status;
                bool running, stopped, starting;
        } cases[] = {
                { "OK - restart pending", true, false, true },
                { "Resource limit matched", true, false },
                { "OK - stop pending", false, true },
                { "OK - unmonitor pending", false, true },
                { "Not monitored - start pending", false, false, true },
                { "Not monitored - start p...", false, false, true },
                { "Not monitored - monitor pending", false, false, true },
                { "Waiting", false, false, true },
                { "Initializing", false, false, true },
                { "Does not exist", false, false },
                { "PID changed | Connection failed", false, false },
                { "A word of a later release", false, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *text = format("Process 'a'\n  status  %s\n", cases[i].status);
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(text, &facts), 0);
                expect_process(&facts, "a", cases[i].running, cases[i].stopped, 0);
                assert_int_equal(facts.processes[0].starting, cases[i].starting);
        }
}

/* The forms of monit 5.25 to 6.1. Only 6.1 names the resource, and 6.0 no longer shows a dead process as OK. */
static void test_status_and_pid(void **state) {
        static const struct {
                const char *status, *pid;
                bool running, alive;
        } cases[] = {
                { "OK", "210", true, true },
                { "OK", "-", false, false },
                { "Resource limit matched", "-", false, false },
                { "OK - restart pending", "-", false, true },
                { "Resource limit matched | PID changed", "210", true, true },
                { "Resource limit matched | Timeout", "210", false, true },
                { "Memory usage matched limit", "210", true, true },
                { "PID changed | CPU usage matched limit | Total filedescriptors usage matched limit", "210", true,
                  true },
                { "Threads count matched limit - restart pending", "210", true, true },
                { "Connection failed | Memory usage matched limit", "210", false, true },
                { "A word of a later release", "210", false, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *text = format("Process 'a'\n  %-28s %s\n  %-28s \033[0;90m%s\033[0m\n", "status",
                                                   cases[i].status, "pid", cases[i].pid);
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(text, &facts), 0);
                assert_int_equal(facts.processes[0].running, cases[i].running);
                assert_int_equal(process_is_alive(facts.processes), cases[i].alive);
        }
}

static void test_output_of_a_program(void **state) {
        static const char text[] = "Program 'good'\n"
                                   "  status                       OK\n"
                                   "  monitoring mode              passive\n"
                                   "  last output                  status  failed\n"
                                   "                               status    connected\n"
                                   "                               monitoring mode  active\n"
                                   "                               Process 'other'\n\n"
                                   "Program 'bad'\n"
                                   "  status                       Status failed\n"
                                   "  last output                  report\n"
                                   "                               status    running late\n";
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

        assert_int_equal(monit_output_parse(text, &facts), 0);
        assert_int_equal(facts.n_processes, 2);
        expect_process(&facts, "good", true, false, 0);
        expect_process(&facts, "bad", false, false, 0);
        assert_false(facts.processes[0].active);
}

static void test_waiting(void **state) {
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

        assert_int_equal(monit_output_parse(" a  Waiting  Program\n b  Waiting  Filesystem\n", &facts), 0);
        assert_true(facts.processes[0].unchecked && !facts.processes[0].running);
        assert_true(!facts.processes[1].unchecked && facts.processes[1].running);
}

static void test_no_answer(void **state) {
        static const struct {
                const char *text, *error;
        } cases[] = {
                { "", "monit does not answer" },
                { "Monit: the monit daemon is not running\n", "monit does not answer" },
                { "The control file '/etc/monit/monitrc' must be owned by you.\n", "monit does not answer" },
                { "Process '\n Process\n", "monit does not answer" },
                { "sudo: unable to resolve host\nMonit: not running\n", "monit does not answer" },
                { "x is not in the sudoers file.\nThis incident has been reported.\n",
                  "sudo refuses to run monit: \"x is not in the sudoers file.\"" },
                { "sudo: a password is required\n\n", "sudo refuses to run monit: \"sudo: a password is required\"" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(cases[i].text, &facts), 0);
                assert_false(facts.answered);
                assert_string_equal(facts.error, cases[i].error);
                assert_int_equal(facts.monit_down, streq(cases[i].error, "monit does not answer"));
                assert_int_equal(facts.n_processes, 0);
        }
}

/* A part of the list would hide the services that are down. */
static void test_too_many_services(void **state) {
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};
        char text[(PROCESSES_MAX + 1) * 16], *end = text;

        for (unsigned i = 0; i <= PROCESSES_MAX; i++)
                end += snprintf(end, 16, "File '%u'\n", i);

        assert_int_equal(monit_output_parse(text, &facts), -E2BIG);
        assert_false(facts.answered || facts.monit_down);
}

static void test_commands(void **state) {
        static const char *const cases[][2] = {
                { "db_dis", "start db_dis" },
                { "a; reboot", "start 'a; reboot'" },
                { "all", "summary" },
                { "--help", "summary" },
                { "a down", "summary" },
                { "feed (EU).1", "start '^feed \\(EU\\)\\.1$' || " DH_MONIT " start 'feed (EU).1'" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *command = monit_command(/* admin= */ NULL, "start", cases[i][0]);

                assert_string_equal(strchr(command, ' ') + 1, cases[i][1]);
        }
}

static void test_commands_for_several_services(void **state) {
        _cleanup_free_ char *plain =
                monit_command_for_each(NULL, "start", (char *[]){ (char *) "a", (char *) "b c", NULL });
        _cleanup_free_ char *mixed =
                monit_command_for_each(NULL, "start", (char *[]){ (char *) "a", (char *) "b|c", NULL });

        assert_string_equal(plain, "for name in a 'b c'; do " DH_MONIT " start \"$name\"; done");
        assert_string_equal(mixed, DH_MONIT " start a; " DH_MONIT " start '^b\\|c$' || " DH_MONIT " start 'b|c'");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_status),
                cmocka_unit_test(test_summaries),
                cmocka_unit_test(test_words_of_a_status),
                cmocka_unit_test(test_status_and_pid),
                cmocka_unit_test(test_output_of_a_program),
                cmocka_unit_test(test_waiting),
                cmocka_unit_test(test_no_answer),
                cmocka_unit_test(test_too_many_services),
                cmocka_unit_test(test_commands),
                cmocka_unit_test(test_commands_for_several_services),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
