/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "retry.h"

#include <assert.h>
#include <inttypes.h>

#include "basic/error.h"
#include "systemd/host-state.h"

#define OUTAGE_INTERVAL (2 * USEC_PER_SEC)
#define ORDINARY_WAIT (8 * USEC_PER_SEC) /* covers an election, and etcd's 5 s between membership changes */

/* ---- whether the job waits ---- */

static bool is_addition(const Work *w) {
        return w->transaction && w->request->kind->adds && !w->request->kind->rehearses;
}

/* Unlike work_is_stopped(), this function consumes no signal, and may be called from any thread. */
static bool is_asked_to_end(const Work *w) {
        uint64_t window_end = w->request->options.deadline;

        if (window_end > 0 && now_real() >= window_end)
                return true;
        return w->stopped || sleep_or_cancel(w->stop_fd, 0) < 0 || work_is_canceled(w);
}

uint64_t work_patience(const Work *w) {
        const JobOptions *options = &w->request->options;

        if (!is_addition(w) || w->waited_in_vain)
                return 0;

        /* Recoveries and rollbacks have their own time limit. */
        if (w->stop_fd < 0 || w->revert != REVERT_NONE || txn_is_undoing(w->transaction))
                return 0;

        /* Nothing is lost if the opening checks refuse a job that somebody has just started. */
        if (w->reporter.step_index <= 1 && !options->timer && !options->scheduled_for && !options->repeats)
                return 0;

        return is_asked_to_end(w) ? 0 : FAULT_PATIENCE;
}

void work_stop_waiting(Work *w) {
        w->waited_in_vain = true;
}

static void announce_wait(Work *w, const Host *h, uint64_t until, const Error *why) {
        uint64_t now = now_boot(), left = until > now ? until - now : 0;

        work_progress_of(w, h, &(Progress){ .phase = "progress" }, "retrying for %" PRIu64 " s: %s",
                         (left + USEC_PER_SEC / 2) / USEC_PER_SEC, error_first_cause(why, 0));
}

/* ---- logins ---- */

/* Some logins never work on a healthy site, and the job only tries them. It does not wait for those. */
static uint64_t patience_for_login(void *world, const LoginTarget *target, bool has_worked) {
        const Work *w = world;
        bool needed = has_worked || target->required;

        /* A new node may have the address of the dead member that it replaces. */
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (!streq(h->address, target->host))
                        continue;
                if (h->role == ROLE_LEFT && target->user) /* The installer needs a former member with other roles. */
                        continue;
                if (host_is_lost(h) || h->role == ROLE_LEFT)
                        needed = false;
                else if (!target->user)
                        return work_patience(w);
        }
        return needed ? work_patience(w) : 0;
}

static void announce_outage(void *world, const LoginTarget *target, uint64_t until, const Error *why) {
        _cleanup_free_ Error *of_installer = NULL;
        Work *w = world;

        w->login_waits++;
        if (target->user)
                of_installer = error_new("the installer's login to %s@%s fails: %s", target->user, target->host, why);
        announce_wait(w, work_find_host(w, target->host), until, of_installer ?: why);
}

static void announce_return(void *world, const char *host, uint64_t waited) {
        work_progress_of(world, work_find_host(world, host), &(Progress){ .phase = "progress" },
                         "%s has answered again after %" PRIu64 " s", host, waited / USEC_PER_SEC);
}

static void give_up_login(void *world) {
        work_stop_waiting(world);
}

void work_retry_logins(Work *w) {
        assert(!w->reconnector);

        w->reconnector = reconnector_new(&(ReconnectPolicy){
                .patience = patience_for_login,
                .on_wait = announce_outage,
                .on_return = announce_return,
                .on_give_up = give_up_login,
                .userdata = w,
                .limits_rejections = is_addition(w),
        });
}

/* ---- the loop ---- */

static bool is_worth_retrying(const Retry *retry, int error) {
        if (error == -ECANCELED || error == -ESHUTDOWN)
                return false;
        return !retry->is_transient || retry->is_transient(error);
}

static int give_up_retrying(Work *w, bool was_patient, uint64_t waited, int error, const Error *why, Error **reterr) {
        if (w->cancel_fd >= 0 && work_sleep(w, 0) == -ECANCELED)
                return -ECANCELED;
        if (!was_patient)
                return fail_with(reterr, error, why);

        work_stop_waiting(w);
        return fail_after_waiting(reterr, error, why, waited);
}

int work_retry(Work *w, const Retry *retry, Attempt attempt, void *userdata, Error **reterr) {
        bool is_outage = false, announced = false;
        uint64_t since = 0;

        assert(retry);
        assert(attempt);

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                uint64_t patience, timeout, waited;
                bool is_long, had_given_up = w->waited_in_vain;
                int r;

                r = attempt(w, userdata, &why);
                since = since ?: now_boot();
                waited = now_boot() - since;
                if (r >= 0 && announced)
                        work_progress_of(w, NULL, &(Progress){ .phase = "progress" }, "continuing after %" PRIu64 " s",
                                         waited / USEC_PER_SEC);
                if (r >= 0)
                        return r;
                if (!is_worth_retrying(retry, r))
                        return fail_with(reterr, r, why);

                /* The attempt has already waited for a host that did not return. Repeating it would only add more
                 * timeouts. */
                if (!had_given_up && w->waited_in_vain && etcd_error_is_transient(r))
                        return fail_with(reterr, r, why);

                /* The longer timeout stays in force, because a cluster that is recovering may fail other checks. */
                if (etcd_error_is_transient(r) && !retry->expects_outage)
                        is_outage = true;
                patience = is_outage ? work_patience(w) : 0;
                timeout = patience > retry->timeout ? patience : retry->timeout;
                if (waited >= timeout)
                        return give_up_retrying(w, patience > 0, waited, r, why, reterr);

                is_long = patience > 0 && waited >= ORDINARY_WAIT;
                if (!announced && (retry->announce || is_long)) {
                        announce_wait(w, NULL, since + timeout, CAUSE(why, r));
                        announced = true;
                }

                r = work_sleep(w, is_long ? OUTAGE_INTERVAL : (retry->interval ?: POLL_INTERVAL));
                if (r < 0)
                        return r;
        }
}

int work_wait_out(Work *w, Attempt attempt, void *userdata, Error **reterr) {
        const Retry retry = { .interval = USEC_PER_SEC, .is_transient = etcd_error_is_transient, .announce = true };

        return work_retry(w, &retry, attempt, userdata, reterr);
}

int work_poll(Work *w, const Poll *poll, Attempt query, void *userdata, Error **reterr) {
        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = query(w, userdata, &why);
                if (r < 0)
                        return fail_with(reterr, r, why);
                if (r > 0)
                        return r;
                if (now_boot() >= poll->until) {
                        (void) fail_with(reterr, -ETIMEDOUT, why);
                        return 0;
                }

                if (poll->reports)
                        work_waits(w, poll->until, CAUSE(why, -EAGAIN));

                r = work_sleep(w, poll->interval ?: POLL_INTERVAL);
                if (r < 0)
                        return r;
        }
}
