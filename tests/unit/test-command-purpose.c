/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <stdbool.h>
#include <string.h>

#include "dhetcdd/command-purpose.h"
#include "test-util.h"

static void test_purposes(void **state) {
        static const char *const cases[][2] = {
                { "", "" },
                { "see", "" },
                { "Then run", "" },
                { "recover it first", "recover it first" },
                { "To start over instead", "To start over instead" },
                { "To recover the job there, run", "To recover the job there" },
                { "To end it first, run", "To end it first" },
                { "If a job has locked the hosts, run instead", "If a job has locked the hosts" },
                { "If that host is lost, first run here", "If that host is lost" },
                { "Copy a backup to its host if that has none, and run", "Copy a backup to its host if that has none" },
                { "Runs of the installer are jobs; see", "Runs of the installer are jobs" },
                { "As root, try", "As root" },
                { "the order is", "the order" },
        };

        assert_int_equal(command_purpose_length(NULL), 0);
        for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
                if (command_purpose_length(cases[i][0]) != (int) strlen(cases[i][1]))
                        fail_msg("\"%s\" became \"%.*s\"", cases[i][0], command_purpose_length(cases[i][0]),
                                 cases[i][0]);
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_purposes) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
