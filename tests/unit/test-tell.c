/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "engine/history/tell.h"

#define START "systemctl enable --now --no-block dh-etcd.service"

/* A member that started without its data would fail, so the command has to move the data back whatever its path is. */
static void test_undo_moves_the_data_back(void **state) {
        static const struct {
                const char *aside, *command;
        } rows[] = {
                { NULL, START },
                { "/var/lib/etcd/c1.dhetcd-1a.remove-stop",
                  "mv -T /var/lib/etcd/c1.dhetcd-1a.remove-stop /var/lib/etcd/c1 && " START },
                { "/new disk/c1.dhetcd-1a.remove-stop",
                  "mv -T '/new disk/c1.dhetcd-1a.remove-stop' '/new disk/c1' && " START },
                { "/it's/$c.dhetcd-1a.remove-stop",
                  "mv -T '/it'\\''s/$c.dhetcd-1a.remove-stop' '/it'\\''s/$c' && " START },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *command = stop_undo_command(rows[i].aside);

                assert_string_equal(command, rows[i].command);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_undo_moves_the_data_back),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
