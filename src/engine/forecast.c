/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "forecast.h"

#include "engine/cluster/cluster.h"
#include "kinds/plans.h"

#define OUTAGE_SECONDS 2U /* of a restart, in which the member answers nobody */

static json_t *hosts_of_step(Work *w, const Step *s, unsigned bits) {
        json_t *list = json_array();

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (work_concerns(s, bits, h))
                        (void) json_array_append_new(list, json_string(h->address));
        return list;
}

static bool is_restarted(const Step *s, const StepForecast *f, const Host *h) {
        return work_concerns(s, f->restarts, h) && !h->spared && !((f->restarts & CHANGES_NEW) && host_leaves(h));
}

static json_t *restarted_hosts(Work *w, const Step *s, const StepForecast *f) {
        json_t *list = json_array();

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (is_restarted(s, f, h))
                        (void) json_array_append_new(list, json_string(h->address));
        return list;
}

bool forecast_removes_dead_early(const Work *w) {
        size_t alive = work_members(w);

        if (w->request->kind != &kind_replace || host_is_member(work_old_member(w)))
                return false;
        return restart_stops_writes(alive + 1, alive) && !restart_stops_writes(alive, alive);
}

/* While a voter restarts that the quorum needs, nobody can write. Members are restarted before the first promotion,
 * when a dead member may still count; with the new nodes at the end, when the member that is replaced has left. */
static unsigned outage_of(Work *w, const Step *s, const StepForecast *f) {
        const Host *old = work_old_member(w);
        size_t alive, voters, restarted = 0;

        if (f->restarts == 0 || f->outage_seconds > 0)
                return f->outage_seconds;
        if (f->restarts & CHANGES_NEW)
                voters = alive = work_members_after(w);
        else {
                voters = alive = work_members(w);
                if (old && !host_is_member(old) && !forecast_removes_dead_early(w))
                        voters++;
        }
        FOREACH_HOST (h, w, HOSTS_ALL)
                restarted += is_restarted(s, f, h);
        return restart_stops_writes(voters, alive) ? (unsigned) restarted * OUTAGE_SECONDS : 0;
}

static unsigned seconds_of(Work *w, const Step *s, const StepForecast *f) {
        unsigned seconds = f->seconds > 0 ? f->seconds : 1;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (is_restarted(s, f, h) && !f->perhaps)
                        seconds += FORECAST_RESTART_SECONDS;
        return seconds;
}

unsigned forecast_seconds(Work *w, const Step *step) {
        StepForecast f = {};

        if (step->foresee)
                step->foresee(w, &f);
        return seconds_of(w, step, &f);
}

/* After the point of no return only "dhetcd rollback" undoes a step, and that takes back additions alone. */
static const char *rollback_of(const Work *w, size_t i) {
        bool revertible = job_adds_members(w->request->kind) && !w->request->kind->removes;

        for (size_t k = 0; k < i && !revertible; k++)
                if (w->steps.steps[k]->point_of_no_return)
                        return NULL;
        return w->steps.steps[i]->undoes;
}

static json_t *forecast_step(Work *w, size_t i) {
        const Step *s = w->steps.steps[i];
        StepForecast f = {};

        if (w->present && !s->abandon)
                f = (StepForecast){ .skipped = true, .why = "the nodes are already members of the cluster" };
        else if (w->needless && i > 0)
                f = (StepForecast){ .skipped = true, .why = w->needless };
        else if (s->foresee)
                s->foresee(w, &f);
        return json_pack("{si ss ss ss? so sb sb so sb ss? si si ss? sb}", "index", (int) i + 1, "step", s->name,
                         "title", s->title, "node", s->node > 0 ? w->request->nodes[s->node - 1] : NULL, "hosts",
                         hosts_of_step(w, s, s->changes | s->asks), "changes", (int) (s->changes != 0 || s->undoes),
                         "skipped", (int) f.skipped, "restarts", restarted_hosts(w, s, &f), "perhaps", (int) f.perhaps,
                         "why", f.why, "seconds", (int) seconds_of(w, s, &f), "outage_seconds",
                         (int) outage_of(w, s, &f), "rollback", rollback_of(w, i), "point_of_no_return",
                         (int) s->point_of_no_return);
}

static void announce_early_election(Work *w, const json_t *steps) {
        bool restarts = false;

        for (size_t i = 0; i < json_array_size(steps); i++)
                restarts = restarts || json_array_size(json_object_get(json_array_get(steps, i), "restarts")) > 0;
        if (restarts && w->config->early_election && work_members(w) == 1)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "EarlyElection=yes: from etcd 3.5 on, the only member is told to elect itself when it is "
                           "restarted. That uses etcd's protocol between members, not its public API");
}

json_t *forecast_job(Work *w) {
        _cleanup_json_ json_t *steps = json_array();
        json_int_t seconds = 0, outage = 0;

        for (size_t i = 0; i < w->steps.n; i++) {
                json_t *one = forecast_step(w, i);

                if (!one || json_array_append_new(steps, one) < 0)
                        return NULL;
                seconds += json_get_integer(one, "seconds", 0);
                outage +=
                        json_is_true(json_object_get(one, "perhaps")) ? 0 : json_get_integer(one, "outage_seconds", 0);
        }
        announce_early_election(w, steps);
        return json_pack("{sO sI sI sI}", "steps", steps, "seconds", seconds, "outage_seconds", outage, "members_after",
                         (json_int_t) (w->present ?: work_members_after(w)));
}
