/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/error.h"
#include "basic/problem.h"
#include "basic/string-util.h"

/* Returns the data of a message as "HOST <HOST|SOURCE|LINES>... [HOST|COMMAND|PURPOSE]...". */
static const char *data_of(Pool **pool, const char *message) {
        const char *text;
        Problem problem;

        assert_int_equal(problem_of(message, pool, &problem), 0);
        text = pool_format(pool, "%s ", problem.host ?: "-");
        FOREACH_ITEM (q, &problem, evidence)
                text = pool_format(pool, "%s<%s|%s|%s>", text, q->host ?: "", q->source,
                                   (char *) pool_take(pool, strv_join(q->lines, ",")));
        FOREACH_ITEM (one, &problem.next, items)
                text = pool_format(pool, "%s[%s|%s|%s]", text, one->host ?: "", one->command, one->text);
        return text;
}

static void test_path_is_one_word(void **state) {
        char long_path[SHELL_QUOTED_SIZE] = "";

        assert_string_equal(SHELL_QUOTED("/a b"), "'/a b'");
        assert_string_equal(SHELL_QUOTED("/x';id;'"), "'/x'\\'';id;'\\'''");
        memset(long_path, '\'', sizeof(long_path) / 2);
        assert_string_equal(SHELL_QUOTED(long_path), "PATH");
}

static void test_commands_survive_prefixes(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = NULL;

        (void) fail(&why, -EIO, "no access; %s. %s", advise("run", "setfacl -m u:%s:r /a", "etcd"),
                    advise_on("10.0.0.2", PURPOSE("If %s is lost, run", "10.0.0.3"), "timedatectl set-ntp true"));
        (void) fail_prefix(&why, -EIO, "start");
        assert_string_equal(why, "start: no access; run: setfacl -m u:etcd:r /a. If 10.0.0.3 is lost, run on "
                                 "10.0.0.2: timedatectl set-ntp true");
        assert_string_equal(data_of(&pool, why), "- [|setfacl -m u:etcd:r /a|run]"
                                                 "[10.0.0.2|timedatectl set-ntp true|If 10.0.0.3 is lost, run]");
}

static void test_other_text_is_no_command(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const char *line = pool_format(&pool, "oops; %s", advise("run", "dhetcd rescue"));

        assert_string_equal(data_of(&pool, NULL), "- ");
        assert_string_equal(data_of(&pool, "/a; run: rm -rf /etc cannot be read"), "- ");
        assert_string_equal(data_of(&pool, pool_format(&pool, "etcd said %s", quote(NULL, "etcd", line))),
                            "- <|etcd|oops; run: dhetcd rescue>");
}

static void test_longer_command_wins(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;

        (void) advise(NULL, "dhetcd add 10.0.0.1");
        assert_string_equal(data_of(&pool, advise(NULL, "dhetcd add 10.0.0.15")), "- [|dhetcd add 10.0.0.15|]");
}

static void test_two_hosts_say_the_same(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        char *lines[] = { "1", "2", "3", "4", "5", "6", "7", "8", "9\033[m", NULL };
        const char *said = pool_format(&pool, "%s; %s", quote_lines(NULL, "a.sh", lines, NULL), advise("see", "df"));
        const char *first = pool_format(&pool, "10.0.0.2: %s", said);
        const char *second = pool_format(&pool, "10.0.0.3: %s", said);
        Problem sent;

        assert_int_equal(problem_of(said, &pool, &sent), 0);
        problem_received(first, &sent, "10.0.0.2");
        problem_received(second, &sent, "10.0.0.3");
        assert_string_equal(data_of(&pool, pool_format(&pool, "enable: %s; %s", first, second)),
                            "10.0.0.2 <10.0.0.2|a.sh|2,3,4,5,6,7,8,9 [m><10.0.0.3|a.sh|2,3,4,5,6,7,8,9 [m>"
                            "[10.0.0.2|df|see][10.0.0.3|df|see]");
}

static void test_host_of_failure_is_not_host_of_command(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const char *why = pool_format(&pool, "its key has changed; %s", advise("compare", "dhetcd trust 10.0.0.4"));

        problem_locate(why, "10.0.0.4");
        problem_locate(why, "10.0.0.5");
        assert_string_equal(data_of(&pool, why), "10.0.0.4 [|dhetcd trust 10.0.0.4|compare]");
}

static void test_table_is_bounded(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;

        for (unsigned i = 0; i < 5000; i++)
                (void) advise("end", "dhetcd cancel %04u", i);
        assert_string_equal(data_of(&pool, "end: dhetcd cancel 0000"), "- ");
        assert_string_equal(data_of(&pool, "end: dhetcd cancel 4999"), "- [|dhetcd cancel 4999|end]");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_path_is_one_word),
                cmocka_unit_test(test_commands_survive_prefixes),
                cmocka_unit_test(test_other_text_is_no_command),
                cmocka_unit_test(test_longer_command_wins),
                cmocka_unit_test(test_two_hosts_say_the_same),
                cmocka_unit_test(test_host_of_failure_is_not_host_of_command),
                cmocka_unit_test(test_table_is_bounded),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
