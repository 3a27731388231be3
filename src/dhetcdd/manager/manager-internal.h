/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the parts of the manager share. Each calls only those listed below it:
 *
 *   manager.c          the object, the queue's turns, the outcome of a run
 *   manager-bus.c      org.dhetcd1.Manager
 *   manager-probe.c    Probe, Plan and Examine
 *   manager-takeover.c TakeOver
 *   manager-schedule.c Schedule, Unschedule, and what the timers request
 *   manager-gather.c   what several units of one systemctl command request
 *   manager-rescue.c   which stuck job a rescue may end
 *   manager-request.c  reading, authorizing and refusing a request
 *   manager-job.c      adding, canceling, recovering, rolling back and ending a job
 *   manager-run.c      a job's unit, from its start until it has stopped
 *   manager-save.c     what becomes of a job, on disk and for whoever watches
 *   manager-unit.c     the properties of a worker's unit */

#include <stdint.h>

#include "basic/config.h"
#include "basic/event.h"
#include "basic/string-util.h"
#include "dhetcdd/job-queue.h"
#include "manager.h"
#include "systemd/polkit.h"

#define JOB_ATTEMPTS_MAX 2U /* units started for one job before it is called stuck */

typedef struct JobRun JobRun;
typedef struct Probe Probe;

struct Manager {
        sd_event *event;
        sd_bus *bus;
        char *jobs_dir;
        JobQueue queue;
        JobRun *run;   /* the job being worked on; at most one */
        Probe *probes; /* the answers somebody waits for */
        Polkit *polkit;

        sd_bus_slot *vtable_slot, *subscribe_slot, *v0_slots[2];
        sd_event_source *dispatch_source; /* deferred: dispatch() never runs inside a method call */
        sd_event_source *wait_source;     /* when the next waiting job has waited too long */
        sd_event_source *prune_source;    /* when pruning continues */
        json_t *instances;                /* { NAME: ADDRESS } of the units dhetcd-add@NAME that have asked */
        sd_event_source *gather_source;   /* when the job that others may join is begun */
        sd_event_source *save_source;     /* when to write again what the disk did not take */
};

/* Returns whether the bus is connected. If not, this daemon is about to exit, and the next one continues its work. */
static inline bool manager_has_bus(const Manager *m) {
        return sd_bus_is_open(m->bus) > 0;
}

/* manager-job.c */
void manager_kick(Manager *m); /* runs the queue in the next turn of the loop */
void manager_end_job(Manager *m, Job *j, JobState state, const char *text);
int manager_add_job(Manager *m, Job *j, char **reterr); /* takes the job over on success */
void manager_cancel_job(Manager *m, Job *j);
/* Recovers a stuck job: with `retry` only briefly, as the timer does; otherwise optionally without one host (NULL: with
 * all). */
void manager_recover_job(Manager *m, Job *j, bool retry, const char *without);
/* For jobs that ended without a host, starts a worker that probes whether it is back. The result is only logged. */
void manager_follow_jobs(Manager *m);
int manager_revert_job(Manager *m, Job *j, const char *why); /* one that has succeeded */
Job *manager_running_job(const Manager *m);                  /* NULL where none */

/* manager-save.c */
void manager_set_job(Manager *m, Job *j, JobState state, const char *text);
void manager_report_job(Manager *m, const Job *j);           /* whoever watches */
void manager_show_job(Manager *m, Job *j, const char *text); /* what its worker does; in memory alone */
void manager_emit_job_changed(Manager *m, const Job *j);

/* manager-schedule.c */
int manager_method_schedule(sd_bus_message *message, void *userdata, sd_bus_error *error);
int manager_method_unschedule(sd_bus_message *message, void *userdata, sd_bus_error *error);
int manager_method_add_scheduled(sd_bus_message *message, void *userdata, sd_bus_error *error);
int manager_method_list_schedules(sd_bus_message *message, void *userdata, sd_bus_error *error);
/* Removes the schedules that have no node left to add, without waiting for the result. */
void manager_end_schedules(const Manager *m, char *const *added);

/* manager-rescue.c */
int manager_check_rescue(const Manager *m, const JobKind *kind, const json_t *options,
                         char **reterr);            /* whether it may be requested now */
void manager_end_rescued(Manager *m, const Job *j); /* j has succeeded: the stuck job whose place it took has ended */

/* Refuses a backup that is named by a path unless the caller is root; a rescue has always taken one. */
int manager_check_backup_path(sd_bus_message *message, const JobKind *kind, const json_t *options, char **reterr);

/* manager-request.c: the request for a job. */
typedef struct JobRequest {
        const JobKind *kind;
        char **nodes;
        json_t *options; /* complete: what was not said comes from the configuration */
        char **warnings; /* of the configuration */
        bool wait;       /* for jobs that are there */
        char *instance;  /* with `gather`: the name in the asking unit, if that is not the address */
        bool gather;     /* others that ask at the same time may join */
} JobRequest;
void job_request_done(JobRequest *q);
/* Reads nodes, options and flags from the message's current position. Sets `error` on failure. */
int job_request_read(sd_bus_message *message, const JobKind *kind, JobRequest *ret, sd_bus_error *error);
/* The same for a method that has other arguments: those of `parts`, in this order, then the flags. */
typedef enum RequestParts {
        REQUEST_INSTALLER_DIR = 1 << 0,
        REQUEST_NODES = 1 << 1,
        REQUEST_OPTIONS = 1 << 2,
} RequestParts;
int job_request_read_parts(sd_bus_message *message, const JobKind *kind, RequestParts parts, JobRequest *ret,
                           sd_bus_error *error);
/* Reads a whole message: the job kind, then the rest as job_request_read(). */
int job_request_read_any(sd_bus_message *message, JobRequest *ret, sd_bus_error *error);
/* Sets "deadline" of the options from their "until" or "window", and waits no longer than it. */
int job_request_window(json_t *options, char **reterr);

/* Refuses with Busy where a job runs or waits; `advice` ends the sentence. */
int manager_refuse_while_busy(const Manager *m, const char *advice, sd_bus_error *error);
int manager_set_error(sd_bus_error *error, int r, const char *text); /* text may be NULL */

/* Authorizes the sender for an action on these nodes; `details` (may be NULL) are passed to polkit's rules. Returns 0
 * if allowed, or 1 if polkit was asked: the caller returns that, and `self` is called again. */
int manager_ask(Manager *m, sd_bus_message *message, const char *action, char *const *nodes, const char *const *details,
                sd_bus_message_handler_t self, sd_bus_error *error) _must_check_;

/* manager-bus.c. `self` is the method's handler, as for manager_ask(). */
int manager_bus_register(Manager *m);
int manager_reply_json(sd_bus_message *message, const json_t *v); /* NULL is -ENOMEM */
/* These authorize the call, do what it asks for, and reply. */
int manager_start_job(Manager *m, sd_bus_message *message, JobRequest *q, sd_bus_message_handler_t self,
                      sd_bus_error *error);
int manager_answer_recover_job(Manager *m, sd_bus_message *message, bool has_without, sd_bus_message_handler_t self,
                               sd_bus_error *error);
/* Returns as manager_ask(). With 0 the caller replies with the jobs that run now. */
int manager_recover_all(Manager *m, sd_bus_message *message, sd_bus_message_handler_t self, char ***ret_running,
                        sd_bus_error *error);

/* manager-gather.c */
void manager_gather_begin(Manager *m, Job *j); /* j was just queued, and is not begun for a moment */
/* Returns 1 if the request's nodes were merged into *ret, 0 if it needs a job of its own. */
int manager_gather_join(Manager *m, const JobRequest *q, uid_t uid, Job **ret, char **reterr);

/* manager-probe.c */
int manager_method_probe(sd_bus_message *message, void *userdata, sd_bus_error *error); /* Examine, too */
int manager_method_plan(sd_bus_message *message, void *userdata, sd_bus_error *error);
int manager_method_resolve(sd_bus_message *message, void *userdata, sd_bus_error *error);
void probes_free(Probe *first);

/* manager-takeover.c */
int manager_method_take_over(sd_bus_message *message, void *userdata, sd_bus_error *error);

/* manager-run.c */
typedef void JobRunEnded(Manager *m, Job *j, TxnState state, const char *reason); /* the run is already freed */
int job_run_begin(Manager *m, Job *j, JobRunEnded *ended);
Job *job_run_job(const JobRun *t);
void job_run_cancel(JobRun *t);
JobRun *job_run_free(JobRun *t);

/* manager-unit.c */
/* Builds the StartTransientUnit call that runs dhetcd-worker with `verb`. */
int job_unit_message(sd_bus *bus, const Job *j, const char *verb, sd_bus_message **ret);
/* dhetcd-probe-ID.service, whose answer is written to the file `output`. */
#define PROBE_USEC (150 * USEC_PER_SEC) /* how long it may take; the callers wait a little longer */
int probe_unit_message(sd_bus *bus, const char *id, const char *request, const char *output, sd_bus_message **ret);
