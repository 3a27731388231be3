/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The options of a job, as org.dhetcd1(5) describes them. They are sent and stored as a JSON object, and parsed when
 * that object is read or changed. The traits of a job type list the options that a request may contain. */

#include "basic/record.h"

/* A member is NULL, false or 0 if its option is absent or has another type. The strings point into `json`. */
typedef struct JobOptions {
        const json_t *json; /* no field: all options, including those of other releases; only this is written */

        const char *request_reason; /* the text of --reason=, which every job type accepts */

        /* Waiting, and the maintenance window. Durations are in microseconds. */
        bool no_wait;         /* no field: "wait" is false */
        int64_t wait_timeout; /* -1 if it is absent; 0 means no limit */
        const char *until;
        uint64_t window;
        uint64_t deadline; /* CLOCK_REALTIME: dhetcdd calculates it from `until` or `window` */

        /* Units, timers and schedules */
        bool gather, retry;
        const char *instance;
        bool timer;                /* an administrator's timer has requested the job, and may do so again */
        const char *scheduled_for; /* the time of a stored schedule */
        const char *repeats;       /* the interrupted job that this one repeats */
        bool after_boot;           /* the job first waits for its checks to pass, because its host has just booted */
        bool missed;               /* the job only records that a scheduled time has passed */
        bool idle;                 /* the job of a timer has found nothing to do */
        bool incomplete;           /* a unit that was started together with the others has failed */

        /* Additions */
        const char *restart;    /* NULL: as configured */
        bool overrides_restart; /* the request has asked for another value than the configured one */
        bool move_data_aside, require_odd;
        const char *old;    /* the address of the member that is replaced */
        const char *old_id; /* its ID in hexadecimal, if no other member at that address may be replaced */

        /* The installer */
        const char *installer_dir, *ssh_agent, *expect;
        const char *announced_version; /* the only other version that the installer may install; NULL: any */
        const char *scheduled_cnf;     /* the settings that a scheduled run may deploy; see cnf_record_settings() */
        const json_t *downgrade;       /* true or false; NULL if the kind of request decides */
        bool no_ssh_check;
        bool all_roles; /* the replaced host may leave cluster.cnf together with its other roles */

        /* Backups, restores and rescues */
        const char *reason;
        const char *backup;    /* a job of this host, or a file */
        const char *ends_job;  /* the stuck job that ends with this one */
        const char *leave_out; /* addresses, separated by commas */
        bool others_are_off, without_auth, confirmed;

        /* Renewals */
        bool pauses;      /* the job ends after the first phase */
        bool resumes;     /* it continues after the first phase of an earlier job */
        bool starts_over; /* it gives that first phase up */
        bool drops_names, partial;

        bool force, compact;
        const char *of_job; /* whose data "prune-data" deletes */
} JobOptions;
DECLARE_RECORD_PART(JobOptions, job_options);

#define OPTION_REQUEST_REASON "request-reason"
#define OPTION_AFTER_BOOT "after-boot"
#define OPTION_SCHEDULED_CNF "scheduled-cnf"

/* The result borrows `json`, which may be NULL. */
JobOptions job_options_parse(const json_t *json);

/* The remaining functions are for options that own their JSON object. */
JobOptions job_options_copy(const JobOptions *options);
void job_options_done(JobOptions *options);

/* Takes ownership of `value`. */
void job_options_set(JobOptions *options, const char *name, json_t *value);
void job_options_remove(JobOptions *options, const char *name);
