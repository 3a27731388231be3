/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/process.h"
#include "basic/string-util.h"

static void test_output_is_kept(void **state) {
        static const struct {
                const char *script;
                unsigned seconds;
                int error;
                const char *expected;
        } cases[] = {
                { "echo fine", 30, 0 },
                { "exit 3", 30, -EIO, "failed with status 3: it printed nothing" },
                { "seq 20; echo denied >&2; exit 1", 30, -EIO, "failed with status 1: \"19 20 denied\"" },
                { "printf Continue? >&2; exec sleep 60", 2, -ETIMEDOUT, "timed out after 2 s: \"Continue?\"" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const char *const argv[] = { "sh", "-c", cases[i].script, NULL };
                _cleanup_free_ Error *why = NULL;

                assert_int_equal(program_call(argv, cases[i].seconds, &why), cases[i].error);
                if (cases[i].expected && !strstr(text_of(why), cases[i].expected))
                        fail_msg("case %zu: %s", i, text_of(why));
        }
}

/* A program that cannot be started has no exit status that a caller could take for its answer. */
static void test_failed_start_is_no_answer(void **state) {
        _cleanup_free_ char *output = NULL;

        assert_int_equal(program_read((const char *const[]){ "/no/such/program", NULL }, 30, &output), -ENOENT);
        assert_int_equal(program_read((const char *const[]){ SOURCE_DIR "/README.md", NULL }, 30, &output), -EACCES);
        assert_int_equal(program_read((const char *const[]){ "false", NULL }, 30, &output), 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_output_is_kept),
                cmocka_unit_test(test_failed_start_is_no_answer),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
