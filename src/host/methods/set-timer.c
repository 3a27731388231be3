/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* SetTimer: writes the schedule of dhetcd-add@NODE.timer, and enables and starts the timer. The method also removes a
 * schedule, on request or after a failure to set it. */

#include <fcntl.h>
#include <sys/file.h>

#include "basic/advice.h"
#include "basic/node-name.h"
#include "basic/string-util.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "host/method.h"
#include "systemd/admin-timers.h"
#include "systemd/unit-queue.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define UNIT_TIMEOUT (30 * USEC_PER_SEC)

static Advice *advise_on_date(const char *on) {
        return advise("To check the expression, run", "systemd-analyze calendar '%s'", on);
}

/* Returns NULL if there are none, or if systemd does not answer. */
static char **list_other_drop_ins(const Call *c, const char *node, const char *timer) {
        _cleanup_free_ char *own = add_timer_path(ADD_TIMERS_DIR, node);
        _cleanup_(unit_state_done) UnitState unit = {};
        char **others = NULL;

        if (unit_read_state(c->bus, timer, &unit, NULL) < 0)
                return NULL;
        STRV_FOREACH (path, unit.drop_ins)
                if (!streq(*path, own))
                        strv_append(&others, *path);
        return others;
}

/* `cause` is reported as it is if the timer has no drop-in except the schedule's own. */
static int blame_drop_ins(const Call *c, const char *node, const char *timer, const Error *cause, Error **reterr) {
        _cleanup_strv_ char **drop_ins = list_other_drop_ins(c, node, timer);
        _cleanup_free_ char *list = NULL;

        if (!drop_ins)
                return fail_with(reterr, -EINVAL, cause);

        list = strv_join(drop_ins, ", ");

        return fail(reterr, -EINVAL, "Nothing was scheduled, because systemd did not arm %s for the requested time",
                    timer, advise_text("Remove the timer settings from %s and try again", list),
                    advise("To see them", "systemctl cat %s", timer));
}

/* Returns -EINVAL only if the settings of the timer may be the cause. */
static int explain_start_failure(const Call *c, const char *timer, int error, const Error *why, Error **reterr) {
        _cleanup_strv_ char **awaited = NULL;
        _cleanup_free_ char *units = NULL;

        if (error != -ETIMEDOUT || unit_list_awaited(c->bus, timer, &awaited) < 0 || !awaited)
                return fail(reterr, error == -ETIMEDOUT || error == -ECONNRESET ? error : -EINVAL,
                            "%s could not be started: %s", timer, CAUSE(why, error),
                            advise("For details, run", "journalctl -e -u %s", timer));

        units = strv_join_and(awaited);

        return fail(reterr, error, "Nothing was scheduled, because systemd is waiting for %s before it starts %s",
                    units, timer,
                    strv_contains(awaited, "time-sync.target")
                            ? advise("The clock may not be synchronized yet. To check it, run", "timedatectl")
                            : NULL,
                    advise("For details, run", "systemctl status %s", SHELL_QUOTED(awaited[strv_length(awaited) - 1])));
}

static int arm_timer(const Call *c, const char *timer, const char *on, bool has_elapsed, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        TimerState state;
        int r;

        /* An elapsed timer ignores a new time until it is restarted. */
        r = unit_run_verb(c->bus, has_elapsed ? "RestartUnit" : "StartUnit", timer, UNIT_TIMEOUT, &why);
        if (r < 0)
                return explain_start_failure(c, timer, r, why, reterr);

        r = timer_read_state(c->bus, timer, &state);
        if (r < 0)
                return fail(reterr, r, "the next date of %s is unknown: %s", timer, strerror(-r));

        /* systemd counts from the timer's previous start, so a recurring time may have fired it at once. The service
         * checks whether that is due. */
        if (state.running && !calendar_is_fixed(on))
                return 0;
        if (state.next_usec == 0)
                return fail(reterr, -EINVAL, "systemd finds no future date in '%s'", on, advise_on_date(on));

        r = timer_is_overridden(c->bus, timer, &state, on);
        if (r < 0)
                return fail(reterr, r, "the next date of %s cannot be checked: %s", timer, strerror(-r));
        if (r > 0)
                return fail(reterr, -EINVAL, "%s would fire on %s instead of '%s'", timer,
                            SCHEDULE_DATE(state.next_usec), on, advise("For details, run", "systemctl cat %s", timer));
        return 0;
}

static int set(const Call *c, const char *node, const char *timer, const Schedule *schedule, const UnitState *before,
               Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        uint64_t next;
        int r;

        r = add_timer_write(ADD_TIMERS_DIR, node, schedule, reterr);
        if (r < 0)
                return r;

        r = unit_run_enable(c->bus, true, timer, UNIT_TIMEOUT, reterr);
        if (r < 0)
                return r;

        r = arm_timer(c, timer, schedule->on, streq(before->sub_state, "elapsed"), &why);
        if (r == -EINVAL && calendar_next(schedule->on, &next) == -EINVAL)
                return fail(reterr, r, "'%s' may not be a valid calendar expression: %s", schedule->on, CAUSE(why, r),
                            advise_on_date(schedule->on));
        if (r == -EINVAL)
                return blame_drop_ins(c, node, timer, CAUSE(why, r), reterr);
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}

/* Removes a schedule that could not be set. A timer that the administrator had armed stays armed, and no other does. */
static void undo_set(const Call *c, const char *node, const char *timer, const UnitState *before) {
        if (!unit_runs(before) || streq(before->sub_state, "elapsed"))
                (void) (unit_run_verb(c->bus, "StopUnit", timer, UNIT_TIMEOUT, NULL) < 0);

        (void) (add_timer_remove(ADD_TIMERS_DIR, node, NULL) < 0);
        (void) (unit_run_enable(c->bus, streq(before->unit_file_state, "enabled"), timer, UNIT_TIMEOUT, NULL) < 0);
}

static int remove_timer(const Call *c, const char *node, const char *timer, Error **reterr) {
        int r;

        /* A timer that could not be stopped loses the schedule's date with the reload. */
        (void) (unit_run_verb(c->bus, "StopUnit", timer, UNIT_TIMEOUT, NULL) < 0);
        r = add_timer_remove(ADD_TIMERS_DIR, node, reterr);
        return r < 0 ? r : unit_run_enable(c->bus, false, timer, UNIT_TIMEOUT, reterr);
}

/* The admin's drop-in stays, so only stopping and disabling the timer disarms its date. */
static int disarm_admin_timers(const Call *c, const char *node, Error **reterr) {
        _cleanup_(schedule_list_done) ScheduleList timers = {};
        int r;

        r = admin_timers_append(c->bus, &timers);
        if (r < 0)
                return fail(reterr, r, "systemd does not list its timers: %s", strerror(-r));

        FOREACH_ITEM (entry, &timers, items) {
                if (!streq(entry->schedule.nodes[0], node))
                        continue;

                r = unit_run_verb(c->bus, "StopUnit", entry->timer, UNIT_TIMEOUT, reterr);
                if (r < 0)
                        return r;

                r = unit_run_enable(c->bus, false, entry->timer, UNIT_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static bool shares_node(const ScheduleEntry *entry, char *const *nodes) {
        STRV_FOREACH (node, nodes)
                if (strv_contains(entry->schedule.nodes, *node))
                        return true;
        return false;
}

static int remove_spent(const Call *c, const ScheduleList *all, char *const *nodes, Error **reterr) {
        FOREACH_ITEM (entry, all, items) {
                _cleanup_free_ char *timer = add_timer_name(entry->schedule.nodes[0]);
                int r;

                if (!schedule_is_spent(entry) || !shares_node(entry, nodes))
                        continue;

                r = remove_timer(c, entry->schedule.nodes[0], timer, reterr);
                if (r < 0)
                        return r;
        }

        /* An earlier release may have left the note of a schedule that it removed. */
        return add_timer_remove(ADD_TIMERS_DIR, nodes[0], reterr);
}

/* A node may be in only one schedule. An earlier schedule is removed if its date has passed. */
static int make_room(const Call *c, char *const *nodes, Error **reterr) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);

        STRV_FOREACH (node, nodes) {
                const ScheduleEntry *other = schedule_list_find(&all, *node);

                if (other && !schedule_is_spent(other))
                        return fail(reterr, -EEXIST, "%s is already scheduled for '%s'", *node, other->schedule.on,
                                    advise("Remove that schedule first", "dhetcd unschedule %s", *node));
        }
        return remove_spent(c, &all, nodes, reterr);
}

/* Returns the units in whose journal the job of these nodes will appear. Caller frees. */
static char **list_job_units(char *const *nodes) {
        char **units = NULL;

        STRV_FOREACH (node, nodes)
                strv_appendf(&units, "dhetcd-add@%s.service", *node);
        return units;
}

/* `before` has the schedules from before the removal. */
static void log_removal(const char *node, const char *timer, const ScheduleList *before, const Requester *by) {
        const ScheduleEntry *entry = schedule_list_find(before, node);
        _cleanup_strv_ char **units = list_job_units(entry ? entry->schedule.nodes : (char *[]){ (char *) node, NULL });
        _cleanup_free_ char *service = add_timer_service(node), *who = by ? requester_to_string(by) : NULL;
        EventContext context = { .node = node, .unit = timer, .job_units = units };

        if (!by || streq(by->unit, service))
                log_event(EVENT_JOB_UNSCHEDULED, LOG_NOTICE, &context, "The job for %s is no longer scheduled: %s",
                          node, by ? "its job has been started" : "its nodes have been added");
        else
                log_event(EVENT_JOB_UNSCHEDULED, LOG_NOTICE, &context,
                          "The job for %s is no longer scheduled, as requested by %s", node, who ?: "?");
}

static void log_schedule(const char *node, const char *timer, const Schedule *schedule) {
        const Requester *by = schedule->requested_by ?: &(Requester){};
        _cleanup_free_ char *subject = schedule_subject(schedule->nodes, schedule->options.old),
                            *who = requester_with_reason(by);
        _cleanup_strv_ char **units = list_job_units(schedule->nodes);
        const char *dir = schedule->options.installer_dir;

        log_event(
                EVENT_JOB_SCHEDULED, LOG_NOTICE,
                &(EventContext){
                        .node = node, .unit = timer, .requester = by->user, .reason = by->reason, .job_units = units },
                "The %s is scheduled for '%s'%s%s%s%s, requested by %s", subject, schedule->on,
                *schedule->until ? " until " : "", schedule->until, dir ? ", with the installer in " : "", dir ?: "",
                who);
}

/* The instance of an administrator's timer may be a typo, and that timer must still be removable. */
static bool is_known_instance(const Call *c, const char *node) {
        _cleanup_(schedule_list_done) ScheduleList timers = {};

        if (address_check(node) >= 0 || node_name_is_valid(node))
                return true;
        return admin_timers_append(c->bus, &timers) >= 0 && schedule_list_find(&timers, node);
}

int set_timer_run(const Call *c, json_t **ret, Error **reterr) {
        const Schedule *schedule = c->request.set_timer.schedule;
        const char *node = c->request.set_timer.node;
        _cleanup_close_ int lock = open(ADD_TIMERS_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_(unit_state_done) UnitState before = {};
        _cleanup_free_ char *timer = NULL;
        int r;

        if (!node || !is_known_instance(c, node) ||
            (schedule &&
             (address_check(node) < 0 || !add_timer_takes(schedule->on) || !streq(schedule->nodes[0], node))))
                return fail(reterr, -EINVAL, "the node's address or the schedule's date is invalid");
        timer = add_timer_name(node);
        if (lock < 0 || flock(lock, LOCK_EX) < 0) /* dhetcdd kills this process if it waits too long for the lock. */
                return fail(reterr, -errno, "%s cannot be locked: %s", ADD_TIMERS_DIR, strerror(errno));

        if (!schedule) {
                _cleanup_(schedule_list_done) ScheduleList all = {};

                add_timers_read(ADD_TIMERS_DIR, &all);
                if (address_check(node) >= 0) { /* Only an admin's timer can have a host name. */
                        r = remove_timer(c, node, timer, reterr);
                        if (r < 0)
                                return r;
                }

                r = disarm_admin_timers(c, node, reterr);
                if (r < 0)
                        return r;

                log_removal(node, timer, &all, c->request.set_timer.removed_by);
                return 0;
        }

        r = make_room(c, schedule->nodes, reterr);
        if (r < 0)
                return r;

        r = unit_read_state(c->bus, timer, &before, reterr);
        if (r < 0)
                return r;

        r = set(c, node, timer, schedule, &before, reterr);
        if (r < 0) {
                undo_set(c, node, timer, &before);
                return r;
        }

        log_schedule(node, timer, schedule);
        return 0;
}
