/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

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
                                   "  pid                          210\r\n"
                                   "  parent pid                   1\r\n\r\n"
                                   "System 'dh1'\n"
                                   "  status                       Resource limit matched\n"
                                   "  pid                          7\n\n"
                                   "Process 'authentication_server'\n"
                                   "  status                       Execution failed | Does not exist\n\n"
                                   "Process 'etcd'\n"
                                   "  status                       OK\n\n"
                                   "Process 'web_api_service'\n"
                                   "  status                       Not monitored\n"
                                   "  monitoring status            Not monitored";
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

        assert_int_equal(monit_output_parse(text, &facts), 0);
        assert_true(facts.answered);
        assert_int_equal(facts.n_processes, 3);
        expect_process(&facts, "configuration_server", true, false, 210);
        expect_process(&facts, "authentication_server", false, false, 0);
        expect_process(&facts, "web_api_service", false, true, 0);
        assert_string_equal(facts.processes[1].status, "Execution failed | Does not exist");
}

static void test_summaries(void **state) {
        static const char *const texts[] = {
                "Monit 5.34.3 uptime: 0m\n"
                " Service Name                     Status                      Type          \n"
                " dh1                              OK                          System        \n"
                " a                                OK                          Process       \n"
                " b                                Not monitored               Process       \n",
                "┌───┬───────────────┬─────────┐\n"
                "│ a │ OK            │ Process │\n"
                "│ b │ Not monitored │ Process │\n"
                "└───┴───────────────┴─────────┘\n",
                "The Monit daemon 5.14 uptime: 3d 1h 2m\n\n"
                "Process 'a'                         Running\n"
                "Process 'b'                         Not monitored\n"
                "System 'dh1'                        Running\n",
        };

        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(texts[i], &facts), 0);
                assert_true(facts.answered);
                assert_int_equal(facts.n_processes, 2);
                expect_process(&facts, "a", true, false, 0);
                expect_process(&facts, "b", false, true, 0);
        }
}

static void test_words_of_a_status(void **state) {
        static const struct {
                const char *status;
                bool running, stopped;
        } cases[] = {
                { "OK - restart pending", true, false },
                { "Resource limit matched", true, false },
                { "OK - stop pending", false, false },
                { "Not monitored - start pending", false, false },
                { "Not monitored - start p...", false, false },
                { "Initializing", false, false },
                { "PID changed | Connection failed", false, false },
                { "A word of a later release", false, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *text = format("Process 'a'\n  status  %s\n", cases[i].status);
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(text, &facts), 0);
                expect_process(&facts, "a", cases[i].running, cases[i].stopped, 0);
        }
}

static void test_no_processes(void **state) {
        static const struct {
                const char *text;
                bool answered;
        } cases[] = {
                { "", false },
                { "Monit: the monit daemon is not running\n", false },
                { "The control file '/etc/monit/monitrc' must be owned by you.\n", false },
                { "Process '\n Process\n", false },
                { "Monit 5.34.3 uptime: 0m\n\nSystem 'dh1'\n  status OK\n", true },
                { "Process 'all'\nProcess '--help'\nProcess 'a; reboot'\n", true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};

                assert_int_equal(monit_output_parse(cases[i].text, &facts), 0);
                assert_int_equal(facts.answered, cases[i].answered);
                assert_int_equal(facts.n_processes, 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_status),
                cmocka_unit_test(test_summaries),
                cmocka_unit_test(test_words_of_a_status),
                cmocka_unit_test(test_no_processes),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
