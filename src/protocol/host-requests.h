/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The arguments of the methods of org.dhetcd1.Host, one struct for each. On the bus a request is a JSON object, whose
 * members have the names of the struct's. One table in host-requests.c serves both the writer and the reader.
 *
 * Every request also has the members of a HostCall. An argument that is absent is NULL, false or 0.
 *
 * A `membership` is never NULL in a request that was read. */

#include <stdbool.h>
#include <stdint.h>

#include "backup-catalog.h"
#include "basic/json-util.h"
#include "host-answers.h"
#include "membership-record.h"
#include "job-record.h"
#include "schedule.h"
#include "survey.h"

#define FILE_PART_SIZE ((size_t) 2 << 20) /* of each part of a file but the last */

typedef struct HostCall {
        const char *job, *step;
        const char *by;     /* the address of the job's host */
        const char *entry;  /* the ID of the last entry of the history that the job builds on */
        uint64_t timeout;   /* microseconds for the call's scripts and units; 0: the default */
        bool stops_at_once; /* the host's etcd is known not to wait for open watches */
        struct {
                uint64_t offset;
                uint64_t total; /* the size of a file that is sent */
        } part;                 /* for HOST_FILE_METHODS */

        /* The called host adds these for its own processes, and ignores those of a caller. */
        const AdminUserAnswer *admin; /* its last answer to AdminUser */
        const char *host;             /* its address, which a unit without a network cannot find out */
        bool again;                   /* an earlier call of this method in this step was begun */
} HostCall;
DECLARE_RECORD_PART(HostCall, host_call);

/* Adds the members of `call` that are set to a request. */
void host_call_add(json_t *request, const HostCall *call);
/* Removes the members that only the called host may set. */
void host_call_drop_private(json_t *request);
uint64_t host_call_timeout(const HostCall *call);

/* ---- what a host records of a job ---- */

typedef struct LockRequest {
        Pool *pool;
        const char *coordinator; /* the address of the job's host */
        /* Kept as host/JOB/plan.json, with which another host can take the job over:
         * { "job": { "job", "kind", "nodes", "options", "uid", "user", "queued_usec" }, "plan": {…},
         *   "authorities": PEM, "revert": whether the job has succeeded and is being rolled back } */
        const json_t *plan;
        const char *instead_of; /* the job whose lock this one takes over, and gives back if it is rolled back */
        bool reopen;            /* the job has ended on the host, and is to be rolled back */
} LockRequest;

typedef struct UnlockRequest {
        Pool *pool;
        const char *outcome; /* "succeeded" or "rolled-back"; a manual Unlock passes none */
} UnlockRequest;

typedef struct TakeLockRequest {
        Pool *pool;
        char *const *from; /* the addresses of the hosts that are lost */
        const char *coordinator;
} TakeLockRequest;

typedef struct ReadHistoryRequest {
        Pool *pool;
        unsigned from; /* the number of the first entry that is wanted; 0: none */
} ReadHistoryRequest;

/* Unless the request's job has locked the host, the result must take the place of the host's history by the rules. */
typedef struct WriteHistoryRequest {
        Pool *pool;
        const char *expect, *result; /* the IDs of the last entry, before and after */
        unsigned keep;               /* so many entries stay */
        const char *lines;
        bool quiet;          /* the caller is the host's own dhetcd-history.service */
        bool judged;         /* the caller has checked where the entries come from, which dhetcd 1.2 does not */
        const char *verdict; /* on the order that they have for this host */
} WriteHistoryRequest;

/* Changes the members of HistoryState that are not NULL here. */
typedef struct NoteHistoryRequest {
        Pool *pool;
        const char *expect;
        const char *failure;
        char *const *heard, *const *served_without, *const *rivals;
        const char *rivals_last; /* these two go with `rivals` */
        const char *rivals_cluster_id;
        const char *verdict; /* on the order that the host has not carried out yet */
        bool quiet;          /* as above */
        bool caught_up;
        bool in_line; /* dhetcd-history.service has nothing left to do */
        bool wake;    /* it is started, unless it runs */
} NoteHistoryRequest;

/* A package, as Base64. */
typedef struct DeliverRequest {
        Pool *pool;
        const char *package, *digest;
} DeliverRequest;

/* ---- questions ---- */

typedef struct DescribeRequest {
        Pool *pool;
        bool after_undo; /* the trusted certificates as the undo of the job would leave them */
} DescribeRequest;

/* The client files are compared with the certificates of the members' client ports, of which each is a chain in PEM. */
typedef struct DescribeDeephavenRequest {
        Pool *pool;
        char *const *serving;  /* those that the members use */
        char *const *coming;   /* those to which a renewal is about to switch */
        char *const *packaged; /* the client directories in the configuration package; empty if they are unknown */
} DescribeDeephavenRequest;

typedef struct ScriptOutputRequest {
        Pool *pool;
        const char *script; /* generate, unpackage-server, unpackage-client or enable */
} ScriptOutputRequest;

/* Each argument is optional, and asks for the member of a SurveyAnswer with the same name. */
typedef struct SurveyRequest {
        Pool *pool;
        SurveyPeer *peers;
        size_t n_peers;
        const SurveyListener *listen;
        const SurveyFolders *clients;
        const json_t *configure; /* a ConfigureRequest, from which the method derives clients.future */
        const char *etcd;        /* the path of the program */
        const char *account;     /* with `etcd`: the name of the account that will run it */
        const char *etcd_user;   /* who tries the peers by TLS; the method takes it from etcd's unit. NULL: etcd */
        const char *etcd_group;
        char *const *etcd_groups;
        unsigned etcd_pid; /* the main process of that unit, or 0 */
        const char *syncs; /* the folder of etcd's WAL or data, which need not exist yet */
        bool package, cnf;
        bool after_undo; /* the client folders are tried as the undo of the job would leave them */
} SurveyRequest;

/* ---- changes ---- */

typedef struct SetTimerRequest {
        Pool *pool;
        const char *node;
        const Schedule *schedule;    /* NULL removes the timer */
        const Requester *removed_by; /* NULL: the nodes were added */
} SetTimerRequest;

/* Removes the ssh key that "dhetcd setup" gave to a host. */
typedef struct RevokeKeyRequest {
        Pool *pool;
        const char *address;
} RevokeKeyRequest;

/* Has dh_monit start Deephaven's processes, and does not wait for them. */
typedef struct StartProcessesRequest {
        Pool *pool;
        char *const *names;
        char *const *monitored; /* these get "monitor", so monit decides whether to start them */
        bool all;               /* monit itself too, with "dh_monit up" */
        bool member;            /* only dh-etcd.service, through the bus, and only if no job has locked the host */
} StartProcessesRequest;

/* Runs config_generator.sh on copies. The package gets the present passwords and trusts the members. It is kept as
 * host/JOB/package/dh_etcd_config.tgz, and nothing else is changed. */
typedef struct GenerateRequest {
        Pool *pool;
        char *const *servers; /* addresses, in the order of the node numbers */
        const char *cluster_id;
        const MembershipRecord *membership;
} GenerateRequest;

/* Runs config_packager.sh on copies with the delivered package, and replaces the host's files by the result. */
typedef struct UnpackRequest {
        Pool *pool;
        const char *number;     /* of the node in the package */
        const json_t *values;   /* of config.yaml: { KEY: s } */
        const json_t *settings; /* a member's answer to Settings */
        bool rehearsal;         /* the live client folders stay, and their future content is kept aside */
        const MembershipRecord *membership;
} UnpackRequest;

/* Does the work of Unpack on a member, in place of a new node that is not ready, and discards the result. */
typedef struct TryUnpackRequest {
        Pool *pool;
        const UnpackRequest *unpack;
        const char *cluster_id; /* the vendor's, which the unpacked files must have */
        bool without_clients;   /* the packager finds no client folders, as on a node without Deephaven */
} TryUnpackRequest;

/* Runs the generator and then the packager on a member, and discards all that they write. The timeout of the call is
 * for all scripts together. */
typedef struct TryScriptsRequest {
        Pool *pool;
        const GenerateRequest *generate;
        const char *number; /* of this member in the package */
} TryScriptsRequest;

/* Edits the files of a host that has a configuration. */
typedef struct ConfigureRequest {
        Pool *pool;
        bool check;           /* nothing is changed; a file that cannot be edited is an error, not a warning */
        const char *made;     /* the files that this earlier step has prepared are applied first */
        const json_t *values; /* of config.yaml: { KEY: s }; null removes the key */

        const char *peer_trust;   /* PEM, for the file with which the member verifies its peers */
        const char *client_trust; /* the same for client certificates */

        const MembershipRecord *membership; /* the client folders and the package follow it */
        char *const *clients;               /* the members' addresses, if a delivered package replaces the host's own */
        const char *without;                /* the address of the member that is removed */
        bool renew; /* the host was not in the cluster, so its endpoints may have missed earlier jobs */

        const json_t *passwords; /* after a restore: { FOLDER: { "user", "password" } } */
        struct {
                const char *from, *to; /* hexadecimal */
        } etcd_cluster_id;             /* after a restore, for the files cluster_id */
} ConfigureRequest;

/* Runs enable_dh_etcd_systemd.sh on the host itself. */
typedef struct EnableRequest {
        Pool *pool;
        int64_t stall_timeout; /* microseconds for which etcd may store no data; 0: the call's timeout */
        int64_t peer_timeout;  /* microseconds for which etcd is started again if it cannot reach its peers */
} EnableRequest;

/* Makes an empty data directory that belongs to etcd and the group of DH_ADMIN_USER. */
typedef struct PrepareDataDirectoryRequest {
        Pool *pool;
        bool move_aside; /* a directory that has data is moved aside instead of refused */
        bool joins;      /* the host is a new node, so the data of a side of a split is refused in any case */
} PrepareDataDirectoryRequest;

typedef struct DefragmentRequest {
        Pool *pool;
        bool check; /* etcd keeps running, and only the preconditions are checked */
} DefragmentRequest;

/* host/certificates/renew.h describes the phases. */
typedef struct RenewRequest {
        Pool *pool;
        const char *phase;
        const char *number;     /* of the member in the delivered package; NULL on a host without a member */
        bool any_issuer;        /* a client's certificate is renewed although the new issuer has another name */
        const char *superseded; /* for "prepare": PEM of what the previous package on the job's host trusts */
        const MembershipRecord *membership;
} RenewRequest;

/* Each action may be repeated:
 *
 *   stage           restores the delivered backup beside the present data
 *   block, unblock  keeps dh-etcd from being started, or allows it again
 *   swap            stops dh-etcd, and puts the staged data in place of the present data
 *   finish          makes the swap final
 *   start           finishes, unblocks and starts, if this host has the job's decision */
typedef struct RestoreRequest {
        Pool *pool;
        const char *action;

        const char *sha256, *cluster, *token; /* for "stage": the backup's digest, and the arguments of etcdutl */
        const char *copy;                     /* the ID of a backup on this host, to use instead of a delivered one */
        int64_t bump;                         /* by how much the revision is raised */
        bool keep_used;                       /* an undo keeps restored data on which etcd has run */
} RestoreRequest;

/* Starts the member's etcd in a private network, as a cluster of its own. protocol/trial.h has the answer. */
typedef struct TryMemberRequest {
        Pool *pool;
        /* etcd gets a copy of the data that the step `staged_by` has staged, or of its own; else an empty stand-in. */
        const char *staged_by;
        bool own_data;
        char *const *addresses; /* of the host, which the private network gets too */

        const char *user, *password; /* of the root client; NULL: only the start is tried */
        bool writes;                 /* alarms are cleared, and a key is written */
        bool shrinks;                /* the history is discarded before that */
        bool clients, peers;         /* the host's client folders and its peer certificate are tried */
        char *const *without_login;  /* the client folders that will get another password */
} TryMemberRequest;

/* Deletes data that earlier jobs have set aside. */
typedef struct PruneDataRequest {
        Pool *pool;
        char *const *paths; /* of the fact "set_aside"; any other is ignored */
} PruneDataRequest;

typedef struct ManageUnitRequest {
        Pool *pool;
        const char *verb; /* start, stop, restart, enable, disable or wait-for-mounts */
        struct {
                const char *cluster, *member; /* etcd's IDs in hexadecimal */
        } alone;                              /* if set, the only member is told to elect itself */
} ManageUnitRequest;

/* ---- nightly backups; the call's job is the backup's ---- */

typedef struct ManageBackupsRequest {
        Pool *pool;
        /* "expect" checks the room for a copy, "keep" checks the copy that has arrived and lists it, and "prune"
         * removes the host's expired nightly backups. */
        const char *action;
        const StoredBackup *backup;
        char *const *held; /* for "prune": the backups from before a fall of the keys */
} ManageBackupsRequest;

typedef struct StoreCopyRequest {
        Pool *pool;
        bool configuration; /* the file is configuration.tar, and not etcd.snapshot */
} StoreCopyRequest;

typedef struct FetchCopyRequest {
        Pool *pool;
        bool configuration;
} FetchCopyRequest;

/* X(method, function). A method that is not listed has no arguments of its own. */
#define HOST_CHANGE_REQUESTS(X)                                                                                        \
        X(Generate, generate)                                                                                          \
        X(Unpack, unpack)                                                                                              \
        X(TryUnpack, try_unpack)                                                                                       \
        X(Configure, configure)                                                                                        \
        X(Enable, enable)                                                                                              \
        X(PrepareDataDirectory, prepare_data_directory)                                                                \
        X(Defragment, defragment)                                                                                      \
        X(Renew, renew)                                                                                                \
        X(Restore, restore)                                                                                            \
        X(PruneData, prune_data)                                                                                       \
        X(ManageUnit, manage_unit)

#define HOST_REQUESTS(X)                                                                                               \
        X(Lock, lock)                                                                                                  \
        X(Unlock, unlock)                                                                                              \
        X(TakeLock, take_lock)                                                                                         \
        X(ReadHistory, read_history)                                                                                   \
        X(WriteHistory, write_history)                                                                                 \
        X(NoteHistory, note_history)                                                                                   \
        X(Deliver, deliver)                                                                                            \
        X(Describe, describe)                                                                                          \
        X(DescribeDeephaven, describe_deephaven)                                                                       \
        X(ScriptOutput, script_output)                                                                                 \
        X(Survey, survey)                                                                                              \
        X(StartProcesses, start_processes)                                                                             \
        X(ManageBackups, manage_backups)                                                                               \
        X(StoreCopy, store_copy)                                                                                       \
        X(FetchCopy, fetch_copy)                                                                                       \
        X(TryMember, try_member)                                                                                       \
        X(TryScripts, try_scripts)                                                                                     \
        X(RevokeKey, revoke_key)                                                                                       \
        X(SetTimer, set_timer)                                                                                         \
        HOST_CHANGE_REQUESTS(X)

#define DECLARE(method, function) DECLARE_RECORD(method##Request, function##_request);
HOST_REQUESTS(DECLARE)
#undef DECLARE

/* The request of any method. Only the member of that method is set; the others are empty. */
typedef struct HostRequest {
        Pool *pool;
        HostCall call;
#define MEMBER(method, function) method##Request function;
        HOST_REQUESTS(MEMBER)
#undef MEMBER
} HostRequest;

/* Refuses an invalid argument with -EINVAL, and ignores an unknown one. The request borrows from `json`. The caller
 * calls host_request_done() also after a failure. */
int host_request_read(const char *method, const json_t *json, HostRequest *ret, Error **reterr) _must_check_;
void host_request_done(HostRequest *request);

/* Returns a shallow copy of a request without the members that may differ when the call is repeated. */
json_t *host_request_identity(const json_t *request);
