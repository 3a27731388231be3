/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "estimate.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/forecast.h"
#include "engine/notes.h"
#include "kinds/add/add.h"
#include "kinds/install/install.h"
#include "problems.h"
#include "state.h"

#define MIB (1024.0 * 1024.0)

typedef struct Estimate {
        uint64_t usec, outage_usec;
        size_t restarts;
} Estimate;

int estimate_note_step(Work *w, Error **reterr) {
        _cleanup_json_ json_t *measured = json_deep_copy(NOTES(w, rehearse_notes).measured) ?: json_object();

        (void) json_object_set_new(measured, w->step->name,
                                   json_integer((json_int_t) (now_boot() - w->reporter.step_begun)));
        return NOTE(w, rehearse_notes, measured, measured, reterr);
}

/* The rehearsal has one step "start" for all nodes. */
static const char *measured_as(const char *step) {
        return strncmp(step, "start-", strlen("start-")) == 0 ? "start" : step;
}

static void add_step(const Work *w, const ForecastStep *step, bool restarts, Estimate *e) {
        const char *name = step->step;
        json_int_t measured = json_get_integer(NOTES(w, rehearse_notes).measured, measured_as(name), -1);
        size_t restarted = strv_length(step->restarts);
        bool perhaps = step->perhaps;

        if (step->skipped || (perhaps && !restarts))
                return;

        if (measured >= 0)
                e->usec += (uint64_t) measured;
        else
                e->usec += step->seconds * USEC_PER_SEC;
        if (perhaps)
                e->usec += restarted * forecast_restart_seconds(w) * USEC_PER_SEC;
        e->outage_usec += step->outage_seconds * USEC_PER_SEC;
        e->restarts += restarted;
}

/* Returns how long one new node needs for etcd's data; 0 if the speed is not known. */
static uint64_t transfer_usec(const Work *w) {
        double rate = (double) NOTES(w, rehearse_notes).link_rate;

        return rate > 0 ? (uint64_t) ((double) w->db_size / rate * (double) USEC_PER_SEC) + 1 : 0;
}

int estimate_check_transfer(Work *w, Error **reterr) {
        double rate = (double) NOTES(w, rehearse_notes).link_rate, size = (double) w->db_size;
        uint64_t usec = transfer_usec(w);
        _cleanup_free_ char *text = NULL;
        char span[32];

        if (usec == 0) {
                problems_log_untried(w, "the network speed, so the estimate does not include the data transfer");
                return 0;
        }

        span_to_string(usec, span);
        work_progress(w, "measured %.1f MiB/s, so each new node needs about %s to receive %.1f MiB of etcd data",
                      rate / MIB, span, size / MIB);
        if (usec <= w->config->sync_timeout_usec + w->config->step_timeout_usec)
                return 0;

        text = format("A new node would time out, because it needs about %s for its data. Set SyncTimeoutSec=%" PRIu64
                      " in the section [job] of /etc/dhetcd/dhetcd.conf",
                      span, 2 * usec / USEC_PER_SEC);
        return text ? problems_add(w, PLAIN(text), reterr) : -ENOMEM;
}

static char *describe_outage(const Estimate *e) {
        char span[32];

        if (e->restarts == 0)
                return strdup("with no restart and no outage");
        if (e->outage_usec == 0)
                return format("with %zu restarts of etcd, one member at a time, and no outage", e->restarts);

        span_to_string(e->outage_usec, span);
        return format("with %zu restart%s of etcd and an outage of at most %s", e->restarts,
                      e->restarts == 1 ? "" : "s", span);
}

int estimate_report(Work *w, bool restarts, Error **reterr) {
        _cleanup_(step_list_done) StepList addition = {};
        _cleanup_(forecast_done) Forecast forecast = {};
        _cleanup_free_ char *outage = NULL, *installer = NULL, *nodes = strv_join(w->request->nodes, ", ");
        Estimate e = {};
        char span[32];
        int r;

        if (!nodes)
                return -ENOMEM;

        r = plan_expand(&plan_add, strv_length(w->request->nodes), &addition);
        if (r < 0)
                return r;

        r = forecast_job(w, &addition, &forecast);
        if (r < 0)
                return r;

        FOREACH_ITEM (step, &forecast, steps)
                add_step(w, step, restarts, &e);
        e.usec += transfer_usec(w) * strv_length(w->request->nodes);

        outage = describe_outage(&e);
        if (!outage)
                return -ENOMEM;

        if (install_describe_runs(w))
                installer = format(
                        "%s. The installer takes more time, and may stop Deephaven; that outage is not included. ",
                        install_describe_runs(w));

        span_to_string((e.usec / USEC_PER_SEC + 1) * USEC_PER_SEC, span);
        if (NOTES(w, job_notes).partial)
                return note_summary(
                        w, reterr,
                        "a partial rehearsal: the generator and the packager work, but etcd was not started "
                        "on a node that is not ready. The addition of %s would take about %s, %s. %sEvery "
                        "host is as it was before the rehearsal",
                        nodes, span, outage, installer ?: "");

        return note_summary(w, reterr,
                            "the addition of %s is expected to succeed in about %s, %s. %sEvery host is as "
                            "it was before the rehearsal",
                            nodes, span, outage, installer ?: "");
}
