/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "report.h"

#include <pthread.h>
#include <stdarg.h>
#include <systemd/sd-daemon.h>

#include "basic/problem.h"
#include "basic/time-of-day.h"
#include "protocol/status-text.h"
#include "work.h"

#define LOG_AGAIN_USEC (60 * USEC_PER_SEC)

/* Protects the logging state of a Work: the per-host threads log too, see on_hosts(). */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

void reporter_done(Reporter *reporter) {
        json_decref(reporter->warnings);
        json_decref(reporter->remarks);
        json_decref(reporter->logged);
        strv_free(reporter->commands);
        free(reporter->waits_for);
}

/* What the present step, or the whole job, adds; NULL where these are several. */
static const char *node_of_work(const Work *w) {
        if (!w->request)
                return NULL;
        if (w->step && w->step->node > 0)
                return w->request->nodes[w->step->node - 1];
        return w->request->nodes && !w->request->nodes[1] ? w->request->nodes[0] : NULL;
}

EventContext work_context(const Work *w, const Host *h) {
        return (EventContext){
                .job = w->job,
                .step = w->step ? w->step->name : NULL,
                .step_index = w->reporter.step_index,
                .step_count = w->reporter.step_count,
                .node = node_of_work(w),
                .host = h ? h->address : NULL,
                .phase = w->reporter.phase,
                .member_id = h ? h->member_id : 0,
                .job_units = w->request ? w->request->units : NULL,
        };
}

/* Returns whether the text was not logged within the last minute, and marks it as logged. */
static bool is_due(Work *w, const char *text) {
        json_int_t now = (json_int_t) now_boot(), last;
        bool due;

        pthread_mutex_lock(&lock);
        last = json_get_integer(w->reporter.logged, text, 0);
        due = last == 0 || now - last >= (json_int_t) LOG_AGAIN_USEC;
        if (!w->reporter.logged)
                w->reporter.logged = json_object();
        if (due)
                (void) json_object_set_new(w->reporter.logged, text, json_integer(now));
        pthread_mutex_unlock(&lock);
        return due;
}

/* A job with the installer examines everything more than once. Returns whether it has logged this remark before. */
static bool is_repeated_remark(Work *w, EventKind kind, const Host *h, const char *text) {
        _cleanup_free_ char *key = NULL;
        bool repeated;

        if (!text || !event_is_warning(kind) || !w->step || (!w->step->refuses && kind != EVENT_CHECK_WARNING))
                return false;

        key = format("%s %s", h ? h->address : "", text);

        pthread_mutex_lock(&lock);
        repeated = json_object_get(w->reporter.logged, key);
        pthread_mutex_unlock(&lock);
        return repeated || !is_due(w, key);
}

/* A probe writes nothing to the journal, and returns its warnings instead. */
static void collect_warning(Reporter *reporter, int priority, const Error *message) {
        pthread_mutex_lock(&lock);
        (void) json_array_append_new(reporter->warnings, json_string(message->text));
        if (priority >= LOG_INFO)
                (void) json_array_append_new(reporter->remarks, json_string(message->text));
        hints_list_commands(message->hints, message->n_hints, &reporter->commands);
        pthread_mutex_unlock(&lock);
}

void work_take_event(Work *w, EventKind kind, int priority, const Host *h, Error *taken) {
        _cleanup_free_ Error *message = taken;
        _cleanup_strv_ char **commands = NULL;
        EventContext context = work_context(w, h);

        if (is_repeated_remark(w, kind, h, message->text))
                return;

        if (w->reporter.warnings) {
                if (event_is_warning(kind))
                        collect_warning(&w->reporter, priority, message);
                return;
        }

        hints_list_commands(message->hints, message->n_hints, &commands);
        context.commands = commands;
        log_event(kind, priority, &context, "%s", message->text);
}

void work_take_explanation(Work *w, Error *message) {
        if (w->transaction && w->request->kind->rehearses) {
                free(message);
                return;
        }

        work_take_event(w, EVENT_JOB_NOTE, w->reporter.explains_risks ? LOG_NOTICE : LOG_INFO, /* h= */ NULL, message);
}

void work_status(const Work *w, const char *text) {
        if (w->reporter.undoing)
                (void) sd_notifyf(0, "STATUS=Rolling back: %s", text);
        else if (w->reporter.step_count == 0)
                (void) sd_notifyf(0, "STATUS=%s", text);
        else
                (void) sd_notifyf(0, "STATUS=" STEP_PREFIX("%u", "%u", "%s") "%s", w->reporter.step_index,
                                  w->reporter.step_count, w->step ? w->step->name : "start", text);
}

void work_log_step(Work *w, EventKind kind, int priority, const EventContext *context, bool repeats, const char *text) {
        const char *step = w->step ? w->step->name : "start";

        if (!is_due(w, text) && repeats)
                return;

        if (w->reporter.step_count == 0) /* the rollback of a finished job has no numbered steps */
                log_event(kind, priority, context, "%s", text);
        else
                log_event(kind, priority, context, STEP_PREFIX("%u", "%u", "%s") "%s", w->reporter.step_index,
                          w->reporter.step_count, step, text);
}

static void log_progress(Work *w, const Host *h, const Progress *progress, const char *fmt, va_list ap) _printf_(4, 0);

static void log_progress(Work *w, const Host *h, const Progress *progress, const char *fmt, va_list ap) {
        _cleanup_free_ char *text = format_args(fmt, ap);
        EventContext context = work_context(w, h);

        if (w->reporter.warnings)
                return;
        context.phase = progress->phase ?: "progress";
        context.unit = progress->unit;
        context.done = progress->done;
        context.total = progress->total;
        context.rate = progress->rate;
        context.what = progress->what;
        work_log_step(w, EVENT_STEP_PROGRESS, LOG_INFO, &context, /* repeats= */ !progress->phase, text);
        work_status(w, text);
}

void work_progress(Work *w, const char *fmt, ...) {
        va_list ap;

        va_start(ap, fmt);
        log_progress(w, NULL, &(Progress){}, fmt, ap);
        va_end(ap);
}

void work_progress_of(Work *w, const Host *h, const Progress *progress, const char *fmt, ...) {
        va_list ap;

        va_start(ap, fmt);
        log_progress(w, h, progress, fmt, ap);
        va_end(ap);
}

char *waiting_text(uint64_t since, uint64_t until, const char *why) {
        uint64_t booted = now_real() - now_boot();
        _cleanup_free_ char *from = time_of_day_to_string(booted + since), *to = time_of_day_to_string(booted + until);

        if (until <= now_boot()) /* an attempt may outlast the deadline */
                return format("waiting since %s: %s", from, why);
        return format("waiting since %s, until %s: %s", from, to, why);
}

void work_waits(Work *w, uint64_t until, const Error *why) {
        _cleanup_free_ char *line = NULL, *status = NULL;
        EventContext context = work_context(w, NULL);

        if (w->reporter.warnings)
                return;

        if (!streq(w->reporter.waits_for, why->text)) {
                free(w->reporter.waits_for);
                w->reporter.waits_for = xstrdup(why->text);
                w->reporter.waits_since = now_boot();
        }
        line = waiting_text(w->reporter.waits_since, until, why->text);
        status = waiting_text(w->reporter.waits_since, until, error_first_cause(why, 0));

        context.phase = "progress";
        work_log_step(w, EVENT_STEP_PROGRESS, LOG_INFO, &context, /* repeats= */ true, line);
        work_status(w, status);
}

void work_relay(Work *w, const Host *h, const char *unit, char *const *lines) {
        EventContext context = work_context(w, h);

        context.unit = unit;
        context.job_units = NULL;
        STRV_FOREACH (line, lines)
                log_event(EVENT_SCRIPT_OUTPUT, LOG_INFO, &context, "%s: %s", h->address, *line);
}
