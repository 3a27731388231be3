/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The notes in a job's log that dhetcdd reads too. Each member of JobNotes is one note. Times are CLOCK_REALTIME. */

#include "basic/problem.h"
#include "basic/record.h"

typedef struct BackupNote {
        const char *path;
        uint64_t bytes;
        int64_t revision; /* the backup has this one, or a later one */
        const char *sha256;
        uint64_t usec;
} BackupNote;
DECLARE_RECORD_PART(BackupNote, backup_note);

/* The result of next_steps_find(). */
typedef struct StepsNote {
        const Hint *next, *give_up;
        size_t n_next, n_give_up;
} StepsNote;
DECLARE_RECORD_PART(StepsNote, steps_note);

typedef struct RestartNote {
        const char *host, *step;
        uint64_t from_usec, until_usec; /* the second is 0 until the member has rejoined */
        unsigned voters;
        bool outage;
} RestartNote;
DECLARE_RECORD_PART(RestartNote, restart_note);

typedef struct VoterCount {
        uint64_t usec;
        unsigned voters, dead;
} VoterCount;
DECLARE_RECORD_PART(VoterCount, voter_count);

typedef struct TakeoverNote {
        const char *from;         /* on the host that takes the job over: the job's former host */
        const char *by, *outcome; /* on the former host */
} TakeoverNote;
DECLARE_RECORD_PART(TakeoverNote, takeover_note);

typedef struct ProcessNote {
        const char *host;
        const char *name;      /* NULL: the note is about the whole host */
        const char *status;    /* in monit's words, or why it is unknown */
        const char *command;   /* to be run on that host */
        const char *account;   /* that runs dh_monit there; may be NULL */
        const char *condition; /* one of those below; NULL for a whole host */
        bool unknown;          /* monit gave no answer, so the process may be running */
        bool other_type;       /* monit checks a port, a program or a file */
} ProcessNote;
DECLARE_RECORD_PART(ProcessNote, process_note);

#define SERVICE_STOPPED "stopped"
#define SERVICE_UNKNOWN "unknown"
#define SERVICE_FAILING "failing" /* it may be running, but one of monit's tests fails */
#define SERVICE_STARTING "starting"
#define SERVICE_AS_BEFORE "as-before" /* it was no better before the job */

/* Returns "a, b on HOST; c on HOST", or NULL for no processes. Those of one host follow each other. Caller frees. */
char *process_notes_to_string(const ProcessNote *processes, size_t n);

#define DEEPHAVEN_AS_BEFORE "as-before"
#define DEEPHAVEN_STOPPED "stopped"
#define DEEPHAVEN_UNKNOWN "unknown"

#define EXTENT_ALL "all"   /* the configuration server is stopped, and Deephaven cannot work without it */
#define EXTENT_PART "part" /* Deephaven is running, and only one host or service is in question */

/* Deephaven's processes at the end of a job. */
typedef struct DeephavenNote {
        const char *state;
        unsigned running;     /* of those that ran before */
        ProcessNote *missing; /* the others, in the order in which they are to be started */
        size_t n_missing;
        unsigned recovered; /* the processes that were down before the job, and are running now */
        ProcessNote *down;  /* every service that is wanted, before the job or now, and is not OK; in the same order */
        size_t n_down;
        ProcessNote *unasked; /* the hosts on which an installer may have stopped Deephaven unseen */
        size_t n_unasked;
        struct { /* a bound of the time in which the installer had Deephaven stopped; equal if it has stopped nothing */
                uint64_t from_usec, until_usec; /* 0: no such time is known; a service was still stopped at the end */
                uint64_t resumed_usec; /* when the trouble had shrunk to EXTENT_PART; 0 if it never had that extent */
        } downtime;
        const char *extent; /* of the trouble; NULL if there is none, if neither value fits, and up to release 1.10.0 */
        ProcessNote *started; /* by the job, after the installer has left them stopped */
        size_t n_started;
        const char *not_started; /* why a job with the installer has not started the missing ones */
        ProcessNote *unchecked;  /* the hosts of which it is unknown what ran before */
        size_t n_unchecked;
        ProcessNote *outdated; /* the processes that began before their host's client files changed */
        size_t n_outdated;
        ProcessNote *needs_restart; /* because of this job; the condition of each is the ID of its reason */
        size_t n_needs_restart;
        struct { /* the installer has switched /usr/illumon/latest between these folders; NULL: it has not */
                const char *from, *to;
                char *const *hosts;
        } upgrade;
        bool configuration_server_down; /* monit lists one, and none runs */
        bool outdated_known;            /* that list is complete */
} DeephavenNote;
DECLARE_RECORD_PART(DeephavenNote, deephaven_note);

typedef struct ProcessNotes {
        ProcessNote *items;
        size_t n_items;
} ProcessNotes;

void process_notes_done(ProcessNotes *notes);

/* Lists the services that are in this condition. With a `host`, lists only those on that host. `note` may be NULL. */
ProcessNotes deephaven_note_select(const DeephavenNote *note, const char *condition, const char *host);

/* Returns whether no configuration server is running, and that was already so before the job. Deephaven cannot work
 * without one, so this is an outage, whereas any other service may be stopped on purpose. */
bool deephaven_was_already_down(const DeephavenNote *note);

#define ETCD_DOWN "down"         /* no quorum answers */
#define ETCD_DEGRADED "degraded" /* a member that should serve does not */
#define ETCD_UNKNOWN "unknown"

/* What was wrong with etcd at the end of a job that was rolled back, or has run the installer. */
typedef struct EtcdTrouble {
        const char *state;
        ProcessNote *members; /* those that do not serve */
        size_t n_members;
} EtcdTrouble;
DECLARE_RECORD_PART(EtcdTrouble, etcd_trouble);

/* The vendor's installer has begun, and has not run to its end. */
typedef struct UnfinishedInstallation {
        const char *text;
        const char *finish, *give_up; /* commands; there may be no second one */
        const char *host;             /* where they are to be run; NULL: on this host */
} UnfinishedInstallation;
DECLARE_RECORD_PART(UnfinishedInstallation, unfinished_installation);

/* A failed run of the installer with evidence of an outage. The texts are clauses. */
typedef struct InstallerOutage {
        const char *step;
        const char *evidence;
        const char *not_repeated; /* why the run was not repeated; NULL if it was */
        const char *output; /* the line of the installer that is the evidence, or NULL; restricted like a Quotation */
} InstallerOutage;
DECLARE_RECORD_PART(InstallerOutage, installer_outage);

/* A program of the installer that is still running, but has printed nothing for long. */
typedef struct InstallerSilence {
        uint64_t since_usec; /* CLOCK_REALTIME */
        char *const *lines;  /* its last ones; restricted like a Quotation */
} InstallerSilence;
DECLARE_RECORD_PART(InstallerSilence, installer_silence);

/* What a successful rehearsal expects of the addition. */
typedef struct EstimateNote {
        uint64_t usec;       /* without the installer */
        uint64_t pause_usec; /* an upper bound on the pause of writes */
        unsigned restarts;
        unsigned installer_runs;
        char *const *started; /* the new nodes on which the rehearsal has started etcd */
} EstimateNote;
DECLARE_RECORD_PART(EstimateNote, estimate_note);

/* What the verification measured after a change of members. */
typedef struct ToleranceNote {
        unsigned voters;
        unsigned failures;       /* how many members may fail without a loss of quorum */
        char *const *problems;   /* what the checks found when they were repeated after the installer */
        const char *not_checked; /* why they could not be repeated */
} ToleranceNote;
DECLARE_RECORD_PART(ToleranceNote, tolerance_note);

/* A node of cluster.cnf that is only an etcd client. `unreachable` and `not_checked` exclude each other. */
typedef struct ClientServer {
        const char *host;
        char *const *unreachable; /* "ADDRESS:PORT" of each etcd node to which the server cannot connect */
        const char *not_checked;  /* why the test was not made, or has no result */
        char *const *unlisted;    /* the members that a client directory lacks after the installer */
        char *const *directories; /* the first few of those directories */
} ClientServer;
DECLARE_RECORD_PART(ClientServer, client_server);
/* The plan that a rescue without --yes-i-lose-quorum has shown. Each item is one or more sentences. */
typedef struct PreviewNote {
        char *const *found, *const *actions, *const *losses;
} PreviewNote;
DECLARE_RECORD_PART(PreviewNote, preview_note);

#define INTERRUPTED_WORKER "worker" /* it has crashed, or was killed */
#define INTERRUPTED_HOST "host"     /* it was shut down, or has lost power */

/* How the recovery of an interrupted job has ended. It decides whether the job is repeated. */
typedef struct RecoveryNote {
        bool complete;       /* nothing is left that a second job could do */
        bool removed_member; /* a replacement has removed the old member */
        bool worker_stopped, was_stuck;
        bool left_out;         /* the job has ended without one of its hosts */
        bool upgrade;          /* the installer is not known to install the current version */
        bool may_not_start;    /* a rule has kept the job from starting Deephaven's services */
        uint64_t repeat_until; /* until then, as much of the window is left as has passed since the job started */

        /* The second job compares the site with these. */
        const char *entry;         /* the last one of the history */
        const char *installed_cnf; /* see installed_cnf_stamp() */
        const char *edited_cnf;    /* SHA-256 of the installer's cluster.cnf */
} RecoveryNote;
DECLARE_RECORD_PART(RecoveryNote, recovery_note);

#define NOTE_CRASH "crash"
#define NOTE_UNDONE_STEP "undone-step"

typedef struct JobNotes {
        const char *summary; /* the text with which the job ends if it succeeds */
        const BackupNote *backup;
        const char *first_backup;     /* the ID of the backup from before the installer */
        char *const *already_members; /* those of the job's nodes that somebody else has added */
        const DeephavenNote *deephaven;
        const EtcdTrouble *etcd_trouble;
        const ToleranceNote *tolerance;
        const ClientServer *client_servers;
        size_t n_client_servers;
        const PreviewNote *preview;
        const EstimateNote *estimate;
        char *const *untested;         /* what a rehearsal could not test */
        bool partial;                  /* a rehearsal leaves a new node untried */
        bool edited_cnf;               /* the job has changed the installer's cluster.cnf */
        char *const *cnf_changes;      /* the names of the other settings there that differ from the installed file */
        char *const *cnf_deleted;      /* the keys that a person had appended to the part that the job has replaced */
        bool older_installer;          /* the installer is older than the installed version */
        bool installer_running;        /* master_install.sh is running; never set up to release 1.7.0 */
        bool installer_overdue;        /* it is running, although the job's window has ended */
        uint64_t installer_began_usec; /* CLOCK_REALTIME: when the job first started master_install.sh */
        const char *undone_step;       /* one of JobKind.lasting_steps that the job has undone after all */
        const UnfinishedInstallation *unfinished_installation;
        const InstallerSilence *installer_silence;
        const InstallerOutage *installer_outages;
        size_t n_installer_outages;
        const Hint *lost_roles;       /* names the roles of a replaced host that cluster.cnf has lost */
        const char *only_root_client; /* the member that alone has the etcd root client after the job */
        char *const *members;         /* their addresses after the job */
        const StepsNote *steps;       /* never set up to release 1.7.0 */
        const Hint *remains;          /* what stays behind on the hosts */
        size_t n_remains;
        const RestartNote *restarts;
        size_t n_restarts;
        const VoterCount *voter_history;
        size_t n_voter_history;
        const char *crash;       /* how a worker has crashed, as in "crashed with signal SEGV" */
        const char *interrupted; /* what has ended a job that may be repeated: INTERRUPTED_WORKER or INTERRUPTED_HOST */
        uint64_t interrupted_usec; /* the last sign of life before that; never set up to release 2.1.0 */
        const RecoveryNote *recovery;
        const TakeoverNote *takeover;
        const char *ended_by; /* the rescue or restore of another host that has ended the job */
} JobNotes;
DECLARE_RECORD_PART(JobNotes, job_notes);
