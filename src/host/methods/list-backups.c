/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ListBackups: the backups that this host has, its own and copies. */

#include "basic/config.h"
#include "disk/backup/backup-store.h"
#include "disk/backup/night-turn.h"
#include "host/method.h"
#include "protocol/job-notes.h"
#include "txn/txn-log.h"

/* A backup of dhetcd 1.1 or earlier is described by a note in its job's log. */
static void describe_by_log(Pool **pool, BackupDescription *d) {
        _cleanup_free_ char *dir = format("%s/%s", DHETCD_JOBS_DIR, d->job);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        BackupNote note;

        if (txn_log_read(dir, &records, NULL, NULL) < 0)
                return;

        FOREACH_ITEM (record, records, items) {
                if (!streq(record->key, "backup") ||
                    record_read(backup_note_type(), record->value, pool, &note, NULL) < 0)
                        continue;
                d->revision = note.revision;
                d->sha256 = pool_strdup(pool, note.sha256);
                d->usec = note.usec ?: d->usec;
        }
}

int list_backups_run(const Call *c, json_t **ret, Error **reterr) {
        bool has_turn = night_turn_is_taken(); /* first, so that the backup of a turn that has ended is in the list */
        _cleanup_(stored_backups_done) StoredBackups all = {};
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);

        backup_store_list(BACKUP_STORE(config), &all);

        all.has_turn = has_turn;
        FOREACH_ITEM (b, &all, items)
                if (!b->about.sha256)
                        describe_by_log(&all.pool, &b->about);

        *ret = stored_backups_write(&all);
        return 0;
}
