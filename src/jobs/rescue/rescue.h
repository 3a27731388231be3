/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a rescue share. Its plan has one host, this one: the member that survived. */

#include "jobs/cluster/quorum.h"
#include "jobs/work.h"

/* A snapshot of etcd's data that a job of this host saved, or that was named. */
typedef struct RescueSnapshot {
        char *job, *path;
        uint64_t bytes, usec;
        char sha256[DIGEST_HEX_SIZE]; /* of the database; "" where no log tells */
} RescueSnapshot;
void rescue_snapshot_done(RescueSnapshot *s);

/* rescue-snapshot.c: the newest of all jobs of this host, or of one (NULL: all). 1, or 0 where there is none. */
int rescue_snapshot_newest(const char *job, RescueSnapshot *ret, char **reterr) _must_check_;
/* The one that was asked for. -ENOENT where there is none. */
int rescue_snapshot_find(Work *w, RescueSnapshot *ret, char **reterr) _must_check_;
/* Its SHA-256, read from the disk now, is what the job's log says, and what etcd wrote at its end. */
int rescue_snapshot_verify(RescueSnapshot *s, char **reterr) _must_check_;
/* That this one was verified, for take_in. */
int rescue_snapshot_remember(Work *w, const RescueSnapshot *s, char **reterr) _must_check_;
/* Where FillDataDirectory finds it: a file that was named is copied to this job's directory, and the copy verified. It
 * belongs to somebody else: -EBADMSG where it is not the one that was remembered. */
int rescue_snapshot_take_in(Work *w, RescueSnapshot *s, char **reterr) _must_check_;

/* What rescue-probe found. */
typedef struct RescueView {
        HostFacts facts; /* this host's */
        Host *own;
        Quorum quorum; /* all voters, this one too */
        RescueSnapshot newest, chosen;
        bool has_newest;
} RescueView;

/* rescue-report.c: the plan, to the journal; what to do with the members that were lost. */
void rescue_report_plan(Work *w, const RescueView *v);
char *rescue_command(const Work *w); /* what really does it; caller frees */
void rescue_report_next(Work *w);

/* rescue-alone.c: waits until this member answers a linearizable read as a cluster of one voter. 0, or why not. */
int rescue_wait_alone(Work *w, uint64_t timeout, char **reterr) _must_check_;

/* rescue-start.c: starts and enables etcd, and waits until it answers; also where a part of it was done before. */
int rescue_start_alone(Work *w, const char *step, char **reterr) _must_check_;
/* The first part of its undo: from then on nobody is answered. */
int rescue_stop_again(Work *w, char **reterr) _must_check_;
/* Takes force-new-cluster out of config.yaml again. */
int rescue_stop_forcing(Work *w, const char *step, char **reterr) _must_check_;
bool rescue_has_answered(const Work *w); /* and so it is noted in the log */
