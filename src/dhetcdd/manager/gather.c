/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "gather.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/event.h"
#include "basic/names.h"
#include "basic/record.h"
#include "front-units.h"
#include "transitions.h"

#define GATHER_MIN_USEC USEC_PER_SEC
#define GATHER_MAX_USEC (10 * USEC_PER_SEC)
#define POLL_USEC (250 * USEC_PER_MSEC)
#define TOGETHER_USEC USEC_PER_SEC /* units whose starts are at most this far apart were started together */
#define REQUEST_AGE_MAX (600 * USEC_PER_SEC)

/* ---- the job ---- */

static bool is_gathering(const Job *j) {
        return j->gathering_since > 0 && j->state == JOB_QUEUED;
}

/* On disk first, where the worker reads them. */
static int set_nodes(const Gather *g, Job *j, char *const *nodes, Error **reterr) {
        char *const *old = j->record.order.nodes;
        int r;

        j->record.order.nodes = pool_take_strv(&j->pool, strv_copy(nodes));
        r = job_save(j, g->store->dir, reterr);
        if (r < 0)
                j->record.order.nodes = old;
        return r;
}

/* ---- requests of units ---- */

static uint64_t request_time(const json_t *request) {
        return (uint64_t) json_get_integer(request, "usec", 0);
}

/* `node` is NULL for a unit whose failure has refused the job. */
static void remember_unit(Gather *g, const char *unit, const Job *j, const char *node) {
        const char *name;
        json_t *request;
        void *next;

        if (!unit)
                return;
        if (!g->requests)
                g->requests = json_object();

        json_object_foreach_safe(g->requests, next, name, request) {
                if (request_time(request) + REQUEST_AGE_MAX < now_real())
                        (void) json_object_del(g->requests, name);
        }

        (void) json_object_set_new(
                g->requests, unit,
                json_pack("{ss ss? sI}", "job", j->id, "node", node, "usec", (json_int_t) now_real()));
}

/* Returns the node with which the unit has joined the job, or NULL. */
static const char *joined_node(const Gather *g, const Job *j, const FrontUnit *unit) {
        const json_t *request = json_object_get(g->requests, unit->name);

        return streq(json_get_string(request, "job"), j->id) ? json_get_string(request, "node") : NULL;
}

static bool is_awaited(const Gather *g, const FrontUnit *unit) {
        if (unit->start_job == 0)
                return false;

        for (size_t i = 0; i < g->store->queue.n; i++) {
                const Job *j = g->store->queue.jobs[i];

                if (job_state_is_open(j->state) && (strv_contains(j->record.order.units, unit->name) ||
                                                    strv_contains(j->record.order.nodes, unit->node)))
                        return false;
        }
        return true;
}

/* Returns whether this invocation of the unit has had a job, or has already refused one. A job that was canceled
 * before all units had joined does not count. */
static bool is_accounted_for(const Gather *g, const FrontUnit *unit) {
        const json_t *request = json_object_get(g->requests, unit->name);
        const Job *j = job_queue_find(&g->store->queue, json_get_string(request, "job"));

        if (j && j->state == JOB_CANCELED && j->gathering_since > 0)
                return false;
        return request_time(request) >= unit->started_usec;
}

/* Returns whether the unit was started together with one of the job's units, and has failed without getting a job. */
static bool is_failed_sibling(const Gather *g, const Job *j, const FrontUnits *units, const FrontUnit *unit) {
        if (unit->start_job != 0 || is_accounted_for(g, unit))
                return false;

        FOREACH_ITEM (own, units, items)
                if (joined_node(g, j, own) && own->started_usec <= unit->started_usec + TOGETHER_USEC &&
                    unit->started_usec <= own->started_usec + TOGETHER_USEC)
                        return true;
        return false;
}

/* ---- the end ---- */

/* By the number of the start job that PID 1 made for each. */
static void sort(char **nodes, uint32_t *ids, size_t n) {
        for (size_t i = 1; i < n; i++)
                for (size_t k = i; k > 0 && ids[k - 1] > ids[k]; k--) {
                        uint32_t id = ids[k];
                        char *node = nodes[k];

                        ids[k] = ids[k - 1];
                        nodes[k] = nodes[k - 1];
                        ids[k - 1] = id;
                        nodes[k - 1] = node;
                }
}

static void order_nodes(const Gather *g, Job *j, const FrontUnits *units) {
        _cleanup_strv_ char **nodes = strv_copy(j->record.order.nodes);
        _cleanup_free_ Error *error = NULL;
        size_t n = strv_length(nodes);
        uint32_t ids[JOB_NODES_MAX];

        if (n < 2)
                return;

        for (size_t i = 0; i < n; i++) {
                ids[i] = UINT32_MAX;
                FOREACH_ITEM (unit, units, items)
                        if (streq(joined_node(g, j, unit), nodes[i]))
                                ids[i] = unit->start_job;
        }

        sort(nodes, ids, n);
        if (set_nodes(g, j, nodes, &error) < 0)
                log_event(EVENT_JOB_NOTE, LOG_WARNING, JOB_CONTEXT(j),
                          "The nodes of job %s are added in the order in which they were requested: %s", j->id,
                          error_text(error, -EIO));
}

/* Fails, naming each unit that should have joined the job. A late unit is stopped, because it would otherwise add its
 * node alone. */
static int check_siblings(Gather *g, const Job *j, const FrontUnits *units, Error **reterr) {
        int result = 0;

        FOREACH_ITEM (unit, units, items) {
                _cleanup_free_ Error *why = NULL;
                const char *fault;

                if (is_awaited(g, unit)) {
                        (void) sd_bus_call_method_async(g->store->bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH,
                                                        SYSTEMD_MANAGER, "StopUnit", NULL, NULL, "ss", unit->name,
                                                        "replace");
                        fault = "did not send its request in time";
                } else if (is_failed_sibling(g, j, units, unit))
                        fault = "failed";
                else
                        continue;

                remember_unit(g, unit->name, j, /* node= */ NULL);
                why = error_new("%s was started at the same time and %s, so no node was added", unit->name, fault,
                                advise("Find the cause, then start all units again", "systemctl status %s",
                                       SHELL_QUOTED(unit->name)));
                result = fail_also(reterr, result, -ECANCELED, why);
        }
        return result;
}

/* Returns 1 if the job may start, 0 if it has to wait for further units, or the error that refuses it. */
static int try_to_finish(Gather *g, Job *j, Error **reterr) {
        bool may_wait = now_boot() < j->gathering_since + GATHER_MAX_USEC;
        _cleanup_(front_units_done) FrontUnits units = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        if (now_boot() < j->gathering_since + GATHER_MIN_USEC)
                return 0;

        r = front_units_list(g->store->bus, j->record.order.options.timer, &units, &why);
        if (r < 0 && may_wait)
                return 0;
        if (r < 0)
                return fail(reterr, r, "systemd did not report which units were started together: %s", CAUSE(why, r));

        FOREACH_ITEM (unit, &units, items)
                if (may_wait && is_awaited(g, unit))
                        return 0;

        r = check_siblings(g, j, &units, reterr);
        if (r < 0)
                return r;

        order_nodes(g, j, &units);
        return 1;
}

/* The option keeps the summary from suggesting a retry with only the nodes that have joined. */
static void refuse_incomplete(const Gather *g, Job *j, const Error *why) {
        job_options_set(&j->record.order.options, "incomplete", json_true());
        job_end(g->store, j, JOB_REFUSED, why);
}

static void poll_later(Gather *g, Job *j);

static int on_gather_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        Gather *g = userdata;

        for (size_t i = 0; i < g->store->queue.n; i++) {
                _cleanup_free_ Error *why = NULL;
                Job *j = g->store->queue.jobs[i];
                int r;

                if (!is_gathering(j))
                        continue;

                r = try_to_finish(g, j, &why);
                if (r < 0)
                        refuse_incomplete(g, j, CAUSE(why, r));
                else if (r == 0)
                        poll_later(g, j);
                else {
                        j->gathering_since = 0;
                        store_wake(g->store);
                }
        }
        return 0;
}

static void poll_later(Gather *g, Job *j) {
        sd_event_source *timer;
        int r;

        r = sd_event_add_time(g->store->event, &timer, CLOCK_BOOTTIME, now_boot() + POLL_USEC, USEC_PER_MSEC,
                              on_gather_timer, g);
        if (r < 0)
                return refuse_incomplete(g, j, PLAIN("dhetcdd could not set a timer to wait for further units"));

        sd_event_source_unref(g->timer);
        g->timer = timer;
}

/* ---- the beginning ---- */

void gather_begin(Gather *g, Job *j, const Caller *caller) {
        remember_unit(g, caller->requester.unit, j, j->record.order.nodes[0]);
        j->gathering_since = now_boot();
        poll_later(g, j);
}

static Job *find_job_to_join(const Gather *g, const JobRequest *q, const Caller *caller) {
        for (size_t i = 0; i < g->store->queue.n; i++) {
                Job *j = g->store->queue.jobs[i];

                if (is_gathering(j) && j->record.order.uid == caller->uid &&
                    json_equal(j->record.order.options.json, q->options.json))
                        return j;
        }
        return NULL;
}

int gather_join(Gather *g, const JobRequest *q, const Caller *caller, Job **ret, Error **reterr) {
        _cleanup_strv_ char **nodes = NULL, **units = NULL;
        Job *j = find_job_to_join(g, q, caller);
        int r;

        if (!q->gather || !j)
                return 0;

        nodes = strv_copy(j->record.order.nodes);
        STRV_FOREACH (node, q->nodes)
                strv_append_once(&nodes, *node);
        if (strv_length(nodes) > JOB_NODES_MAX)
                return fail(reterr, -EINVAL, "A job can have at most %u nodes", JOB_NODES_MAX);

        job_list_units(j->kind, q->nodes, &caller->requester, &units);
        job_add_units(j, units);
        job_add_requesting_unit(j, caller->requester.unit);

        r = set_nodes(g, j, nodes, reterr);
        if (r < 0)
                return r;

        job_log_request(j, q->nodes, units, caller->requester);
        remember_unit(g, caller->requester.unit, j, q->nodes[0]);
        *ret = j;
        return 1;
}

void gather_done(Gather *g) {
        sd_event_source_unref(g->timer);
        json_decref(g->requests);
}
