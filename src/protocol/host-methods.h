/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every method of org.dhetcd1.Host, declared once: NAME(s request) → (s answer), two JSON objects. host-requests.h
 * has the requests, and host-answers.h the answers. X(name, function, flags). The server's tables, the client's names,
 * the bus policy (polkit/meson.build) and the check of org.dhetcd1(5) are made from these lines. */

typedef enum MethodFlags {
        METHOD_INSPECTS = 1 << 0,    /* needs org.dhetcd1.inspect; all others need org.dhetcd1.host-manage */
        METHOD_LOCKED = 1 << 1,      /* refused unless its job has locked this host */
        METHOD_CHANGES = 1 << 2,     /* changes the host, as a unit of its own; refused once the job is undone here */
        METHOD_REPLAYED = 1 << 3,    /* a repeated request is not executed again */
        METHOD_ADMIN = 1 << 4,       /* asks who DH_ADMIN_USER is first */
        METHOD_LOCAL = 1 << 5,       /* the bus refuses it to the user that other hosts log in as */
        METHOD_LARGE = 1 << 6,       /* its request may carry a file */
        METHOD_TELLS_ADMIN = 1 << 7, /* its answer is DH_ADMIN_USER, which dhetcdd keeps for the others */
        METHOD_DATA_ONLY = 1 << 8,   /* its unit may write etcd's data, but no configuration */
        METHOD_UNDOES = 1 << 9,   /* ends the job's other calls, and its unit may write whatever the job has changed */
        METHOD_SCRIPTS = 1 << 10, /* runs a vendor's script on copies, and its unit may write WritePaths= */
        METHOD_SHARED = 1 << 11,  /* has no arguments, and callers share the running call even if their jobs differ */
} MethodFlags;

/* What dhetcdd keeps of a job, and does itself, at once: src/dhetcdd. */
#define HOST_RECORD_METHODS(X)                                                                                         \
        X(Lock, lock, 0)                                                                                               \
        X(Unlock, unlock, 0)                                                                                           \
        X(Recall, recall, METHOD_INSPECTS)                                                                             \
        X(TakeLock, take_lock, 0)                                                                                      \
        X(ReadHistory, read_history, METHOD_INSPECTS)                                                                  \
        X(WriteHistory, write_history, METHOD_LARGE)                                                                   \
        X(NoteHistory, note_history, 0)                                                                                \
        X(Deliver, deliver, METHOD_LOCKED | METHOD_LARGE)

/* What dhetcdd does itself with a part of a file: NAME(s request, ay bytes) → (s answer, ay bytes). */
/* clang-format off */
#define HOST_FILE_METHODS(X)                                                                                           \
        X(StoreCopy, store_copy, 0)                                                                                    \
        X(FetchCopy, fetch_copy, 0)                                                                                    \
        X(DeliverBackup, deliver_backup, METHOD_LOCKED)
/* clang-format on */

/* What is asked of the host, or done to it, by a process of its own: src/host. */
#define METHOD_DOES (METHOD_LOCKED | METHOD_CHANGES)
#define HOST_PROCESS_METHODS(X)                                                                                        \
        X(Describe, describe, METHOD_INSPECTS)                                                                         \
        X(Examine, examine, METHOD_INSPECTS)                                                                           \
        X(Compare, compare, METHOD_INSPECTS)                                                                           \
        X(Changes, changes, METHOD_INSPECTS)                                                                           \
        X(ReadDatabase, read_database, 0)                                                                              \
        X(ScriptOutput, script_output, 0)                                                                              \
        X(AdminUser, admin_user, METHOD_ADMIN | METHOD_TELLS_ADMIN)                                                    \
        X(Survey, survey, 0)                                                                                           \
        X(DescribeDeephaven, describe_deephaven, 0)                                                                    \
        X(StartProcesses, start_processes, 0)                                                                          \
        X(ListBackups, list_backups, METHOD_INSPECTS)                                                                  \
        X(ManageBackups, manage_backups, 0)                                                                            \
        X(TryLogins, try_logins, 0)                                                                                    \
        X(TryStart, try_start, METHOD_ADMIN | METHOD_SHARED)                                                           \
        X(TryScripts, try_scripts, METHOD_ADMIN)                                                                       \
        X(SetTimer, set_timer, METHOD_LOCAL)                                                                           \
        X(RevokeKey, revoke_key, 0)                                                                                    \
        X(Settings, settings, 0)                                                                                       \
        X(Snapshot, snapshot, METHOD_LOCKED)                                                                           \
        X(Generate, generate, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_SCRIPTS)                           \
        X(Unpack, unpack, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_SCRIPTS)                               \
        X(TryUnpack, try_unpack, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_DATA_ONLY)                      \
        X(Configure, configure, METHOD_DOES)                                                                           \
        X(Enable, enable, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN)                                                \
        X(PrepareDataDirectory, prepare_data_directory,                                                                \
          METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_DATA_ONLY)                                             \
        X(FillDataDirectory, fill_data_directory, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_DATA_ONLY)     \
        X(OwnDataDirectory, own_data_directory, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_DATA_ONLY)       \
        X(Defragment, defragment, METHOD_DOES | METHOD_REPLAYED)                                                       \
        X(Renew, renew, METHOD_DOES | METHOD_REPLAYED | METHOD_ADMIN | METHOD_SCRIPTS)                                 \
        X(CheckRestore, check_restore, METHOD_INSPECTS)                                                                \
        X(Restore, restore, METHOD_DOES | METHOD_ADMIN)                                                                \
        X(TryMember, try_member, METHOD_DOES | METHOD_ADMIN | METHOD_DATA_ONLY)                                        \
        X(PruneData, prune_data, METHOD_DOES | METHOD_DATA_ONLY)                                                       \
        X(ManageUnit, manage_unit, METHOD_DOES | METHOD_REPLAYED)                                                      \
        X(Undo, undo, METHOD_DOES | METHOD_UNDOES)

/* The name of a method, for a call. One that is not declared above does not compile. */
#define HOST_METHOD(name) ((void) HOST_METHOD_##name, #name)
#define DECLARE(name, function, flags) HOST_METHOD_##name,
enum { HOST_RECORD_METHODS(DECLARE) HOST_FILE_METHODS(DECLARE) HOST_PROCESS_METHODS(DECLARE) };
#undef DECLARE
