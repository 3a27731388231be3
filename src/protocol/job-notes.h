/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The notes in a job's log that dhetcdd reads too. Each member of JobNotes is one note. Times are CLOCK_REALTIME. */

#include "basic/record.h"

typedef struct BackupNote {
        const char *path;
        uint64_t bytes;
        int64_t revision; /* the backup has this one, or a later one */
        const char *sha256;
        uint64_t usec;
} BackupNote;
DECLARE_RECORD_PART(BackupNote, backup_note);

typedef struct LeftTask {
        const char *id, *text;
        const char *command; /* may be NULL */
        const char *host;    /* where to run the command; NULL if that is the job's host, or only the text says it */
} LeftTask;
DECLARE_RECORD_PART(LeftTask, left_task);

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
        const char *name;    /* NULL: the note is about the whole host */
        const char *status;  /* in monit's words, or why it is unknown */
        const char *command; /* to be run on that host */
        bool unknown;        /* monit gave no answer, so the process may be running */
} ProcessNote;
DECLARE_RECORD_PART(ProcessNote, process_note);

/* Returns "a, b on HOST; c on HOST", or NULL for no processes. Those of one host follow each other. Caller frees. */
char *process_notes_to_string(const ProcessNote *processes, size_t n);

#define DEEPHAVEN_AS_BEFORE "as-before"
#define DEEPHAVEN_STOPPED "stopped"
#define DEEPHAVEN_UNKNOWN "unknown"

/* Deephaven's processes at the end of a job, compared with those that ran before it. */
typedef struct DeephavenNote {
        const char *state;
        unsigned running;     /* of those that ran before */
        ProcessNote *missing; /* the others, in the order in which they are to be started */
        size_t n_missing;
        ProcessNote *started; /* by the job, after its rollback */
        size_t n_started;
        const char *not_started; /* why a job with the installer has not started the missing ones */
        ProcessNote *unchecked;  /* the hosts of which it is unknown what ran before */
        size_t n_unchecked;
        ProcessNote *outdated; /* the processes that began before their host's client files changed */
        size_t n_outdated;
        bool configuration_server_down; /* monit lists one, and none runs */
        bool outdated_known;            /* that list is complete */
} DeephavenNote;
DECLARE_RECORD_PART(DeephavenNote, deephaven_note);

/* The vendor's installer has begun, and has not run to its end. */
typedef struct UnfinishedInstallation {
        const char *text;
        const char *finish, *give_up; /* commands; there may be no second one */
        const char *host;             /* where they are to be run; NULL: on this host */
} UnfinishedInstallation;
DECLARE_RECORD_PART(UnfinishedInstallation, unfinished_installation);

typedef struct JobNotes {
        const char *summary; /* the text with which the job ends if it succeeds */
        const BackupNote *backup;
        const char *first_backup;     /* the ID of the backup from before the installer */
        char *const *already_members; /* those of the job's nodes that somebody else has added */
        const DeephavenNote *deephaven;
        const UnfinishedInstallation *unfinished_installation;
        char *const *members; /* their addresses after the job */
        const LeftTask *left; /* for the operator, in order */
        size_t n_left;
        const LeftTask *remains; /* what stays behind on the hosts */
        size_t n_remains;
        const RestartNote *restarts;
        size_t n_restarts;
        const VoterCount *voter_history;
        size_t n_voter_history;
        const TakeoverNote *takeover;
        const char *ended_by; /* the rescue or restore of another host that has ended the job */
} JobNotes;
DECLARE_RECORD_PART(JobNotes, job_notes);
