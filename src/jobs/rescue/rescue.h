/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a rescue share. Its plan has one host, this one: the member that survived. */

#include "jobs/cluster/quorum.h"
#include "jobs/core/work.h"

/* A snapshot of etcd's data that a job of this host saved, or that was named. */
typedef struct RescueSnapshot {
        char *job, *path;
        uint64_t bytes, usec;
        char sha256[DIGEST_HEX_SIZE]; /* of the database; "" if no log records it */
} RescueSnapshot;
void rescue_snapshot_done(RescueSnapshot *s);

/* rescue-snapshot.c: finds the newest snapshot of a job of this host (NULL: of any). Returns 1, or 0 if there is
 * none. */
int rescue_snapshot_newest(const char *job, RescueSnapshot *ret, char **reterr) _must_check_;
/* Finds the requested snapshot. Returns -ENOENT if there is none. */
int rescue_snapshot_find(Work *w, RescueSnapshot *ret, char **reterr) _must_check_;
/* Checks the snapshot's SHA-256 on disk against the job's log and the hash that etcd appended. */
int rescue_snapshot_verify(RescueSnapshot *s, char **reterr) _must_check_;
/* Records which snapshot was verified, for rescue_snapshot_take_in(). */
int rescue_snapshot_remember(Work *w, const RescueSnapshot *s, char **reterr) _must_check_;
/* Copies a snapshot given as a file to this job's directory, for FillDataDirectory. Others may change the file, so
 * returns -EBADMSG if the copy differs from what was verified. */
int rescue_snapshot_take_in(Work *w, RescueSnapshot *s, char **reterr) _must_check_;

/* What rescue-probe found. */
typedef struct RescueView {
        HostFacts facts; /* this host's */
        Host *own;
        View view;
        RescueSnapshot newest, chosen;
        bool has_newest;
} RescueView;

/* rescue-report.c: log the plan, and what to do with the lost members. */
void rescue_report_plan(Work *w, const RescueView *v);
char *rescue_command(const Work *w); /* what really does it; caller frees */
void rescue_report_next(Work *w);

/* rescue-alone.c: waits until this member answers a linearizable read as a cluster of one voter. 0, or why not. */
int rescue_wait_alone(Work *w, uint64_t timeout, char **reterr) _must_check_;

/* rescue-start.c: starts and enables etcd, and waits until it answers; also where a part of it was done before. */
int rescue_start_alone(Work *w, const char *step, char **reterr) _must_check_;
/* Stops etcd again, as the first part of the undo, so that no more clients are served. */
int rescue_stop_again(Work *w, char **reterr) _must_check_;
/* Takes force-new-cluster out of config.yaml again. */
int rescue_stop_forcing(Work *w, const char *step, char **reterr) _must_check_;
bool rescue_has_answered(const Work *w); /* and so it is noted in the log */
