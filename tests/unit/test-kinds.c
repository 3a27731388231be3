/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "kinds/kinds.h"

static void test_traits_are_complete(void **state) {
        FOREACH_JOB_KIND (kind) {
                assert_ptr_equal(job_kind_from_string(kind->name), kind);
                assert_true(kind->doing && kind->noun && kind->job_did);
                assert_true(kind->nodes_max <= JOB_NODES_MAX);
                assert_int_equal(!kind->synopsis, !kind->help);
                assert_int_equal(kind->adds, kind->already != NULL);
                if (kind->leaves_out)
                        assert_true(kind->stuck_job_text && kind->ignores_stuck && job_find_option(kind, "job"));
                if (kind->confirm || kind->removes)
                        assert_true(kind->previews);
                if (kind->takes_backup)
                        assert_non_null(job_find_option(kind, "from-snapshot"));
        }
}

static void test_actions_are_declared(void **state) {
        _cleanup_free_ char *policy = NULL;

        assert_int_equal(read_file(SOURCE_DIR "/polkit/org.dhetcd1.policy", 1U << 20, true, &policy, NULL), 0);
        FOREACH_JOB_KIND (kind) {
                _cleanup_free_ char *tag = format("<action id=\"%s\">", kind->action);

                assert_non_null(strstr(policy, tag));
        }
}

/* The command line has one option of each name, whichever verb takes it. */
static void test_shared_options_agree(void **state) {
        FOREACH_JOB_KIND (kind)
                FOREACH_JOB_KIND (other)
                        for (const JobOption *a = kind->options; a && a->name; a++) {
                                const JobOption *b = job_find_option(other, a->name) ?: a;

                                assert_int_equal(a->type, b->type);
                                assert_true(streq(a->help, b->help));
                                assert_null(a->values[ELEMENTSOF(a->values) - 1]);
                                for (size_t i = 0; i < ELEMENTSOF(a->values); i++)
                                        assert_true(streq(a->values[i], b->values[i]));
                        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_traits_are_complete),
                cmocka_unit_test(test_actions_are_declared),
                cmocka_unit_test(test_shared_options_agree),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
