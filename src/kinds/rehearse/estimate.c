/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "estimate.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/forecast.h"
#include "engine/steps/steps.h"
#include "kinds/plans.h"
#include "problems.h"

/* Notes in the log. */
#define MEASURED "measured" /* { STEP: microseconds } */
#define RATE "link-rate"

#define MIB (1024.0 * 1024.0)

typedef struct Estimate {
        uint64_t usec, outage_usec;
        size_t restarts;
} Estimate;

int estimate_note_step(Work *w, char **reterr) {
        json_t *measured = json_deep_copy(txn_recall(w->transaction, MEASURED)) ?: json_object();

        (void) json_object_set_new(measured, w->step->name,
                                   json_integer((json_int_t) (now_boot() - w->reporter.step_begun)));
        return txn_remember(w->transaction, MEASURED, measured, reterr);
}

int estimate_note_rate(Work *w, uint64_t rate, char **reterr) {
        return txn_remember(w->transaction, RATE, json_integer((json_int_t) rate), reterr);
}

/* The steps of a plan foresee themselves among the steps of the job, so those of an addition stand in for a moment. */
static json_t *forecast_addition(Work *w) {
        _cleanup_(step_list_done) StepList addition = {};
        StepList own = w->steps;
        json_t *forecast;

        if (plan_expand(&plan_add, strv_length(w->request->nodes), &addition) < 0)
                return NULL;

        w->steps = addition;
        forecast = forecast_job(w);
        w->steps = own;
        return forecast;
}

/* The rehearsal has one step "start" for all nodes. */
static const char *measured_as(const char *step) {
        return strncmp(step, "start-", strlen("start-")) == 0 ? "start" : step;
}

static void add_step(const Work *w, const json_t *step, bool restarts, Estimate *e) {
        const char *name = json_get_string(step, "step");
        json_int_t measured = json_get_integer(txn_recall(w->transaction, MEASURED), measured_as(name), -1);
        size_t restarted = json_array_size(json_object_get(step, "restarts"));
        bool perhaps = json_is_true(json_object_get(step, "perhaps"));

        if (json_is_true(json_object_get(step, "skipped")) || (perhaps && !restarts))
                return;

        if (measured >= 0)
                e->usec += (uint64_t) measured;
        else
                e->usec += (uint64_t) json_get_integer(step, "seconds", 0) * USEC_PER_SEC;
        if (perhaps)
                e->usec += restarted * FORECAST_RESTART_SECONDS * USEC_PER_SEC;
        e->outage_usec += (uint64_t) json_get_integer(step, "outage_seconds", 0) * USEC_PER_SEC;
        e->restarts += restarted;
}

/* Returns how long one new node needs for etcd's data; 0 if the speed is not known. */
static uint64_t transfer_usec(const Work *w) {
        double rate = (double) json_integer_value(txn_recall(w->transaction, RATE));

        return rate > 0 ? (uint64_t) ((double) w->db_size / rate * (double) USEC_PER_SEC) + 1 : 0;
}

int estimate_check_transfer(Work *w, char **reterr) {
        double rate = (double) json_integer_value(txn_recall(w->transaction, RATE)), size = (double) w->db_size;
        uint64_t usec = transfer_usec(w);
        _cleanup_free_ char *text = NULL;
        char span[32];

        if (usec == 0) {
                problems_log_untried(w, "the speed of the link, so the transfer of etcd's data is not in the estimate");
                return 0;
        }

        span_to_string(usec, span);
        work_progress(w, "the link carries %.1f MiB/s, so each new node needs about %s for etcd's %.1f MiB", rate / MIB,
                      span, size / MIB);
        if (usec <= w->config->sync_timeout_usec + w->config->step_timeout_usec)
                return 0;

        text = format("A new node would time out, because it needs about %s for its data. Set SyncTimeoutSec=%" PRIu64
                      " in the section [job] of /etc/dhetcd/dhetcd.conf",
                      span, 2 * usec / USEC_PER_SEC);
        return text ? problems_add(w, text, reterr) : -ENOMEM;
}

static char *describe_outage(const Estimate *e) {
        char span[32];

        if (e->restarts == 0)
                return strdup("with no restart and no outage");
        if (e->outage_usec == 0)
                return format("with %zu restarts, one member at a time, and no outage", e->restarts);

        span_to_string(e->outage_usec, span);
        return format("with %zu restart%s and an outage of about %s", e->restarts, e->restarts == 1 ? "" : "s", span);
}

int estimate_report(Work *w, bool restarts, char **reterr) {
        _cleanup_json_ json_t *forecast = forecast_addition(w);
        _cleanup_free_ char *outage = NULL, *nodes = strv_join(w->request->nodes, ", ");
        Estimate e = {};
        char span[32];
        json_t *step;
        size_t i;

        if (!forecast || !nodes)
                return -ENOMEM;

        json_array_foreach (json_object_get(forecast, "steps"), i, step)
                add_step(w, step, restarts, &e);
        e.usec += transfer_usec(w) * strv_length(w->request->nodes);

        outage = describe_outage(&e);
        if (!outage)
                return -ENOMEM;

        span_to_string((e.usec / USEC_PER_SEC + 1) * USEC_PER_SEC, span);
        return txn_remember(w->transaction, "summary",
                            json_sprintf("the addition of %s is expected to succeed in about %s, %s. Every host is as "
                                         "it was before the rehearsal",
                                         nodes, span, outage),
                            reterr);
}
