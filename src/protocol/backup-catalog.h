/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The catalog of backups: what each backup says of itself, and the lists that are made of that. */

#include "basic/record.h"

#define BACKUP_NIGHTLY "nightly"
#define BACKUP_MANUAL "manual"
#define BACKUP_EXPORT "export"
#define BACKUP_JOB "job"           /* made by a job before it changed the cluster */
#define BACKUP_REPLACED "replaced" /* the data that a restore has replaced */
#define BACKUP_UNKNOWN "unknown"   /* made by dhetcd 1.1 or earlier, and its job's record is lost */

/* The file description.json in a backup's folder. It has no secrets. */
typedef struct BackupDescription {
        Pool *pool;
        const char *job, *kind; /* the job's ID is the backup's */
        const char *of_job;     /* the job's ID, if the backup has one of its own because that job makes two */
        const char *reason;
        const char *made_by;    /* a host's address */
        const char *cluster_id; /* the vendor's */
        uint64_t usec;          /* the moment of the data, by the clock of the host that made the backup */
        int64_t revision;       /* the data has this one or a later one; 0: unknown */
        int64_t keys;           /* -1: unknown */
        uint64_t bytes;
        const char *sha256;
        bool verified, damaged;
        bool ready;            /* its verification found nothing to mend, and all of its own logins worked */
        const char *fell_from; /* a nightly backup of the week before, which has at least twice the keys */
        bool held;             /* the keys fell after this backup, so it is never pruned */
} BackupDescription;
DECLARE_RECORD(BackupDescription, backup_description);

/* Returns whether the backup may be called the last good one. */
bool backup_is_good(const BackupDescription *d);
bool backup_is_verified(const BackupDescription *d); /* false for replaced data */
bool backup_is_verified_night(const BackupDescription *d);

typedef struct StoredBackup {
        BackupDescription about;
        const char *path;    /* of its etcd.snapshot */
        uint64_t age_usec;   /* for how long the host has had it, by that host's own clock */
        uint64_t mtime_usec; /* of its etcd.snapshot; equal on hosts that share one file */
        bool has_configuration;
        bool was_verified; /* it has passed a verification, even if it is damaged now */
        bool stray;        /* it is another installation's, or dated more than a day ahead of the host's clock */
} StoredBackup;
DECLARE_RECORD_PART(StoredBackup, stored_backup);

/* Returns whether the date in the description disagrees with the modification time of the data. */
bool backup_is_misdated(const StoredBackup *b);

/* Returns whether two backups with one ID are copies of each other, even if one description is damaged. */
bool backup_is_copy_of(const StoredBackup *a, const StoredBackup *b);

/* Returns whether `good` is a verified nightly backup, and `copy` is a damaged or incomplete copy of it. */
bool backup_can_replace(const StoredBackup *good, const StoredBackup *copy);

/* The answer to ListBackups of org.dhetcd1.Host. */
typedef struct StoredBackups {
        Pool *pool;
        StoredBackup *items; /* oldest first */
        size_t n_items;
        bool has_turn; /* a job of the host is making the nightly backup */
} StoredBackups;
DECLARE_RECORD(StoredBackups, stored_backups);

/* Both return NULL if there is none. A stray backup is never the newest. */
StoredBackup *stored_backups_find(const StoredBackups *list, const char *job);
const StoredBackup *stored_backups_newest(const StoredBackups *list, bool (*wanted)(const BackupDescription *d));

typedef struct CatalogEntry {
        BackupDescription about;
        const char *host, *path; /* of this host's copy, or else of the first one */
        char *const *copies;     /* the hosts that have it, except for copies that are known to be damaged */
} CatalogEntry;
DECLARE_RECORD_PART(CatalogEntry, catalog_entry);

typedef struct CatalogHost {
        const char *address;
        const char *error; /* NULL: it has answered */
} CatalogHost;
DECLARE_RECORD_PART(CatalogHost, catalog_host);

/* The answer to ListBackups of org.dhetcd1.Manager, and without the backups that to TryLogins. */
typedef struct Catalog {
        Pool *pool;
        CatalogEntry *backups;
        size_t n_backups;
        CatalogHost *hosts;
        size_t n_hosts;
} Catalog;
DECLARE_RECORD(Catalog, catalog);
