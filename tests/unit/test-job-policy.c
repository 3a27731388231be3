/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "dhetcdd/job-policy.h"
#include "kinds/kinds.h"

#define ID "0123abcd"

/* The first job of a queue has the ID above. */
static Job *make(JobQueue *q, const char *kind, JobState state) {
        const JobOptions options = {};
        Job *j;

        assert_int_equal(job_new(job_kind_from_string(kind), (char *[]){ (char *) "10.0.0.2", NULL }, &options, 0, &j),
                         0);
        if (q->n == 0)
                strcpy(j->id, ID);
        j->state = state;
        j->record.order.queued_usec = q->n;
        assert_int_equal(job_queue_add(q, j), 0);
        return j;
}

static void assert_has(const char *text, const char *words) {
        if (!text || !strstr(text, words))
                fail_msg("\"%s\" is not in \"%s\"", words, text ?: "");
}

static void test_admission(void **state) {
        static const struct {
                JobState present;
                const char *locked_by, *kind, *options;
                int result;
                const char *words;
        } cases[] = {
                { JOB_SUCCEEDED, NULL, "remove", "{}", 0 },
                { JOB_SUCCEEDED, NULL, "add", "{\"wait\": false}", 0 },
                { JOB_RUNNING, ID, "add", "{}", 0 },
                { JOB_RUNNING, ID, "backup", "{}", 0 },
                { JOB_RUNNING, ID, "add", "{\"wait\": false}", -EBUSY, "omit --no-wait" },
                { JOB_QUEUED, NULL, "grow", "{\"wait\": true}", -EBUSY, "is queued" },
                { JOB_RUNNING, ID, "rescue", "{}", -EBUSY, "dhetcd watch " ID },
                { JOB_STUCK, ID, "rescue", "{}", -EINVAL, "dhetcd rescue " ID },
                { JOB_STUCK, ID, "restore", "{\"from-snapshot\": \"/b\"}", -EINVAL, "dhetcd restore /b " ID },
                { JOB_STUCK, ID, "rescue", "{\"job\": \"" ID "\"}", 0 },
                { JOB_STUCK, NULL, "rescue", "{}", 0 },
                { JOB_STUCK, "ffffffff", "rescue", "{\"job\": \"ffffffff\"}", -EINVAL, "--takeover ffffffff" },
                { JOB_STUCK, NULL, "rescue", "{\"job\": \"ffffffff\"}", -EINVAL, "unknown on this host" },
                { JOB_FAILED, NULL, "rescue", "{\"job\": \"" ID "\"}", -EINVAL, "is failed, not stuck" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(job_options_done) JobOptions options =
                        job_options_parse(json_loads(cases[i].options, 0, NULL));
                HostLock lock = { .job = cases[i].locked_by, .coordinator = "10.0.0.1" };
                _cleanup_(job_queue_done) JobQueue q = {};
                _cleanup_free_ Error *why = NULL;

                (void) make(&q, "add", cases[i].present);
                assert_int_equal(
                        job_admit(&q, /* yielding= */ NULL, job_kind_from_string(cases[i].kind), &options, &lock, &why),
                        cases[i].result);
                if (cases[i].words)
                        assert_has(text_of(why), cases[i].words);
        }
}

static void test_admission_ignores_a_yielding_repetition(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        const Job *second = make(&q, "grow", JOB_RUNNING);
        const JobKind *remove = job_kind_from_string("remove");

        assert_int_equal(job_admit(&q, second, remove, &(JobOptions){}, &(HostLock){}, NULL), 0);
        assert_int_equal(job_admit(&q, /* yielding= */ NULL, remove, &(JobOptions){}, &(HostLock){}, NULL), -EBUSY);

        (void) make(&q, "backup", JOB_QUEUED);
        assert_int_equal(job_admit(&q, second, remove, &(JobOptions){}, &(HostLock){}, NULL), -EBUSY);
}

/* A stuck job never keeps out the jobs that mend the cluster or save its data. */
static void test_behind_a_stuck_job(void **state) {
        static const char *const passing[] = { "rescue", "restore", "repair", "backup", "verify-backup", "install" };
        static const char *const blocked[] = { "add", "grow", "remove", "replace", "rehearse", "defrag", "renew" };
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *stuck = make(&q, "add", JOB_STUCK);
        const HostLock lock = { .job = ID };

        for (size_t i = 0; i < ELEMENTSOF(passing); i++)
                assert_null(job_blocked_by(&q, job_kind_from_string(passing[i]), &lock));
        for (size_t i = 0; i < ELEMENTSOF(blocked); i++)
                assert_ptr_equal(job_blocked_by(&q, job_kind_from_string(blocked[i]), &lock), stuck);
        assert_null(job_blocked_by(&q, stuck->kind, &(HostLock){}));
        assert_null(job_blocked_by(&q, stuck->kind, &(HostLock){ .job = "ffffffff" }));
        stuck->state = JOB_RUNNING;
        assert_null(job_blocked_by(&q, stuck->kind, &lock));
}

/* A job has no attempts after the start of the daemon, and one or more when its unit has ended. */
static void test_next_verb(void **state) {
        static const struct {
                Job job;
                const char *verbs[_TXN_STATE_MAX];
        } cases[] = {
#define OPEN(verb) [TXN_RUNNING] = (verb), [TXN_UNDOING] = (verb), [TXN_FORWARD] = (verb)
                { {}, { [TXN_EMPTY] = "run", OPEN("recover") } },
                { { .record.cancel = true }, { OPEN("recover") } },
                { { .attempts = 1 }, { OPEN("recover") } },
                { { .attempts = JOB_ATTEMPTS_MAX }, {} },
                { { .record.recover = true }, { [TXN_EMPTY] = "run", OPEN("recover"), [TXN_STUCK] = "retry" } },
                { { .record.revert = true, .attempts = 1 }, { OPEN("recover") } },
#undef OPEN
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                for (TxnState log = 0; log < _TXN_STATE_MAX; log++)
                        assert_string_equal(job_next_verb(&cases[i].job, log) ?: "", cases[i].verbs[log] ?: "");

        assert_string_equal(job_next_verb(&(Job){ .record.revert = true }, TXN_SUCCEEDED), "revert");
        assert_string_equal(job_next_verb(&(Job){ .record.revert = true }, TXN_UNDOING), "revert");
        assert_string_equal(job_next_verb(&(Job){ .record.revert = true, .record.recover = true }, TXN_STUCK), "retry");
        assert_null(job_next_verb(&(Job){ .record.revert = true }, TXN_ROLLED_BACK));
}

static void test_cancel(void **state) {
        const Job add = { .kind = job_kind_from_string("add") }, grow = { .kind = job_kind_from_string("grow") };

        for (TxnState log = 0; log < _TXN_STATE_MAX; log++) {
                bool early = log == TXN_EMPTY || log == TXN_RUNNING;

                assert_int_equal(job_cancel_stops_unit(&add, log, "run"), early);
                assert_int_equal(job_cancel_stops_unit(&add, log, NULL), early);
                assert_int_equal(job_cancel_stops_unit(&grow, log, "run"), early || log == TXN_FORWARD);
                assert_false(job_cancel_stops_unit(&add, log, "recover"));
                assert_false(job_cancel_stops_unit(&add, log, "retry"));
                assert_false(job_cancel_stops_unit(&(Job){ .kind = add.kind, .record.revert = true }, log, NULL));
        }
}

static void test_ending(void **state) {
        const struct {
                JobResult result;
                JobState state;
                const char *words;
                bool cancel, revert;
        } cases[] = {
                { { TXN_SUCCEEDED }, JOB_SUCCEEDED, "added 10.0.0.2 to the etcd cluster" },
                { { TXN_SUCCEEDED, .summary = PLAIN("its own words") }, JOB_SUCCEEDED, "its own words" },
                { { TXN_SUCCEEDED, .skipped_lock = true }, JOB_SUCCEEDED, "nothing was changed" },
                { { TXN_SUCCEEDED }, JOB_SUCCEEDED, "added", .cancel = true },
                { { TXN_ROLLED_BACK, PLAIN("no room") }, JOB_ROLLED_BACK, "no room", .cancel = true },
                { { TXN_FAILED, PLAIN("no room") }, JOB_FAILED, "no room" },
                { { TXN_REFUSED, PLAIN("no room") }, JOB_REFUSED, "no room" },
                { { TXN_REFUSED }, JOB_CANCELED, "nothing was changed", .cancel = true },
                { { TXN_EMPTY }, JOB_REFUSED, "the worker exited" },
                { { TXN_EMPTY, PLAIN("signal 11"), .crashed = true }, JOB_FAILED, "crashed: signal 11" },
                { { TXN_REFUSED, PLAIN("it crashed"), .crashed = true }, JOB_FAILED, "crashed; nothing was changed" },
                { { TXN_ROLLED_BACK, PLAIN("it crashed"), .crashed = true }, JOB_ROLLED_BACK, "it crashed" },
                { { TXN_EMPTY }, JOB_CANCELED, "had not started", .cancel = true },
                { { TXN_STUCK }, JOB_STUCK, "dhetcd recover " ID },
                { { TXN_RUNNING }, JOB_STUCK, "neither completed nor rolled back" },
                { { TXN_UNDOING }, JOB_STUCK, "dhetcd recover " ID },
                { { TXN_FORWARD }, JOB_STUCK, "dhetcd recover " ID, .cancel = true },
                { { TXN_ROLLED_BACK }, JOB_ROLLED_BACK, "removed 10.0.0.2 from", .revert = true },
                { { TXN_SUCCEEDED, PLAIN("no quorum") },
                  JOB_SUCCEEDED,
                  "rollback was refused: no quorum",
                  .revert = true },
                { { TXN_FAILED }, JOB_FAILED, "rollback was refused", .revert = true },
                { { TXN_FAILED, PLAIN("a check"), .went_back = true },
                  JOB_FAILED,
                  "cluster: 10.0.0.2; a check",
                  .revert = true },
                { { TXN_UNDOING }, JOB_STUCK, "dhetcd recover " ID, .revert = true },
        };
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *j = make(&q, "add", JOB_RUNNING);

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ Error *text = NULL;

                j->record.cancel = cases[i].cancel;
                j->record.revert = cases[i].revert;
                assert_int_equal(job_ending(j, &cases[i].result, &text), cases[i].state);
                assert_has(text_of(text), cases[i].words);
        }
}

static void test_result_of_removal(void **state) {
        static const struct {
                const char *kind, *old, *text;
        } cases[] = {
                { "remove", NULL, "removed 10.0.0.2 from the etcd cluster" },
                { "replace", "10.0.0.3", "replaced 10.0.0.3 with 10.0.0.2 in the etcd cluster" },
                { "replace", "10.0.0.2", "replaced the etcd member on 10.0.0.2 with a new one" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(job_queue_done) JobQueue q = {};
                _cleanup_free_ Error *text = NULL;
                Job *j = make(&q, cases[i].kind, JOB_RUNNING);

                j->record.order.options.old = cases[i].old;
                assert_int_equal(job_ending(j, &(JobResult){ TXN_SUCCEEDED }, &text), JOB_SUCCEEDED);
                assert_string_equal(text_of(text), cases[i].text);
        }
}

static void test_displaced(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *stuck = make(&q, "add", JOB_STUCK), *rescue = make(&q, "rescue", JOB_RUNNING);

        assert_null(job_displaced_by(&q, rescue, TXN_SUCCEEDED));
        job_options_set(&rescue->record.order.options, "job", json_string(ID));
        for (TxnState log = 0; log < _TXN_STATE_MAX; log++)
                assert_ptr_equal(job_displaced_by(&q, rescue, log),
                                 log == TXN_SUCCEEDED || log == TXN_FAILED ? stuck : NULL);

        stuck->state = JOB_RUNNING;
        q.active = rescue;
        assert_ptr_equal(job_queue_running(&q), rescue);
        assert_ptr_equal(job_displaced_by(&q, rescue, TXN_SUCCEEDED), stuck);
        stuck->state = JOB_ROLLED_BACK;
        assert_null(job_displaced_by(&q, rescue, TXN_SUCCEEDED));
}

static void test_recover_all(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *stuck = make(&q, "add", JOB_STUCK), *other = make(&q, "restore", JOB_QUEUED);

        for (other->state = 0; other->state < _JOB_STATE_MAX; other->state++)
                assert_int_equal(job_queue_may_retry(&q), !job_state_is_open(other->state));

        other->state = JOB_RUNNING;
        stuck->state = other->state = JOB_SUCCEEDED;
}

static void test_history_exchange(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *j = make(&q, "add", JOB_QUEUED);

        for (j->state = 0; j->state < _JOB_STATE_MAX; j->state++)
                assert_int_equal(job_queue_may_exchange_history(&q), j->state != JOB_RUNNING);

        j->state = JOB_RUNNING;
        j->kind = job_kind_from_string("grow");
        assert_false(job_queue_may_exchange_history(&q));

        j->record.recover = true;
        assert_true(job_queue_may_exchange_history(&q));

        j->record.recover = false;
        j->record.revert = true;
        assert_true(job_queue_may_exchange_history(&q));

        j->record.revert = false;
        j->kind = job_kind_from_string("rescue");
        assert_true(job_queue_may_exchange_history(&q));
}

static void test_rollback(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *j = make(&q, "add", JOB_SUCCEEDED);

        FOREACH_JOB_KIND (kind)
                assert_int_equal(job_check_rollback(make(&q, kind->name, JOB_SUCCEEDED), NULL) == 0,
                                 streq(kind->name, "add") || streq(kind->name, "grow"));
        assert_int_equal(job_check_rollback(make(&q, "add", JOB_RUNNING), NULL), -EINVAL);
        assert_int_equal(job_check_rollback(make(&q, "add", JOB_STUCK), NULL), -EINVAL);

        assert_int_equal(job_check_rollback_log(j, TXN_SUCCEEDED, true, NULL), 0);
        assert_int_equal(job_check_rollback_log(j, TXN_FAILED, true, NULL), 0);
        assert_int_equal(job_check_rollback_log(j, TXN_SUCCEEDED, false, NULL), -EINVAL);
        assert_int_equal(job_check_rollback_log(j, TXN_ROLLED_BACK, true, NULL), -EINVAL);
        assert_int_equal(job_check_rollback_log(make(&q, "add", JOB_RESCUED), TXN_STUCK, true, NULL), -EINVAL);

        j->record.taken_over_from = "10.0.0.9";
        assert_int_equal(job_check_rollback(j, NULL), -EINVAL);
}

/* The log of a job with the installer, at each moment that matters to a stop or a cancel. */
static const StopFacts unknown = {};
static const StopFacts before_installer = { .log_readable = true };
static const StopFacts first_run = { .log_readable = true, .installer_started = true, .installer_running = true };
static const StopFacts between_runs = { .log_readable = true, .installer_started = true };
static const StopFacts promoted_after_run = { .log_readable = true, .installer_started = true, .promoted = true };
static const StopFacts promoted_when_ready = { .log_readable = true, .promoted = true };
static const StopFacts last_run = {
        .log_readable = true, .installer_started = true, .installer_running = true, .promoted = true
};

static void test_stop_and_cancel_with_installer(void **state) {
        static const struct {
                const StopFacts *facts;
                StopEffect first_stop, repeated_stop;
                bool first_cancel_spares;
        } cases[] = {
                { &unknown, STOP_LEAVES_JOB, STOP_WAITS, true },
                { &before_installer, STOP_CANCELS_SPARING_INSTALLER, STOP_WAITS, true },
                { &first_run, STOP_LEAVES_JOB, STOP_WAITS, false },
                { &between_runs, STOP_CANCELS_SPARING_INSTALLER, STOP_WAITS, true },
                { &promoted_after_run, STOP_LEAVES_JOB, STOP_LEAVES_JOB, true },
                { &promoted_when_ready, STOP_CANCELS_SPARING_INSTALLER, STOP_WAITS, true },
                { &last_run, STOP_LEAVES_JOB, STOP_LEAVES_JOB, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                Job j = { .kind = job_kind_from_string("grow"), .state = JOB_RUNNING };

                assert_int_equal(job_stop_effect(&j, cases[i].facts), cases[i].first_stop);
                assert_int_equal(job_cancel_spares_installer(&j, cases[i].facts), cases[i].first_cancel_spares);

                /* A recorded stop does not count as the first cancel. */
                j.record.cancel = j.record.spare_installer = true;
                assert_int_equal(job_stop_effect(&j, cases[i].facts), cases[i].repeated_stop);
                assert_int_equal(job_cancel_spares_installer(&j, cases[i].facts), cases[i].first_cancel_spares);

                j.cancel_was_called = true;
                assert_int_equal(job_stop_effect(&j, cases[i].facts), cases[i].repeated_stop);
                assert_false(job_cancel_spares_installer(&j, cases[i].facts));

                /* Nothing weakens an outright cancel, even after a restart of the daemon. */
                j.record.spare_installer = j.cancel_was_called = false;
                assert_int_equal(job_stop_effect(&j, cases[i].facts), STOP_WAITS);
                assert_false(job_cancel_spares_installer(&j, cases[i].facts));
        }
}

static void test_stop(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *add = make(&q, "add", JOB_RUNNING), *grow = make(&q, "grow", JOB_QUEUED);

        assert_int_equal(job_stop_effect(add, &before_installer), STOP_CANCELS);
        assert_int_equal(job_stop_effect(add, &promoted_when_ready), STOP_CANCELS);
        assert_false(job_cancel_spares_installer(add, &before_installer));
        assert_int_equal(job_stop_effect(grow, &unknown), STOP_CANCELS);

        grow->state = JOB_RUNNING;
        assert_null(job_find_canceling(&q, grow->record.order.nodes));

        grow->record.cancel = true;
        assert_ptr_equal(job_find_canceling(&q, grow->record.order.nodes), grow);
        assert_null(job_find_canceling(&q, (char *[]){ (char *) "10.0.0.3", NULL }));
        grow->state = JOB_ROLLED_BACK;
        assert_null(job_find_canceling(&q, grow->record.order.nodes));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_admission),
                cmocka_unit_test(test_admission_ignores_a_yielding_repetition),
                cmocka_unit_test(test_behind_a_stuck_job),
                cmocka_unit_test(test_next_verb),
                cmocka_unit_test(test_cancel),
                cmocka_unit_test(test_ending),
                cmocka_unit_test(test_result_of_removal),
                cmocka_unit_test(test_displaced),
                cmocka_unit_test(test_recover_all),
                cmocka_unit_test(test_history_exchange),
                cmocka_unit_test(test_rollback),
                cmocka_unit_test(test_stop),
                cmocka_unit_test(test_stop_and_cancel_with_installer),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
