/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* SetTimer: dhetcd-add@NODE.timer gets its schedule, is enabled and waits for the date; or all of that is removed
 * again, also after the first has failed. */

#include <fcntl.h>
#include <sys/file.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/add-timer.h"
#include "host/method.h"
#include "systemd/unit-run.h"

#define UNIT_TIMEOUT (30 * USEC_PER_SEC)
#define TRY "try: systemd-analyze calendar '%s'"

static int check_timer_date(const Call *c, const char *timer, const char *on, char **reterr) {
        _cleanup_free_ char *path = NULL;
        uint64_t next = 0;
        int r = sd_bus_path_encode(SYSTEMD_PATH "/unit", timer, &path);

        if (r >= 0)
                r = sd_bus_get_property_trivial(c->bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Timer",
                                                "NextElapseUSecRealtime", NULL, 't', &next);
        if (r < 0)
                return fail(reterr, r, "the next date of %s is unknown: %s", timer, strerror(-r));
        return next == 0 || next == UINT64_MAX
                       ? fail(reterr, -EINVAL, "systemd finds no future date in '%s'; " TRY, on, on)
                       : 0;
}

static int set(const Call *c, const char *node, const char *timer, const json_t *schedule, char **reterr) {
        const char *on = json_get_string(schedule, "on");
        _cleanup_free_ char *why = NULL;
        int r = add_timer_write(ADD_TIMERS_DIR, node, schedule, reterr);

        if (r >= 0)
                r = unit_run_enable(c->bus, true, timer, UNIT_TIMEOUT, reterr);
        if (r < 0)
                return r;
        r = unit_run_verb(c->bus, "StartUnit", timer, UNIT_TIMEOUT, &why);
        if (r < 0)
                return fail(reterr, -EINVAL, "%s could not be started (%s); is '%s' a valid date? " TRY, timer,
                            error_text(why, r), on, on);
        return check_timer_date(c, timer, on, reterr);
}

static int remove_timer(const Call *c, const char *node, const char *timer, char **reterr) {
        int r;

        /* One that could not be stopped has no date after the reload. */
        (void) (unit_run_verb(c->bus, "StopUnit", timer, UNIT_TIMEOUT, NULL) < 0);
        r = add_timer_remove(ADD_TIMERS_DIR, node, reterr);
        return r < 0 ? r : unit_run_enable(c->bus, false, timer, UNIT_TIMEOUT, reterr);
}

/* A node is added once. */
static int check_others(const json_t *nodes, char **reterr) {
        _cleanup_json_ json_t *all = add_timers_read(ADD_TIMERS_DIR);
        json_t *other, *node;
        size_t i, k;

        json_array_foreach (all, i, other)
                json_array_foreach ((json_t *) nodes, k, node)
                        if (json_has_string(json_object_get(other, "nodes"), json_string_value(node)))
                                return fail(reterr, -EEXIST,
                                            "%s is already scheduled for '%s'; remove that schedule first: dhetcd "
                                            "unschedule %s",
                                            json_string_value(node), json_get_string(other, "on"),
                                            json_string_value(node));
        return all ? 0 : -ENOMEM;
}

static void log_schedule(const char *node, const char *timer, const json_t *schedule) {
        EventContext context = { .node = node, .unit = timer };
        const char *until = json_get_string(schedule, "until");
        _cleanup_free_ char *user = user_name((uid_t) json_get_integer(schedule, "uid", 0)),
                            *nodes = json_join(json_object_get(schedule, "nodes"), ", ");

        if (schedule)
                log_event(EVENT_JOB_SCHEDULED, LOG_NOTICE, &context,
                          "The addition of etcd node%s %s is scheduled for '%s'%s%s, requested by %s",
                          json_array_size(json_object_get(schedule, "nodes")) > 1 ? "s" : "", nodes ?: "?",
                          json_get_string(schedule, "on"), until && *until ? " until " : "", until ?: "", user ?: "?");
        else
                log_event(EVENT_JOB_UNSCHEDULED, LOG_NOTICE, &context, "The addition of %s is no longer scheduled",
                          node);
}

int set_timer_run(const Call *c, json_t **ret, char **reterr) {
        const json_t *schedule = c->request.set_timer.schedule;
        const char *node = c->request.set_timer.node, *on = json_get_string(schedule, "on");
        _cleanup_close_ int lock = open(ADD_TIMERS_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_free_ char *timer = NULL;
        int r;

        if (!node || address_check(node) < 0 || (schedule && (!on || !add_timer_takes(on))))
                return fail(reterr, -EINVAL, "the node's address or the schedule's date is invalid");
        timer = add_timer_name(node);
        if (!timer)
                return -ENOMEM;
        if (lock < 0 || flock(lock, LOCK_EX) < 0) /* dhetcdd ends who waits for too long */
                return fail(reterr, -errno, "%s cannot be locked: %s", ADD_TIMERS_DIR, strerror(errno));
        r = schedule ? check_others(json_object_get(schedule, "nodes"), reterr) : 0;
        if (r < 0)
                return r;
        r = schedule ? set(c, node, timer, schedule, reterr) : remove_timer(c, node, timer, reterr);
        if (r >= 0)
                log_schedule(node, timer, schedule);
        else if (schedule)
                (void) (remove_timer(c, node, timer, NULL) < 0);
        return r;
}
