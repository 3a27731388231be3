/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/advice.h"
#include "basic/process.h"
#include "basic/record.h"
#include "basic/string-util.h"

/* Returns the data of an error as "HOST <HOST|SOURCE|LINES>... [HOST|COMMAND|PURPOSE]...". */
static const char *data_of(Pool **pool, const Error *error) {
        const char *text = pool_format(pool, "%s ", error->host ?: "-");

        FOREACH_ITEM (q, error, evidence)
                text = pool_format(pool, "%s<%s|%s|%s>", text, q->host ?: "", q->source,
                                   (char *) pool_take(pool, strv_join(q->lines, ",")));
        FOREACH_ITEM (one, error, hints)
                if (one->command)
                        text = pool_format(pool, "%s[%s|%s|%s]", text, one->host ?: "", one->command,
                                           one->comment ?: one->text);
        return text;
}

static void test_arguments_of_a_command_are_quoted(void **state) {
        static const char *const words[] = { "/opt/a", "/opt/Bob's installer", "a;b", "$(id)", "'a' 'b'", "'", "*" };

        for (size_t i = 0; i < ELEMENTSOF(words); i++) {
                const char *w = words[i];
                _cleanup_free_ Error *error = error_new("", advise("Run", SHELL_TEXT " '<%%s>' %s 'x%s' %zu %s",
                                                                   "exec printf", w, w, (size_t) 7, SHELL_QUOTED(w)));
                _cleanup_free_ char *expected = format("<%s><x%s><7><%s>", w, w, w), *output = NULL;

                assert_int_equal(program_read((const char *[]){ "sh", "-c", error->hints->command, NULL }, 60, &output),
                                 0);
                assert_string_equal(output, expected);
        }
}

static void test_full_stop_is_not_doubled(void **state) {
        _cleanup_free_ Error *with = error_new("ssh: %s", "It failed.", advise_text("Try again"));
        _cleanup_free_ Error *without = error_new("ssh: %s", "It failed", advise_text("Try again"));

        assert_string_equal(with->text, "ssh: It failed. Try again");
        assert_string_equal(without->text, with->text);
}

static void test_path_is_one_word(void **state) {
        char long_path[SHELL_QUOTED_SIZE] = "";

        assert_string_equal(SHELL_QUOTED("/a b"), "'/a b'");
        assert_string_equal(SHELL_QUOTED("/x';id;'"), "'/x'\\'';id;'\\'''");
        assert_string_equal(SHELL_PATH("/data/etcd", "DIR"), "/data/etcd");
        assert_string_equal(SHELL_PATH("/my data", "DIR"), "'/my data'");
        assert_string_equal(SHELL_PATH("/x';id;'", "DIR"), SHELL_QUOTED("/x';id;'"));
        assert_string_equal(SHELL_PATH("-rf", "DIR"), "DIR");
        assert_string_equal(SHELL_PATH(NULL, "DIR"), "DIR");
        memset(long_path, '\'', sizeof(long_path) / 2);
        assert_string_equal(SHELL_QUOTED(long_path), "PATH");
}

static void test_commands_survive_prefixes(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = NULL;

        (void) fail(&why, -EIO, "no access", advise("run", "setfacl -m u:%s:r /a", "etcd"),
                    advise_on("10.0.0.2", PURPOSE("If %s is lost, run", "10.0.0.3"), "timedatectl set-ntp true"));
        (void) fail_prefix(&why, -EIO, "start");
        assert_string_equal(why->text, "start: no access. run: setfacl -m u:etcd:r /a. If 10.0.0.3 is lost, run on "
                                       "10.0.0.2: timedatectl set-ntp true");
        assert_string_equal(data_of(&pool, why), "- [|setfacl -m u:etcd:r /a|run]"
                                                 "[10.0.0.2|timedatectl set-ntp true|If 10.0.0.3 is lost, run]");
}

static void test_other_arguments_are_as_for_printf(void **state) {
        _cleanup_free_ Error *error = NULL, *none = NULL;
        unsigned evaluated = 0;

        error = error_new("%u %.1f %c %llx %.*s|%s|%s|%s", ++evaluated, 0.5, 'c', ULLONG_MAX, 2, "abc", none,
                          CAUSE(none, -ENOENT), SHORT("short"));
        assert_string_equal(error->text, "1 0.5 c ffffffffffffffff ab||No such file or directory|short");
        assert_int_equal(evaluated, 1);
        assert_true(error_is_plain(error));
}

static void test_failure_is_never_success(void **state) {
        assert_int_equal(fail(NULL, -EIO, "full", advise("see", "df")), -EIO);
        assert_int_equal(fail(NULL, 0, "a mistake"), -ENOTRECOVERABLE);
        assert_int_equal(fail_prefix(NULL, 1, "a mistake"), -ENOTRECOVERABLE);
}

/* The same words are a command only where dhetcd has advised them. */
static void test_other_text_is_no_command(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *advised = error_new("oops", advise("run", "dhetcd rescue"));
        _cleanup_free_ Error *named = error_new("%s cannot be read", advised->text);
        _cleanup_free_ Error *quoted = error_new("etcd said %s", quote(NULL, "etcd", advised->text));

        assert_true(error_advises(advised, "dhetcd rescue"));
        assert_string_equal(data_of(&pool, named), "- ");
        assert_string_equal(data_of(&pool, quoted), "- <|etcd|oops. run: dhetcd rescue>");
}

static void test_hosts_say_the_same(void **state) {
        static const char *const hosts[] = { "10.0.0.2", "10.0.0.3", "10.0.0.4" };
        char *lines[] = { "1", "2", "3", "4", "5", "6", "7", "8", "9\033[m", NULL };
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *all = NULL;
        int r = 0;

        for (size_t i = 0; i < ELEMENTSOF(hosts); i++) {
                _cleanup_free_ Error *why =
                        error_new("%s", quote_lines(NULL, "a.sh", lines, NULL), advise_on(hosts[i], NULL, "df"));

                error_locate(&why, hosts[i]);
                r = fail_also(&all, r, i == 0 ? -EIO : -EPERM, why);
                assert_true(streq(all->host, i == 0 ? hosts[0] : NULL));
        }
        error_locate(&all, "10.0.0.5");

        assert_int_equal(r, -EIO);
        assert_string_equal(data_of(&pool, all),
                            "- <10.0.0.2|a.sh|2,3,4,5,6,7,8,9 [m><10.0.0.3|a.sh|2,3,4,5,6,7,8,9 [m>"
                            "<10.0.0.4|a.sh|2,3,4,5,6,7,8,9 [m>[10.0.0.2|df|][10.0.0.3|df|][10.0.0.4|df|]");
}

static void test_repeated_sentence_keeps_its_data(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *all = error_new("%s", quote("10.0.0.2", "etcd", "no space"));
        _cleanup_free_ Error *second = error_new("%s", quote("10.0.0.3", "etcd", "no space"));

        assert_int_equal(fail_also(&all, -EIO, -EIO, second), -EIO);
        assert_string_equal(all->text, "\"no space\"");
        assert_string_equal(data_of(&pool, all), "- <10.0.0.2|etcd|no space><10.0.0.3|etcd|no space>");
}

static void test_only_a_whole_sentence_counts_as_repeated(void **state) {
        static const char *const sentences[] = { "10.0.0.2: no space", "no space", "10.0.0.2: no", "a; see: df",
                                                 "10.0.0.2: no space", "no space", "a; see: df" };
        _cleanup_free_ Error *all = NULL;
        int r = 0;

        for (size_t i = 0; i < ELEMENTSOF(sentences); i++)
                r = fail_also(&all, r, -EIO, PLAIN(sentences[i]));
        assert_string_equal(all->text, "10.0.0.2: no space; no space; 10.0.0.2: no; a; see: df");
}

static void test_host_of_failure_is_not_host_of_command(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = error_new("its key has changed", advise("compare", "dhetcd trust 10.0.0.4"));

        error_locate(&why, "10.0.0.4");
        error_locate(&why, "10.0.0.5");
        assert_string_equal(data_of(&pool, why), "10.0.0.4 [|dhetcd trust 10.0.0.4|compare]");
}

static void test_data_is_bounded(void **state) {
        _cleanup_free_ Error *all = NULL, *too_long = error_new("full", advise(NULL, "rm %*s", 5000, "/a"));

        for (unsigned i = 0; i < 2 * HINTS_MAX; i++)
                (void) fail(&all, -EIO, "%s%s", all, quote(NULL, "etcd", PURPOSE("%u", i)),
                            advise(NULL, "dhetcd cancel %u", i));
        assert_int_equal(all->n_hints, HINTS_MAX);
        assert_int_equal(all->n_evidence, QUOTATIONS_MAX);
        assert_true(error_is_plain(too_long));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_arguments_of_a_command_are_quoted),
                cmocka_unit_test(test_full_stop_is_not_doubled),
                cmocka_unit_test(test_path_is_one_word),
                cmocka_unit_test(test_commands_survive_prefixes),
                cmocka_unit_test(test_other_arguments_are_as_for_printf),
                cmocka_unit_test(test_failure_is_never_success),
                cmocka_unit_test(test_other_text_is_no_command),
                cmocka_unit_test(test_hosts_say_the_same),
                cmocka_unit_test(test_repeated_sentence_keeps_its_data),
                cmocka_unit_test(test_only_a_whole_sentence_counts_as_repeated),
                cmocka_unit_test(test_host_of_failure_is_not_host_of_command),
                cmocka_unit_test(test_data_is_bounded),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
