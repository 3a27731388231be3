/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd backup: makes, lists, exports or verifies a backup. */

#include "backup-verbs.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "protocol/backup-catalog.h"

int verb_backup(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int k;

        if (args.nightly + args.list + args.verify + (args.export != NULL) > 1 ||
            (argv[1] && !args.verify && !args.export)) {
                fprintf(stderr, "dhetcd: Usage: dhetcd backup [--nightly | --list | --export=FILE [JOB] | --verify "
                                "[BACKUP]]\n");
                return EXIT_USAGE;
        }
        if (args.export)
                return backup_export_verb(argv[1]);

        k = argv[1] ? request_backup(argv[1]) : EXIT_DONE;
        if (k != EXIT_DONE)
                return k;

        password_agent_open();
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;
        if (args.list)
                return backup_list_verb(bus);
        if (args.nightly)
                request_set("reason", json_string(BACKUP_NIGHTLY));
        return start_job(bus, args.verify ? "verify-backup" : "backup", NULL);
}
