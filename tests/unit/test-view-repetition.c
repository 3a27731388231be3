/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "dhetcdd/account-deephaven.h"
#include "dhetcdd/view-repetition.h"

#define FIRST "0123abcd"
#define SECOND "4567cdef"
#define AT(seconds) ((uint64_t) (seconds) *USEC_PER_SEC)

/* The notes of a job whose installer started at `from`. `until` is 0 if the job has left Deephaven down. */
#define RUN(from, until)                                                                                               \
        (JobNotes) {                                                                                                   \
                .installer_began_usec = AT(from),                                                                      \
                .deephaven = &(DeephavenNote){ .running = 3, .downtime = { AT(from), AT(until) } },                    \
        }

static JobView merge(JobNotes first, JobNotes second, char *const *added) {
        JobView view = {
                .record = { .order = { .job = SECOND, .options.repeats = FIRST }, .ended_usec = AT(900) },
                .notes = second,
                .installer_ran = second.installer_began_usec > 0,
        };

        job_view_merge_interrupted(&view, &first, added);
        account_add_deephaven(&view);
        return view;
}

static void assert_line(const JobView *view, const char *words) {
        FOREACH_ITEM (line, view, account)
                if (strstr(line->text, words))
                        return;
        fail_msg("no line has \"%s\"", words);
}

static void test_two_outages_are_added_up(void **state) {
        _cleanup_(job_view_done) JobView view = merge(RUN(100, 130), RUN(500, 510), NULL);

        assert_int_equal(view.n_downtimes, 2);
        assert_int_equal(view.downtime_usec, AT(40));
        assert_int_equal(view.notes.deephaven->downtime.from_usec, AT(100));
        assert_int_equal(view.notes.deephaven->downtime.until_usec, AT(510));
        assert_line(&view, "down twice, for at most 41");
        assert_line(&view, "in job " FIRST);
        assert_line(&view, "in job " SECOND);
}

static void test_outage_that_spans_both_jobs(void **state) {
        _cleanup_(job_view_done) JobView left_down = merge(RUN(100, 0), RUN(500, 510), NULL);
        _cleanup_(job_view_done) JobView not_stopped_again = merge(RUN(100, 0), RUN(500, 500), NULL);
        _cleanup_(job_view_done) JobView unknown =
                merge((JobNotes){ .installer_began_usec = AT(100) }, RUN(500, 510), NULL);

        assert_int_equal(left_down.n_downtimes, 1);
        assert_int_equal(left_down.downtime_usec, AT(410));
        assert_int_equal(not_stopped_again.downtime_usec, AT(800));
        assert_int_equal(unknown.downtime_usec, AT(410));
}

static void test_open_outage_has_no_total(void **state) {
        _cleanup_(job_view_done) JobView second_failed = merge(RUN(100, 130), RUN(500, 0), NULL);
        _cleanup_(job_view_done) JobView second_refused = merge(RUN(100, 0), (JobNotes){}, NULL);

        assert_int_equal(second_failed.downtime_usec, 0);
        assert_line(&second_failed, "not known to be over; the installer of job " SECOND);
        assert_int_equal(second_refused.downtime_usec, 0);
        assert_line(&second_refused, "not known to be over; the installer of job " FIRST);
}

static void test_only_one_job_had_an_outage(void **state) {
        _cleanup_(job_view_done) JobView only_first = merge(RUN(100, 130), (JobNotes){}, NULL);
        _cleanup_(job_view_done) JobView only_second = merge(RUN(100, 100), RUN(500, 510), NULL);

        assert_line(&only_first, "down for at most 31");
        assert_true(only_first.installer_ran);
        assert_int_equal(only_second.n_downtimes, 0);
        assert_line(&only_second, "down for at most 11");
}

static void test_members_and_backup(void **state) {
        char *const nodes[] = { (char *) "10.0.0.2", (char *) "10.0.0.3", NULL };
        _cleanup_(job_view_done) JobView view =
                merge((JobNotes){ .first_backup = "aaaaaaaa" },
                      (JobNotes){ .first_backup = "bbbbbbbb", .already_members = nodes }, nodes + 1);
        _cleanup_(job_view_done) JobView no_installer =
                merge((JobNotes){ .backup = &(BackupNote){} }, (JobNotes){}, NULL);

        assert_string_equal(view.notes.first_backup, "aaaaaaaa");
        assert_int_equal(strv_length(view.notes.already_members), 1);
        assert_string_equal(view.notes.already_members[0], "10.0.0.2");
        assert_string_equal(no_installer.notes.first_backup, FIRST);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_two_outages_are_added_up), cmocka_unit_test(test_outage_that_spans_both_jobs),
                cmocka_unit_test(test_open_outage_has_no_total), cmocka_unit_test(test_only_one_job_had_an_outage),
                cmocka_unit_test(test_members_and_backup),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
