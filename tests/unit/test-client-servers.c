/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The judgement of the connection test on servers that are only etcd clients, and the lines of the summary. */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/port-test.h"
#include "dhetcdd/account-clients.h"
#include "hooks/server-endpoints.h"
#include "guidance/next-steps-text.h"

#define OPEN "0"
#define TIMED_OUT "124"
#define FAILED(error) "1 bash: connect: " error " bash: line 1: /dev/tcp/10.0.0.2/2379: " error
#define REFUSED FAILED("Connection refused")
#define NO_ROUTE FAILED("No route to host")
#define NO_TIMEOUT "127 sh: 1: timeout: not found"
#define NO_DEV_TCP "1 bash: line 1: /dev/tcp/10.0.0.2/2379: No such file or directory"

#define NO_RESULT "the connection test, which needs bash and timeout, gave no usable result"
#define NO_MEMBER "not even an existing member is reachable from there"

#define SECOND "10.0.0.2:2379"
#define THIRD "[fd00::3]:12379"

/* The first target is an existing member. The other two are new, and run etcd only after the addition. */
static void assert_judgement(bool added, const char *output, const char *unreachable, const char *not_checked) {
        const PortTarget targets[] = {
                { "10.0.0.1", 2379, true },
                { "10.0.0.2", 2379, added },
                { "fd00::3", 12379, added },
        };
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ char *list = NULL;
        ClientServer server = {};

        port_test_judge(targets, ELEMENTSOF(targets), output, &pool, &server);
        list = strv_join(server.unreachable, " ");
        assert_string_equal(list, unreachable);
        assert_string_equal(server.not_checked ?: "", not_checked);
}

static void test_judgement(void **state) {
        static const struct {
                bool added;
                const char *results[3], *unreachable, *not_checked;
        } cases[] = {
                /* Before the addition, a refusal is normal. */
                { false, { OPEN, REFUSED, REFUSED }, "", "" },
                { false, { OPEN, OPEN, REFUSED }, "", "" },
                { false, { OPEN, TIMED_OUT, REFUSED }, SECOND, "" },
                { false, { OPEN, NO_ROUTE, FAILED("Permission denied") }, SECOND " " THIRD, "" },
                { false, { OPEN, REFUSED, FAILED("Network is unreachable") }, THIRD, "" },

                /* Afterwards, every failure to connect counts. */
                { true, { OPEN, OPEN, OPEN }, "", "" },
                { true, { OPEN, REFUSED, TIMED_OUT }, SECOND " " THIRD, "" },
                { true, { TIMED_OUT, OPEN, OPEN }, "10.0.0.1:2379", "" },

                /* A server that reaches no member is no reason for an alarm. */
                { false, { TIMED_OUT, TIMED_OUT, TIMED_OUT }, "", NO_MEMBER },
                { false, { REFUSED, OPEN, NO_ROUTE }, "", NO_MEMBER },
                { true, { NO_ROUTE, NO_ROUTE, REFUSED }, "", NO_MEMBER },

                /* A test that did not work neither passes nor fails. */
                { true, { NO_TIMEOUT, NO_TIMEOUT, NO_TIMEOUT }, "", NO_RESULT },
                { true, { NO_DEV_TCP, NO_DEV_TCP, NO_DEV_TCP }, "", NO_RESULT },
                { true, { OPEN, OPEN, "137" }, "", NO_RESULT },
                { true, { OPEN, TIMED_OUT, "137" }, SECOND, "" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const char *const *results = cases[i].results;
                _cleanup_free_ char *output = format("Welcome\nport-test 2 %s\nport-test 0 %s\nport-test 1 %s\n",
                                                     results[2], results[0], results[1]);

                assert_judgement(cases[i].added, output, cases[i].unreachable, cases[i].not_checked);
        }
}

static void test_damaged_output(void **state) {
        assert_judgement(true, "", "", NO_RESULT);
        assert_judgement(true, "This account is currently not available.\n", "", NO_RESULT);
        assert_judgement(true, "\nport-test 0 0\nport-test 1 0\nport-test 2 ", "", NO_RESULT);
        assert_judgement(true, "\nport-test 0 0\nport-test 1 0\nport-test 2 \n0\n", "", NO_RESULT);
        assert_judgement(true, "\nport-test 0 0\nport-test 1 0\nport-test 20 0\n", "", NO_RESULT);
        assert_judgement(true, "\nport-test 0 0\nport-test 1 0\nport-test 2 1\nconnect: No route to host\n", "",
                         NO_RESULT);
}

/* csh and fish interpret these characters inside single quotes, and systemd expands "${" and "$$". */
static void test_command_suits_every_shell(void **state) {
        const PortTarget targets[] = { { "10.0.0.1", 2379, true }, { "fd00::3", 12379, false } };
        _cleanup_free_ char *command = port_test_command(targets, ELEMENTSOF(targets));

        assert_non_null(strstr(command, "t 0 10.0.0.1 2379 & t 1 fd00::3 12379 & wait'"));
        assert_null(strpbrk(command, "!\\\n"));
        assert_ptr_equal(strchr(command + strlen("sh -c '"), '\''), command + strlen(command) - 1);
        assert_null(strstr(command, "${"));
        assert_null(strstr(command, "$$"));
}

static void test_summary(void **state) {
        char *const both[] = { (char *) SECOND, (char *) THIRD, NULL };
        const ClientServer servers[] = {
                { "10.0.0.4", .unreachable = both },         { "10.0.0.5" },
                { "10.0.0.6", .not_checked = "ssh failed" }, { "10.0.0.7", .unreachable = both + 1 },
                { "10.0.0.8", .unreachable = both },         { "merge-9", .not_checked = "ssh failed" },
        };
        _cleanup_(job_view_done) JobView view = {
                .record.state = "rolled-back",
                .notes.client_servers = servers,
                .notes.n_client_servers = ELEMENTSOF(servers),
        };
        _cleanup_free_ char *text = NULL;

        account_add_client_servers(&view);
        assert_int_equal(view.n_account, 0);

        view.record.state = "succeeded";
        account_add_client_servers(&view);
        text = job_view_account_text(&view);
        assert_string_equal(text, "Warning: 10.0.0.4 and 10.0.0.8 cannot connect to etcd at " SECOND " and " THIRD
                                  ", and may lose etcd if another member fails\n"
                                  "Warning: 10.0.0.7 cannot connect to etcd at " THIRD
                                  ", and may lose etcd if another member fails\n"
                                  "Not checked: whether 10.0.0.6 and merge-9 can reach every etcd node (ssh failed)\n");
}

#define DIRECTORY(name, endpoints) "\nclient-directory=" name "/ " endpoints
#define COMPLETE DIRECTORY("acl-ro", "https://10.0.0.1:2379 https://10.0.0.2:2379")
#define END "\r\nclient-end\r\n"

static void test_endpoints(void **state) {
        const PortTarget members[] = { { "10.0.0.1", 2379, true }, { "10.0.0.2", 2379, true } };
        CnfNode second = { .spellings = (char *[]){ "dh2", NULL }, .addresses = (char *[]){ "10.0.0.2", NULL } };
        static const struct {
                const char *output;
                bool checked;
                const char *outdated_directory;
        } cases[] = {
                { COMPLETE END, true },
                { DIRECTORY("schema", "10.0.0.1:2379,https://DH2:2379/") END, true },
                { COMPLETE DIRECTORY("unused", "https://10.9.9.9:2379") END, true },
                { COMPLETE DIRECTORY("schema", "https://10.0.0.1:2379") END, true, "schema" },
                { DIRECTORY("schema", "https://10.0.0.1:2379 https://10.0.0.22:2379") END, true, "schema" },
                { DIRECTORY("$(reboot)", "https://10.0.0.1:2379") END, true, "?" },
                { COMPLETE DIRECTORY("schema", "https://10.0.0.1:2379 https://alias:2379") END, false },
                { DIRECTORY("balanced", "https://10.9.9.9:2379") END, false },
                { COMPLETE "\nclient-unreadable" END, false },
                { COMPLETE DIRECTORY("cut-off", "https://10.0.0.1:2379"), false },
                { "\nsudo: a password is required\n", false },
                { END, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *unlisted = NULL, *directories = NULL;
                _cleanup_(pool_freep) Pool *pool = NULL;
                ClientServer server = {};

                assert_int_equal(
                        server_endpoints_judge(members, 2, &(CnfNodes){ &second, 1 }, cases[i].output, &pool, &server),
                        0);
                unlisted = strv_join(server.unlisted, " ");
                directories = strv_join(server.directories, " ");
                assert_int_equal(!server.not_checked, cases[i].checked);
                assert_string_equal(unlisted, cases[i].outdated_directory ? "10.0.0.2" : "");
                assert_string_equal(directories, cases[i].outdated_directory ?: "");
        }
}

static void test_tolerance_is_qualified(void **state) {
#define CLUSTER "Cluster: 3 voting members; tolerates 1 failure"
        const struct {
                ToleranceNote tolerance;
                ClientServer server;
                const char *text;
        } cases[] = {
                { { 3, 1 }, { "q" }, CLUSTER "\n" },
                { { 3, 1 },
                  { "q", .unlisted = (char *[]){ "b", "c", NULL } },
                  CLUSTER ", but not every Deephaven server can use all members\n"
                          "Warning: q cannot fail over to b and c, because the client files there are out of date\n" },
                { { 3, 1, .problems = (char *[]){ "b: the login fails", NULL } },
                  { "q" },
                  CLUSTER ", but a check has failed since the installer ran\nWarning: b: the login fails\n" },
                { { 3, 1, .not_checked = "b does not answer" },
                  { "q" },
                  CLUSTER ", as measured before the installer ran\n"
                          "Not checked: the members and their clients after the installer (b does not answer)\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(job_view_done) JobView view = {
                        .record.state = "succeeded",
                        .notes.tolerance = &cases[i].tolerance,
                        .notes.client_servers = &cases[i].server,
                        .notes.n_client_servers = 1,
                };
                _cleanup_free_ char *text = NULL;

                account_add_tolerance(&view);
                account_add_client_servers(&view);
                text = job_view_account_text(&view);
                assert_string_equal(text, cases[i].text);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_judgement),
                cmocka_unit_test(test_damaged_output),
                cmocka_unit_test(test_command_suits_every_shell),
                cmocka_unit_test(test_summary),
                cmocka_unit_test(test_endpoints),
                cmocka_unit_test(test_tolerance_is_qualified),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
