/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "estimate.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "engine/forecast.h"
#include "engine/notes.h"
#include "kinds/add/add.h"
#include "installer/install.h"
#include "problems.h"
#include "state.h"

#define MIB (1024.0 * 1024.0)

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

static void add_step(const Work *w, const ForecastStep *step, bool restarts, EstimateNote *e) {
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
        e->pause_usec += step->outage_seconds * USEC_PER_SEC;
        e->restarts += (unsigned) restarted;
}

/* Returns how long one new node needs for etcd's data; 0 if the speed is not known. */
static uint64_t transfer_usec(const Work *w) {
        double rate = (double) NOTES(w, rehearse_notes).link_rate;

        return rate > 0 ? (uint64_t) ((double) w->db_size / rate * (double) USEC_PER_SEC) + 1 : 0;
}

int estimate_check_transfer(Work *w, Error **reterr) {
        double rate = (double) NOTES(w, rehearse_notes).link_rate, size = (double) w->db_size;
        uint64_t usec = transfer_usec(w);
        _cleanup_free_ Error *problem = NULL;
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

        problem =
                error_new("a new node would time out, because it needs about %s for its data", span,
                          advise_text("Set SyncTimeoutSec=%" PRIu64 " in the section [job] of /etc/dhetcd/dhetcd.conf",
                                      2 * usec / USEC_PER_SEC));
        return problems_add(w, problem, reterr);
}

static unsigned count_installer_runs(const Work *w) {
        if (!install_describe_runs(w))
                return 0;
        return install_skips_first_run(w) ? 1 : 2;
}

int estimate_report(Work *w, bool restarts, Error **reterr) {
        _cleanup_(step_list_done) StepList addition = {};
        _cleanup_(forecast_done) Forecast forecast = {};
        _cleanup_strv_ char **started = NULL;
        EstimateNote e = { .installer_runs = count_installer_runs(w) };
        int r;

        plan_expand(&plan_add, strv_length(w->request->nodes), &addition);

        forecast_job(w, &addition, &forecast);

        FOREACH_ITEM (step, &forecast, steps)
                add_step(w, step, restarts, &e);
        e.usec += transfer_usec(w) * strv_length(w->request->nodes);

        FOREACH_HOST (h, w, HOSTS_NEW)
                if (!h->untried)
                        strv_append(&started, h->address);
        e.started = started;

        r = NOTE(w, job_notes, estimate, &e, reterr);
        if (r < 0)
                return r;

        return note_summary(w, reterr, "%srehearsal passed; nothing was changed",
                            NOTES(w, job_notes).partial ? "partial " : "");
}
