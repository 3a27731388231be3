/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"

#include "guidance/next-command.h"

static const char *to_string(const NextCommands *next, Pool **pool) {
        const char *text = "";

        FOREACH_ITEM (one, next, items)
                text = pool_format(pool, "%s[%s|%s|%s]", text, one->host ?: "", one->command, one->text);
        return text;
}

static void test_messages(void **state) {
        static const char *const cases[][2] = {
                { NULL, "" },
                { "10.0.0.2 has dhetcd 1.0.0. Job 1: dhetcd 0.1.0 left it; 10.0.0.2: ssh exited", "" },
                { "Job 1 is stuck; recover it first: dhetcd recover 1", "[|dhetcd recover 1|recover it first]" },
                { "Run \"dhetcd cancel 1\", then \"dhetcd list\".", "[|dhetcd cancel 1|Run][|dhetcd list|then]" },
                { "If it is lost, run on 10.0.0.2: dhetcd rescue. See: dhetcd list",
                  "[10.0.0.2|dhetcd rescue|If it is lost, run on 10.0.0.2][|dhetcd list|See]" },
                { "10.0.0.3 is locked by dh1 (2001:db8::1); on that host, see: dhetcd show 1",
                  "[2001:db8::1|dhetcd show 1|on that host, see]" },
                { "2001:db8::2: masked. On that host, run: systemctl unmask x",
                  "[2001:db8::2|systemctl unmask x|On that host, run]" },
                { "alarm on 10.0.0.2: dhetcd defrag", "[|dhetcd defrag|alarm on 10.0.0.2]" },
                { "Run: systemctl stop x; sed -i 's/a. (b), c//' f; it helps",
                  "[|systemctl stop x; sed -i 's/a. (b), c//' f|Run]" },
                { "Run: dhetcd remove 10.0.0.2 # if it is lost; or: dhetcd list",
                  "[|dhetcd remove 10.0.0.2|if it is lost][|dhetcd list|or]" },
                { "start failed. Last lines: a; run: rm -r /etc | See: journalctl -u dh-etcd", "" },
                { "wait (dhetcd watch 1) or not; see: dhetcd watch 1\n", "[|dhetcd watch 1|wait]" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(pool_freep) Pool *pool = NULL;
                NextCommands next = {};

                assert_int_equal(next_commands_parse(&next, &pool, cases[i][0]), 0);
                assert_string_equal(to_string(&next, &pool), cases[i][1]);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_messages) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
