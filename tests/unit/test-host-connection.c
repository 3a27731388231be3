/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <unistd.h>

#include "test-util.h"

#include "basic/files/fs.h"
#include "remote/host-connection.h"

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

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_last_words) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
