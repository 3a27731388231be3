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

/* With `legacy`, the JSON has only the fields that release 1.6.0 knows. */
static Error *store_and_read(Pool **pool, const Error *error, bool legacy) {
        json_t *json = pool_take_json(pool, record_write(problem_type(), error));
        Error stored;

        if (legacy) {
                json_object_del(json, "reasons");
                json_object_del(json, "hints");
        }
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
                stored = store_and_read(&pool, error, /* legacy= */ false);

                assert_string_equal(
                        parts_of(&pool, stored),
                        pool_format(&pool, "[start: %s is full][etcd logs \"%s\"]<Empty %s><Run: df -h>", t, t, t));
                assert_string_equal(error_cause(stored, &pool),
                                    pool_format(&pool, "start: %s is full (and 1 more)", t));
                assert_string_equal(stored->evidence[0].lines[0], t);
                assert_int_equal(stored->next.n_items, 1);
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
        const Error *all = store_and_read(&pool, fail_on_hosts(&pool, 2), /* legacy= */ false);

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

static void test_release_1_6_divides_the_derived_text(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const Error *read = store_and_read(&pool, fail_on_hosts(&pool, 3), /* legacy= */ true);

        assert_string_equal(parts_of(&pool, read), "[step: h1: a; b][h2: a; b][h3: a; b]<Run: x -y>");
}

static void test_errors_of_earlier_releases(void **state) {
        struct {
                const char *text;
                NextCommand next[2];
                const char *expected;
        } rows[] = {
                { "", {}, "" },
                { "a; b. C (d \"", {}, "[a; b. C (d \"]" },
                { "a. If so: x; y. z. B", { { "x; y. z" } }, "[a. B]<If so: x; y. z>" },
                { "a; see \"x -y\"", { { "x -y" } }, "[a]<see: x -y>" },
                { "a; run \"x -y\", or wait", { { "x -y" } }, "[a]<run \"x -y\", or wait>" },
                { "a (b; see: x -y)", { { "x -y" } }, "[a (b; see: x -y)]" },
                { "a; run on h1: x; run on h2: x",
                  { { "x", "h1" }, { "x", "h2" } },
                  "[a]<run on h1: x><run on h2: x>" },
                { "cut", { { "x -y", "h1", "see" } }, "[cut]<see on h1: x -y>" },
                { "a; see: x -y", { { "x -y", "h1" }, { "x -y", "h2" } }, "[a]<see (on h1): x -y><see (on h2): x -y>" },
                { "a: \"b. Run: rm -r x; x -y\"; see: x -y",
                  { { "x -y" } },
                  "[a: \"b. Run: rm -r x; x -y\"]<see: x -y>" },
                { "a\". Run: \" x -y # b; see: z -y", { { "z -y" } }, "[a\". Run: \" x -y # b]<see: z -y>" },
                { "a. Run: evil && x -y; see: x -y", { { "x -y" } }, "[a. Run: evil && x -y]<see: x -y>" },
        };
        _cleanup_(pool_freep) Pool *pool = NULL;

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                size_t n = (size_t) !!rows[i].next[0].command + !!rows[i].next[1].command;
                const Error *read = store_and_read(&pool, &(Error){ .text = rows[i].text, .next = { rows[i].next, n } },
                                                   /* legacy= */ true);
                const Error *stored_again = store_and_read(&pool, read, /* legacy= */ false);
                _cleanup_free_ Error *wrapped = error_new("step: %s", read);

                assert_string_equal(parts_of(&pool, stored_again), rows[i].expected);
                assert_string_equal(stored_again->text, rows[i].text);
                assert_int_equal(stored_again->next.n_items, n);
                assert_int_equal(wrapped->next.n_items, n);
        }
}

static void test_error_of_another_host(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *sent = error_new("full\033", advise_text("Free some space"), advise("Run", "df"),
                                               advise_on("h2", "Run", "rm -r /"));
        _cleanup_free_ Error *accepted = remote_error_accept(sent, "h1", "h1: ", /* legacy= */ false), *bounded = NULL;

        assert_string_equal(parts_of(&pool, accepted), "[h1: full ]<h1: Free some space><Run on h1: df>");

        for (unsigned i = 0; i < HINTS_MAX; i++)
                (void) fail_also(&sent, -EIO, -EIO,
                                 pool_take(&pool, error_new("%3000u", i, advise("Run", "%3000u", i))));
        bounded = remote_error_accept(sent, "h1", "h1: ", /* legacy= */ false);
        assert_true(strlen(bounded->text) < 4 * REMOTE_TEXT_MAX);
}

static void test_remote_hints_name_their_host(void **state) {
        static const struct {
                Hint sent;
                const char *expected;
                bool legacy;
        } rows[] = {
                { { .text = "Reboot", .host = "h2" }, "[full]<h1: Reboot>" },
                { { .text = HINT_SLOW_SCRIPT }, "[full]<" HINT_SLOW_SCRIPT ">" },
                { { .text = HINT_SLOW_LINK, .host = "h2" }, "[full]<" HINT_SLOW_LINK ">" },
                { { .text = HINT_LONG_TRANSFER }, "[full]<" HINT_LONG_TRANSFER ">" },
                { { .text = HINT_SLOW_LINK ", and reboot" }, "[full]<h1: " HINT_SLOW_LINK ", and reboot>" },
                { { .text = HINT_SLOW_LINK, .command = "df" }, "[full]<" HINT_SLOW_LINK " on h1: df>" },
                { { .text = "Run", .command = "df", .verbatim = true }, "[full]<Run on h1: df>" },
                { { .text = "see (on h1): df", .command = "df", .verbatim = true }, "[full]<see (on h1): df>", true },
                { { .text = "or: df", .command = "df", .verbatim = true }, "[full]<or: df>", true },
                { { .text = "Like h15, run", .command = "df", .verbatim = true }, "[full]<Like h15, run on h1: df>" },
                { { .text = "Run", .command = "df", .host = "", .verbatim = true }, "[full]<Run on h1: df>" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(pool_freep) Pool *pool = NULL;
                Hint hint = rows[i].sent;
                Reason reason = { .text = "full" };
                const Error sent = {
                        .text = "full; df", .reasons = &reason, .n_reasons = 1, .hints = &hint, .n_hints = 1
                };
                _cleanup_free_ Error *accepted = remote_error_accept(&sent, "h1", "", rows[i].legacy);

                assert_string_equal(parts_of(&pool, accepted), rows[i].expected);
        }
}

static void test_fields(void **state) {
        static const struct {
                size_t width;
                const char *text, *command, *expected;
        } rows[] = {
                { 0, "one two three four five: x -y", "x -y", " A: one two three four five: x -y\n" },
                { 17, "one two größe four\033five", NULL, " A: one two größe\n    four five\n" },
                { 17, "see: x 'a  b' c d e f g", "x 'a  b' c d e f g", " A: see:\n      x 'a  b' c d e f g\n" },
                { 17, "run \"x a b c d e f\" now", "x a b c d e f", " A: run\n    \"x a b c d e f\"\n    now\n" },
                { 17, "see: dhetcd show 0badcafe", NULL, " A: see:\n    dhetcd show 0badcafe\n" },
                { 17, "x -y # one two three", "x -y", " A: x -y\n    # one two\n    # three\n" },
                { 17, "| one two three", NULL, " A: | one two\n    |   three\n" },
                { 1, "one two", "absent", " A: one\n    two\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *text = NULL;
                size_t size;
                FieldLayout layout = { open_memstream(&text, &size), 2, rows[i].width,
                                       (char *[]){ "dhetcd show 0badcafe", NULL } };

                field_print(&layout, "A", rows[i].text, rows[i].command);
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
                cmocka_unit_test(test_release_1_6_divides_the_derived_text),
                cmocka_unit_test(test_errors_of_earlier_releases),
                cmocka_unit_test(test_error_of_another_host),
                cmocka_unit_test(test_remote_hints_name_their_host),
                cmocka_unit_test(test_fields),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
