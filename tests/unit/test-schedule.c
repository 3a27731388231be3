/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <time.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "disk/add-timer.h"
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
        assert_int_equal(add_timers_read(dir, &all), 0);
        assert_int_equal(all.n_items, 1);
        again = schedule_write(&all.items->schedule);
        assert_true(json_equal(again, schedule));

        assert_int_equal(write_file_durable(dropin, "# {", 3, 0644, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(add_timers_read(dir, &damaged), 0);
        assert_non_null(schedule_list_find(&damaged, "10.0.0.2"));
        assert_false(add_timer_takes(damaged.items->schedule.on));

        assert_int_equal(add_timer_remove(dir, "10.0.0.2", NULL), 0);
        assert_int_equal(add_timer_remove(dir, "10.0.0.2", NULL), 0);
        assert_int_equal(path_exists(dropin), 0);
        assert_int_equal(add_timers_read(dir, &none), 0);
        assert_int_equal(none.n_items, 0);
        assert_int_equal(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_on),
                cmocka_unit_test(test_end),
                cmocka_unit_test(test_shown_time),
                cmocka_unit_test(test_record),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
