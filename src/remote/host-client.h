/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A host as the worker sees it: one connection to the dhetcdd there (the local system bus, or one ssh connection that
 * carries D-Bus: systemd-stdio-bridge), and the methods of org.dhetcd1.Host as typed calls.
 *
 * Every mutating method takes (job, step) and is idempotent by them: the host remembers durably what it did and what it
 * answered, and a repeated call gives the same answer. So where the connection is lost, a call is repeated on a new
 * one; connecting is retried as reconnect.h describes, and the last try runs to its end. A job's name has 8
 * hexadecimal digits.
 *
 * Every call has a deadline in microseconds and ends early with -ECANCELED when the cancel descriptor becomes readable.
 * Failures: negative errno and *reterr beginning with the host's address. -EBUSY for DHETCD_ERROR_BUSY, -EINVAL for
 * DHETCD_ERROR_REFUSED, -EREMOTEIO for DHETCD_ERROR_FAILED, -EACCES for denied, by ssh or there, -ENOPKG where no
 * dhetcdd is there, -ESTALE for DHETCD_ERROR_TAKEN_OVER, -EHOSTUNREACH where ssh could not reach it (text: ssh's own
 * last line), -ETIMEDOUT. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/digest.h"
#include "protocol/deephaven-facts.h"
#include "protocol/host-facts.h"
#include "protocol/host-methods.h"
#include "protocol/host-requests.h"
#include "protocol/trial.h"
#include "reconnect.h"

/* How long a host, or its etcd, that was there and does not answer is waited for. */
#define HOST_UNREACHABLE_SECONDS 15U
#define HOST_UNREACHABLE_USEC (HOST_UNREACHABLE_SECONDS * USEC_PER_SEC)

typedef struct SshOptions {
        const char *user;
        const char *identity_file; /* NULL: ssh's own default */
        const char *known_hosts;   /* besides /etc/ssh/ssh_known_hosts; NULL: that alone */
        unsigned port;
        unsigned connect_timeout; /* seconds */
        char *const *host_names;  /* HostName= of dhetcd.conf */
        char *const *host_ports;  /* HostPort= */
        bool without_hints;       /* ssh's failures come without advice, since the caller has its own */
        Reconnector *reconnector; /* of the job, which outlives its clients; may be NULL */
} SshOptions;

typedef struct HostClient HostClient;

/* Does not connect yet. `local`: the system bus of this machine. cancel_fd may be -1; borrowed. */
HostClient *host_client_new(const char *address, bool local, const SshOptions *ssh, int cancel_fd);
HostClient *host_client_free(HostClient *h); /* closes; ends the ssh process and waits for it */
DEFINE_CLEANUP(HostClient *, host_client_free)
void host_client_disconnect(HostClient *h);

/* Returns true if the last call failed because ssh could not connect to the port. -EHOSTUNREACH alone does not show
 * that, since it also covers a connection that was closed. */
bool host_client_connect_failed(const HostClient *h);

/* Begins to connect, and does not wait. The next call reports a failure. */
void host_client_connect(HostClient *h);
void host_client_set_cancel(HostClient *h, int cancel_fd); /* -1: from now on nothing cancels (undo) */
/* Sets the host that coordinates the calls' jobs. Calls fail with -ESTALE if another host does. */
void host_client_set_coordinator(HostClient *h, const char *coordinator);
const char *host_client_coordinator(const HostClient *h);
/* Sets the entry of the history on which the calls build, or NULL. They fail with -ESTALE on a host that is further. */
void host_client_set_entry(HostClient *h, const char *id);
/* Tells the host with each call that its etcd does not wait for open watches, and needs no help to stop. */
void host_client_set_stops_at_once(HostClient *h, bool b);

/* Each call is the method of that name. host-requests.h has the arguments, and host-answers.h the answers. */

/* Describe(), Examine() → the host's facts. The second also has what only a doctor asks for. */
int host_describe(HostClient *h, uint64_t timeout, HostFacts *ret, Error **reterr) _must_check_;
int host_examine(HostClient *h, uint64_t timeout, HostFacts *ret, Error **reterr) _must_check_;
int host_describe_after_undo(HostClient *h, const char *job, uint64_t timeout, HostFacts *ret,
                             Error **reterr) _must_check_;

/* AdminUser() → DH_ADMIN_USER as dh_users sets it, sourced in a transient unit. */
typedef struct HostAdmin {
        char *name; /* owned */
        uint32_t uid, gid;
} HostAdmin;
int host_admin_user(HostClient *h, uint64_t timeout, HostAdmin *ret, Error **reterr) _must_check_;

/* DescribeDeephaven() → its version and processes. StartProcesses(job, …) does not wait for them. */
/* Without a request, the client files are not compared with any certificates. */
int host_describe_deephaven(HostClient *h, const DescribeDeephavenRequest *request, DeephavenFacts *ret,
                            Error **reterr) _must_check_;
int host_start_processes(HostClient *h, const char *job, const StartProcessesRequest *request,
                         Error **reterr) _must_check_;

/* Lock(job, …): durably locks the host for one job, which may lock it again.
 * -EBUSY: the text names job and coordinator.
 * Unlock(job, outcome): the job has ended here, "succeeded" or "rolled-back", and nobody but `coordinator` can change
 * anything for it any more. */
int host_lock(HostClient *h, const char *job, const LockRequest *request, uint64_t timeout,
              Error **reterr) _must_check_;
int host_unlock(HostClient *h, const char *job, const char *outcome, uint64_t timeout, Error **reterr) _must_check_;

/* Recall(job): what this host knows of a job. */
int host_recall(HostClient *h, const char *job, uint64_t timeout, RecallAnswer *ret, Error **reterr) _must_check_;

/* TakeLock(job, from, coordinator): what any of the lost hosts `from` has locked, or nobody, is from now on locked by
 * `coordinator`, and no other host's calls are heeded. */
int host_take_lock(HostClient *h, const char *job, char *const *from, const char *coordinator, uint64_t timeout,
                   TakeLockAnswer *ret, Error **reterr) _must_check_;

/* Snapshot(job, step) → digest: of /etc/etcd/dh, /etc/sysconfig/deephaven/etcd, the dh-etcd unit's files under
 * /etc/systemd/system (dh-etcd.service, dh-etcd.service.d, its wants/ link), with a note of the unit's state (active,
 * enabled) and of the data directory and its parent (presence, owner, mode). Named JOB.STEP in the store. The first for
 * (job, step) counts; later calls return its digest. `ret_omitted` may be NULL; see snapshot_omissions(). */
int host_snapshot(HostClient *h, const char *job, const char *step, uint64_t timeout,
                  char ret_digest[static DIGEST_HEX_SIZE], char **ret_omitted, Error **reterr) _must_check_;

/* Undo(job, step, timeout) → changed: what the job has changed of this host since its first snapshot is as it was:
 * files, whether dh-etcd runs and is enabled, and the directories of etcd's data: presence, owner, mode, and what was
 * moved aside (what etcd wrote meanwhile is moved aside in its turn, never deleted). A file that somebody else has
 * changed meanwhile stays as it is, and is logged to the journal. Calls of the job that still run are stopped first,
 * and from then on no other is heeded. -EREMOTEIO names what is still not as it was. The files that stay are added to
 * *kept, and so are the copies of displaced files (protocol/displaced.h). */
int host_undo(HostClient *h, const char *job, uint64_t timeout, char ***kept, Error **reterr) _must_check_;

/* Survey(…): what the host can reach, as protocol/survey.h has it. `job` may be NULL. */
int host_survey(HostClient *h, const char *job, const SurveyRequest *request, SurveyAnswer *ret,
                Error **reterr) _must_check_;

/* Compare(job, step) → differences: what differs now: files, unit active and enabled state, presence ("absent",
 * "empty", "in-use"), owner and mode of the data directory and of its parent. *ret NULL when all is as it was. */
int host_compare(HostClient *h, const char *job, const char *step, uint64_t timeout, char ***ret,
                 Error **reterr) _must_check_;

/* Changes(job, step) → changes: what the job has changed of this host's files until the snapshot before that step, as
 * snapshot_diff() has it; secrets are left out. */
int host_changes(HostClient *h, const char *job, const char *step, uint64_t timeout, json_t **ret,
                 Error **reterr) _must_check_;

/* Settings(job) → values, files: the settings of config.yaml that are not this member's own, and the files that they
 * name, which may be secrets. The answer is for Unpack's "settings", and goes into no message or log. */
int host_settings(HostClient *h, const char *job, uint64_t timeout, json_t **ret, Error **reterr) _must_check_;

/* Deliver(job, package (Base64), digest): kept as host/JOB/package/dh_etcd_config.tgz, 0600; verified against the
 * digest. */
int host_deliver(HostClient *h, const char *job, const void *data, size_t size, const char *digest, uint64_t timeout,
                 Error **reterr) _must_check_;

/* ReadDatabase(): the auth revision and the leases in the database file of this host's member. */
int host_read_database(HostClient *h, DatabaseAnswer *ret, Error **reterr) _must_check_;

/* CheckRestore(): which program would restore a backup on this host. */
int host_check_restore(HostClient *h, uint64_t timeout, CheckRestoreAnswer *ret, Error **reterr) _must_check_;

/* host_generate(), host_unpack(), host_configure(), …: the calls that change a host. The vendor's scripts run in
 * sandboxed units, dhetcd-exec-JOB-STEP-SCRIPT.service, each for no longer than `timeout`. */
#define DECLARE(method, function)                                                                                      \
        int host_##function(HostClient *h, const char *job, const char *step, const method##Request *request,          \
                            uint64_t timeout, Error **reterr) _must_check_;
HOST_CHANGE_REQUESTS(DECLARE)
#undef DECLARE

/* host_renew() with its answer, which the caller frees. */
int host_renew_answer(HostClient *h, const char *job, const char *step, const RenewRequest *request, uint64_t timeout,
                      RenewAnswer *ret, Error **reterr) _must_check_;

/* Fills the data directory with a copy of the data that this step has moved aside. */
int host_fill_data_directory(HostClient *h, const char *job, const char *step, uint64_t timeout,
                             Error **reterr) _must_check_;

int host_try_member(HostClient *h, const char *job, const char *step, const TryMemberRequest *request, uint64_t timeout,
                    TrialAnswer *ret, Error **reterr) _must_check_;

/* TryScripts() needs no lock, and `job` and `step` may be NULL. Returns 0 if the scripts have worked. Returns 1 if one
 * has failed, and sets *reterr to that failure. */
int host_try_scripts(HostClient *h, const char *job, const char *step, const TryScriptsRequest *request,
                     uint64_t timeout, TryScriptsAnswer *ret, Error **reterr) _must_check_;

/* TryStart(): tests that etcd starts with the live configuration and empty data. It needs no lock. */
int host_try_start(HostClient *h, uint64_t timeout, TrialAnswer *ret, Error **reterr) _must_check_;

/* OwnDataDirectory(job, step): gives the data directory, /var/lib/etcd/dh and all their files to etcd. */
int host_own_data_directory(HostClient *h, const char *job, const char *step, uint64_t timeout,
                            Error **reterr) _must_check_;

/* ScriptOutput(job, step, script) → lines: what that script (generate, unpackage-server, unpackage-client, enable) has
 * printed. None where it was never begun. */
int host_script_output(HostClient *h, const char *job, const char *step, const char *script, uint64_t timeout,
                       char ***ret, Error **reterr) _must_check_;

/* host_manage_unit() with only a verb. systemd's job for dh-etcd.service is waited for. A repeated call does nothing,
 * except for start and stop. -EREMOTEIO has the unit's last journal lines in its text. */
int host_unit_verb(HostClient *h, const char *job, const char *step, const char *verb, uint64_t timeout,
                   Error **reterr) _must_check_;
