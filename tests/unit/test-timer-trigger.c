/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "systemd/timer-trigger.h"

#define SECONDS(n) ((n) *USEC_PER_SEC)
#define FIRED SECONDS(1800000000) /* 2027-01-15 08:00:00 UTC */
#define UPTIME SECONDS(10000)
#define OLD_SYSTEMD (-EINVAL) /* systemd-analyze has no --base-time= */

static const TimerState fired = { .running = true, .elapsed_usec = FIRED, .elapsed_monotonic_usec = UPTIME };

static TriggerVerdict verdict(const TimerSettings *settings, int calendar_match) {
        return trigger_judge(&fired, settings, calendar_match, FIRED + SECONDS(1));
}

static void test_calendar(void **state) {
        TimerEntry entry = { .usec = FIRED - SECONDS(61) };
        TimerSettings settings = { .entries = &entry, .n_entries = 1, .accuracy_usec = SECONDS(1) };

        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_DUE);
        assert_int_equal(trigger_judge(&fired, &settings, 1, FIRED + SECONDS(301)), TRIGGER_DELAYED);

        entry.usec -= SECONDS(1);
        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_NOT_DUE);
        assert_int_equal(verdict(&settings, 0), TRIGGER_NOT_DUE);

        /* systemd reports the oldest time that has passed, but a later one is due. */
        assert_int_equal(verdict(&settings, 1), TRIGGER_DUE);

        entry.usec = FIRED - SECONDS(3600);
        settings.random_usec = SECONDS(3500);
        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_NOT_DUE);
        settings.random_usec = SECONDS(3600);
        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_DUE);
        settings.random_usec = UINT64_MAX;
        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_DUE);

        settings.random_usec = 0;
        settings.persistent = true;
        assert_int_equal(verdict(&settings, 0), TRIGGER_DUE);
}

static void test_clock_step_after_boot(void **state) {
        TimerEntry entry = { .usec = FIRED - SECONDS(20) + 123456 }; /* the time of the boot */
        TimerSettings settings = { .entries = &entry, .n_entries = 1, .accuracy_usec = SECONDS(1) };

        assert_int_equal(verdict(&settings, 0), TRIGGER_NOT_DUE);
        assert_int_equal(verdict(&settings, -ETIMEDOUT), TRIGGER_NOT_DUE);
        assert_int_equal(verdict(&settings, 1), TRIGGER_DUE);

        entry.usec = FIRED - SECONDS(20);
        assert_int_equal(verdict(&settings, 0), TRIGGER_NOT_DUE);
}

static void test_after_reload(void **state) {
        TimerEntry entry = {};
        TimerSettings settings = { .entries = &entry, .n_entries = 1 };

        assert_int_equal(verdict(&settings, 1), TRIGGER_DUE);
        assert_int_equal(verdict(&settings, 0), TRIGGER_NOT_DUE);
        assert_int_equal(verdict(&settings, OLD_SYSTEMD), TRIGGER_UNKNOWN);

        entry.relative = true;
        assert_int_equal(verdict(&settings, 0), TRIGGER_DUE);

        settings.n_entries = 0;
        assert_int_equal(verdict(&settings, 0), TRIGGER_UNKNOWN);
}

static void test_relative_and_calendar(void **state) {
        static const struct {
                uint64_t relative, calendar;
                TriggerVerdict expected;
        } cases[] = {
                { UPTIME, FIRED + SECONDS(600), TRIGGER_DUE },
                { UPTIME, FIRED - SECONDS(600), TRIGGER_DUE },
                { SECONDS(60), FIRED + SECONDS(600), TRIGGER_DUE },
                { 2 * UPTIME, FIRED, TRIGGER_DUE },
                { 2 * UPTIME, FIRED - SECONDS(600), TRIGGER_NOT_DUE },
                { SECONDS(60), FIRED - SECONDS(600), TRIGGER_NOT_DUE },
                { 0, 0, TRIGGER_UNKNOWN },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                TimerEntry entries[] = { { .relative = true, .usec = cases[i].relative },
                                         { .usec = cases[i].calendar } };
                const TimerSettings settings = { .entries = entries, .n_entries = 2 };

                assert_int_equal(verdict(&settings, cases[i].calendar == FIRED), cases[i].expected);
                assert_int_equal(verdict(&settings, OLD_SYSTEMD), cases[i].expected);
        }
}

static void test_calendar_match(void **state) {
        TimerEntry entries[] = { { "2027-01-15 07:58:00 UTC" },
                                 { "2027-01-15 08:00:05 UTC" },
                                 { "2027-01-15 07:59:30 UTC" } };

        assert_int_equal(trigger_matches_calendar(&fired, &(TimerSettings){ .entries = entries, .n_entries = 2 }), 0);
        assert_int_equal(trigger_matches_calendar(&fired, &(TimerSettings){ .entries = entries, .n_entries = 3 }), 1);
}

static void test_last_run(void **state) {
        static const struct {
                const char *times[2];
                bool expected;
        } cases[] = {
                { { "2027-01-15 08:00:00 UTC" }, true },
                { { "2027-01-15 07:56:00 UTC" }, true },  /* The service waited for the network. */
                { { "2020-01-01 00:00:00 UTC" }, false }, /* The timer was edited after its run. */
                { { "2027-01-16 08:00:00 UTC" }, false },
                { { "2027-01-08 08:00:00 UTC", "2027-01-15 08:00:00 UTC" }, true },
                { { "2027-01-15 08:00:00 UTC", "2027-01-22 08:00:00 UTC" }, false },
                { { "cannot be evaluated" }, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                TimerEntry entries[] = { { cases[i].times[0] }, { cases[i].times[1] } };
                const TimerSettings settings = { .entries = entries, .n_entries = cases[i].times[1] ? 2 : 1 };

                assert_int_equal(trigger_was_last(&settings, fired.elapsed_usec), cases[i].expected);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_calendar),       cmocka_unit_test(test_clock_step_after_boot),
                cmocka_unit_test(test_after_reload),   cmocka_unit_test(test_relative_and_calendar),
                cmocka_unit_test(test_calendar_match), cmocka_unit_test(test_last_run),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
