/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "run.h"

#include <signal.h>

#include "basic/advice.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "dhetcdd/job-policy.h"
#include "systemd/signal-sender.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"
#include "units.h"

#define POLL_USEC (20 * USEC_PER_SEC) /* should a signal ever be lost */
#define START_USEC (20 * USEC_PER_SEC)
#define EXISTS_RETRY_USEC (200 * USEC_PER_MSEC)
#define EXISTS_RETRIES_MAX 50U

struct JobRun {
        JobStore *store; /* weak */
        Job *job;        /* weak */
        JobRunEnded *ended;
        void *userdata;
        char *unit;
        const char *verb; /* of the unit started last, as dhetcd-worker takes it; NULL: found running */
        Error *error;     /* why the unit could not be started */
        bool alive;       /* the unit was seen or started: its absence now means that it has ended */
        bool starting;    /* a unit of that name still exists */
        unsigned exists_retries;
        UnitState end; /* of the unit that ended last */
        sd_bus_slot *properties_slot;
        sd_event_source *timer;
};

static void start_job_unit(JobRun *t);
static void decide_from_log(JobRun *t);

JobRun *job_run_free(JobRun *t) {
        if (!t)
                return NULL;
        sd_bus_slot_unref(t->properties_slot);
        sd_event_source_unref(t->timer);
        unit_state_done(&t->end);
        free(t->error);
        free(t->unit);
        free(t);
        return NULL;
}

DEFINE_CLEANUP(JobRun *, job_run_free)

/* What a killed worker was just writing: none lives any more. */
static void remove_unfinished_of(const JobRun *t) {
        _cleanup_free_ char *dir = job_dir(t->job, t->store->dir);
        int r = remove_unfinished(dir);

        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = t->job->id, .error = r },
                          "%s cannot be cleaned up: %s", dir, strerror(-r));
}

/* Frees `t`: the job is over, as far as this daemon can take it. */
static void finish_run(JobRun *t, TxnState state, const Error *reason) {
        _cleanup_free_ Error *copy = error_copy(reason);

        remove_unfinished_of(t);
        t->ended(t->userdata, t->job, state, copy);
}

/* Of systemd; a failure to let it forget the unit means that it has already done so. */
static void call_on_job_unit(const JobRun *t, const char *method) {
        (void) sd_bus_call_method_async(t->store->bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, method,
                                        NULL, NULL, "s", t->unit);
}

/* ---- checking ---- */

static void check_job_unit(JobRun *t);

static int on_run_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        JobRun *t = userdata;

        if (t->starting)
                start_job_unit(t);
        else
                check_job_unit(t);
        return 0;
}

static void arm_run_timer(JobRun *t, uint64_t delay) {
        int r;

        t->timer = sd_event_source_unref(t->timer);
        r = sd_event_add_time(t->store->event, &t->timer, CLOCK_BOOTTIME, now_boot() + delay, delay / 4 + 1,
                              on_run_timer, t);
        if (r < 0)
                log_event(EVENT_WARNING, LOG_WARNING, &(EventContext){ .job = t->job->id, .unit = t->unit, .error = r },
                          "No timer could be set for %s, so only its signals are monitored", t->unit);
}

/* A query makes systemd compute hundreds of properties, and holds up the calls to this host meanwhile. So a change of
 * the status causes none. systemd signals every change for the interface Unit, too, which has the active state. */
static int on_properties_changed(sd_bus_message *signal, void *userdata, sd_bus_error *unused) {
        _cleanup_(unit_state_done) UnitState changes = {};
        JobRun *t = userdata;
        int r;

        if (t->starting || !signal_is_authentic(signal))
                return 0;

        r = unit_read_changes(signal, &changes);
        if (r < 0 || !t->alive || (changes.active_state && !unit_has_processes(&changes)))
                arm_run_timer(t, 0); /* several signals cause one check */
        else if (changes.status_text && *changes.status_text)
                store_show_job(t->store, t->job, changes.status_text);
        return 0;
}

static void check_job_unit(JobRun *t) {
        _cleanup_(unit_state_done) UnitState state = {};

        if (unit_read_state(t->store->bus, t->unit, &state, NULL) < 0)
                return arm_run_timer(t, POLL_USEC);
        /* A queued start job waits for what the unit is ordered after: the unit has yet to run. */
        if (state.job == 0 && !unit_has_processes(&state)) {
                if (t->alive)
                        call_on_job_unit(t, "UnrefUnit");
                t->alive = false;
                unit_state_done(&t->end);
                t->end = state;
                state = (UnitState){};
                return decide_from_log(t);
        }
        if (!t->alive) { /* of an earlier daemon, whose reference went with its connection */
                call_on_job_unit(t, "RefUnit");
                t->alive = true;
                if (t->job->record.cancel)
                        job_run_cancel(t);
        }
        if (*state.status_text)
                store_show_job(t->store, t->job, state.status_text);
        arm_run_timer(t, POLL_USEC);
}

/* ---- what comes next ---- */

static void begin_attempt(JobRun *t, const char *verb) {
        t->verb = verb;
        t->job->attempts++;
        t->exists_retries = 0;
        start_job_unit(t);
}

/* The worker has not recorded why the job stops here, so systemd and the journal are asked. */
static void explain_unit_end(JobRun *t) {
        _cleanup_free_ char *failure = NULL, *crash = NULL;
        char status[UNIT_STATUS_SIZE];

        if (t->error || !*unit_failure_status(&t->end, status))
                return;

        crash = worker_crash_text(t->end.result,
                                  t->end.exec_main_status == SIGKILL ? "KILL" : PURPOSE("%d", t->end.exec_main_status));
        t->job->worker_crashed = crash;

        failure = unit_failure_text(t->unit, &t->end);
        (void) fail(&t->error, -EIO, "%s", failure, advise("For details, run", "journalctl -u %s", t->unit));
}

/* There is no unit (any more): the log says what to do. */
static void decide_from_log(JobRun *t) {
        _cleanup_free_ Error *reason = NULL, *error = NULL;
        TxnState state = TXN_EMPTY;
        Job *j = t->job;
        const char *verb;
        int r;

        if (!store_has_bus(t->store))
                return;
        r = job_log_state(j, t->store->dir, &state, &reason, &error);
        if (r < 0)
                return finish_run(t, TXN_STUCK, CAUSE(error, r));

        verb = job_next_verb(j, state);
        if (streq(verb, "retry"))
                j->record.recover = false;
        if (verb)
                return begin_attempt(t, verb);

        if (state < TXN_SUCCEEDED)
                explain_unit_end(t);
        if (state == TXN_EMPTY && !t->error)
                (void) fail(&t->error, -EIO, "%s gave no reason", t->unit,
                            advise("For details, run", "journalctl -u %s", t->unit));
        finish_run(t, state, reason ?: t->error);
}

static void start_job_unit(JobRun *t) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *message = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = job_unit_message(t->store->bus, t->job, t->verb, &message);

        if (r >= 0)
                r = unit_call(t->store->bus, message, t->unit, START_USEC, NULL, &why);
        t->starting = r == -EEXIST && t->exists_retries++ < EXISTS_RETRIES_MAX;
        if (t->starting) {
                /* PID 1 has not released the previous unit; a failed one that nobody collects must be reset. */
                call_on_job_unit(t, "UnrefUnit");
                call_on_job_unit(t, "ResetFailedUnit");
                return arm_run_timer(t, EXISTS_RETRY_USEC);
        }
        if (r < 0 && r != -ETIMEDOUT) { /* systemd answers in order: a later check finds the result */
                (void) fail(&t->error, r, "%s could not be started: %s", t->unit, CAUSE(why, r));
                return decide_from_log(t);
        }
        t->alive = true;
        if (t->job->record.cancel) /* it may have come between two tries to start it */
                job_run_cancel(t);
        arm_run_timer(t, 0);
}

static int watch_job_unit(JobRun *t) {
        _cleanup_free_ char *path = NULL;
        int r;

        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", t->unit, &path);
        if (r < 0)
                return r;
        return sd_bus_match_signal_async(t->store->bus, &t->properties_slot, SYSTEMD_SERVICE, path,
                                         "org.freedesktop.DBus.Properties", "PropertiesChanged", on_properties_changed,
                                         NULL, t);
}

int job_run_begin(JobStore *s, Job *j, JobRunEnded *ended, void *userdata, JobRun **ret) {
        _cleanup_(job_run_freep) JobRun *t = xcalloc(1, sizeof(JobRun));
        int r;

        *t = (JobRun){ .store = s, .job = j, .ended = ended, .userdata = userdata, .unit = job_unit_name(j) };
        r = watch_job_unit(t); /* before anything is asked: no change can be missed */
        if (r < 0)
                return r;

        arm_run_timer(t, 0);
        *ret = TAKE_PTR(t);
        return 0;
}

void job_run_cancel(JobRun *t) {
        TxnState state = TXN_EMPTY;

        if (!t->alive) /* decide_from_log() heeds the request */
                return;

        (void) (job_log_state(t->job, t->store->dir, &state, NULL, NULL) < 0);
        if (!job_cancel_stops_unit(t->job, state, t->verb))
                return;

        /* Stopping the worker's unit would also stop the installer's unit, which is bound to it. With only a signal,
         * the worker can still start the last run, and an installer that has just started is not terminated. */
        if (t->job->record.spare_installer) {
                (void) sd_bus_call_method_async(t->store->bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                                "KillUnit", NULL, NULL, "ssi", t->unit, "main", SIGINT);
                return;
        }

        (void) sd_bus_call_method_async(t->store->bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StopUnit",
                                        NULL, NULL, "ss", t->unit, "replace");
}
