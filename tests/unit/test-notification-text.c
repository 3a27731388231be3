/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "monitor/notification-text.h"

#define UNIT "dhetcd-scheduled@10.0.0.2.service"
#define DETAILS "For details, run: journalctl -e -u '" UNIT "'\n"

static void test_unit_failure(void **state) {
        static const struct {
                const char *status, *logged, *expected;
        } cases[] = {
                { "", NULL, UNIT " has failed\n\n" DETAILS },
                { "The disk is full", NULL, UNIT " has failed: The disk is full\n\n" DETAILS },
                { "The disk is full", "The disk is full", UNIT " has failed: The disk is full\n\n" DETAILS },
                { "It is not scheduled", "It is not scheduled. To add it now: dhetcd add 10.0.0.2",
                  UNIT " has failed: It is not scheduled\n\nTo add it now: dhetcd add 10.0.0.2\n\n" DETAILS },
                { "Job 0123abcd continues, because of the installer", NULL,
                  "Job 0123abcd continues, although " UNIT " was stopped\n\n"
                  "Job 0123abcd continues, because of the installer\n\n"
                  "To follow the job, run: dhetcd watch 0123abcd\n" },
                { "Job 0123abcd is being canceled", NULL,
                  UNIT " has failed: Job 0123abcd is being canceled\n\n" DETAILS },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *text = unit_failure_notification(UNIT, cases[i].status, cases[i].logged);

                assert_string_equal(text, cases[i].expected);
        }
}

static void test_job(void **state) {
        static const struct {
                const char *kind, *warning, *headline, *text, *expected;
        } cases[] = {
                { "add", NULL, "Job 0123abcd was canceled (add 10.0.0.2)", "nothing was changed",
                  "dh1: Job 0123abcd was canceled (add 10.0.0.2): nothing was changed" },
                { "rehearse", NULL, "Job 0123abcd is done (partial rehearsal)", "10.0.0.21 has no etcd",
                  "dh1: Job 0123abcd is done (partial rehearsal): 10.0.0.21 has no etcd\nNodes: 10.0.0.2" },
                { "backup", NULL, "Job 0123abcd is done (backup)", "saved",
                  "dh1: Job 0123abcd is done (backup): saved" },
                { "grow", "Deephaven is down", "Deephaven is down. Job 0123abcd is done",
                  "Deephaven is down. added 10.0.0.2", "dh1: Deephaven is down. Job 0123abcd is done: added 10.0.0.2" },
                { NULL, NULL, NULL, "its record cannot be read", "dh1: Job 0123abcd: its record cannot be read" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const JobView job = {
                        .record.order = { .job = "0123abcd",
                                          .kind = cases[i].kind,
                                          .nodes = (char *[]){ (char *) "10.0.0.2", NULL } },
                        .record.text = cases[i].text,
                        .warning = cases[i].warning,
                        .headline = cases[i].headline,
                };
                _cleanup_free_ char *text = job_notification("dh1", &job);

                assert_string_equal(text, cases[i].expected);
        }
}

static void test_reason_mentions_nobody(void **state) {
        const JobView job = {
                .record = { .order.requested_by = &(Requester){ .reason = "CHG-1 <!channel>" }, .text = "saved" },
                .headline = "Job is done",
        };
        _cleanup_free_ char *text = job_notification("dh1", &job);

        assert_string_equal(text, "dh1: Job is done: saved\nReason: CHG-1 &lt;!channel>");
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_unit_failure), cmocka_unit_test(test_job),
                                            cmocka_unit_test(test_reason_mentions_nobody) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
