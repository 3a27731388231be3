/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/advice.h"
#include "basic/remote-error.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "guidance/field.h"

Args args; /* of dhetcd.c */

/* Returns each cause as "[...]" and each printed hint as "<...>". */
static const char *parts_of(Pool **pool, const Error *error) {
        const char *text = "";

        FOREACH_ITEM (reason, error, reasons)
                text = pool_format(pool, "%s[%s]", text, reason->text);
        FOREACH_ITEM (hint, error, hints) {
                const char *printed = pool_take(pool, hint_to_string(hint));

                if (*printed)
                        text = pool_format(pool, "%s<%s>", text, printed);
        }
        return text;
}

static Error *store_and_read(Pool **pool, const Error *error) {
        json_t *json = pool_take_json(pool, record_write(problem_type(), error));
        Error stored;

        assert_int_equal(record_read(problem_type(), json, pool, &stored, NULL), 0);
        return pool_take(pool, error_copy(&stored));
}

static void test_punctuation_does_not_divide_an_error(void **state) {
        static const char *const texts[] = { "/opt/a. b", "/opt/a; b", "a. Run: df -h", "a\". Run: df -h; b",
                                             "a (b; c" };
        _cleanup_(pool_freep) Pool *pool = NULL;

        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                const char *t = texts[i];
                _cleanup_free_ Error *error =
                        error_new("%s is full", t, advise_text("Empty %s", t), advise("Run", "df -h"));
                _cleanup_free_ Error *quoted = error_new("etcd logs %s", quote(NULL, "etcd", t));
                const Error *stored;

                (void) fail_also(&error, -EIO, -EIO, quoted);
                (void) fail_prefix(&error, -EIO, "start");
                stored = store_and_read(&pool, error);

                assert_string_equal(
                        parts_of(&pool, stored),
                        pool_format(&pool, "[start: %s is full][etcd logs \"%s\"]<Empty %s><Run: df -h>", t, t, t));
                assert_string_equal(error_cause(stored, &pool),
                                    pool_format(&pool, "start: %s is full (and 1 more)", t));
                assert_string_equal(stored->evidence[0].lines[0], t);
                assert_int_equal(json_array_size(pool_take_json(&pool, problem_to_next(stored))), 1);
        }
}

static void test_wrapping_keeps_hints_out_of_the_cause(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *inner = error_new("no route", advise_text("Check the cable"));
        _cleanup_free_ Error *outer = error_new("h1 is down (%s), so it stays", inner, advise_on("h1", "Run", "ip a"));

        assert_string_equal(parts_of(&pool, outer),
                            "[h1 is down (no route), so it stays]<Check the cable><Run on h1: ip a>");
        assert_string_equal(outer->text, "h1 is down (no route), so it stays. Check the cable. Run on h1: ip a");
}

static Error *fail_on_hosts(Pool **pool, unsigned n) {
        Error *all = NULL;
        int r = 0;

        for (unsigned i = 1; i <= n; i++) {
                _cleanup_free_ Error *why = error_new("h%u: a; b", i, advise("Run", "x -y"));

                error_locate(&why, PURPOSE("h%u", i));
                r = fail_also(&all, r, -EIO, why);
        }
        (void) fail_prefix(&all, r, "step");
        return pool_take(pool, all);
}

static void test_each_cause_keeps_its_host(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const Error *all = store_and_read(&pool, fail_on_hosts(&pool, 2));

        assert_null(all->host);
        assert_string_equal(all->reasons[0].host, "h1");
        assert_string_equal(all->reasons[1].host, "h2");
}

static void test_limits_lose_no_cause_and_no_command(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const Error *many = fail_on_hosts(&pool, 30);
        _cleanup_free_ Error *cut = error_limit(fail_on_hosts(&pool, 2), 20);

        assert_int_equal(many->n_reasons, REASONS_MAX);
        assert_non_null(strstr(many->reasons[REASONS_MAX - 1].text, "h30: a; b"));
        assert_string_equal(parts_of(&pool, cut), "[step: h…][h2: a; b]<Run: x -y>");
        assert_true(strlen(cut->text) <= 20);
}

/* Releases up to 1.6.0 stored no causes and hints. */
static void test_errors_of_earlier_releases(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const Error *read = store_and_read(&pool, &(Error){ .text = "a; see: x -y" });

        assert_string_equal(parts_of(&pool, read), "[a; see: x -y]");
}

static void test_error_of_another_host(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *sent = error_new("full\033", advise_text("Free some space"), advise("Run", "df"),
                                               advise_on("h2", "Run", "rm -r /"));
        _cleanup_free_ Error *accepted = remote_error_accept(sent, "h1", "h1: "), *bounded = NULL;

        assert_string_equal(parts_of(&pool, accepted), "[h1: full ]<h1: Free some space><Run on h1: df>");

        for (unsigned i = 0; i < HINTS_MAX; i++)
                (void) fail_also(&sent, -EIO, -EIO,
                                 pool_take(&pool, error_new("%3000u", i, advise("Run", "%3000u", i))));
        bounded = remote_error_accept(sent, "h1", "h1: ");
        assert_true(strlen(bounded->text) < 4 * REMOTE_TEXT_MAX);
}

static void test_remote_hints_name_their_host(void **state) {
        static const struct {
                Hint sent;
                const char *expected;
        } rows[] = {
                { { .text = "Reboot", .host = "h2" }, "[full]<h1: Reboot>" },
                { { .text = HINT_SLOW_SCRIPT }, "[full]<" HINT_SLOW_SCRIPT ">" },
                { { .text = HINT_SLOW_LINK, .host = "h2" }, "[full]<" HINT_SLOW_LINK ">" },
                { { .text = HINT_LONG_TRANSFER }, "[full]<" HINT_LONG_TRANSFER ">" },
                { { .text = HINT_SLOW_LINK ", and reboot" }, "[full]<h1: " HINT_SLOW_LINK ", and reboot>" },
                { { .text = HINT_SLOW_LINK, .command = "df" }, "[full]<" HINT_SLOW_LINK " on h1: df>" },
                { { .text = "Run", .command = "df" }, "[full]<Run on h1: df>" },
                { { .text = "Like h15, run", .command = "df" }, "[full]<Like h15, run on h1: df>" },
                { { .text = "Run", .command = "df", .host = "" }, "[full]<Run on h1: df>" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(pool_freep) Pool *pool = NULL;
                Hint hint = rows[i].sent;
                Reason reason = { .text = "full" };
                const Error sent = {
                        .text = "full; df", .reasons = &reason, .n_reasons = 1, .hints = &hint, .n_hints = 1
                };
                _cleanup_free_ Error *accepted = remote_error_accept(&sent, "h1", "");

                assert_string_equal(parts_of(&pool, accepted), rows[i].expected);
        }
}

static void test_fields(void **state) {
        static const struct {
                size_t width;
                const char *text, *command, *expected, *comment;
        } rows[] = {
                { 0, "one two three four five: x -y", "x -y", " A: one two three four five: x -y\n" },
                { 17, "one two größe four\033five", NULL, " A: one two größe\n    four five\n" },
                { 17, "see: x 'a  b' c d e f g", "x 'a  b' c d e f g", " A: see:\n      x 'a  b' c d e f g\n" },
                { 17, "run \"x a b c d e f\" now", "x a b c d e f", " A: run\n    \"x a b c d e f\"\n    now\n" },
                { 17, "see: dhetcd show 0badcafe", NULL, " A: see:\n    dhetcd show 0badcafe\n" },
                { 17, "x -y", "x -y", " A: x -y\n    # one two\n    # three\n", "one two three" },
                { 17, "x -y", "x -y", " A: x -y # one\n", "one" },
                { 17, "| one two three", NULL, " A: | one two\n    |   three\n" },
                { 1, "one two", "absent", " A: one\n    two\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *text = NULL;
                size_t size;
                FieldLayout layout = { open_memstream(&text, &size), 2, rows[i].width,
                                       (char *[]){ "dhetcd show 0badcafe", NULL } };

                field_print_text(&layout, field_print_label(&layout, "A"), rows[i].text, rows[i].command,
                                 rows[i].comment);
                assert_int_equal(fclose(layout.f), 0);
                assert_string_equal(text, rows[i].expected);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_punctuation_does_not_divide_an_error),
                cmocka_unit_test(test_wrapping_keeps_hints_out_of_the_cause),
                cmocka_unit_test(test_each_cause_keeps_its_host),
                cmocka_unit_test(test_limits_lose_no_cause_and_no_command),
                cmocka_unit_test(test_errors_of_earlier_releases),
                cmocka_unit_test(test_error_of_another_host),
                cmocka_unit_test(test_remote_hints_name_their_host),
                cmocka_unit_test(test_fields),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
