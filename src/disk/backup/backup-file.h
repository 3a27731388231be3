/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A backup as a file: etcd's snapshot, a copied member/snap/db, or the archive that "dhetcd backup --export" writes.
 * The archive is an uncompressed tar file:
 *
 *   dhetcd-backup/backup.json          the manifest: what a restore needs to know, passwords included
 *   dhetcd-backup/dh_etcd_config.tgz   the vendor's package
 *   dhetcd-backup/files/…              the host's configuration, client folders and cluster.cnf, for people
 *   dhetcd-backup/SHA256SUMS           of the files above
 *   dhetcd-backup/etcd.snapshot
 *
 * A job keeps etcd.snapshot as a file of its own, and all the rest beside it as configuration.tar. */

#include <stdint.h>

#include "basic/digest.h"
#include "basic/record.h"
#include "scratch-file.h"

#define BACKUP_SNAPSHOT "etcd.snapshot"
#define BACKUP_CONFIGURATION "configuration.tar"

static inline const char *backup_file_name(bool configuration) {
        return configuration ? BACKUP_CONFIGURATION : BACKUP_SNAPSHOT;
}

typedef struct BackupMember {
        const char *address, *name, *peer_url, *client_url;
} BackupMember;
DECLARE_RECORD_PART(BackupMember, backup_member);

typedef struct BackupManifest {
        Pool *pool;
        const char *dhetcd; /* the version that wrote it */
        uint64_t usec;
        const char *sha256;
        const char *cluster_id;      /* the vendor's */
        const char *etcd_cluster_id; /* hexadecimal */
        const BackupMember *members;
        size_t n_members;
        const json_t *clients;  /* the login of each client folder, by its name */
        const json_t *settings; /* a host's answer to Settings */
        bool sums;              /* the archive has SHA256SUMS; those of dhetcd 1.1 do not */
} BackupManifest;
DECLARE_RECORD(BackupManifest, backup_manifest);

typedef struct Backup {
        char *path;          /* for messages */
        const char *file;    /* has etcd's data alone, and only root can change it; NULL: there is no such file */
        ScratchFile scratch; /* that file, if it is a temporary one */
        int fd;
        uint64_t offset, bytes; /* of etcd's data in the file */
        bool has_checksum;      /* the data ends with its SHA-256; a copied member/snap/db does not */
        uint64_t usec;          /* when it was made; CLOCK_REALTIME */

        bool has_manifest; /* false: the backup has etcd's data only, and the manifest is empty */
        BackupManifest manifest;
        char *package; /* NULL: it has none */
        size_t package_size;

        /* What its proof has found. */
        char sha256[DIGEST_HEX_SIZE];
        int64_t revision, keys; /* the second is -1 until then */
        json_t *passwords;      /* those of the manifest's "clients" that log in */
        char **locked_out;      /* this host's client folders for which no password does */
        bool changes_passwords; /* a client folder of this host needs the backup's password */
        bool auth_off, has_alarm;
        bool proved_earlier; /* only its checksum was read now */
} Backup;

Backup *backup_free(Backup *b);
DEFINE_CLEANUP(Backup *, backup_free)

/* Looks at the start of a file that may be compressed and incomplete. Returns 1 if it starts like a backup, -EBADMSG if
 * it does not, and 0 if too little of it can be read to decide. */
int backup_check_start(int fd, const char *name, Error **reterr) _must_check_;

/* Opens a backup and reads all but etcd's data. Returns -EBADMSG if the file is no backup, or is damaged. */
int backup_open(const char *path, Backup **ret, Error **reterr) _must_check_;
/* The same for a descriptor, which is duplicated; no configuration.tar is looked for. `name` is for messages. */
int backup_open_fd(int fd, const char *name, Backup **ret, Error **reterr) _must_check_;

/* Adds a configuration.tar to a backup that has etcd's data only. */
int backup_read_configuration(Backup *b, int fd, Error **reterr) _must_check_;

/* Computes `sha256`, of the database without its checksum. Returns -EBADMSG if that differs from the checksum, from the
 * manifest's, or from `expected`, which may be NULL. */
int backup_check(Backup *b, const char *expected, Error **reterr) _must_check_;

/* Reads exactly `size` bytes of etcd's data. Several threads may do so at once. */
int backup_read(const Backup *b, uint64_t at, void *buffer, size_t size, Error **reterr) _must_check_;

/* Durably writes a configuration.tar. `files` is a directory that only root can reach; `package` may be NULL. */
int backup_write_configuration(const char *path, const BackupManifest *manifest, const char *package,
                               size_t package_size, const char *files, Error **reterr) _must_check_;

/* Writes a job's backup as one archive. */
int backup_export(const Backup *b, int fd, Error **reterr) _must_check_;
