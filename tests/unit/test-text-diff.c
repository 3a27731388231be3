/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/process.h"
#include "basic/string-util.h"
#include "basic/text-diff.h"

static void test_texts(void **state) {
        static const char *const cases[][3] = {
                { "", "", "" },
                { "a\nb\n", "a\nb\n", "" },
                { "a\nb\nc\n", "a\nx\nc\ny\n", "--- -f\n+++ -f (new)\n@@ -1,3 +1,4 @@\n a\n-b\n+x\n c\n+y\n" },
                { "a\nb", "\x01\xff\n",
                  "--- -f\n+++ -f (new)\n@@ -1,2 +1 @@\n-a\n-b\n\\ No newline at end of file\n+\x01\xff\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *diff = NULL;

                assert_int_equal(diff_texts(cases[i][0], cases[i][1], "-f", &diff), 0);
                assert_string_equal(diff, cases[i][2]);
        }
}

static void test_too_long(void **state) {
        _cleanup_free_ char *text = malloc(PROGRAM_OUTPUT_MAX + 1U), *diff = NULL;

        memset(text, 'a', PROGRAM_OUTPUT_MAX);
        text[PROGRAM_OUTPUT_MAX] = '\0';
        assert_int_equal(diff_texts(text, text, "f", &diff), 0);
        assert_string_equal(diff, "");
        assert_int_equal(diff_texts(text, "", "f", &diff), -E2BIG);
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_texts), cmocka_unit_test(test_too_long) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
