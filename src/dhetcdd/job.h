/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job: what an operator requested. It lives in JOBS-DIR/ID/job.json, which is written durably at every change; what
 * its worker writes is beside it, the log of the transaction among it. Nothing here knows the bus. */

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "basic/event.h"
#include "basic/json-util.h"
#include "protocol/job-kind.h"
#include "protocol/job-record.h"
#include "txn/txn-log.h"

#define JOB_TEXT_MAX (16U * 1024U) /* of each; what is longer is cut */

#define JOB_ROLLBACKS_MAX 20U /* older ones are only in the journal */

typedef struct Job {
        /* What job.json stores. Its members point into `pool`, and stay valid as long as the job. Only `text` and
         * `problem` are freed when they are replaced, because they change often. */
        JobRecord record;
        Pool *pool;

        /* job_to_record() derives the record's ID, kind and state from these. Do not read them from `record`. */
        char id[JOB_ID_DIGITS + 1];
        const JobKind *kind;
        JobState state;

        /* These are only in memory. */
        bool retry;               /* the timer has asked for the recovery, which then only tries for a short while */
        bool cancel_was_called;   /* by CancelJob; a stop of a unit does not count */
        bool worker_crashed;      /* before it had written anything to the job log */
        bool unsaved;             /* the disk did not take its newest state yet */
        bool kept;                /* it is not pruned, since a record cannot be read   */
        uint64_t gathering_since; /* CLOCK_BOOTTIME; 0 once no further unit may join the job */
        unsigned attempts;        /* transient units that this daemon started for it */
} Job;

/* A new queued job with an id of its own. `nodes` and `options` are copied. */
int job_new(const JobKind *kind, char *const *nodes, const JobOptions *options, uint32_t uid, Job **ret) _must_check_;
Job *job_free(Job *j);
DEFINE_CLEANUP(Job *, job_free)

void job_set_text(Job *j, const char *text);

void job_set_problem(Job *j, const Error *result);

void job_set_requester(Job *j, const Requester *by); /* of a new job */
void job_add_units(Job *j, char *const *units);

/* Records that a unit has requested the job and waits for it. Ignores NULL, and any unit but an instance of
 * dhetcd-add@.service or dhetcd-scheduled@.service, because only those can be started just to follow a job. */
void job_add_requesting_unit(Job *j, const char *unit);

/* Appends the units whose journals show a request: that of each node that is added, and ours that has asked. */
void job_list_units(const JobKind *kind, char *const *nodes, const Requester *by, char ***units);

/* The context of an event that belongs to the job's audit. */
#define JOB_CONTEXT(j) (&(EventContext){ .job = (j)->id, .job_units = (j)->record.order.units })

/* Add a rollback to the record of a finished job, and its end. The latter does nothing unless one is open. */
void job_add_rollback(Job *j, const Requester *by, bool force);
void job_close_rollback(Job *j, JobState state, const char *text);

bool job_nodes_are_valid(char *const *nodes); /* 1 to JOB_NODES_MAX addresses */

JobRecord job_to_record(const Job *j); /* points into the job */
int job_from_record(const JobRecord *record, Job **ret, Error **reterr) _must_check_;
json_t *job_to_json(const Job *j);
int job_from_json(const json_t *v, Job **ret, Error **reterr) _must_check_;

/* Writes JOBS-DIR/ID/job.json, creating the directory. Until the job has ended for good, JOBS-DIR/ID/open exists too,
 * so that dhetcd-recover.service runs. */
int job_save(const Job *j, const char *jobs_dir, Error **reterr) _must_check_;
int job_load(const char *jobs_dir, const char *id, Job **ret, Error **reterr) _must_check_;
/* Checks that the job's log and the other records beside job.json can be read, where they exist. */
int job_check_records(const Job *j, const char *jobs_dir, Error **reterr) _must_check_;

/* Remove what a crash leaves: the "open" marker of an ended job, and the files of a job that was never written and so
 * never begun. Return 1 if something was removed. */
int job_unmark(const Job *j, const char *jobs_dir) _must_check_;
int job_remove_untaken(const char *jobs_dir, const char *id) _must_check_;
/* Removes the job's directory. The record is removed last for a job that has ended, first for a refused one. */
int job_remove(const char *jobs_dir, const char *id) _must_check_;
int job_remove_refused(const char *jobs_dir, const char *id) _must_check_;

/* Prints the names of the failpoints around job_save(), one a line. Only with -Dfailpoints=true. */
void job_failpoints(FILE *out);

char *job_dir(const Job *j, const char *jobs_dir); /* caller frees */

/* Reads the state from the job's log; TXN_EMPTY where there is none. *ret_reason (may be NULL) is a copy of the log's
 * sentence or NULL. A log that cannot be read is the error, with its text in *reterr. */
int job_log_state(const Job *j, const char *jobs_dir, TxnState *ret, Error **ret_reason, Error **reterr) _must_check_;

/* Returns the name of its worker's unit. */
char *job_unit_name(const Job *j);

int job_read_log(const Job *j, const char *jobs_dir, TxnRecords **ret, Error **reterr) _must_check_;
