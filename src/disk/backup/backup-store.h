/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The backups of this host. Each is a folder that is named after its job:
 *
 *   STATE/jobs/JOB      a backup that lives as long as its job's record
 *   STATE/backups/JOB   a nightly backup, or the copy of another host's. A job's further backup has an ID of its own
 *   DIRECTORY/JOB       either of them, with [backup] Directory=. For the former, STATE/backups/JOB is a link to it
 *
 * A nightly backup or a copy is assembled in a partial folder, which is not listed, and then renamed. */

#include "basic/names.h"
#include "protocol/backup-catalog.h"

#define BACKUPS_DIR DHETCD_STATE_DIR "/backups"

typedef struct BackupStore {
        const char *state_dir;
        const char *directory; /* may be NULL */
} BackupStore;

#define BACKUP_STORE(config) (&(const BackupStore){ DHETCD_STATE_DIR, (config)->backup_directory })
#define BACKUP_STORE_IN_STATE (&(const BackupStore){ DHETCD_STATE_DIR })

/* The directory for nightly backups, copies and temporary files. */
#define BACKUP_HOME(config) ((config)->backup_directory ?: BACKUPS_DIR)

/* A folder that an account other than root could have made or changed is no backup. Finding returns -ENOENT.
 * A backup that has lost one of its files is found, and counts as damaged. */
void backup_store_list(const BackupStore *s, StoredBackups *ret);
int backup_store_find(const BackupStore *s, const char *job, Pool **pool, StoredBackup *ret) _must_check_;
bool backup_store_is_last_verified(const BackupStore *s, const char *job);

/* Returns the vendor's ID of this host's cluster, or NULL. */
const char *backup_store_cluster_id(Pool **pool);

/* Returns the path of a file beside a backup's etcd.snapshot. Caller frees. */
char *backup_path_beside(const char *snapshot, const char *name);

int backup_store_describe(const char *snapshot, const BackupDescription *d, Error **reterr) _must_check_;

/* Records whether a backup has failed the comparison with its checksums. The description stays as it is, so a backup
 * that passes a later check has its former state again. */
int backup_store_mark_damaged(const char *snapshot, bool damaged, Error **reterr) _must_check_;
int backup_store_mark_held(const char *snapshot, Error **reterr) _must_check_;

/* Makes DIRECTORY/JOB for a backup that lives as long as its job's record, and returns its path. */
int backup_store_make_folder(const BackupStore *s, const char *job, char **ret, Error **reterr) _must_check_;

/* Name a partial folder, make it anew, turn it into a backup, and remove it. The caller frees the paths. */
char *backup_store_partial(const BackupStore *s, const char *job);
int backup_store_begin(const BackupStore *s, const char *job, char **ret, Error **reterr) _must_check_;
int backup_store_commit(const BackupStore *s, const char *job, Error **reterr) _must_check_;
void backup_store_discard(const BackupStore *s, const char *job);

int backup_store_remove(const StoredBackup *b, Error **reterr) _must_check_;

/* Removes what interrupted writers have left, and the folders that this host has made in DIRECTORY for jobs which it no
 * longer has. Others stay: they may be all that is left of an earlier installation. */
void backup_store_sweep(const BackupStore *s);
