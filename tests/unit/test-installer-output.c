/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <stdlib.h>

#include "basic/string-util.h"
#include "deephaven/installer-output.h"

static void test_clean(void **state) {
        static const struct {
                const char *text, *is;
        } cases[] = {
                { "", "" },
                { "a\tb\x01", "a b " },
                { "\033[1;31mred\033[0m \033]0;title\007x\033", "red x" },
                { "\033[", "" },
                { "\033[1mbold\033(B\033[m text", "bold text" },
                { " 10%\r 20%\r100%", "100%" },
                { "line\r", "line" },
                { "\xff\xfe", "??" },
                { "gr\xc3\xbc\xc3\x9f", "gr\xc3\xbc\xc3\x9f" },
        };
        _cleanup_free_ char *large = malloc(100000), *cut = NULL;

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *got = installer_line_clean(cases[i].text, strlen(cases[i].text));

                assert_string_equal(got, cases[i].is);
        }
        memset(large, 'x', 100000);
        cut = installer_line_clean(large, 100000);
        assert_int_equal(strlen(cut), INSTALLER_LINE_SIZE_MAX);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_clean),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
