/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "overdue.h"

#include <inttypes.h>

#include "basic/fs.h"
#include "basic/names.h"
#include "disk/add-timer.h"
#include "disk/schedule-dates.h"
#include "systemd/admin-timers.h"
#include "systemd/unit-io.h"
#include "systemd/unit-run.h"

#define TIMER_FIRST_SECONDS 5U
#define RESTART_TIMEOUT (20 * USEC_PER_SEC)

/* A schedule that has had its job is removed by its service, unless that was interrupted. */
static bool needs_service(const ScheduleEntry *entry) {
        DueDate due;

        if (schedule_is_spent(entry))
                return !entry->last->missed;
        return schedule_due(entry, now_real(), /* asked= */ false, &due) > 0;
}

static void find_services(char ***ret) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);

        FOREACH_ITEM (entry, &all, items) {
                _cleanup_free_ char *unit = add_timer_service(entry->schedule.nodes[0]);

                if (needs_service(entry))
                        strv_append(ret, unit);
        }
}

/* systemd calculates a timer's next date from its previous start, so only a second restart uses the corrected time. */
static void restart_timer_twice(const char *timer) {
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;

        if (bus_open_with_event(&bus, NULL) < 0)
                return;
        if (unit_run_verb(bus, "RestartUnit", timer, RESTART_TIMEOUT, NULL) < 0)
                return;

        (void) (unit_run_verb(bus, "RestartUnit", timer, RESTART_TIMEOUT, NULL) < 0);
}

/* Restarts the timers that have skipped their schedule's date while the clock was ahead. If that fails, the doctor
 * reports the timer. */
static void rearm_timers(sd_bus *bus) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);
        if (admin_timers_append(bus, &all) < 0)
                return;

        FOREACH_ITEM (entry, &all, items) {
                _cleanup_free_ char *timer = add_timer_of(entry);

                if (!entry->timer && streq(entry->fault, TIMER_NOT_ARMED))
                        restart_timer_twice(timer);
        }
}

int overdue_start(sd_bus *bus, OverdueFailure *on_failure, Error **reterr) {
        _cleanup_strv_ char **before = NULL, **units = NULL;
        int r;

        rearm_timers(bus);

        find_services(&before);
        if (!before)
                return 0;

        /* A date that has only just come is left to its timer. */
        sleep(TIMER_FIRST_SECONDS);
        find_services(&units);

        STRV_FOREACH (unit, units) {
                _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;

                if (!strv_contains(before, *unit))
                        continue;

                r = sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", &error, NULL,
                                       "ss", *unit, "fail");
                if (r >= 0)
                        continue;

                r = on_failure(bus, *unit, error.message ?: strerror(-r), reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static uint64_t due_date_of(const char *unit) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);

        FOREACH_ITEM (entry, &all, items) {
                _cleanup_free_ char *service = add_timer_service(entry->schedule.nodes[0]);
                DueDate due;

                if (!streq(service, unit))
                        continue;
                if (schedule_is_spent(entry))
                        return entry->last->date_usec;
                if (schedule_due(entry, now_real(), /* asked= */ false, &due) > 0)
                        return due.first;
        }
        return 0;
}

bool overdue_failure_is_known(const char *unit) {
        _cleanup_free_ char *path = NULL;
        uint64_t date = due_date_of(unit);

        if (date == 0)
                return false;

        path = format(UNIT_IO_DIR "/reported-%s-%" PRIu64, unit, date);
        if (path_exists(path) > 0)
                return true;

        (void) (write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1) < 0);
        return false;
}
