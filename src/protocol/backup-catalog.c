/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-catalog.h"

#include "basic/string-util.h"

#define CLOCKS_DIFFER_MAX (86400 * USEC_PER_SEC)
#define SAVING_MAX (3600 * USEC_PER_SEC)

DEFINE_RECORD(BackupDescription, backup_description,
        FIELD(job, .required = true),
        FIELD(kind),
        FIELD(of_job),
        FIELD(reason, .required = true),
        FIELD(made_by),
        FIELD(cluster_id),
        FIELD(usec, .required = true),
        FIELD(revision, .empty = EMPTY_OMIT),
        FIELD(keys, .absent = -1, .empty = EMPTY_NULL),
        FIELD(bytes),
        FIELD(sha256),
        FIELD(verified),
        FIELD(damaged),
        FIELD(ready),
        FIELD(fell_from),
        FIELD(held));

DEFINE_RECORD(StoredBackup, stored_backup,
        FIELD_RECORD(about, backup_description, .required = true),
        FIELD(path, .required = true),
        FIELD(age_usec),
        FIELD(mtime_usec),
        FIELD(has_configuration),
        FIELD(was_verified),
        FIELD(stray));

DEFINE_RECORD(StoredBackups, stored_backups,
        FIELD_LIST(items, stored_backup, .key = "backups"),
        FIELD(has_turn));

DEFINE_RECORD(CatalogEntry, catalog_entry,
        FIELD_RECORD(about, backup_description, .flat = true),
        FIELD(host),
        FIELD(path),
        FIELD(copies));

DEFINE_RECORD(CatalogHost, catalog_host,
        FIELD(address, .required = true),
        FIELD(error, .empty = EMPTY_NULL));

DEFINE_RECORD(Catalog, catalog,
        FIELD_LIST(backups, catalog_entry),
        FIELD_LIST(hosts, catalog_host, .required = true));

bool backup_is_good(const BackupDescription *d) {
        if (d->damaged || d->fell_from || streq(d->reason, BACKUP_REPLACED))
                return false;
        return d->verified || !streq(d->reason, BACKUP_UNKNOWN);
}

bool backup_is_verified(const BackupDescription *d) {
        return d->verified && !streq(d->reason, BACKUP_REPLACED);
}

bool backup_is_verified_night(const BackupDescription *d) {
        return d->verified && streq(d->reason, BACKUP_NIGHTLY);
}

bool backup_is_misdated(const StoredBackup *b) {
        return b->mtime_usec > b->about.usec + SAVING_MAX || b->about.usec > b->mtime_usec + SAVING_MAX;
}

bool backup_is_copy_of(const StoredBackup *a, const StoredBackup *b) {
        if (!a->about.sha256 || !b->about.sha256)
                return true;
        return streq(a->about.sha256, b->about.sha256) || a->about.usec == b->about.usec;
}

bool backup_can_replace(const StoredBackup *good, const StoredBackup *copy) {
        const BackupDescription *right = &good->about, *d = &copy->about;

        if (!backup_is_verified_night(right) || good->stray || !backup_is_copy_of(good, copy))
                return false;
        if (!backup_is_verified_night(d) || (good->has_configuration && !copy->has_configuration))
                return true;

        /* No checksum covers these fields of the description. */
        if (right->cluster_id && !streq(right->cluster_id, d->cluster_id))
                return true;
        return right->usec != d->usec && backup_is_misdated(copy) && !backup_is_misdated(good);
}

StoredBackup *stored_backups_find(const StoredBackups *list, const char *job) {
        FOREACH_ITEM (b, list, items)
                if (streq(b->about.job, job))
                        return b;
        return NULL;
}

/* A backup with a date in the future counts only if there is no other. It would hide that the backups have stopped. */
const StoredBackup *stored_backups_newest(const StoredBackups *list, bool (*wanted)(const BackupDescription *d)) {
        const StoredBackup *in_future = NULL;

        for (size_t i = list->n_items; i > 0; i--) {
                const StoredBackup *b = list->items + i - 1;

                if (b->stray || !wanted(&b->about))
                        continue;
                if (b->about.usec <= now_real() + CLOCKS_DIFFER_MAX)
                        return b;
                in_future = in_future ?: b;
        }
        return in_future;
}
