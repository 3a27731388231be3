/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <time.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "test-util.h"

static void test_on(void **state) {
        assert_true(add_timer_takes("Sat 02:00"));
        assert_true(add_timer_takes("Mon..Fri *-*-1/2,7~3 02:00:00 Europe/Berlin"));
        assert_false(add_timer_takes(""));
        assert_false(add_timer_takes("   "));
        assert_false(add_timer_takes("Sat\nExecStart=/bin/sh"));
        assert_false(add_timer_takes("%H"));
        assert_false(add_timer_takes("Sat;02:00"));
}

static void test_end(void **state) {
        const uint64_t noon = UINT64_C(1795780800) * USEC_PER_SEC; /* 2026-11-27 12:00 UTC */
        uint64_t end;

        setenv("TZ", "UTC", 1);
        tzset();
        assert_int_equal(time_of_day_after("13:30", noon, &end), 0);
        assert_int_equal((end - noon) / USEC_PER_SEC, 5400);
        assert_int_equal(time_of_day_after("12:00:01", noon, &end), 0);
        assert_int_equal((end - noon) / USEC_PER_SEC, 1);
        assert_int_equal(time_of_day_after("12:00", noon, &end), 0);
        assert_int_equal((end - noon) / USEC_PER_SEC, 86400);
        assert_int_equal(time_of_day_after("05:00", noon, &end), 0);
        assert_int_equal((end - noon) / USEC_PER_SEC, 17 * 3600);
        for (const char *const *bad = (const char *const[]){ "", "5", "24:00", "05:60", "05:00:60", "05:00x", "-1:00",
                                                             "05:00:00:00", " 05:00", NULL };
             *bad; bad++)
                assert_int_equal(time_of_day_after(*bad, noon, &end), -EINVAL);
}

static void test_shown_time(void **state) {
        _cleanup_free_ char *today = time_of_day_to_string(now_real()),
                            *later = time_of_day_to_string(now_real() + 48 * 3600 * USEC_PER_SEC);

        assert_int_equal(strlen(today), strlen("02:05:10"));
        assert_int_equal(strlen(later), strlen("2026-12-18 02:05:10"));
}

static void test_record(void **state) {
        _cleanup_json_ json_t *schedule =
                                      json_pack("{s[ss] s{ss} ss ss si}", "nodes", "10.0.0.2", "10.0.0.3", "options",
                                                "restart", "always", "on", "Sat 02:00", "until", "05:00", "uid", 7),
                              *again = NULL;
        _cleanup_(schedule_list_done) ScheduleList all = {}, damaged = {}, none = {};
        _cleanup_(schedule_done) Schedule record = {};
        char dir[] = "/tmp/test-schedule-XXXXXX";
        _cleanup_free_ char *dropin = NULL, *text = NULL;

        assert_non_null(mkdtemp(dir));
        assert_int_equal(schedule_read(schedule, &record, NULL), 0);
        assert_int_equal(add_timer_write(dir, "10.0.0.2", &record, NULL), 0);
        dropin = format("%s/dhetcd-add@10.0.0.2.timer.d/50-schedule.conf", dir);
        assert_int_equal(read_file(dropin, 4096, false, &text, NULL), 0);
        assert_non_null(strstr(text, "\nOnCalendar=\nOnCalendar=Sat 02:00\n"));
        add_timers_read(dir, &all);
        assert_int_equal(all.n_items, 1);
        again = schedule_write(&all.items->schedule);
        assert_true(json_equal(again, schedule));

        assert_int_equal(write_file_durable(dropin, "# {", 3, 0644, (uid_t) -1, (gid_t) -1), 0);
        add_timers_read(dir, &damaged);
        assert_non_null(schedule_list_find(&damaged, "10.0.0.2"));
        assert_false(add_timer_takes(damaged.items->schedule.on));

        assert_int_equal(add_timer_remove(dir, "10.0.0.2", NULL), 0);
        assert_int_equal(add_timer_remove(dir, "10.0.0.2", NULL), 0);
        assert_int_equal(path_exists(dropin), 0);
        add_timers_read(dir, &none);
        assert_int_equal(none.n_items, 0);
        assert_int_equal(remove_tree(dir), 0);
}

#define SEC USEC_PER_SEC
#define HOUR (3600 * SEC)
#define WEEK (168 * HOUR)
#define SATURDAY (UINT64_C(1795831200) * SEC) /* 2026-11-28 02:00 UTC */
#define FIXED "2026-11-28 02:00:00 UTC"

static ScheduleEntry entry_of(const char *on, const char *until) {
        setenv("TZ", "UTC", 1);
        return (ScheduleEntry){ .schedule = { .on = on, .until = until }, .since_usec = SATURDAY - 24 * HOUR };
}

/* Returns -1 if no date is due. */
static int judge(const ScheduleEntry *entry, uint64_t timer_started, uint64_t timer_elapsed, uint64_t now) {
        DueDate due;
        int r = schedule_due(entry, now, /* asked= */ false, &due);

        assert_in_range(r, 0, 1);
        return r > 0 ? (int) schedule_judge(entry, &due, timer_started, timer_elapsed, now) : -1;
}

static void test_one_date(void **state) {
        ScheduleEntry window = entry_of(FIXED, "05:00"), plain = entry_of(FIXED, "");
        const uint64_t made = window.since_usec;

        assert_int_equal(judge(&window, made, 0, SATURDAY - 5 * SEC), -1);
        assert_int_equal(judge(&window, made, SATURDAY, SATURDAY), MISS_NONE);
        assert_int_equal(judge(&plain, made, SATURDAY, SATURDAY + 59 * SEC), MISS_NONE);

        /* The host boots after the date. */
        assert_int_equal(judge(&window, SATURDAY + HOUR, 0, SATURDAY + 3 * HOUR - SEC), MISS_NONE);
        assert_int_equal(judge(&window, SATURDAY + HOUR, 0, SATURDAY + 3 * HOUR), MISS_TOO_LATE);
        assert_int_equal(judge(&window, SATURDAY + 25 * HOUR, 0, SATURDAY + 25 * HOUR), MISS_TOO_LATE);
        assert_int_equal(judge(&plain, SATURDAY + 5 * SEC, 0, SATURDAY + 9 * SEC), MISS_TOO_LATE);

        /* The clock jumps over the date. */
        assert_int_equal(judge(&window, made, SATURDAY + HOUR, SATURDAY + HOUR), MISS_NONE);
        assert_int_equal(judge(&plain, made, SATURDAY + HOUR, SATURDAY + HOUR), MISS_TOO_LATE);

        assert_int_equal(judge(&window, 0, 0, SATURDAY + HOUR), MISS_TIMER_OFF);
        assert_int_equal(judge(&window, made, 0, SATURDAY + HOUR), MISS_TIMER_MOVED);

        /* The file of an earlier release's schedule was copied after the date. */
        plain.since_usec = SATURDAY + WEEK;
        assert_int_equal(judge(&plain, made, 0, SATURDAY + WEEK), MISS_TOO_LATE);

        window.last = &(ScheduleTurn){ .usec = SATURDAY };
        assert_int_equal(judge(&window, made, SATURDAY, SATURDAY), -1);
        assert_int_equal(judge(&window, SATURDAY + HOUR, 0, SATURDAY + HOUR), -1);
}

static void test_many_dates(void **state) {
        _cleanup_(job_options_done) JobOptions options = job_options_parse(json_pack("{sb}", "retry", 1));
        ScheduleEntry e = entry_of("Sat 02:00 UTC", "05:00");
        uint64_t date;
        DueDate due;

        if (calendar_dates(e.schedule.on, SATURDAY, &date, 1) < 0)
                skip(); /* systemd-analyze is missing, or older than 244 */

        e.schedule.options = options;
        assert_int_equal(schedule_due(&e, SATURDAY + 2 * WEEK + HOUR, /* asked= */ false, &due), 1);
        assert_int_equal(due.first, SATURDAY);
        assert_int_equal(due.open, SATURDAY + 2 * WEEK);
        assert_int_equal(due.window_end, SATURDAY + 2 * WEEK + 3 * HOUR);

        /* Neither a boot within the window nor a clock that is set back gives the date a second job. */
        e.last = &(ScheduleTurn){ .usec = SATURDAY + 10 * SEC };
        assert_int_equal(judge(&e, SATURDAY + HOUR, 0, SATURDAY + HOUR), -1);
        assert_int_equal(judge(&e, e.since_usec, SATURDAY, SATURDAY), -1);
        assert_int_equal(judge(&e, e.since_usec, SATURDAY + WEEK, SATURDAY + WEEK), MISS_NONE);

        /* A clock that was years ahead for a while does not silence it. */
        e.last = &(ScheduleTurn){ .usec = SATURDAY + 500 * WEEK };
        assert_int_equal(judge(&e, e.since_usec, SATURDAY + WEEK, SATURDAY + WEEK), MISS_NONE);

        /* A date from before the schedule is none of its dates. */
        e.last = NULL;
        e.since_usec = SATURDAY + 20 * SEC;
        assert_int_equal(judge(&e, e.since_usec, 0, SATURDAY + 30 * SEC), -1);
}

static void test_note(void **state) {
        const JobOptions options = {};
        const Schedule schedule = {
                .nodes = (char *[]){ (char *) "10.0.0.2", NULL }, .options = options, .on = FIXED, .until = ""
        };
        _cleanup_(schedule_list_done) ScheduleList other = {}, own = {}, damaged = {};
        char dir[] = "/tmp/test-schedule-XXXXXX";
        _cleanup_free_ char *note = NULL;

        assert_non_null(mkdtemp(dir));
        assert_int_equal(add_timer_write(dir, "10.0.0.2", &schedule, NULL), 0);
        assert_int_equal(add_timer_note(dir, "10.0.0.2", &(ScheduleTurn){ .on = "Sun", .job = "0123abcd" }, NULL), 0);
        add_timers_read(dir, &other);
        assert_false(schedule_is_spent(other.items));
        assert_true(other.items->since_usec > 0);

        assert_int_equal(add_timer_note(dir, "10.0.0.2", &(ScheduleTurn){ .on = FIXED, .job = "0123abcd" }, NULL), 0);
        add_timers_read(dir, &own);
        assert_true(schedule_is_spent(own.items));

        note = format("%s/dhetcd-add@10.0.0.2.timer.d/last.json", dir);
        assert_int_equal(write_file_durable(note, "{", 1, 0600, (uid_t) -1, (gid_t) -1), 0);
        add_timers_read(dir, &damaged);
        assert_non_null(strstr(damaged.items->unreadable, "last.json"));
        assert_string_equal(schedule_calendar(damaged.items), FIXED);

        assert_int_equal(add_timer_remove(dir, "10.0.0.2", NULL), 0);
        assert_int_equal(rmdir(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_on),     cmocka_unit_test(test_end),      cmocka_unit_test(test_shown_time),
                cmocka_unit_test(test_record), cmocka_unit_test(test_one_date), cmocka_unit_test(test_many_dates),
                cmocka_unit_test(test_note),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
