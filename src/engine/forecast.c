/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "forecast.h"

#include "engine/cluster/cluster.h"
#include "inspect/hazards.h"

#define STOP_SECONDS 1U
#define START_SECONDS 1U
#define REJOIN_SECONDS 2U
#define REQUEST_SECONDS 5U             /* etcd's timeout of a request is this, and two election timeouts */
#define LOAD_BYTES_PER_SEC (10U << 20) /* A start indexes every revision; this rate holds for small values. */

/* How fast a member hashes a database with values of 1 kB, and one with values of 100 bytes. */
#define HASH_FAST_BYTES_PER_SEC (1024U << 20)
#define HASH_SLOW_BYTES_PER_SEC (128U << 20)

/* An earlier etcd would start the election while it still replays old changes of its member list. */
#define EARLY_ELECTION_SINCE "3.5"

bool early_election_applies(const Work *w, const char *version) {
        return w->config->early_election && strverscmp(version ?: "", EARLY_ELECTION_SINCE) >= 0;
}

void forecast_learn(Work *w, const View *v) {
        size_t known = 0, at_once = 0, without_token = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                known += m->status.version[0] != '\0';
                at_once += version_stops_at_once(m->status.version);
                without_token += version_renews_without_token(m->status.version);
        }

        w->db_size = view_db_size(v);
        w->elects_early = v->cluster.n_members == 1 && early_election_applies(w, v->cluster.members->status.version);
        w->stops_at_once = known > 0 && at_once == known;
        w->renews_without_token = known > 0 && without_token == known;
}

/* A member calls an election after a random time between one and two election timeouts. */
static unsigned election_seconds(const Work *w) {
        return (unsigned) ((2 * roster_election_timeout(&w->roster) + USEC_PER_SEC - 1) / USEC_PER_SEC);
}

unsigned forecast_request_timeout(const Work *w) {
        return REQUEST_SECONDS + election_seconds(w);
}

/* A stopping member takes no new call while it waits for open watches. Every version waits where gRPC has a port of its
 * own. The host usually ends that wait, but its kernel may refuse. */
unsigned forecast_stop_seconds(const Work *w) {
        bool waits = !w->stops_at_once;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                waits = waits || json_object_get(h->facts.outline, "listen-client-http-urls");
        return STOP_SECONDS + (waits ? forecast_request_timeout(w) : 0);
}

static unsigned start_seconds(const Work *w) {
        return START_SECONDS + (unsigned) (w->db_size / LOAD_BYTES_PER_SEC);
}

unsigned forecast_pause_seconds(const Work *w) {
        return forecast_stop_seconds(w) + start_seconds(w) + election_seconds(w);
}

/* Of several members the leader hands over before its restart, so only a single one waits for an election. */
unsigned forecast_restart_seconds(const Work *w) {
        if (work_members(w) == 1 && !w->elects_early)
                return forecast_pause_seconds(w);
        return forecast_stop_seconds(w) + start_seconds(w) + REJOIN_SECONDS;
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
                return (unsigned) restarted * (forecast_pause_seconds(w) + REJOIN_SECONDS);
        if (w->elects_early)
                return (unsigned) restarted * (forecast_pause_seconds(w) - election_seconds(w));
        return (unsigned) restarted * forecast_pause_seconds(w);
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

static void describe_step(Work *w, const Step *s, const StepForecast *f, Pool **pool, ForecastStep *ret) {
        char **hosts = pool_calloc(pool, w->roster.n_hosts + 1, sizeof(char *));
        char **restarts = pool_calloc(pool, w->roster.n_hosts + 1, sizeof(char *));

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
                .runs_installer = f->runs_installer,
        };
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (work_concerns(s, s->changes | s->asks, h))
                        *hosts++ = h->address;
                if (is_restarted(s, f, h))
                        *restarts++ = h->address;
        }
}

#define LOST_LEASE "A Deephaven dispatcher that loses its lease terminates its workers"
#define LOST_WATCH "A reconnecting Java client loses a watch if etcd has compacted the last event that it saw"

void forecast_warn_of_removal(Work *w) {
        if (w->renews_without_token) {
                work_explain(w, "The clients of a removed member have to reconnect. " LOST_WATCH);
                return;
        }

        work_explain(
                w, "The removal of a member can cost a running client its lease if the client only renews it, because "
                   "its login has expired on the other members. " LOST_LEASE ". " LOST_WATCH);
}

static void forecast_warn_of_leases(Work *w, bool pause) {
        work_explain(w, "When etcd restarts, a running client can lose its lease if %s%s. " LOST_LEASE ". " LOST_WATCH,
                     pause ? "the lease expires before the client reconnects" : "the client knows no other member",
                     w->renews_without_token ? "" : ", or if the client only renews it, and so does not log in again");
}

static void announce_restarts(Work *w, const Forecast *forecast) {
        bool restarts = false, pause = false;

        FOREACH_ITEM (step, forecast, steps) {
                restarts = restarts || step->restarts[0];
                pause = pause || step->outage_seconds > 0;
        }
        if (restarts && w->config->early_election && work_members(w) == 1)
                work_explain(w,
                             "EarlyElection=yes: from etcd 3.5 on, the only member is told to elect itself when it is "
                             "restarted. That uses etcd's protocol between members, not its public API");
        if (restarts || pause)
                forecast_warn_of_leases(w, pause);
        if (!w->needless && work_old_member(w) && host_is_member(work_old_member(w)))
                forecast_warn_of_removal(w);
}

static unsigned hash_seconds(const Work *w, unsigned bytes_per_sec) {
        return (unsigned) ((w->db_size + bytes_per_sec - 1) / bytes_per_sec);
}

/* A member applies no writes while it hashes its data. A single member is never hashed. */
static void announce_hash(Work *w) {
        if (w->needless || !w->plan->verification || (work_members(w) < 2 && work_members_after(w) < 2))
                return;
        if (hash_seconds(w, HASH_SLOW_BYTES_PER_SEC) <= 1)
                return;

        work_explain(
                w,
                "The job and the doctor compare the data of the members. Each member in turn may pause its clients' "
                "writes for roughly %u to %u s, depending on the number of keys and on the load of its host",
                hash_seconds(w, HASH_FAST_BYTES_PER_SEC), hash_seconds(w, HASH_SLOW_BYTES_PER_SEC));
}

void forecast_job(Work *w, const StepList *steps, Forecast *ret) {
        /* After the point of no return only "dhetcd rollback" undoes a step, and that is for additions alone. */
        bool revertible = job_adds_members(w->request->kind) && !w->request->kind->removes, decided = false;
        bool dead_counts = work_old_member(w) && !host_is_member(work_old_member(w));
        bool has_roster = w->roster.n_hosts > 0; /* a needless job may not have got that far */
        ForecastStep *items;

        *ret = (Forecast){};
        ret->steps = items = pool_calloc(&ret->pool, steps->n, sizeof(ForecastStep));
        ret->n_steps = steps->n;

        for (size_t i = 0; i < steps->n; i++) {
                const Step *s = steps->steps[i];
                StepForecast f = { .skipped = true, .why = w->needless };

                if (!work_skips(w, s) || (i == 0 && has_roster))
                        f = foresee(w, s);

                describe_step(w, s, &f, &ret->pool, items + i);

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
        announce_restarts(w, ret);
        announce_hash(w);
}
