/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd backup --list: the catalog of all hosts. The records of this host's jobs, which everybody may read, stand in
 * for it where it is not available, and add the backups of dhetcd 0.1.0. */

#include "backup-verbs.h"
#include "basic/error.h"
#include "cli/cli.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "cli/waiting.h"
#include "kinds/kinds.h"
#include "protocol/backup-catalog.h"
#include "remote/manager-call.h"

#define CATALOG_TIMEOUT (180 * USEC_PER_SEC)

static const Column columns[] = {
        { "SAVED", "usec", CELL_TIME },
        { "JOB", "job" },
        { "REASON", "reason" },
        { "REVISION", "revision", .right = true },
        { "KEYS", "keys", .right = true },
        { "SIZE", "bytes", CELL_BYTES, .right = true },
        { "STATE", "state" },
        { "COPIES", "copies" },
        { "PATH", "path", .spare = true },
};

typedef struct BackupRow {
        CatalogEntry entry;
        const char *state; /* NULL: unknown */
} BackupRow;
DECLARE_RECORD_PART(BackupRow, backup_row);

DEFINE_RECORD(BackupRow, backup_row,
        FIELD_RECORD(entry, catalog_entry, .flat = true),
        FIELD(state, .empty = EMPTY_NULL));

typedef struct BackupRows {
        Pool *pool;
        BackupRow *items;
        size_t n_items;
} BackupRows;

static void backup_rows_done(BackupRows *rows) {
        pool_free(rows->pool);
}

static const char *describe_backup_state(const BackupDescription *d) {
        if (d->damaged)
                return "damaged";
        if (!d->verified)
                return "unverified";
        if (d->held)
                return "verified,held";
        return d->fell_from ? "verified,keys-fell" : "verified";
}

static const char *reason_of_job(const JobOrder *order) {
        const JobKind *kind = job_kind_from_string(order->kind);

        if (kind && kind->is_backup)
                return order->options.reason ?: BACKUP_MANUAL;
        return kind && kind->leaves_out ? BACKUP_REPLACED : BACKUP_JOB;
}

static void add_noted_backup(BackupRows *rows, const JobOrder *order, const BackupNote *note) {
        CatalogEntry *e = &rows->items[rows->n_items++].entry;

        e->path = pool_strdup(&rows->pool, note->path);
        e->about = (BackupDescription){
                .job = pool_strdup(&rows->pool, order->job),
                .kind = pool_strdup(&rows->pool, order->kind),
                .reason = pool_strdup(&rows->pool, reason_of_job(order)),
                .usec = note->usec,
                .revision = note->revision,
                .keys = -1,
                .bytes = note->bytes,
                .sha256 = pool_strdup(&rows->pool, note->sha256),
        };
}

static int add_backups_of_job(sd_bus *bus, const char *id, const Catalog *catalog, BackupRows *rows) {
        _cleanup_(job_view_done) JobView job = {};
        int k;

        FOREACH_ITEM (e, catalog, backups)
                if (streq(e->about.job, id))
                        return EXIT_DONE;

        k = client_get_job(bus, id, &job, NULL);
        if (k != EXIT_DONE)
                return k;

        for (size_t i = 0; i < job.n_backups && i < JOB_NODES_MAX; i++)
                add_noted_backup(rows, &job.record.order, job.backups + i);
        if (catalog->hosts || job.backups)
                return EXIT_DONE;

        if (job.notes.backup)
                add_noted_backup(rows, &job.record.order, job.notes.backup);
        else if (job.unreadable)
                print_clean_line(stderr, "dhetcd: Could not find out whether job %s has a backup: %s", id,
                                 job.unreadable);
        return EXIT_DONE;
}

static int compare_backup_rows(const void *first, const void *second) {
        const BackupRow *a = first, *b = second;

        return (a->entry.about.usec > b->entry.about.usec) - (a->entry.about.usec < b->entry.about.usec);
}

static int show_backup_rows(BackupRows *rows) {
        _cleanup_json_ json_t *list = json_array();

        qsort(rows->items, rows->n_items, sizeof(BackupRow), compare_backup_rows);
        FOREACH_ITEM (row, rows, items)
                json_array_append_new(list, record_write(backup_row_type(), row));

        pager_open();
        if (args.json != JSON_OFF)
                return print_json(list);

        table_show(columns, ELEMENTSOF(columns), list);
        if (args.legend && rows->n_items == 0)
                puts("\nNo backup was found; create one: dhetcd backup");
        else if (args.legend)
                puts("\nTo restore one: dhetcd restore JOB. To keep one outside the cluster: dhetcd backup "
                     "--export=FILE");
        return EXIT_DONE;
}

int backup_catalog(sd_bus *bus, Catalog *ret, Error **reterr) {
        Waiting *waiting = waiting_begin("Asking the hosts for their backups");
        int r;

        r = manager_call(bus, "ListBackups", CATALOG_TIMEOUT, catalog_type(), ret, reterr);
        waiting_end(waiting);
        return r;
}

int backup_list_verb(sd_bus *bus) {
        _cleanup_(backup_rows_done) BackupRows rows = {};
        _cleanup_(catalog_done) Catalog catalog = {};
        _cleanup_(job_list_done) JobList jobs = {};
        _cleanup_free_ Error *why = NULL;
        int k, r;

        k = client_list_jobs(bus, &jobs, NULL);
        if (k != EXIT_DONE)
                return k;

        r = backup_catalog(bus, &catalog, &why);
        if (r < 0)
                print_clean_line(stderr, "dhetcd: Only the backups that this host's jobs have recorded are listed: %s",
                                 error_text(why, r));
        FOREACH_ITEM (h, &catalog, hosts)
                if (h->error)
                        print_clean_line(stderr, "dhetcd: A host's backups are not listed: %s", h->error);

        rows.items = pool_calloc(&rows.pool, catalog.n_backups + jobs.n_items * JOB_NODES_MAX, sizeof(BackupRow));

        FOREACH_ITEM (e, &catalog, backups)
                rows.items[rows.n_items++] = (BackupRow){ *e, describe_backup_state(&e->about) };
        FOREACH_ITEM (job, &jobs, items) {
                k = add_backups_of_job(bus, job->job, &catalog, &rows);
                if (k != EXIT_DONE)
                        return k;
        }
        return show_backup_rows(&rows);
}
