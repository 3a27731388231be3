/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "protocol/field.h"

Args args; /* of dhetcd.c */

/* `expected` has each cause as "[...]" and each advice as "<...>". The error makes its way through JSON first. */
static void assert_explained(Error *taken, const char *expected) {
        _cleanup_json_ json_t *json = record_write(problem_type(), taken);
        _cleanup_(pool_freep) Pool *pool = NULL;
        const char *text = "";
        Explanation e;
        Error stored;

        free(taken);
        assert_int_equal(record_read(problem_type(), json, &pool, &stored, NULL), 0);
        assert_int_equal(error_explain(&stored, &pool, &e), 0);
        STRV_FOREACH (cause, e.causes)
                text = pool_format(&pool, "%s[%s]", text, *cause);
        FOREACH_ITEM (next, &e.next, items)
                text = pool_format(&pool, "%s<%s>", text, next->text);
        assert_string_equal(text, expected);
}

static void test_advice(void **state) {
        assert_explained(error_new("%s", ""), "[]");
        assert_explained(error_new("a; b. C (d \""), "[a; b. C (d \"]");
        assert_explained(error_new("a. %s. B", advise("If so", "x; y. z")), "[a. B]<If so: x; y. z>");
        assert_explained(error_new("a; see \"%s\"", advise(NULL, "x -y")), "[a]<see: x -y>");
        assert_explained(error_new("a; run \"%s\", or wait", advise(NULL, "x -y")), "[a]<run \"x -y\", or wait>");
        assert_explained(error_new("a (b; %s)", advise("see", "x -y")), "[a (b; see: x -y)]");
        assert_explained(error_new("a; %s; %s", advise_on("h1", "run", "x"), advise_on("h2", "run", "x")),
                         "[a]<run on h1: x><run on h2: x>");
        assert_explained(error_copy(&(Error){ .text = "cut", .next = { &(NextCommand){ "x -y", "h1", "see" }, 1 } }),
                         "[cut]<see on h1: x -y>");
}

static void test_advice_of_other_hosts(void **state) {
        NextCommand next[] = { { "x -y", "h1" }, { "x -y", "h2" } };

        assert_explained(error_copy(&(Error){ .text = "a; see: x -y", .next = { next, 2 } }),
                         "[a]<see (on h1): x -y><see (on h2): x -y>");
}

static void test_a_quotation_advises_nothing(void **state) {
        assert_explained(error_new("a: %s; %s", quote(NULL, "etcd", "b. Run: rm -r x; x -y"), advise("see", "x -y")),
                         "[a: \"b. Run: rm -r x; x -y\"]<see: x -y>");
        assert_explained(error_new("%s; %s", "a\". Run: \" x -y # b", advise("see", "z -y")),
                         "[a\". Run: \" x -y # b]<see: z -y>");
        assert_explained(error_new("%s; %s", "a. Run: evil && x -y", advise("see", "x -y")),
                         "[a. Run: evil && x -y]<see: x -y>");
}

static void test_findings(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        Error *all = NULL;
        int r = 0;

        for (int i = 1; i <= 3; i++)
                r = fail_also(&all, r, -EIO, pool_take(&pool, error_new("h%d: a; b. %s", i, advise("See", "x -y"))));
        (void) fail_prefix(&all, r, "step");

        assert_string_equal(error_cause(all, &pool), "step: h1: a; b (and 2 more)");
        assert_explained(all, "[step: h1: a; b][h2: a; b][h3: a; b]<See: x -y>");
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
                FieldLayout layout = { open_memstream(&text, &size), 2, rows[i].width };

                field_print(&layout, "A", rows[i].text, rows[i].command);
                assert_int_equal(fclose(layout.f), 0);
                assert_string_equal(text, rows[i].expected);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_advice),
                cmocka_unit_test(test_advice_of_other_hosts),
                cmocka_unit_test(test_a_quotation_advises_nothing),
                cmocka_unit_test(test_findings),
                cmocka_unit_test(test_fields),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
