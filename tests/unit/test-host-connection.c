/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <unistd.h>

#include "test-util.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "remote/host-client.h"
#include "remote/host-connection.h"

/* We are slow to begin, as on a busy host: an ssh that was started before has ended by then. */
int __real_sd_bus_start(sd_bus *bus);
int __wrap_sd_bus_start(sd_bus *bus);
int __wrap_sd_bus_start(sd_bus *bus) {
        usleep(100 * USEC_PER_MSEC);
        return __real_sd_bus_start(bus);
}

/* Of all that ssh has said the last line that has a word in it. */
static void test_last_words(void **state) {
        static const struct {
                const char *said, *words;
        } table[] = {
                { "", NULL },
                { "\r\n \t\n", NULL },
                { "\x01", NULL },
                { "Warning\r\nHost key verification failed.\r\n", "Host key verification failed." },
                { "denied\n\x1b\x7f\n", "denied" },
                { "Banner\nExpired\nConnection closed by 10.0.0.2\r\n", "Expired Connection closed by 10.0.0.2" },
                { "Connection closed by 10.0.0.2\r\n", "Connection closed by 10.0.0.2" },
                { "a\tb\x07", "a b" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(host_connection_freep) HostConnection *c = calloc(1, sizeof(HostConnection));
                const char *words;
                int fds[2];

                assert_int_equal(pipe2(fds, O_CLOEXEC | O_NONBLOCK), 0);
                assert_int_equal(write_all(fds[1], table[i].said, strlen(table[i].said)), 0);
                close(fds[1]);
                c->stderr_fd = fds[0];
                words = host_connection_last_words(c);
                assert_int_equal(!words, !table[i].words);
                if (words)
                        assert_string_equal(words, table[i].words);
        }
}

/* An ssh that says how often it was started, and fails at once. */
static void test_connect_early(void **state) {
        static const char script[] = "#!/bin/sh\necho >>\"$0.runs\"; echo run $(wc -l <\"$0.runs\") >&2\n";
        char dir[] = "/tmp/test-host-connection-XXXXXX";
        _cleanup_free_ char *ssh = format("%s/ssh", mkdtemp(dir));
        _cleanup_free_ Error *why = NULL;
        _cleanup_(host_client_freep) HostClient *h = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};

        assert_int_equal(write_file_durable(ssh, script, strlen(script), 0700, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(setenv("SYSTEMD_SSH", ssh, 1), 0);
        assert_int_equal(host_client_new("10.0.0.1", false, &(SshOptions){ .user = "root" }, -1, &h), 0);

        /* The call uses that connection, and reports its failure. */
        host_client_connect(h);
        assert_int_equal(host_describe(h, 30 * USEC_PER_SEC, &facts, &why), -EHOSTUNREACH);
        assert_string_equal(text_of(why), "10.0.0.1: ssh: run 1");

        /* One that has lain unused is replaced. */
        host_client_connect(h);
        sleep(3);
        assert_int_equal(host_describe(h, 30 * USEC_PER_SEC, &facts, &why), -EHOSTUNREACH);
        assert_string_equal(text_of(why), "10.0.0.1: ssh: run 3");
        assert_int_equal(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_last_words), cmocka_unit_test(test_connect_early) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
