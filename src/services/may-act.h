/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether dhetcd may still act without a person after something has gone wrong: start the services that the
 * installer has stopped, repeat an interrupted job, and continue that repetition. These functions read no file and no
 * clock. Those that return a text return NULL if dhetcd may act, and else a clause that follows "because". */

#include "engine/history/verdicts.h"

#define INSTALLER_MAY_STILL_RUN "the installer was terminated, or may still be running"
#define OTHER_JOB_REQUESTED "somebody has requested another job that changes the cluster"
#define UNIT_IS_MASKED "the unit that requested it is masked"

typedef struct ActFacts {
        /* A person may have taken charge of the site. */
        bool may_be_taken_over;   /* another host or job has ended the job, or may have */
        bool worker_stopped;      /* somebody has stopped the worker's unit */
        bool was_stuck;           /* the job has been reported as stuck before */
        uint64_t unattended_usec; /* how long ago the job was interrupted; 0 if it was not */

        /* A person does not want a second job. That is no reason to leave Deephaven down. */
        bool stopped;     /* the job was canceled, or its unit or command was stopped */
        bool unit_masked; /* a unit that has requested the job is masked */
        bool other_job;   /* another job that changes the cluster is queued */
        bool turned_off;  /* the job has an installer, and RepeatAfterOutage=no is set */

        /* A person has changed the site since the recovery. */
        bool history_changed, installed_cnf_changed, edited_cnf_changed;
        bool foreign_installer; /* somebody else is running the installer */
        bool server_stopped;    /* somebody has stopped the configuration server */

        /* The job. */
        const char *forbidden; /* see services_forbid_start() */
        bool exiting;          /* this worker has been told to exit, as by a shutdown */
        bool undecided;        /* a retry may still either complete the job or roll it back */
        bool is_recovery;
        bool rolled_back; /* completely, except on lost new nodes */
        bool is_repetition;
        bool recovery_unknown;                        /* the interrupted job has no readable RecoveryNote */
        bool removed_member, left_out, may_not_start; /* as in RecoveryNote */
        bool lost_agent;                              /* the job needs an ssh agent from before a boot */
        bool window_used; /* less of the window is left than has passed since the first job started */

        /* The installer and etcd. An unknown fact allows nothing. */
        bool installer_ended; /* every run has exited by itself, or was ended at least a minute ago */
        bool run_is_awaited;  /* Deephaven is down until the installer runs again */
        Fact keeps_version;   /* no installer brings another version than the current one */
        Fact quorum;          /* of the cluster that the job examined at its start */
        Fact all_serve, same_members;
} ActFacts;

/* Returns the value for `unattended_usec`. A clock may be off by a little after a boot. If it is far behind the job
 * log, the delay is unknown, and counts as long. */
static inline uint64_t act_time_since(uint64_t interruption, uint64_t now) {
        return now > interruption ? now - interruption : interruption - now;
}

/* Returns why a person may have taken charge of the site. That rules out each of the actions below. */
const char *act_find_person(const ActFacts *facts);

/* Returns why no service may be started, whatever the installer, etcd and the hosts report. Those facts take time to
 * gather, and need not be set for this function. */
const char *act_find_start_veto(const ActFacts *facts);

/* Returns why no service may be started. */
const char *act_find_start_obstacle(const ActFacts *facts);

/* Returns why an interrupted job that has left work undone is not repeated. */
const char *act_find_repeat_obstacle(const ActFacts *facts);

/* Returns why a repetition that has not started the installer has to give up. */
const char *act_find_reason_to_give_up(const ActFacts *facts);
