/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "guidance/field.h"

static void test_keep_words(void **state) {
        static const char *const table[][2] = {
                { "fits fully\nagain", "fits fully\nagain" },
                { "broken member and others", "broken    member and others" },
                { "a word_that_fits_no_row", "a word_that_fits_no_row" },
                { "echo 'ab cd ef'", "echo      'ab cd ef'" },
                { "it's etcd's own", "it's      etcd's own" },
                { "\033[1;31mcolour\033[0m one", "\033[1;31mcolour\033[0m one" },
                { "größe über", "größe über" },
                { "old text\rnew line", "old text\rnew line" },
                { "open \"", "open \"" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *text = text_keep_words(table[i][0], 10);

                assert_string_equal(text, table[i][1]);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_keep_words) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
