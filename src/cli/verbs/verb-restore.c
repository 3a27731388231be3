/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-verbs.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "verb-plan.h"

int verb_restore(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int k;

        k = request_restore(argv + 1);
        if (k != EXIT_DONE)
                return k;

        if (!args.yes && isatty(STDIN_FILENO)) {
                k = plan_job("restore", NULL, 0, PLAN_ASK);
                if (k != EXIT_DONE)
                        return k;
        }
        k = confirm("Every member of the etcd cluster gets the data of this backup. Later writes are no longer served, "
                    "and Deephaven's processes must be restarted.");
        if (k != EXIT_DONE)
                return k;

        password_agent_open();
        k = client_open(&bus);
        return k == EXIT_DONE ? start_job(bus, "restore", NULL) : k;
}
