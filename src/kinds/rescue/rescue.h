/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a rescue share. Only this host takes part: the member that survived. */

#include "engine/cluster/quorum.h"
#include "engine/notes.h"
#include "engine/work.h"
#include "kinds/restore/restore.h"

extern const Examination rescue_examination;
extern const Verification rescue_verification;
extern const Step step_rescue_try, step_rescue_stop, step_rescue_data, step_rescue_config, step_rescue_start,
        step_rescue_raft, step_rescue_release;

/* A rescue from a backup has the notes and the state of a restore too. */

typedef struct RescueVoter {
        const char *address, *client_url, *peer_url;
        bool vote_unknown;
} RescueVoter;
DECLARE_RECORD_PART(RescueVoter, rescue_voter);

/* The values of snapshot-count in config.yaml. */
typedef struct RescueCounts {
        const char *former;  /* "" if the file had none */
        const char *lowered; /* for the start that writes a raft snapshot */
} RescueCounts;
DECLARE_RECORD_PART(RescueCounts, rescue_counts);

typedef struct RescueNotes {
        const RescueVoter *voters; /* of the cluster that has lost its quorum */
        size_t n_voters;
        bool enabled;                        /* dh-etcd was, before the job */
        const char *boot;                    /* the ID of the boot in which etcd may have been started alone */
        bool start_failed, ready, answered;  /* how far that start came */
        const RescueCounts *snapshot_counts; /* noted before the setting is changed */
} RescueNotes;
DECLARE_RECORD_PART(RescueNotes, rescue_notes);

/* rescue-report.c: logs the plan. */
void rescue_report_plan(Work *w, const Examined *x);

/* rescue-alone.c: waits until this member answers a linearizable read as a cluster of one voter. 0, or why not. */
int rescue_wait_alone(Work *w, uint64_t timeout, Error **reterr) _must_check_;

/* rescue-raft.c: gives snapshot-count in config.yaml its former value, if the job has lowered it. */
int rescue_restore_snapshot_count(Work *w, Error **reterr) _must_check_;

/* rescue-start.c: starts and enables etcd, and waits until it answers; also where a part of it was done before. */
int rescue_start_alone(Work *w, const char *step, Error **reterr) _must_check_;
/* Stops etcd again, as the first part of the undo, so that no more clients are served. */
int rescue_stop_again(Work *w, Error **reterr) _must_check_;
/* Takes force-new-cluster out of config.yaml again. */
int rescue_stop_forcing(Work *w, const char *step, Error **reterr) _must_check_;
