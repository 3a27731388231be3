/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/string-util.h"
#include "monitor/finding-news.h"
#include "test-util.h"

static FindingRecord room = { .id = "room-low", .severity = "warning", .host = "10.0.0.2", .cause = "No room" };
static const Reported nothing, told = { .findings = &room, .n_findings = 1 };
static const DoctorFigures quiet, busy = { .job_runs = true };

static void assert_news(const Reported *before, FindingRecord *found, const DoctorFigures *figures, const char *words,
                        size_t remembered) {
        const DoctorAnswer now = { .findings = found, .n_findings = found != NULL, .figures = figures };
        _cleanup_(notification_done) Notification news = {};
        _cleanup_(reported_done) Reported after = {};

        assert_int_equal(finding_news(before, &now, &after, &news), words != NULL);
        assert_int_equal(after.n_findings, remembered);
        if (words)
                assert_non_null(strstr(news.text, words));
}

static void test_once(void **state) {
        FindingRecord elsewhere = room;

        elsewhere.subject = "/srv";
        assert_news(&told, &elsewhere, &quiet, "Problem", 1);
        assert_news(&nothing, &room, &quiet, "Problem: 10.0.0.2: No room (room-low)\n", 1);
        assert_news(&told, &room, &quiet, NULL, 1);
        assert_news(&told, NULL, &quiet, "Resolved: 10.0.0.2: No room", 0);
        assert_news(&nothing, &(FindingRecord){ .id = "x", .severity = "note" }, &quiet, NULL, 0);
}

static void test_subject_of_a_dead_member(void **state) {
        FindingRecord found[] = {
                { .id = "host-silent", .severity = "error", .host = "10.0.0.3", .cause = "No host" },
                { .id = "voter-silent", .severity = "error", .host = "10.0.0.3", .cause = "No etcd" },
        };
        const DoctorAnswer now = { .findings = found, .n_findings = ELEMENTSOF(found), .figures = &quiet };
        _cleanup_(notification_done) Notification news = {};
        _cleanup_(reported_done) Reported after = {};

        assert_int_equal(finding_news(&nothing, &now, &after, &news), 1);
        assert_ptr_equal(strstr(news.text, "Problem: 10.0.0.3: No etcd (voter-silent), and 1 more\n"), news.text);
}

static void test_subject_counts_only_new_findings(void **state) {
        FindingRecord elsewhere = room;

        elsewhere.subject = "/srv";
        assert_news(&told, &elsewhere, &quiet, "Problem: 10.0.0.2: No room (room-low)\n", 1);
}

static void test_former_member_resolves_nothing(void **state) {
        assert_news(&told, &(FindingRecord){ .id = "former-member", .severity = "note" }, &quiet, NULL, 0);
}

static void test_unknown_is_not_gone(void **state) {
        assert_news(&told, NULL, &(DoctorFigures){ .silent_hosts = (char *[]){ (char *) room.host, NULL } }, NULL, 1);
        assert_news(&told, &(FindingRecord){ .id = DOCTOR_FAILED }, NULL, "Problem", 2);
        assert_news(&told, &(FindingRecord){ .id = "cluster-silent" }, &quiet, "Problem", 2);
}

static void test_schedule_not_examined(void **state) {
        FindingRecord refused = { .id = "schedule-refused", .severity = "warning", .host = "10.0.0.1" };
        const Reported before = { .findings = &refused, .n_findings = 1 };

        assert_news(&before, NULL, &(DoctorFigures){ .schedules_skipped = true }, NULL, 1);
        assert_news(&before, NULL, &quiet, "Resolved", 0);
}

static void test_during_a_job(void **state) {
        assert_news(&nothing, &room, &busy, NULL, 0);
        assert_news(&(Reported){ .put_off = true }, &room, &busy, "Problem", 1);
        assert_news(&nothing, &(FindingRecord){ .id = "cluster-split" }, &busy, "Problem", 1);
}

static void test_prose_wraps_and_commands_do_not(void **state) {
        FindingRecord full = room;

        full.evidence = "the file system of the data directory has less room than one more copy of the database needs";
        full.command = "du --human-readable --summarize --one-file-system /var/lib/etcd/dh /var/lib/dhetcd";
        full.where = room.host;
        assert_news(&nothing, &full, &quiet,
                    " cause: No room\n"
                    "  seen: the file system of the data directory has less room than one more copy\n"
                    "        of the database needs\n"
                    "  fix on 10.0.0.2:\n"
                    "        du --human-readable --summarize --one-file-system /var/lib/etcd/dh /var/lib/dhetcd\n",
                    1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_once),
                cmocka_unit_test(test_subject_of_a_dead_member),
                cmocka_unit_test(test_subject_counts_only_new_findings),
                cmocka_unit_test(test_former_member_resolves_nothing),
                cmocka_unit_test(test_unknown_is_not_gone),
                cmocka_unit_test(test_schedule_not_examined),
                cmocka_unit_test(test_during_a_job),
                cmocka_unit_test(test_prose_wraps_and_commands_do_not),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
