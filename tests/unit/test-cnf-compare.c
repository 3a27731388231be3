/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "inspect/cnf-compare.h"

#define LIST(...) ((char **) (const char *[]){ __VA_ARGS__, NULL })

static void test_fit(void **state) {
        const struct {
                const char *what;
                CnfFit fit;
                CnfStatus status;
                char **answered;
        } cases[] = {
                { "all match", CNF_FITS },
                { "the file has errors", CNF_MAY_FIT, { .has_errors = true } },
                { "a member is missing", CNF_DIFFERS, { .missing = LIST("10.0.0.2") } },
                { "a new node", CNF_DIFFERS, { .others = LIST("10.0.0.3") } },
                { "a replaced member", CNF_DIFFERS, { .missing = LIST("10.0.0.3"), .removed = LIST("10.0.0.2") } },
                { "a name does not resolve", CNF_MAY_FIT, { .missing = LIST("10.0.0.2"), .unresolved = LIST("dh2") } },
                { "one name cannot stand for two members",
                  CNF_DIFFERS,
                  { .missing = LIST("10.0.0.2", "10.0.0.3"), .unresolved = LIST("dh2") } },
                { "perhaps a management address",
                  CNF_MAY_FIT,
                  { .missing = LIST("10.0.0.2"), .others = LIST("10.9.0.2") } },
                { "perhaps a translated address, which the member does not know",
                  CNF_MAY_FIT,
                  { .missing = LIST("10.0.0.2"), .others = LIST("10.9.0.2") },
                  LIST("10.0.0.2") },
                { "the node is known to be another host",
                  CNF_DIFFERS,
                  { .missing = LIST("10.0.0.2"), .others = LIST("10.0.0.3") },
                  LIST("10.0.0.3") },
                { "two nodes cannot be one member",
                  CNF_DIFFERS,
                  { .missing = LIST("10.0.0.2"), .others = LIST("10.9.0.2", "10.9.0.3") } },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                if (cnf_judge_fit(&cases[i].status, cases[i].answered) != cases[i].fit)
                        fail_msg("%s: the verdict is not %d", cases[i].what, cases[i].fit);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_fit),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
