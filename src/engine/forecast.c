/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "forecast.h"

#include "engine/cluster/cluster.h"

#define RESTART_SECONDS 4U /* stopped, started, rejoined: measured 2 to 4 */
#define OUTAGE_SECONDS 2U  /* of a restart, in which the member answers nobody */
#define EARLY_OUTAGE_SECONDS 1U

/* A member calls an election after a random time between one and two election timeouts. The figures above were measured
 * with etcd's default, and include about one second of that wait. */
unsigned forecast_election_delay(const Work *w) {
        uint64_t timeout = roster_election_timeout(&w->roster);

        if (timeout <= USEC_PER_SEC)
                return 0;
        return (unsigned) ((2 * timeout - 1) / USEC_PER_SEC);
}

/* Of several members the leader hands over before its restart, so only a single one waits for an election. */
unsigned forecast_restart_seconds(const Work *w) {
        return RESTART_SECONDS + (work_members(w) == 1 && !w->elects_early ? forecast_election_delay(w) : 0);
}

static bool is_restarted(const Step *s, const StepForecast *f, const Host *h) {
        return work_concerns(s, f->restarts, h) && !h->spared && !((f->restarts & CHANGES_NEW) && host_leaves(h));
}

/* While a voter restarts that the quorum needs, nobody can write. Members are restarted before the first promotion,
 * when a dead member may still count; with the new nodes at the end, when the member that is replaced has left. */
static unsigned outage_of(Work *w, const Step *s, const StepForecast *f, bool dead_counts) {
        size_t alive, voters, restarted = 0;

        if (f->restarts == 0 || f->outage_seconds > 0)
                return f->outage_seconds;
        if (f->restarts & CHANGES_NEW)
                voters = alive = work_members_after(w);
        else {
                voters = alive = work_members(w);
                if (dead_counts)
                        voters++;
        }
        FOREACH_HOST (h, w, HOSTS_ALL)
                restarted += is_restarted(s, f, h);
        if (!restart_stops_writes(voters, alive))
                return 0;
        if (voters > 1)
                return (unsigned) restarted * OUTAGE_SECONDS;
        if (w->elects_early)
                return (unsigned) restarted * EARLY_OUTAGE_SECONDS;
        return (unsigned) restarted * (OUTAGE_SECONDS + forecast_election_delay(w));
}

static unsigned seconds_of(Work *w, const Step *s, const StepForecast *f) {
        unsigned seconds = f->seconds > 0 ? f->seconds : 1;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (is_restarted(s, f, h) && !f->perhaps)
                        seconds += forecast_restart_seconds(w);
        return seconds;
}

static StepForecast foresee(Work *w, const Step *step) {
        StepForecast f = {};

        if (step->foresee)
                step->foresee(w, &f);
        return f;
}

unsigned forecast_seconds(Work *w, const Step *step) {
        StepForecast f = foresee(w, step);

        return seconds_of(w, step, &f);
}

bool forecast_stops_member(Work *w, const Host *h) {
        for (size_t i = 0; i < w->steps.n; i++) {
                const Step *s = w->steps.steps[i];
                StepForecast f = foresee(w, s);

                if (!f.skipped && (is_restarted(s, &f, h) || work_concerns(s, f.stops, h)))
                        return true;
        }
        return false;
}

static int describe_step(Work *w, const Step *s, const StepForecast *f, Pool **pool, ForecastStep *ret) {
        char **hosts = pool_calloc(pool, w->roster.n_hosts + 1, sizeof(char *));
        char **restarts = pool_calloc(pool, w->roster.n_hosts + 1, sizeof(char *));

        if (!hosts || !restarts)
                return -ENOMEM;

        *ret = (ForecastStep){
                .step = s->name,
                .title = s->title,
                .node = s->node > 0 ? w->request->nodes[s->node - 1] : NULL,
                .hosts = hosts,
                .changes = s->changes != 0 || s->undoes,
                .skipped = f->skipped,
                .restarts = restarts,
                .perhaps = f->perhaps,
                .why = f->why,
                .seconds = seconds_of(w, s, f),
                .point_of_no_return = s->point_of_no_return,
        };
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (work_concerns(s, s->changes | s->asks, h))
                        *hosts++ = h->address;
                if (is_restarted(s, f, h))
                        *restarts++ = h->address;
        }
        return 0;
}

static void announce_early_election(Work *w, const Forecast *forecast) {
        bool restarts = false;

        FOREACH_ITEM (step, forecast, steps)
                restarts = restarts || step->restarts[0];
        if (restarts && w->config->early_election && work_members(w) == 1)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "EarlyElection=yes: from etcd 3.5 on, the only member is told to elect itself when it is "
                           "restarted. That uses etcd's protocol between members, not its public API");
}

int forecast_job(Work *w, const StepList *steps, Forecast *ret) {
        /* After the point of no return only "dhetcd rollback" undoes a step, and that is for additions alone. */
        bool revertible = job_adds_members(w->request->kind) && !w->request->kind->removes, decided = false;
        bool dead_counts = work_old_member(w) && !host_is_member(work_old_member(w));
        bool has_roster = w->roster.n_hosts > 0; /* a needless job may not have got that far */
        ForecastStep *items;

        *ret = (Forecast){};
        ret->steps = items = pool_calloc(&ret->pool, steps->n, sizeof(ForecastStep));
        if (!items)
                return -ENOMEM;
        ret->n_steps = steps->n;

        for (size_t i = 0; i < steps->n; i++) {
                const Step *s = steps->steps[i];
                StepForecast f = { .skipped = true, .why = w->needless };
                int r;

                if (!work_skips(w, s) || (i == 0 && has_roster))
                        f = foresee(w, s);

                r = describe_step(w, s, &f, &ret->pool, items + i);
                if (r < 0)
                        return r;

                items[i].index = (unsigned) i + 1;
                items[i].outage_seconds = outage_of(w, s, &f, dead_counts);
                /* Such a job has one node, so its promotion is final. */
                items[i].rollback =
                        !revertible && (decided || (s->each_node && s->point_of_no_return)) ? NULL : s->undoes;
                ret->seconds += items[i].seconds;
                ret->outage_seconds += f.perhaps ? 0 : items[i].outage_seconds;
                dead_counts = dead_counts && !f.removes_dead;
                decided = decided || s->point_of_no_return;
        }

        ret->members_after =
                (unsigned) (w->needless && w->roster.examined ? w->roster.examined->n : work_members_after(w));
        announce_early_election(w, ret);
        return 0;
}
