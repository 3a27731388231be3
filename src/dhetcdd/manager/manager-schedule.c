/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Schedules: who may set one, and for what. The rest is a timer of systemd's, which the method SetTimer of this host
 * sets and removes, and which asks for a job at its date, as anybody would (dhetcd-scheduled@.service). */

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "dhetcdd/v0/v0.h"
#include "disk/add-timer.h"
#include "kinds/kinds.h"
#include "manager-internal.h"
#include "protocol/host-methods.h"
#include "protocol/host-requests.h"

#define SET_TIMEOUT (120 * USEC_PER_SEC)

/* ---- what there is ---- */

/* Returns NULL on OOM. */
static json_t *load_schedules(void) {
        _cleanup_json_ json_t *all = add_timers_read(ADD_TIMERS_DIR);

        if (v0_complete_schedules(all) < 0)
                return NULL;
        return TAKE_PTR(all);
}

/* The schedule that names this node, or NULL. */
static json_t *load_schedule(const char *node) {
        _cleanup_json_ json_t *all = load_schedules();
        json_t *v;
        size_t i;

        json_array_foreach (all, i, v)
                if (json_has_string(json_object_get(v, "nodes"), node))
                        return json_incref(v);
        return NULL;
}

/* When systemd's timer elapses; 0 where it does not say. */
static uint64_t next_of(const Manager *m, const json_t *schedule) {
        _cleanup_free_ char *unit = add_timer_name(
                                    json_string_value(json_array_get(json_object_get(schedule, "nodes"), 0))),
                            *path = NULL;
        uint64_t next = 0;

        if (!unit || sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path) < 0 ||
            sd_bus_get_property_trivial(m->bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Timer",
                                        "NextElapseUSecRealtime", NULL, 't', &next) < 0 ||
            next == UINT64_MAX)
                return 0;
        return next;
}

int manager_method_list_schedules(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *all = load_schedules();
        _cleanup_free_ char *text = NULL;
        json_t *v;
        size_t i;

        json_array_foreach (all, i, v)
                if (json_object_set_new(v, "next_usec", json_integer((json_int_t) next_of(userdata, v))) < 0)
                        return -ENOMEM;
        text = all ? json_to_text(all, JSON_COMPACT) : NULL;
        return text ? sd_bus_reply_method_return(message, "s", text) : -ENOMEM;
}

/* ---- setting ---- */

static int on_set(sd_bus_message *reply, void *userdata, sd_bus_error *unused) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *message = userdata;
        const sd_bus_error *e = sd_bus_message_get_error(reply);

        if (message)
                (void) (e ? sd_bus_reply_method_error(message, e) : sd_bus_reply_method_return(message, NULL));
        return 0;
}

/* Without a schedule the timer is removed. The message, unless it is NULL, is answered at the end. */
static int set_timer(const Manager *m, sd_bus_message *message, const char *node, json_t *schedule) {
        _cleanup_json_ json_t *request =
                set_timer_request_write(&(SetTimerRequest){ .node = node, .schedule = schedule });
        _cleanup_free_ char *text = request ? json_to_text(request, JSON_COMPACT) : NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = text ? sd_bus_message_new_method_call(m->bus, &call, DHETCD_SERVICE, DHETCD_PATH, DHETCD_HOST,
                                                      HOST_METHOD(SetTimer))
                     : -ENOMEM;

        if (r >= 0)
                r = sd_bus_message_append_basic(call, 's', text);
        if (r >= 0)
                r = sd_bus_call_async(m->bus, NULL, call, on_set, message, SET_TIMEOUT);
        if (r < 0)
                return r;
        sd_bus_message_ref(message); /* on_set()'s */
        return 1;
}

static int read_schedule_request(sd_bus_message *message, JobRequest *q, const char **on, const char **until,
                                 sd_bus_error *error) {
        uint64_t end;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r >= 0)
                r = job_request_read(message, job_kind_from_string("add"), q, error);
        if (r >= 0)
                r = sd_bus_message_read(message, "ss", on, until);
        if (r < 0)
                return r;
        if (json_object_get(q->options, "until") || json_object_get(q->options, "window"))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Options 'until' and 'window' are valid only for StartJob");
        if (!add_timer_takes(*on))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "'%s' is not a valid calendar event, such as 'Sat 02:00', '14:30' or "
                                         "'2027-01-09 02:00'; see systemd.time(7)",
                                         SHORT(*on));
        if (**until && time_of_day_after(*until, now_real(), &end) < 0)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "'%s' is not a valid time of day, such as '05:00'", SHORT(*until));
        return 0;
}

int manager_method_schedule(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = {};
        _cleanup_json_ json_t *schedule = NULL;
        const char *on, *until;
        Manager *m = userdata;
        uid_t uid;
        int r;

        r = read_schedule_request(message, &q, &on, &until, error);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_SCHEDULE, q.nodes, (const char *const[]){ "on", on, NULL },
                        manager_method_schedule, error);
        if (r != 0)
                return r;

        r = polkit_caller_uid(message, &uid);
        if (r < 0)
                return r;
        schedule = json_pack("{so sO ss ss sI}", "nodes", json_from_strv(q.nodes), "options", q.options, "on", on,
                             "until", until, "uid", (json_int_t) uid);
        return schedule ? set_timer(m, message, q.nodes[0], schedule) : -ENOMEM;
}

void manager_end_schedules(const Manager *m, char *const *added) {
        _cleanup_json_ json_t *all = load_schedules();
        json_t *schedule;
        size_t i;

        json_array_foreach (all, i, schedule) {
                const json_t *nodes = json_object_get(schedule, "nodes");
                size_t left = json_array_size(nodes);

                STRV_FOREACH (node, added)
                        left -= json_has_string(nodes, *node);
                if (left == 0 && !json_get_string(schedule, "unreadable"))
                        (void) (set_timer(m, NULL, json_string_value(json_array_get(nodes, 0)), NULL) < 0);
        }
}

/* What the message names. */
static int read_node(sd_bus_message *message, json_t **ret, char ***ret_nodes, sd_bus_error *error) {
        const char *node;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r >= 0)
                r = sd_bus_message_read_basic(message, 's', &node);
        if (r < 0)
                return r;
        *ret = load_schedule(node);
        if (!*ret)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "%s is not scheduled; see \"dhetcd schedule\"",
                                         SHORT(node));
        return job_nodes_from_json(json_object_get(*ret, "nodes"), ret_nodes);
}

int manager_method_unschedule(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *schedule = NULL;
        _cleanup_strv_ char **nodes = NULL;
        Manager *m = userdata;
        int r;

        r = read_node(message, &schedule, &nodes, error);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_SCHEDULE, nodes,
                        (const char *const[]){ "on", json_get_string(schedule, "on"), NULL }, manager_method_unschedule,
                        error);
        return r != 0 ? r : set_timer(m, message, nodes[0], NULL);
}

/* ---- at the date ---- */

/* The job is that of whoever scheduled it. The end of its window is that of now. */
int manager_method_add_scheduled(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *schedule = NULL;
        _cleanup_strv_ char **nodes = NULL;
        _cleanup_free_ char *why = NULL;
        _cleanup_(job_freep) Job *j = NULL;
        const char *until;
        Manager *m = userdata;
        json_t *options;
        int r;

        r = read_node(message, &schedule, &nodes, error);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_ADD_NODE, nodes, NULL, manager_method_add_scheduled, error);
        if (r != 0)
                return r;

        until = json_get_string(schedule, "until");
        options = json_object_get(schedule, "options");
        if (!add_timer_takes(json_get_string(schedule, "on")))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "The schedule of %s cannot be read: %s", nodes[0],
                                         json_get_string(schedule, "unreadable") ?: "its date is invalid");
        r = json_is_false(json_object_get(options, "wait")) ? manager_refuse_while_busy(m, "", error) : 0;
        if (r < 0)
                return r;
        if (*until && json_object_set(options, "until", json_object_get(schedule, "until")) < 0)
                return -ENOMEM;
        r = job_request_window(options, &why);
        if (r >= 0)
                r = job_new(job_kind_from_string("add"), nodes, options,
                            (uint32_t) json_get_integer(schedule, "uid", 0), &j);
        if (r >= 0)
                r = manager_add_job(m, j, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        return sd_bus_reply_method_return(message, "s", TAKE_PTR(j)->id);
}
