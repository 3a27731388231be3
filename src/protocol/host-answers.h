/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The answers of the methods of org.dhetcd1.Host. host-facts.h has those of Describe and Examine, and survey.h that of
 * Survey. Any other method answers with an empty object. */

#include "basic/record.h"

typedef struct RecallAnswer {
        Pool *pool;
        bool known; /* the host has the job's plan */
        bool job;   /* the host is the job's own */
        struct {
                const char *job, *coordinator; /* of this job or another one; NULL if the host is not locked */
        } lock;
        const char *outcome; /* "succeeded", "rolled-back" or "unknown", once the job has ended on the host */
        const char *by;      /* the host that has ended the job */
} RecallAnswer;
DECLARE_RECORD(RecallAnswer, recall_answer);

typedef struct TakeLockAnswer {
        Pool *pool;
        bool known;  /* the host has the job's plan */
        bool locked; /* false if the job is unknown on the host, or has ended there */
        const char *outcome;
        bool revert, decided; /* as in the host's copy of the plan */
} TakeLockAnswer;
DECLARE_RECORD(TakeLockAnswer, take_lock_answer);

/* DH_ADMIN_USER, as the vendor's dh_users sets it. */
typedef struct AdminUserAnswer {
        Pool *pool;
        const char *user;
        unsigned uid, gid;
        int64_t etcd_uid;       /* -1 if etcd's account does not exist */
        char *const *variables; /* the assignments of DH_*_USER and DH_*_GROUP */
} AdminUserAnswer;
DECLARE_RECORD(AdminUserAnswer, admin_user_answer);

typedef struct SnapshotAnswer {
        Pool *pool;
        const char *digest;
        const char *omitted; /* the files that the snapshot omits, or NULL */
} SnapshotAnswer;
DECLARE_RECORD(SnapshotAnswer, snapshot_answer);

typedef struct CompareAnswer {
        Pool *pool;
        char *const *differences; /* sentences */
} CompareAnswer;
DECLARE_RECORD(CompareAnswer, compare_answer);

typedef struct ChangesAnswer {
        Pool *pool;
        const json_t *changes; /* the result of snapshot_diff(), without secrets */
} ChangesAnswer;
DECLARE_RECORD(ChangesAnswer, changes_answer);

typedef struct ScriptOutputAnswer {
        Pool *pool;
        char *const *lines;
} ScriptOutputAnswer;
DECLARE_RECORD(ScriptOutputAnswer, script_output_answer);

/* Is empty if the scripts have worked. If they could not be run at all, the call fails instead. */
typedef struct TryScriptsAnswer {
        Pool *pool;
        const Error *problem;
        bool of_packager; /* otherwise the generator has failed */
        bool certain;     /* the conditions of the trial, apart from its timeout, are not the cause */
        bool timed_out;
} TryScriptsAnswer;
DECLARE_RECORD(TryScriptsAnswer, try_scripts_answer);

/* The settings of config.yaml that all members share. The files that they name may be secrets. */
typedef struct SettingsAnswer {
        Pool *pool;
        const json_t *values; /* by the ID of the setting */
        const json_t *files;  /* the same, as Base64 */
} SettingsAnswer;
DECLARE_RECORD(SettingsAnswer, settings_answer);

typedef struct CheckRestoreAnswer {
        Pool *pool;
        const char *program; /* the etcdutl or etcdctl that restores */
        bool bumps;          /* the program can raise the revision */
} CheckRestoreAnswer;
DECLARE_RECORD(CheckRestoreAnswer, check_restore_answer);

/* The answer of the phase "prepare". */
typedef struct RenewAnswer {
        Pool *pool;
        const json_t *tls;   /* the fact of that name that the member will have; NULL on a host without a member */
        char *const *kept;   /* the client folders whose certificate is not renewed */
        char *const *losses; /* for each certificate whose successor lacks a name or a use: "FILE (NAMES)" */
} RenewAnswer;
DECLARE_RECORD(RenewAnswer, renew_answer);

/* The answer of Configure and of Undo. */
typedef struct ChangedAnswer {
        Pool *pool;
        bool changed;
        char *const *kept;      /* of Undo: the files that somebody else has changed, and that stay so */
        char *const *displaced; /* of Undo: the copies of files that it has removed or replaced */
} ChangedAnswer;
DECLARE_RECORD(ChangedAnswer, changed_answer);

#define DATABASE_LEASES_MAX 100000U

/* The answer of ReadDatabase. */
typedef struct DatabaseAnswer {
        Pool *pool;
        const char *unreadable; /* why the other fields are empty, or NULL */
        uint64_t index;         /* The database contains at least the raft entries up to this one. */
        uint64_t auth_revision;
        bool auth_enabled;
        char *const *leases; /* the lowest DATABASE_LEASES_MAX IDs in ascending order, as 16 hexadecimal digits */
} DatabaseAnswer;
DECLARE_RECORD(DatabaseAnswer, database_answer);

/* Comes with each part of a file that is fetched. */
typedef struct PartAnswer {
        Pool *pool;
        uint64_t total; /* the size of the file */
} PartAnswer;
DECLARE_RECORD(PartAnswer, part_answer);
