/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <string.h>
#include <time.h>

#include "basic/process.h"
#include "basic/time-of-day.h"
#include "disk/calendar.h"
#include "test-util.h"

#define SEC UINT64_C(1000000)

/* As systemd 252 and 257 print it, with a time zone and in UTC. */
static void test_parse(void **state) {
        static const char zone[] = "  Original form: Sat 02:00\n"
                                   "Normalized form: Sat *-*-* 02:00:00\n"
                                   "    Next elapse: Sat 2026-11-28 02:00:00 CET\n"
                                   "       (in UTC): Sat 2026-11-28 01:00:00 UTC\n"
                                   "       From now: 4 days left\n"
                                   "       Iter. #2: Sat 2026-12-05 02:00:00 CET\n"
                                   "       (in UTC): Sat 2026-12-05 01:00:00 UTC\n"
                                   "       From now: 1 week 4 days left\n";
        static const char utc[] = "Normalized form: 2026-11-28 02:00:00\n"
                                  "    Next elapse: Sat 2026-11-28 02:00:00 UTC\n"
                                  "       From now: 4 days left\n"
                                  "   Iteration #2: Sat 2026-12-05 02:00:00 UTC\n";
        uint64_t dates[3];

        assert_int_equal(calendar_parse(zone, dates, 3), 2);
        assert_int_equal(dates[0], 1795827600 * SEC);
        assert_int_equal(dates[1], (1795827600 + 7 * 86400) * SEC);
        assert_int_equal(calendar_parse(utc, dates, 3), 2);
        assert_int_equal(dates[0], 1795831200 * SEC);
        assert_int_equal(calendar_parse(utc, dates, 1), 1);
        /* Whatever the locale calls a Saturday. */
        assert_int_equal(calendar_parse("    Next elapse: Sab 2026-11-28 02:00:00 UTC\n", dates, 3), 1);
        assert_int_equal(calendar_parse("    Next elapse: never\n", dates, 3), 0);
        assert_int_equal(calendar_parse("", dates, 3), 0);
}

/* Etc/GMT, Africa/Abidjan and Factory equal UTC under another name, and get no line "(in UTC)". */
static void test_zones_that_equal_utc(void **state) {
        static const char gmt[] = "    Next elapse: Sat 2026-11-28 02:00:00 GMT\n"
                                  "       From now: 4 days left\n"
                                  "   Iteration #2: Sat 2026-12-05 02:00:00 -00\n";
        static const char london[] = "    Next elapse: Sat 2026-11-28 02:00:00 GMT\n"
                                     "       (in UTC): Sat 2026-11-28 02:00:00 UTC\n";
        uint64_t dates[3];

        assert_int_equal(calendar_parse(gmt, dates, 3), 2);
        assert_int_equal(dates[0], 1795831200 * SEC);
        assert_int_equal(dates[1], (1795831200 + 7 * 86400) * SEC);
        assert_int_equal(calendar_parse(london, dates, 3), 1);
        assert_int_equal(dates[0], 1795831200 * SEC);
}

/* On 2026-10-04 the clocks of this zone, as on Lord Howe Island, skip from 02:00 to 02:30. */
static void test_until_after_a_skipped_time(void **state) {
        uint64_t until;

        assert_int_equal(setenv("TZ", "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", 1), 0);
        tzset();
        assert_int_equal(time_of_day_after("02:15", 1791075600 * SEC /* 12:00 that day */, &until), 0);
        assert_int_equal(until, (1791075600 + 14 * 3600 + 15 * 60) * SEC);
}

static void test_dates(void **state) {
        _cleanup_free_ char *help = NULL;
        uint64_t dates[3];
        int r = calendar_next("2100-01-01 02:00 UTC", dates);

        if (r == -ENOENT)
                skip();
        assert_int_equal(r, 1);
        assert_int_equal(dates[0], 4102452000 * SEC);
        assert_int_equal(calendar_next("1999-01-01", dates), 0);
        assert_int_equal(calendar_next("yesterday-ish", dates), -EINVAL);
        assert_int_equal(program_read((const char *const[]){ "systemd-analyze", "--help", NULL }, 10, &help), 0);
        if (!strstr(help, "--base-time"))
                skip();
        assert_int_equal(calendar_dates("Sat 02:00 UTC", 1795000000 * SEC, dates, 3), 3);
        assert_int_equal(dates[0], 1795226400 * SEC);
        assert_int_equal(dates[2] - dates[1], 7 * 86400 * SEC);
        assert_int_equal(calendar_dates("yesterday-ish", 1795000000 * SEC, dates, 3), -EINVAL);
        assert_int_equal(calendar_dates("1999-01-01", 1795000000 * SEC, dates, 3), 0);
}

/* The systemd-analyze of RHEL 8 cannot look back, so it is not asked. */
static void test_fixed_date(void **state) {
        uint64_t date;

        assert_int_equal(setenv("PATH", "/nowhere", 1), 0);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00 UTC", 1795831199 * SEC, &date, 1), 1);
        assert_int_equal(date, 1795831200 * SEC);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00 UTC", 1795831200 * SEC, &date, 1), 0);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00 UTC x", 0, &date, 1), -ENOENT);

        assert_int_equal(setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1), 0);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00", 1795827599 * SEC, &date, 1), 1);
        assert_int_equal(date, 1795827600 * SEC);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00", 1795827600 * SEC, &date, 1), 0);
        assert_int_equal(calendar_dates("2026-07-01 02:00:00", 0, &date, 1), 1);
        assert_int_equal(date, 1782864000 * SEC);
        assert_int_equal(calendar_dates("2026-03-29 02:30:00", 0, &date, 1), -ENOENT);
        assert_int_equal(calendar_dates("2026-02-31 02:00:00", 0, &date, 1), -ENOENT);
        assert_int_equal(calendar_dates("2026-11-28 02:00:00 Asia/Tokyo", 0, &date, 1), -ENOENT);
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_parse), cmocka_unit_test(test_zones_that_equal_utc),
                                            cmocka_unit_test(test_until_after_a_skipped_time),
                                            cmocka_unit_test(test_dates), cmocka_unit_test(test_fixed_date) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
