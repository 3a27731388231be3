/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <unistd.h>

#include "test-util.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "remote/host-client.h"
#include "remote/host-connection.h"
#include "remote/ssh-failure.h"

/* We are slow to begin, as on a busy host: an ssh that was started before has ended by then. */
int __real_sd_bus_start(sd_bus *bus);
int __wrap_sd_bus_start(sd_bus *bus);
int __wrap_sd_bus_start(sd_bus *bus) {
        usleep(100 * USEC_PER_MSEC);
        return __real_sd_bus_start(bus);
}

#define CLOSED "Connection closed by 10.0.0.2 port 22"
#define DENIED "root@10.0.0.2: Permission denied (publickey)."
#define NO_ROUTE "ssh: connect to host 10.0.0.2 port 22: No route to host"
#define BAD_KEY "Host key verification failed."

static void test_report(void **state) {
        static const struct {
                const char *output, *line;
                SshFailure failure;
        } table[] = {
                { "", "" },
                { "\r\n \t\n\x01", "" },
                { "denied\n\x1b\x7f\n", "denied" },
                { "a\tb\x07", "a b" },
                { "Warning\r\n" BAD_KEY "\r\n", BAD_KEY, SSH_FAILURE_HOST_KEY_UNKNOWN },
                { "@ HOST IDENTIFICATION HAS CHANGED! @\r\n" BAD_KEY "\r\n", BAD_KEY, SSH_FAILURE_HOST_KEY_CHANGED },
                { "Banner\n" DENIED "\r\n", DENIED, SSH_FAILURE_LOGIN_DENIED },
                { NO_ROUTE "\r\n", NO_ROUTE, SSH_FAILURE_NO_CONNECTION },
                { NO_ROUTE "\r\nkex_exchange_identification: closed\r\n" CLOSED, NO_ROUTE, SSH_FAILURE_NO_CONNECTION },
                { "sh: systemd-stdio-bridge: not found\n", "sh: systemd-stdio-bridge: not found",
                  SSH_FAILURE_NO_BRIDGE },
                { "Banner\nYour account has expired\n\n" CLOSED, "Your account has expired", SSH_FAILURE_EXPLAINED },

                /* A banner is never the reason, whatever it contains. */
                { CLOSED "\r\n", CLOSED, SSH_FAILURE_CLOSED },
                { "All activity is recorded.\n" CLOSED "\r\n", CLOSED, SSH_FAILURE_CLOSED },
                { "Permission denied to all who connect to host dh2\r\n" CLOSED "\r\n", CLOSED, SSH_FAILURE_CLOSED },
                { "/bin/bash: Permission denied\n", "/bin/bash: Permission denied" },
                { "systemd-stdio-bridge: bad library\n", "systemd-stdio-bridge: bad library" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                const SshReport report = ssh_report_from_output(table[i].output);

                assert_string_equal(report.line, table[i].line);
                assert_int_equal(report.failure, table[i].failure);
        }
}

static void test_messages(void **state) {
        static const struct {
                const char *script, *cause;
                int error;
                bool connect_failed;
        } table[] = {
                { "echo '" NO_ROUTE "' >&2", "10.0.0.2: ssh: No route to host", -EHOSTUNREACH, true },
                { "echo Banner >&2; echo '" CLOSED "' >&2", "10.0.0.2: ssh: " CLOSED, -EHOSTUNREACH },
                { "echo '/bin/bash: Permission denied' >&2",
                  "10.0.0.2: ssh exited, and its last output was \"/bin/bash: Permission denied\"", -EACCES },
                { "echo Welcome; echo 'sh: systemd-stdio-bridge: not found' >&2",
                  "10.0.0.2: ssh: sh: systemd-stdio-bridge: not found", -EACCES },
                { "printf 'Accept the policy? ' >&2; exec sleep 60",
                  "10.0.0.2: no connection for Describe within 3 s; the login prints \"Accept the policy?\"",
                  -ETIMEDOUT },
        };
        char dir[] = "/tmp/test-host-connection-XXXXXX";
        _cleanup_free_ char *ssh = format("%s/ssh", mkdtemp(dir));

        assert_int_equal(setenv("SYSTEMD_SSH", ssh, 1), 0);
        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *script = format("#!/bin/sh\nhead -c1 >/dev/null\n%s\n", table[i].script);
                _cleanup_(host_client_freep) HostClient *h = NULL;
                _cleanup_(host_facts_done) HostFacts facts = {};
                _cleanup_free_ Error *why = NULL;

                assert_int_equal(write_file_durable(ssh, script, strlen(script), 0700, (uid_t) -1, (gid_t) -1), 0);
                h = host_client_new("10.0.0.2", false, &(SshOptions){ .user = "root" }, -1);
                assert_int_equal(host_describe(h, 3 * USEC_PER_SEC, &facts, &why), table[i].error);
                assert_string_equal(error_first_cause(why, 0), table[i].cause);
                assert_int_equal(host_client_connect_failed(h), table[i].connect_failed);
        }
        assert_int_equal(remove_tree(dir), 0);
}

/* An ssh that says how often it was started, and fails at once. */
static void test_connect_early(void **state) {
        static const char script[] = "#!/bin/sh\necho >>\"$0.runs\"; echo ssh: run $(wc -l <\"$0.runs\") >&2\n";
        char dir[] = "/tmp/test-host-connection-XXXXXX";
        _cleanup_free_ char *ssh = format("%s/ssh", mkdtemp(dir));
        _cleanup_free_ Error *why = NULL;
        _cleanup_(host_client_freep) HostClient *h = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};

        assert_int_equal(write_file_durable(ssh, script, strlen(script), 0700, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(setenv("SYSTEMD_SSH", ssh, 1), 0);
        h = host_client_new("10.0.0.1", false, &(SshOptions){ .user = "root" }, -1);

        /* The call uses that connection, and reports its failure. */
        host_client_connect(h);
        assert_int_equal(host_describe(h, 30 * USEC_PER_SEC, &facts, &why), -EHOSTUNREACH);
        assert_string_equal(error_first_cause(why, 0), "10.0.0.1: ssh: run 1");

        /* One that has lain unused is replaced. */
        host_client_connect(h);
        sleep(3);
        assert_int_equal(host_describe(h, 30 * USEC_PER_SEC, &facts, &why), -EHOSTUNREACH);
        assert_string_equal(error_first_cause(why, 0), "10.0.0.1: ssh: run 3");
        assert_int_equal(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_report), cmocka_unit_test(test_messages),
                                            cmocka_unit_test(test_connect_early) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
