/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "dhetcdd/job-repetition.h"

#define HOUR (3600 * USEC_PER_SEC)
#define HALF_OF_WINDOW HOUR

typedef struct Case {
        const char *why; /* a part of the reason; NULL if the job is repeated */
        ActFacts facts;
        JobRecord record;
        JobOptions options;
        uint64_t now;
        JobNotes notes;
        RecoveryNote recovery;
} Case;

/* Completes the case to a job whose worker has crashed, and whose recovery has finished. */
static bool decide(Case c, const char **ret_why) {
        c.recovery.repeat_until = c.recovery.repeat_until ?: HALF_OF_WINDOW;
        c.notes.interrupted = c.notes.interrupted ?: INTERRUPTED_WORKER;
        c.notes.recovery = &c.recovery;
        c.record.order.options = c.options;
        return repetition_is_due(c.facts, &c.record, &c.notes, c.now, ret_why);
}

static void test_interrupted_job(void **state) {
        const Case cases[] = {
                { NULL },
                { NULL, .notes.interrupted = INTERRUPTED_HOST },
                { NULL, .now = HALF_OF_WINDOW },
                { NULL, .options.ssh_agent = "/tmp/agent" },
                { "window", .now = HALF_OF_WINDOW + 1 },
                { NULL, .now = 3 * HOUR, .recovery.repeat_until = 10 * HOUR },
                { "three hours", .now = 3 * HOUR + 1, .recovery.repeat_until = 10 * HOUR },
                { "three hours", .notes.interrupted_usec = 4 * HOUR }, /* The clock is behind after the boot. */
                { "RepeatAfterOutage=no", .facts.turned_off = true, .options.installer_dir = "/opt/installer" },
                { "ssh agent", .options.ssh_agent = "/tmp/agent", .notes.interrupted = INTERRUPTED_HOST },
                { "stopped or canceled", .record.stopped = true },
                { "stopped or canceled", .record.cancel = true },
                { "masked", .facts.unit_masked = true },
                { "itself a repetition", .options.repeats = "0123abcd" },
                { "requested another job", .facts.other_job = true },
                { "another host", .record.taken_over_from = "10.0.0.2" },
                { "another host", .notes.takeover = &(TakeoverNote){ .by = "10.0.0.2" } },
                { "another host", .notes.ended_by = "4567cdef" },
                { "stopped the job's worker", .recovery.worker_stopped = true },
                { "stuck", .recovery.was_stuck = true },
                { "removed the old member", .recovery.removed_member = true },
                { "left out", .recovery.left_out = true },
                { "upgrade", .recovery.upgrade = true },
                { "services", .recovery.may_not_start = true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const char *why;

                assert_int_equal(decide(cases[i], &why), !cases[i].why);
                assert_non_null(strstr(why ?: "repeated", cases[i].why ?: "repeated"));
        }
}

static void test_no_reason_is_given_unless_expected(void **state) {
        const JobNotes failed_by_itself = { .recovery = &(RecoveryNote){ .repeat_until = HALF_OF_WINDOW } };
        const char *why;

        assert_false(repetition_is_due((ActFacts){}, &(JobRecord){}, &failed_by_itself, 0, &why));
        assert_null(why);

        assert_false(decide((Case){ .recovery.complete = true }, &why));
        assert_null(why);
}

static void test_missing_note_allows_nothing(void **state) {
        const JobNotes notes = { .interrupted = INTERRUPTED_WORKER };
        const char *why;

        assert_false(repetition_is_due((ActFacts){}, &(JobRecord){}, &notes, 0, &why));
        assert_non_null(why);
}

static void test_person_rules_out_every_action(void **state) {
        const ActFacts allowed = { .installer_ended = true, .keeps_version = FACT_YES, .quorum = FACT_YES };
        ActFacts cases[] = { allowed, allowed, allowed, allowed };

        assert_null(act_find_start_obstacle(&allowed));
        assert_null(act_find_repeat_obstacle(&allowed));
        assert_null(act_find_reason_to_give_up(&allowed));

        cases[0].may_be_taken_over = true;
        cases[1].worker_stopped = true;
        cases[2].was_stuck = true;
        cases[3].unattended_usec = 4 * HOUR;
        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                assert_non_null(act_find_start_obstacle(cases + i));
                assert_non_null(act_find_repeat_obstacle(cases + i));
                assert_non_null(act_find_reason_to_give_up(cases + i));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_interrupted_job),
                cmocka_unit_test(test_no_reason_is_given_unless_expected),
                cmocka_unit_test(test_missing_note_allows_nothing),
                cmocka_unit_test(test_person_rules_out_every_action),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
