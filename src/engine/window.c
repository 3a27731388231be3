/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "window.h"

#include <inttypes.h>
#include <signal.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "forecast.h"
#include "notes.h"

#define EARLY_WAIT_MAX (60 * USEC_PER_SEC)

uint64_t window_needed(Work *w, const char *step) {
        unsigned seconds = 0;
        bool counts = false;

        for (size_t i = 0; i < w->steps.n; i++) {
                const Step *s = w->steps.steps[i];

                counts = counts || streq(s->name, step);
                if (counts)
                        seconds += forecast_seconds(w, s);
                if (s->point_of_no_return)
                        break;
        }
        return seconds * USEC_PER_SEC;
}

/* `dhetcd schedule` and the doctor give a probe the length of a future window. Their own checks use none of it. */
uint64_t window_left(const Work *w) {
        const JobOptions *options = &w->request->options;
        uint64_t now = now_real();

        if (!w->transaction && options->window > 0)
                return options->window;
        return options->deadline > now ? options->deadline - now : 0;
}

int window_check(Work *w, const char *step, Error **reterr) {
        uint64_t left = window_left(w), needed;

        if (w->request->options.deadline == 0)
                return 0;
        needed = window_needed(w, step) / USEC_PER_SEC;
        if (needed == 0)
                return 0;
        if (left == 0)
                return fail(reterr, -ETIME, "the maintenance window has ended",
                            advise_text("Try again with a later --until, or without it"));
        left /= USEC_PER_SEC;
        if (needed > left)
                return fail(reterr, -ETIME,
                            "the maintenance window is too short: from \"%s\" to the %spromotion takes about %" PRIu64
                            " s, and %" PRIu64 " s are left",
                            step, w->request->nodes[1] ? "last " : "", needed, left,
                            advise_text("Try again with a later --until, or without it"));
        return 0;
}

/* Returns the time for which the job was scheduled, or 0. An administrator's timer requests its job at that time. */
static uint64_t window_start(const Work *w) {
        const JobOptions *options = &w->request->options;

        if (options->scheduled_for)
                return calendar_fixed_date(options->scheduled_for);
        return options->timer ? w->request->queued_usec : 0;
}

static bool has_begun_changes(const Work *w) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (!w->steps.steps[i]->refuses && txn_was_begun(w->transaction, w->steps.steps[i]))
                        return true;
        return false;
}

int window_check_start(Work *w, Error **reterr) {
        uint64_t start = window_start(w), now = now_real();

        if (now >= start || has_begun_changes(w))
                return 0;
        if (start - now <= EARLY_WAIT_MAX)
                return work_sleep(w, start - now);

        return fail(reterr, -ETIME, "the job is not due until %s; this host's clock was set back after it had started",
                    SCHEDULE_DATE(start), advise("To check the clock, run", "timedatectl"));
}

int window_arm(const Work *w) {
        struct itimerspec at = { .it_value = { .tv_sec = (time_t) (w->request->options.deadline / USEC_PER_SEC),
                                               .tv_nsec =
                                                       (long) (w->request->options.deadline % USEC_PER_SEC * 1000) } };
        struct sigevent event = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGTERM };
        timer_t timer;

        if (w->request->options.deadline == 0)
                return 0;
        if (timer_create(CLOCK_REALTIME, &event, &timer) < 0 || timer_settime(timer, TIMER_ABSTIME, &at, NULL) < 0)
                return -errno;
        return 0;
}

void window_note_interruption(Work *w, const char *cause, uint64_t usec) {
        if (w->request->options.deadline == 0 || !job_adds_members(w->request->kind))
                return;

        /* If the recovery is interrupted too, the first interruption counts. */
        if (NOTES(w, job_notes).interrupted_usec == 0)
                (void) (NOTE(w, job_notes, interrupted_usec, usec, NULL) < 0);
        (void) (NOTE(w, job_notes, interrupted, cause, NULL) < 0);
}

int work_fail_given_up(const Work *w, Error **reterr) {
        return fail(reterr, -ECANCELED, "the repetition of job %s was given up, because %s",
                    w->request->options.repeats, w->given_up);
}

Error *window_canceled(const Work *w) {
        if (w->request->options.deadline == 0 || now_real() < w->request->options.deadline)
                return NULL;
        return error_new("the maintenance window ended before the node was promoted",
                         advise_text("Try again with a later --until, or without it"));
}
