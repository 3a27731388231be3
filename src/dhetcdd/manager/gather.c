/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "gather.h"

#include "basic/error.h"
#include "basic/event.h"
#include "basic/names.h"
#include "basic/node-name.h"
#include "systemd/unit-run.h"

#define GATHER_USEC USEC_PER_SEC
#define AGAIN_USEC (250 * USEC_PER_MSEC)
#define GATHER_MAX_USEC (10 * USEC_PER_SEC) /* whatever PID 1 says */
#define ASK_USEC (10 * USEC_PER_SEC)
#define INSTANCES_MAX 256U
#define ADD_UNITS "dhetcd-add@*.service"
#define TIMER_UNITS "dhetcd-scheduled@*.service"

/* That others may join; NULL: none, or it was canceled. */
static Job *gathering_job(const Gather *g) {
        for (size_t i = 0; i < g->store->queue.n; i++)
                if (g->store->queue.jobs[i]->gathers && g->store->queue.jobs[i]->state == JOB_QUEUED)
                        return g->store->queue.jobs[i];
        return NULL;
}

/* On disk first, where the worker reads them. *nodes are then those that the job had. */
static int set_nodes(const Gather *g, Job *j, char ***nodes, Error **reterr) {
        char **old = j->nodes;
        int r;

        j->nodes = *nodes;
        r = job_save(j, g->store->dir, reterr);
        if (r < 0)
                j->nodes = old;
        else
                *nodes = old;
        return r;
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

/* Returns the address of the node that a unit of ours is about, or its name if the unit has not asked yet. */
static char *node_of_unit(const Gather *g, const char *unit) {
        _cleanup_free_ char *instance = node_name_of_unit(unit);

        if (!instance)
                return NULL;
        return strdup(json_get_string(g->instances, instance) ?: instance);
}

static void remember_instance(Gather *g, const JobRequest *q) {
        if (!q->gather || !q->instance)
                return;

        if (!g->instances || json_object_size(g->instances) >= INSTANCES_MAX) {
                json_decref(g->instances);
                g->instances = json_object();
        }
        (void) json_object_set_new(g->instances, q->instance, json_string(q->nodes[0]));
}

static bool is_of_open_job(const Gather *g, const char *node) {
        for (size_t i = 0; i < g->store->queue.n; i++)
                if (job_state_is_open(g->store->queue.jobs[i]->state) &&
                    strv_contains(g->store->queue.jobs[i]->nodes, node))
                        return true;
        return false;
}

/* Whether all that PID 1 starts have asked, or it does not say; *ids are those of the job's nodes. */
static bool read_units(const Gather *g, const Job *j, uint32_t *ids, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL, *reply = NULL;
        const char *pattern = json_is_true(json_object_get(j->options, "timer")) ? TIMER_UNITS : ADD_UNITS;
        const char *name, *type, *skip;
        bool all = true;
        uint32_t id;
        int r = sd_bus_message_new_method_call(g->store->bus, &call, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                               "ListUnitsByPatterns");

        if (r >= 0)
                r = sd_bus_message_append(call, "asas", 0, 1, pattern);
        if (r >= 0)
                r = unit_call(g->store->bus, call, pattern, ASK_USEC, &reply, reterr);
        if (r >= 0)
                r = sd_bus_message_enter_container(reply, 'a', "(ssssssouso)");
        while (r >= 0 && sd_bus_message_read(reply, "(ssssssouso)", &name, &skip, &skip, &skip, &skip, &skip, &skip,
                                             &id, &type, &skip) > 0) {
                _cleanup_free_ char *node = streq(type, "start") ? node_of_unit(g, name) : NULL;

                if (!node)
                        continue;
                all = all && is_of_open_job(g, node);
                for (size_t i = 0; j->nodes[i]; i++)
                        if (streq(j->nodes[i], node))
                                ids[i] = id;
        }
        return all;
}

static int arm_gather_timer(Gather *g, uint64_t usec);

static int on_gather_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        _cleanup_free_ Error *error = NULL;
        _cleanup_strv_ char **nodes = NULL;
        uint32_t ids[JOB_NODES_MAX];
        Gather *g = userdata;
        Job *j = gathering_job(g);

        for (size_t i = 0; i < JOB_NODES_MAX; i++)
                ids[i] = UINT32_MAX;
        if (!j || (!read_units(g, j, ids, &error) && now_real() < j->queued_usec + GATHER_MAX_USEC &&
                   arm_gather_timer(g, AGAIN_USEC) >= 0))
                return 0;
        nodes = strv_length(j->nodes) > 1 ? strv_copy(j->nodes) : NULL;
        if (nodes) {
                sort(nodes, ids, strv_length(nodes));
                if (set_nodes(g, j, &nodes, &error) < 0)
                        log_event(EVENT_JOB_NOTE, LOG_WARNING, JOB_CONTEXT(j),
                                  "The nodes of job %s are added in the order in which they were requested: %s", j->id,
                                  error_text(error, -ENOMEM));
        }
        j->gathers = false;
        store_wake(g->store);
        return 0;
}

static int arm_gather_timer(Gather *g, uint64_t usec) {
        g->timer = sd_event_source_unref(g->timer);
        return sd_event_add_time(g->store->event, &g->timer, CLOCK_BOOTTIME, now_boot() + usec, 50 * USEC_PER_MSEC,
                                 on_gather_timer, g);
}

/* ---- the beginning ---- */

void gather_begin(Gather *g, Job *j) {
        j->gathers = !gathering_job(g) && arm_gather_timer(g, GATHER_USEC) >= 0;
}

int gather_join(Gather *g, const JobRequest *q, const Caller *caller, Job **ret, Error **reterr) {
        _cleanup_strv_ char **nodes = NULL, **units = NULL;
        _cleanup_free_ char *text = NULL, *who = requester_to_string(&caller->requester);
        Job *j = gathering_job(g);
        int r = 0;

        remember_instance(g, q);
        if (!q->gather || !j || j->uid != caller->uid || !json_equal(j->options, q->options) ||
            strv_length(j->nodes) + strv_length(q->nodes) > JOB_NODES_MAX)
                return 0;
        nodes = strv_copy(j->nodes);
        text = strv_join(q->nodes, ", ");
        if (!nodes || !text)
                return -ENOMEM;
        STRV_FOREACH (node, q->nodes) {
                if (strv_contains(nodes, *node))
                        return 0;
                r = strv_append(&nodes, *node);
                if (r < 0)
                        return r;
        }

        r = job_list_units(j->kind, q->nodes, &caller->requester, &units);
        if (r < 0)
                return r;
        STRV_FOREACH (unit, units)
                if (strv_append_once(&j->units, *unit) < 0)
                        return -ENOMEM;

        r = set_nodes(g, j, &nodes, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_JOB_QUEUED, LOG_NOTICE, &(EventContext){ .job = j->id, .job_units = units },
                  "Job %s: also %s %s, requested by %s", j->id, j->kind->doing, text, who ?: "?");
        *ret = j;
        return 1;
}

void gather_done(Gather *g) {
        sd_event_source_unref(g->timer);
        json_decref(g->instances);
}
