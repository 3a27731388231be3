/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "reconnect.h"

#include <inttypes.h>
#include <pthread.h>

#include "basic/string-util.h"
#include "host-client.h"
#include "systemd/host-state.h"

#define PAUSE USEC_PER_SEC
#define LOSSES_MAX 5U /* Within one call, so many lost connections count as separate outages. */

/* By default, fail2ban blocks an address after five failed logins, which would also block the rollback. A rejected
 * login is therefore repeated only this many seconds after the first rejection, and from then on once a minute. */
static const unsigned rejection_retries[] = { 5, 20, 45 };
#define REJECTION_PAUSE (60 * USEC_PER_SEC)

/* A series of failed attempts. The times are CLOCK_BOOTTIME. */
typedef struct Outage {
        uint64_t since;
        uint64_t due;    /* the earliest time for the next attempt */
        uint64_t waited; /* set when the job has given up waiting */
        uint64_t first_rejection;
        unsigned rejections;
        bool announced;

        /* The result of the last attempt. */
        LoginFault fault;
        int error;
        Error *why;
} Outage;

typedef struct LoginState {
        char *host, *user;
        pthread_mutex_t mutex; /* held for a whole call, including its waits */
        bool has_worked;
        Outage outage;
        struct LoginState *next;
} LoginState;

struct Reconnector {
        ReconnectPolicy policy;
        pthread_mutex_t mutex; /* protects the list */
        LoginState *logins;
};

/* One call of reconnector_run(). */
typedef struct Reconnection {
        const ReconnectPolicy *policy;
        const LoginTarget *target;
        LoginState *login;
        uint64_t lost_at; /* when this call last lost an established connection, or 0 */
        unsigned losses;
} Reconnection;

Reconnector *reconnector_new(const ReconnectPolicy *policy) {
        Reconnector *c = xmalloc(sizeof(Reconnector));

        *c = (Reconnector){ .policy = *policy, .mutex = PTHREAD_MUTEX_INITIALIZER };
        return c;
}

static void login_state_done(LoginState *login) {
        free(login->host);
        free(login->user);
        free(login->outage.why);
}

Reconnector *reconnector_free(Reconnector *c) {
        while (c && c->logins) {
                LoginState *login = c->logins;

                c->logins = login->next;
                login_state_done(login);
                free(login);
        }
        free(c);
        return NULL;
}

static LoginState *find_or_add_login(Reconnector *c, const LoginTarget *target) {
        const char *host = target->host, *user = target->user ?: "";
        LoginState *login;

        for (login = c->logins; login; login = login->next)
                if (streq(login->host, host) && streq(login->user, user))
                        return login;

        login = xmalloc(sizeof(LoginState));
        *login = (LoginState){ xstrdup(host), xstrdup(user), PTHREAD_MUTEX_INITIALIZER, .next = c->logins };
        c->logins = login;
        return login;
}

int fail_after_waiting(Error **reterr, int error, const Error *why, uint64_t waited) {
        return fail(reterr, error, "%s (waited %" PRIu64 " s)", CAUSE(why, error), waited / USEC_PER_SEC);
}

static uint64_t patience_for(const Reconnection *x) {
        if (!x->policy->patience || x->login->outage.fault == LOGIN_FAULT_DENIED)
                return 0;
        return x->policy->patience(x->policy->userdata, x->target, x->login->has_worked);
}

static void forget_outage(Outage *o) {
        free(o->why);
        *o = (Outage){};
}

static void note_answer(const Reconnection *x) {
        Outage *o = &x->login->outage;

        if (o->announced)
                x->policy->on_return(x->policy->userdata, x->target->host, now_boot() - o->since);
        x->login->has_worked = true;
        forget_outage(o);
}

/* Takes ownership of `why`, and determines when the next attempt is due. */
static void note_fault(Reconnection *x, LoginFault fault, int error, Error *why) {
        Outage *o = &x->login->outage;
        bool is_new_outage = fault == LOGIN_FAULT_LOST && x->losses++ < LOSSES_MAX;
        uint64_t now = now_boot();

        /* The connection was working before it was lost, so any earlier outage is over, and must not shorten the wait
         * for this one. */
        if (is_new_outage)
                forget_outage(o);

        if (fault == LOGIN_FAULT_DENIED && x->login->has_worked && x->policy->limits_rejections)
                fault = LOGIN_FAULT_REJECTED;
        if (fault == LOGIN_FAULT_REJECTED && !x->policy->limits_rejections)
                fault = LOGIN_FAULT_UNAVAILABLE;

        free(o->why);
        o->why = why;
        o->error = error;
        o->fault = fault;
        o->since = o->since ?: now;
        o->due = now + PAUSE;

        if (is_new_outage)
                x->lost_at = o->due = now;
        if (fault != LOGIN_FAULT_REJECTED && fault != LOGIN_FAULT_DENIED)
                return;

        o->first_rejection = o->first_rejection ?: now;
        if (fault == LOGIN_FAULT_REJECTED && o->rejections < ELEMENTSOF(rejection_retries))
                o->due = o->first_rejection + rejection_retries[o->rejections] * USEC_PER_SEC;
        else
                o->due = now + REJECTION_PAUSE;
        o->rejections++;
}

/* Returns the latest time for another attempt, or 0 if there is to be none. */
static uint64_t retry_deadline(const Reconnection *x, uint64_t patience) {
        if (patience > 0)
                return x->login->outage.since + patience;
        if (x->losses > 0 && x->losses <= LOSSES_MAX)
                return x->lost_at + HOST_UNREACHABLE_USEC;
        return 0;
}

/* Returns 0 when the next attempt is due, and the outage's error if there is to be none. The patience is queried
 * every second, because a cancellation or the end of the maintenance window ends it. */
static int wait_until_due(const Reconnection *x, Error **reterr) {
        Outage *o = &x->login->outage;

        for (;;) {
                uint64_t patience = patience_for(x), deadline = retry_deadline(x, patience), now = now_boot();
                int r;

                if (o->due > deadline) {
                        if (patience > 0) {
                                o->waited = now - o->since;
                                x->policy->on_give_up(x->policy->userdata);
                        }
                        break;
                }
                if (now >= o->due)
                        return 0;
                if (host_goes_down())
                        break;

                if (!o->announced && x->policy->on_wait) {
                        x->policy->on_wait(x->policy->userdata, x->target, deadline, CAUSE(o->why, o->error));
                        o->announced = true;
                }

                r = sleep_or_cancel(x->target->cancel_fd, PAUSE);
                if (r < 0)
                        break;
        }

        if (x->target->cancel_fd >= 0 && sleep_or_cancel(x->target->cancel_fd, 0) == -ECANCELED)
                return fail(reterr, -ECANCELED, "it was canceled");
        if (o->waited > 0)
                return fail_after_waiting(reterr, o->error, o->why, o->waited);
        return fail_with(reterr, o->error, o->why);
}

/* Returns whether the rejections of earlier calls forbid an attempt now. A single one does not, so that a caller
 * that may not wait still gets past one dropped login. */
static bool is_held_back(const Reconnection *x) {
        const Outage *o = &x->login->outage;

        if (o->fault != LOGIN_FAULT_REJECTED && o->fault != LOGIN_FAULT_DENIED)
                return false;
        return x->policy->limits_rejections && o->rejections > 1 && now_boot() < o->due;
}

static int repeat_login(Reconnection *x, LoginAttempt attempt, void *userdata, Error **reterr) {
        Outage *o = &x->login->outage;

        /* A failure that nobody has waited for must not shorten a later wait. */
        if (!o->announced)
                o->since = is_held_back(x) ? now_boot() : 0;

        for (bool waits = is_held_back(x);; waits = true) {
                _cleanup_free_ Error *why = NULL;
                LoginFault fault = LOGIN_FAULT_FINAL;
                int r;

                if (waits) {
                        r = wait_until_due(x, reterr);
                        if (r < 0)
                                return r;
                }

                r = attempt(userdata, &fault, &why);
                if (fault == LOGIN_FAULT_NONE)
                        note_answer(x);
                if (r >= 0)
                        return r;
                if (fault == LOGIN_FAULT_NONE || fault == LOGIN_FAULT_FINAL)
                        return fail_with(reterr, r, why);

                note_fault(x, fault, r, TAKE_PTR(why));
        }
}

int reconnector_run(Reconnector *c, const LoginTarget *target, LoginAttempt attempt, void *userdata, Error **reterr) {
        LoginState *login;
        int r;

        if (!c) {
                _cleanup_(login_state_done) LoginState own = {};

                return repeat_login(&(Reconnection){ &(ReconnectPolicy){}, target, &own }, attempt, userdata, reterr);
        }

        pthread_mutex_lock(&c->mutex);
        login = find_or_add_login(c, target);
        pthread_mutex_unlock(&c->mutex);

        pthread_mutex_lock(&login->mutex);
        r = repeat_login(&(Reconnection){ &c->policy, target, login }, attempt, userdata, reterr);
        pthread_mutex_unlock(&login->mutex);
        return r;
}
