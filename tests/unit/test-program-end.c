/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What the output and the exit status of the installer say about its failure. */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"
#include "site/program-end.h"

static bool reports_outage(const char *line) {
        _cleanup_(program_end_done) ProgramEnd end = {};

        program_end_add_line(&end, line);
        for (unsigned i = 0; i < 100; i++)
                program_end_add_line(&end, "Cleaning up");
        return end.ssh_outage;
}

static void test_outage_is_found_anywhere_in_the_output(void **state) {
        static const char *const lines[] = {
                "ssh: connect to host dh4 port 22: No route to host",
                "02:13:07 [dh_node_4] ssh: connect to host 10.0.0.4 port 22: Connection timed out",
                "ssh: Could not resolve hostname dh4: Temporary failure in name resolution",
                "kex_exchange_identification: read: Connection reset by peer",
                "ssh_exchange_identification: Connection closed by remote host",
                "Connection timed out during banner exchange",
                "Connection closed by 10.0.0.4 port 22",
                "Connection reset by 10.0.0.4 port 2222",
                "Connection to dh4 closed by remote host.",
                "Read from remote host dh4: Connection reset by peer",
                "Timeout, server dh4 not responding.",
                "client_loop: send disconnect: Broken pipe",
                "packet_write_wait: Connection to 10.0.0.4 port 22: Broken pipe",
                "/usr/bin/scp: Connection closed",
                "lost connection",
        };

        for (size_t i = 0; i < ELEMENTSOF(lines); i++)
                if (!reports_outage(lines[i]))
                        fail_msg("not recognized: %s", lines[i]);
}

static void test_other_lines_are_no_outage(void **state) {
        static const char *const lines[] = {
                "Connection to dh4 closed.",
                "Shared connection to dh4 closed.",
                "dh_service@dh4: Permission denied (publickey).",
                "Host key verification failed.",
                "java.net.SocketException: Connection reset by peer",
                "curl: (7) Failed to connect to dh1 port 8123: Connection refused",
                "The controller has lost connection to a worker",
                "FAILED: etcd_configure.sh.setup_check",
                "",
        };

        for (size_t i = 0; i < ELEMENTSOF(lines); i++)
                if (reports_outage(lines[i]))
                        fail_msg("taken for an outage: %s", lines[i]);
}

static void test_only_an_own_exit_counts_as_giving_up(void **state) {
        _cleanup_(program_end_done) ProgramEnd at_prompt = { .status = 255 };

        assert_true(program_has_given_up(&(ProgramEnd){ .status = 1 }));
        assert_true(program_has_given_up(&(ProgramEnd){ .status = 255 }));
        assert_false(program_has_given_up(&(ProgramEnd){ .status = 0 }));
        assert_false(program_has_given_up(&(ProgramEnd){ .status = -1 }));
        assert_false(program_has_given_up(&(ProgramEnd){ .status = 137 }));

        program_end_add_line(&at_prompt, DIALOG_UNANSWERED "Try again?");
        for (unsigned i = 0; i < 100; i++)
                program_end_add_line(&at_prompt, "Cleaning up");
        assert_false(program_has_given_up(&at_prompt));
}

static void test_crash_is_not_taken_for_a_kill(void **state) {
        static const int killed[] = { -1, 129, 130, 137, 143 }, others[] = { 0, 1, 2, 9, 128, 134, 139, 141, 255 };

        for (size_t i = 0; i < ELEMENTSOF(killed); i++) {
                assert_true(program_was_killed(&(ProgramEnd){ .status = killed[i] }));
                assert_false(program_was_killed(&(ProgramEnd){ .status = killed[i], .crashed = true }));
        }
        for (size_t i = 0; i < ELEMENTSOF(others); i++)
                assert_false(program_was_killed(&(ProgramEnd){ .status = others[i] }));
        assert_false(program_was_killed(&(ProgramEnd){ .status = -1, .not_started = true }));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_outage_is_found_anywhere_in_the_output),
                cmocka_unit_test(test_other_lines_are_no_outage),
                cmocka_unit_test(test_only_an_own_exit_counts_as_giving_up),
                cmocka_unit_test(test_crash_is_not_taken_for_a_kill),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
