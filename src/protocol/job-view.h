/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The answers of GetJob and ListJobs; see org.dhetcd1(5). */

#include "job-notes.h"
#include "job-record.h"

typedef struct JobStep {
        const char *step;
        const char *state; /* "running", "done", "skipped", "failed", "undoing" or "undone" */
        int64_t started_usec, ended_usec, undo_usec, undone_usec; /* 0: it has not happened */
        const char *why;
        const json_t *hosts; /* { ADDRESS: SHA-256 } of the hosts that the step changes, as they were before */
} JobStep;
DECLARE_RECORD_PART(JobStep, job_step);

typedef struct JobHost {
        const char *address, *hostname;
        const char *name;    /* of its member */
        bool before;         /* whether it was a member before the job */
        const json_t *after; /* true or false; NULL while that is unknown */
} JobHost;
DECLARE_RECORD_PART(JobHost, job_host);

/* Where the snapshots of a job are. */
typedef struct JobSnapshots {
        const char *directory; /* the same on each host */
        char *const *hosts;    /* that have taken some; NULL if the job is another host's */
        const char *first;     /* the files of this host's oldest one */
        const char *package;   /* the configuration package in it, or NULL */
} JobSnapshots;
DECLARE_RECORD_PART(JobSnapshots, job_snapshots);

/* A period in which an installer had Deephaven stopped. */
typedef struct Downtime {
        const char *job;                /* whose installer has started it */
        uint64_t from_usec, until_usec; /* the second is 0 if the period is not known to have ended */
        bool partial;                   /* some services returned only later, or not at all */
} Downtime;
DECLARE_RECORD_PART(Downtime, downtime);

/* What the job that another one repeats has done. */
typedef struct InterruptedJob {
        const char *job;
        char *const *added; /* the nodes that it has made members */
        const char *backup; /* the ID of the backup from before its first change, or NULL */
        bool installer_ran;
        const RestartNote *restarts;
        size_t n_restarts;
} InterruptedJob;
DECLARE_RECORD_PART(InterruptedJob, interrupted_job);

typedef struct AccountLine {
        const char *label; /* NULL: the line continues the one before */
        const char *text;
        const char *command; /* the part of the text that is a command, or NULL */
        bool detail;         /* the brief form of a job says this elsewhere */
} AccountLine;
DECLARE_RECORD_PART(AccountLine, account_line);

typedef struct JobView {
        Pool *pool;
        JobRecord record; /* its state may also be "locked", "unknown" or "unreadable" */
        const char *host; /* the job's host, if that is another one */
        const char *unit;
        const char *unreadable; /* why one of the job's records cannot be read */
        const char *reason;
        JobNotes notes;          /* an answer has only those that job-view.c lists */
        const char *headline;    /* how the job ended, short enough for the subject of a mail */
        const char *warning;     /* the sentence about Deephaven with which the headline begins, or NULL */
        const char *cause;       /* of a job that went wrong: one line without advice; else NULL */
        char *const *causes;     /* with `cause`: one for each finding */
        const char *consequence; /* what the state says about the cluster, or NULL */
        const char *failed_step;
        const AccountLine *account; /* see job-account.h */
        size_t n_account;
        JobStep *steps;
        size_t n_steps;
        bool partial;                  /* it is a rehearsal that has skipped steps */
        const JobSnapshots *snapshots; /* NULL: this host has none */
        bool cnf_restored;             /* a rollback has restored the installer's cluster.cnf */
        bool installer_ran;
        bool canceled; /* no field: the request to cancel, rather than a failure, has ended a step */
        const char *cluster_id;
        const JobHost *hosts;
        size_t n_hosts;
        const Hint *next_steps, *give_up_steps;
        size_t n_next_steps, n_give_up_steps;
        const char *repetition_state;          /* of the job `record.repeated_by`; NULL if that cannot be read */
        const InterruptedJob *interrupted_job; /* NULL unless this job is a repetition */
        const Downtime *downtimes;             /* of both jobs; empty unless the interrupted job had one */
        size_t n_downtimes;
        uint64_t downtime_usec; /* their total; 0 while one of them has not ended */
        unsigned position;      /* in the queue, from 1; 0: it does not wait */

        /* Only a job of 0.1.0 has these. It has a backup for each node that was begun. */
        const char *release;
        BackupNote *backups;
        size_t n_backups;
} JobView;
DECLARE_RECORD(JobView, job_view);

/* Writes the members that such a job has: fewer if it is another host's, unreadable, or of 0.1.0. */
json_t *job_view_to_json(const JobView *view);

/* These append a line to the account. `label` is static, or NULL. `command` is NULL, or occurs in the line. */
#define job_view_add_line(view, label, ...) job_view_add_command(view, label, /* command= */ NULL, __VA_ARGS__)
void job_view_add_command(JobView *view, const char *label, const char *command, const char *fmt, ...) _printf_(4, 5);

/* Returns the job's text, or that of its first cause, without the warning that the headline already shows. */
const char *job_view_skip_warning(const JobView *view, const char *text);

JobStep *job_view_find_step(const JobView *view, const char *name); /* NULL if it was not begun */

typedef struct JobEntry {
        unsigned position;
        const char *job, *kind;
        char *const *nodes;
        const char *state;
        uint64_t queued_usec, ended_usec;
        const char *text, *host;
        const char *cause; /* as in JobView */
        bool partial;      /* as in JobView */
} JobEntry;
DECLARE_RECORD_PART(JobEntry, job_entry);

/* An array; see record-array.h. */
typedef struct JobList {
        Pool *pool;
        JobEntry *items;
        size_t n_items;
} JobList;
DECLARE_RECORD(JobList, job_list);
