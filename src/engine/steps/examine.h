/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The examination finds out all that can be known before anything is changed, and makes the roster. Its findings become
 * the baseline of the job's later checks. */

#include "engine/gather.h"
#include "engine/judge.h"

typedef struct Examined {
        HostFacts own; /* of this host */
        View view;
} Examined;

typedef int (*ExamineStage)(Work *w, Examined *x, Error **reterr);

/* Without any flag everything is examined. */
typedef enum ExamineFlags {
        /* The job mends a broken cluster. It waits for no other job, and sets the vendor's cluster ID itself. The view
         * has the hosts' facts, and of the cluster only what list_members() gathers. */
        EXAMINE_MENDS = 1 << 0,
        EXAMINE_THIS_HOST = 1 << 1,  /* no other host is asked, and no job is waited for */
        EXAMINE_REPEATABLE = 1 << 2, /* the lock waits for other jobs, and examines again if they changed the members */
        EXAMINE_NO_KEY = 1 << 3,     /* the verification does not ask every voter for a key from before the job */
        EXAMINE_ALL_FINDINGS = 1 << 4, /* no finding ends the examination before judge() */
} ExamineFlags;

/* A kind's share. The stages run in this order; each may be NULL, refuse the job, or end the examination by setting
 * Work.needless. */
typedef struct Examination {
        Moment moment;
        ExamineFlags flags;
        HostDetail detail;
        SurveyFlags survey;

        ExamineStage list_members;  /* NULL: examine_list_members() */
        ExamineStage choose_hosts;  /* fills in the roster; NULL: choose_all_members() */
        ExamineStage check_members; /* the view has the members' status and metrics */
        ExamineStage check_hosts;   /* and the hosts' facts; NULL: examine_require_hosts() */
        ExamineStage judge;         /* and the members' data, and the survey; NULL: examine_judge() */
        ExamineStage conclude;
} Examination;

/* Runs the plan's examination. The roster must be empty. */
int examine_run(Work *w, Error **reterr) _must_check_;

/* The same, and warns of what the job will do. */
int examine_and_announce(Work *w, Error **reterr) _must_check_;

/* The step: does that, notes the baseline, and saves the roster. */
int examine_apply(Work *w, Error **reterr) _must_check_;

/* ---- for the stages ---- */

int examine_open_etcd(Work *w, Examined *x, Error **reterr) _must_check_;
int examine_list_members(Work *w, Examined *x, Error **reterr) _must_check_;  /* opens etcd, and needs a quorum */
int examine_require_hosts(Work *w, Examined *x, Error **reterr) _must_check_; /* fails if one does not answer */
int examine_judge(Work *w, Examined *x, Error **reterr) _must_check_;

/* Refuses the job by the view as far as it is gathered, so that a cause is reported without its consequences. */
int examine_refuse_early(Work *w, Examined *x, Error **reterr) _must_check_;
