/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd backup: a new snapshot of etcd's data, or a list of those that jobs of this host saved, additions too. */

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "backup-verbs.h"

static const Column columns[] = {
        { "SAVED", "usec", CELL_TIME },
        { "JOB", "job" },
        { "KIND", "kind", .spare = true },
        { "REVISION", "revision", .right = true, .spare = true },
        { "SIZE", "bytes", CELL_BYTES, .right = true },
        { "PATH", "path" },
};

typedef struct BackupRow {
        BackupNote backup;
        const char *job, *kind;
} BackupRow;
DECLARE_RECORD_PART(BackupRow, backup_row);

/* clang-format off */
DEFINE_RECORD(BackupRow, backup_row,
        FIELD_RECORD(backup, backup_note, .flat = true),
        FIELD(job),
        FIELD(kind));
/* clang-format on */

static int list_snapshot(const JobView *job, const BackupNote *backup, json_t *list) {
        const BackupRow row = { *backup, job->record.order.job, job->record.order.kind };

        if (json_array_append_new(list, record_write(backup_row_type(), &row)) < 0)
                return client_fail(-ENOMEM);
        return EXIT_DONE;
}

/* The snapshot of one job, if it has one; a job of 0.1.0 has one for each node. */
static int read_snapshot(sd_bus *bus, const char *id, json_t *list) {
        _cleanup_(job_view_done) JobView job = {};
        int k;

        k = client_get_job(bus, id, &job, NULL);
        if (k != EXIT_DONE)
                return k;

        if (!job.backup && job.unreadable) {
                fprintf(stderr, "dhetcd: Could not find out whether job %s has a backup: ", id);
                print_clean(stderr, job.unreadable);
                fputc('\n', stderr);
        }
        if (job.backup && !job.backups)
                return list_snapshot(&job, job.backup, list);

        FOREACH_ITEM (backup, &job, backups) {
                k = list_snapshot(&job, backup, list);
                if (k != EXIT_DONE)
                        return k;
        }
        return EXIT_DONE;
}

static int list_snapshots(sd_bus *bus) {
        _cleanup_(job_list_done) JobList jobs = {};
        _cleanup_json_ json_t *list = json_array();
        int k;

        k = client_list_jobs(bus, &jobs, NULL);
        if (k != EXIT_DONE)
                return k;

        FOREACH_ITEM (job, &jobs, items) {
                k = read_snapshot(bus, job->job, list);
                if (k != EXIT_DONE)
                        return k;
        }

        pager_open();
        if (args.json != JSON_OFF)
                return print_json(list);
        k = table_show(columns, ELEMENTSOF(columns), list);
        if (args.legend && json_array_size(list) == 0)
                puts("\nThis host has no backups. A backup stays on the host that made it; \"dhetcd doctor\" names the "
                     "newest.");
        else if (args.legend)
                printf("\nKeep a copy on another host, too: dhetcd backup --export=FILE. To restore one: dhetcd "
                       "restore JOB\n");
        return k;
}

int verb_backup(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int k;

        if (args.list + args.verify + (args.export != NULL) > 1 || (argv[1] && !args.verify && !args.export)) {
                fprintf(stderr, "dhetcd: Usage: dhetcd backup [--list | --export=FILE [JOB] | --verify [BACKUP]]\n");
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
                return list_snapshots(bus);
        return start_job(bus, args.verify ? "verify-backup" : "backup", NULL);
}
