/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <sched.h>
#include <sys/mount.h>

#include "test-util.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "dhetcdd/job-queue.h"
#include "kinds/kinds.h"

#define KEEP_BACKUPS 7U

static char dir[] = "/tmp/dhetcd-test-queue-XXXXXX";
static char *const one_node[] = { (char *) "10.0.0.2", NULL };
static char *const two_nodes[] = { (char *) "10.0.0.2", (char *) "2001:db8::3", NULL };

static Job *make(JobQueue *q, JobState state, uint64_t queued) {
        _cleanup_(job_options_done) JobOptions options =
                job_options_parse(json_pack("{s:I}", "wait-timeout", (json_int_t) 100));
        Job *j = NULL;

        assert_int_equal(job_new(job_kind_from_string("add"), one_node, &options, 0, &j), 0);
        j->state = state;
        j->record.order.queued_usec = queued;
        job_set_text(j, "x");
        if (q)
                assert_int_equal(job_queue_add(q, j), 0);
        return j;
}

static void test_states(void **state) {
        for (JobState s = 0; s < _JOB_STATE_MAX; s++) {
                assert_int_equal(job_state_from_string(job_state_to_string(s)), s);
                assert_int_equal(job_state_is_open(s), s == JOB_QUEUED || s == JOB_RUNNING);
        }
        assert_int_equal(job_state_from_string("finished"), _JOB_STATE_INVALID);
        assert_int_equal(job_state_from_string(NULL), _JOB_STATE_INVALID);
}

static void test_ids(void **state) {
        assert_true(job_id_is_valid("0123abcd"));
        assert_false(job_id_is_valid("0123ABCD"));
        assert_false(job_id_is_valid("0123abc"));
        assert_false(job_id_is_valid("0123abcde"));
        assert_false(job_id_is_valid("../../xx"));
        assert_false(job_id_is_valid(NULL));
}

static void test_first_come_first_served(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *c = make(&q, JOB_QUEUED, 30), *a = make(&q, JOB_QUEUED, 10), *b = make(&q, JOB_QUEUED, 20);

        assert_ptr_equal(job_queue_next(&q), a);
        assert_null(job_queue_running(&q));
        assert_int_equal(job_queue_position(&q, a), 1);
        assert_int_equal(job_queue_position(&q, b), 2);
        a->state = JOB_RUNNING;
        assert_ptr_equal(job_queue_next(&q), a); /* a restarted daemon goes on with it */
        assert_ptr_equal(job_queue_running(&q), a);
        assert_int_equal(job_queue_position(&q, a), 0);
        assert_int_equal(job_queue_position(&q, b), 1);
        assert_int_equal(job_queue_position(&q, c), 2);
        b->state = JOB_CANCELED;
        assert_int_equal(job_queue_position(&q, c), 1);
        a->state = JOB_SUCCEEDED;
        assert_ptr_equal(job_queue_next(&q), c);
        c->state = JOB_STUCK;
        assert_null(job_queue_next(&q));
        assert_int_equal(job_queue_open(&q), 0);
}

static void test_same_time_same_order(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *j[3];

        for (size_t i = 0; i < 3; i++)
                j[i] = make(NULL, JOB_QUEUED, 5);
        strcpy(j[0]->id, "cccccccc");
        strcpy(j[1]->id, "aaaaaaaa");
        strcpy(j[2]->id, "bbbbbbbb");
        for (size_t i = 0; i < 3; i++)
                assert_int_equal(job_queue_add(&q, j[i]), 0);
        assert_string_equal(q.jobs[0]->id, "aaaaaaaa");
        assert_string_equal(q.jobs[1]->id, "bbbbbbbb");
        assert_string_equal(q.jobs[2]->id, "cccccccc");
}

static void test_limit_and_double(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *more, *first = make(&q, JOB_RUNNING, 1);

        for (unsigned i = 1; i < JOB_QUEUE_OPEN_MAX; i++)
                (void) make(&q, JOB_QUEUED, 1 + i);
        more = make(NULL, JOB_QUEUED, 1000);
        assert_int_equal(job_queue_add(&q, more), -EXFULL);
        for (unsigned i = 0; i < 3; i++) /* what a takeover, or another version, has left on disk */
                assert_int_equal(job_queue_load(&q, make(NULL, JOB_RUNNING, 500 + i)), 0);
        assert_int_equal(job_queue_open(&q), JOB_QUEUE_OPEN_MAX + 3);
        assert_int_equal(job_queue_add(&q, more), -EXFULL);
        while (q.n > JOB_QUEUE_OPEN_MAX)
                job_queue_remove(&q, q.jobs[q.n - 1]);
        first->state = JOB_SUCCEEDED;
        assert_int_equal(job_queue_add(&q, more), 0);
        assert_int_equal(job_queue_add(&q, more), -EEXIST);
        assert_ptr_equal(job_queue_find(&q, more->id), more);
        job_queue_remove(&q, more);
        assert_int_equal(q.n, JOB_QUEUE_OPEN_MAX);
}

static void test_time_to_wait(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *running = make(&q, JOB_RUNNING, 0), *a = make(&q, JOB_QUEUED, 10), *b = make(&q, JOB_QUEUED, 20);
        uint64_t next;

        assert_null(job_queue_expired(&q, 109, &next)); /* a running one does not wait */
        assert_int_equal(next, 110);
        assert_ptr_equal(job_queue_expired(&q, 110, &next), a);
        a->state = JOB_REFUSED;
        assert_null(job_queue_expired(&q, 110, &next));
        assert_int_equal(next, 120);
        b->record.order.options.wait_timeout = 0;
        assert_null(job_queue_expired(&q, UINT64_MAX, &next));
        assert_true(next == UINT64_MAX);
        b->record.order.queued_usec = UINT64_MAX - 1;
        b->record.order.options.wait_timeout = INT64_MAX;
        assert_null(job_queue_expired(&q, UINT64_MAX, NULL));
        assert_int_equal(running->state, JOB_RUNNING);
}

/* After a restart of the daemon both are "running". */
static void test_rollback_waits(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *finished = make(&q, JOB_RUNNING, 1), *running = make(&q, JOB_RUNNING, 2);

        finished->record.revert = true;
        assert_ptr_equal(job_queue_running(&q), running);
        running->state = JOB_SUCCEEDED;
        assert_ptr_equal(job_queue_running(&q), finished);
}

static bool none_is_damaged(const Job *j, const Config *keep) {
        return false;
}

static Job *prunable(const JobQueue *q, unsigned keep_jobs, unsigned keep_days, uint64_t now) {
        const Config keep = { .keep_jobs = keep_jobs, .keep_days = keep_days, .keep_backups = KEEP_BACKUPS };

        return job_queue_prunable(q, &keep, now, none_is_damaged);
}

static void test_pruning(void **state) {
        const uint64_t day = 86400 * USEC_PER_SEC, now = 1000 * day;
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *old_stuck = make(&q, JOB_STUCK, 1), *old = make(&q, JOB_SUCCEEDED, 2), *mid = make(&q, JOB_REFUSED, 3),
            *young = make(&q, JOB_SUCCEEDED, 4);

        old_stuck->record.ended_usec = 1;
        old->record.ended_usec = now - 93 * day;
        mid->record.ended_usec = now - 2 * day;
        young->record.ended_usec = now - day;
        (void) make(&q, JOB_QUEUED, 5);

        assert_ptr_equal(prunable(&q, 20, 90, now), old);
        job_queue_remove(&q, old);
        assert_null(prunable(&q, 20, 90, now));
        assert_null(prunable(&q, 1, 90, now)); /* a refused one and one that succeeded: each the newest */
        make(&q, JOB_REFUSED, 6)->record.ended_usec = now;
        assert_ptr_equal(prunable(&q, 1, 90, now), mid);
        job_queue_remove(&q, mid);
        assert_null(prunable(&q, 1, 90, now));
        assert_null(prunable(&q, 1, 90, 0)); /* a clock that went back removes nothing */
        make(&q, JOB_SUCCEEDED, 7)->record.ended_usec = now + 36500 * day;
        assert_null(
                prunable(&q, 20, 90, now + 36500 * day)); /* nor does one that is far ahead, with a job that ran then */
}

/* An operator who asks for the impossible, or cancels, removes nobody's rollback. */
static void test_pruning_of_refused(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *done = make(&q, JOB_SUCCEEDED, 1), *refused = NULL;

        for (unsigned i = 2; i < 42; i++) {
                Job *j = make(&q, i % 2 ? JOB_REFUSED : JOB_CANCELED, i);

                refused = refused ?: j;
        }
        assert_null(prunable(&q, 20, 90, 0));
        (void) make(&q, refused->state, 42);
        assert_ptr_equal(prunable(&q, 20, 90, 0), refused);
        assert_ptr_equal(q.jobs[0], done);
}

/* Backups have a number of their own: no addition and no failed backup pushes them out, and they push out none. */
static void test_pruning_of_backups(void **state) {
        const uint64_t now = 1000 * 86400 * USEC_PER_SEC;
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *oldest = make(&q, JOB_SUCCEEDED, 1), *added = make(&q, JOB_SUCCEEDED, 2),
            *failed = make(&q, JOB_REFUSED, 3);

        oldest->kind = failed->kind = job_kind_from_string("backup");
        added->record.ended_usec = failed->record.ended_usec = now;
        for (unsigned i = 1; i < KEEP_BACKUPS; i++)
                make(&q, JOB_SUCCEEDED, 3 + i)->kind = job_kind_from_string("backup");
        assert_null(prunable(&q, 1, 90, now));
        make(&q, JOB_REFUSED, 10)->record.ended_usec = now;
        assert_ptr_equal(prunable(&q, 1, 90, now), failed);
        job_queue_remove(&q, failed);
        make(&q, JOB_SUCCEEDED, 11)->kind = job_kind_from_string("backup");
        assert_ptr_equal(prunable(&q, 1, 90, now), oldest);
        job_queue_remove(&q, oldest);
        assert_null(prunable(&q, 1, 90, now));
}

static bool all_but_the_oldest_are_damaged(const Job *j, const Config *keep) {
        return j->record.ended_usec > 1;
}

static void test_pruning_of_damaged_backups(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        const Config keep = { .keep_backups = 1 };
        Job *backups[3];

        for (size_t i = 0; i < ELEMENTSOF(backups); i++) {
                backups[i] = make(&q, JOB_SUCCEEDED, i + 1);
                backups[i]->kind = job_kind_from_string("backup");
                backups[i]->record.ended_usec = i + 1;
        }

        assert_ptr_equal(job_queue_prunable(&q, &keep, 0, all_but_the_oldest_are_damaged), backups[1]);
        job_queue_remove(&q, backups[1]);
        assert_null(job_queue_prunable(&q, &keep, 0, all_but_the_oldest_are_damaged));
}

static void test_pruning_of_verifications(void **state) {
        _cleanup_(job_queue_done) JobQueue q = {};
        Job *first;

        (void) make(&q, JOB_SUCCEEDED, 1);
        first = make(&q, JOB_SUCCEEDED, 2);
        first->kind = job_kind_from_string("verify-backup");
        assert_null(prunable(&q, 1, 90, 0));
        make(&q, JOB_SUCCEEDED, 3)->kind = job_kind_from_string("verify-backup");
        assert_ptr_equal(prunable(&q, 1, 90, 0), first);
}

static int setup(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        return mkdtemp(dir) ? 0 : -1;
}

static int teardown(void **state) {
        return remove_tree(dir);
}

static void test_on_disk(void **state) {
        _cleanup_(job_options_done) JobOptions options =
                job_options_parse(json_pack("{s:s, s:I}", "restart", "always", "wait-timeout", (json_int_t) 7));
        _cleanup_(job_freep) Job *a = NULL, *b = NULL;
        _cleanup_free_ Error *error = NULL;

        assert_int_equal(job_new(job_kind_from_string("add"), two_nodes, &options, 1000, &a), 0);
        job_set_text(a, "a \"text\" – of it");
        a->state = JOB_RUNNING;
        a->record.cancel = true;
        a->record.ended_usec = 5;
        assert_int_equal(job_save(a, dir, &error), 0);
        assert_int_equal(job_load(dir, a->id, &b, &error), 0);
        assert_string_equal(b->id, a->id);
        assert_int_equal(strv_length(b->record.order.nodes), 2);
        assert_string_equal(b->record.order.nodes[1], "2001:db8::3");
        assert_true(json_equal(a->record.order.options.json, b->record.order.options.json));
        assert_int_equal(b->record.order.uid, 1000);
        assert_int_equal(b->record.order.queued_usec, a->record.order.queued_usec);
        assert_int_equal(b->record.ended_usec, 5);
        assert_int_equal(b->record.order.options.wait_timeout, 7);
        assert_int_equal(b->state, JOB_RUNNING);
        assert_true(b->record.cancel);
        assert_string_equal(b->record.text, a->record.text);
}

/* Whatever a job is told, its record can be read again. */
static void test_long_text(void **state) {
        const JobOptions options = {};
        _cleanup_(job_freep) Job *a = NULL, *b = NULL;
        _cleanup_free_ Error *error = NULL;
        static char text[2000000];

        memset(text, 1, sizeof(text) - 1);
        assert_int_equal(job_new(job_kind_from_string("add"), two_nodes, &options, 0, &a), 0);
        job_set_text(a, text);
        assert_int_equal(job_save(a, dir, &error), 0);
        assert_int_equal(job_load(dir, a->id, &b, &error), 0);
        assert_int_equal(strlen(b->record.text), JOB_TEXT_MAX);
}

static void test_damaged_on_disk(void **state) {
        static const char *const texts[] = {
                "",
                "{",
                "[]",
                "{}",
                "{\"job\":\"0123abcd\",\"nodes\":[\"10.0.0.2\"],\"options\":{},\"state\":\"finished\"}",
                "{\"job\":\"0123abcd\",\"nodes\":[],\"options\":{},\"state\":\"queued\"}",
                "{\"job\":\"0123abcd\",\"nodes\":[\"x\"],\"options\":{},\"state\":\"queued\"}",
                "{\"job\":\"0123abcd\",\"nodes\":[\"10.0.0.2\"],\"options\":[],\"state\":\"queued\"}",
                "{\"job\":\"0123abcd\",\"kind\":\"cook\",\"nodes\":[\"10.0.0.2\"],\"options\":{},\"state\":\"queued\"}",
                "{\"job\":\"0123abce\",\"nodes\":[\"10.0.0.2\"],\"options\":{},\"state\":\"queued\"}",
        };
        _cleanup_free_ char *path = format("%s/0123abcd/job.json", dir), *job = format("%s/0123abcd", dir);

        assert_int_equal(mkdir_durable(job, 0700), 1);
        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                _cleanup_free_ Error *error = NULL;
                Job *j = NULL;

                assert_int_equal(write_file_durable(path, texts[i], strlen(texts[i]), 0600, (uid_t) -1, (gid_t) -1), 0);
                assert_int_equal(job_load(dir, "0123abcd", &j, &error), -EBADMSG);
                assert_null(j);
                assert_non_null(strstr(text_of(error), path));
        }
}

static void test_kinds(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_QUEUED, 1), *again = NULL;
        _cleanup_json_ json_t *kept = NULL;

        assert_ptr_equal(j->kind, job_kind_from_string("add"));
        j->kind = job_kind_from_string("rescue");
        kept = job_to_json(j);
        assert_string_equal(json_get_string(kept, "kind"), "rescue");
        assert_int_equal(job_from_json(kept, &again, NULL), 0);
        assert_ptr_equal(again->kind, job_kind_from_string("rescue"));
        FOREACH_JOB_KIND (k)
                assert_ptr_equal(job_kind_from_string(k->name), k);
        assert_null(job_kind_from_string("unknown"));
}

/* Appends a whole record to the job's log through the writer that the worker uses. */
static void log_end(const Job *j, TxnRecordType type, const char *end) {
        _cleanup_free_ char *own = job_dir(j, dir);
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        const TxnRecord *fields = end ? &(TxnRecord){ .state = end, .why = PLAIN("because") } : NULL;

        assert_true(mkdir_durable(own, 0700) >= 0);
        assert_int_equal(txn_log_open(own, true, &l, NULL), 0);
        assert_int_equal(txn_log_append(l, type, fields, NULL), 0);
}

/* What dhetcd-recover.service looks for. */
static void test_open_mark(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_QUEUED, 1);
        _cleanup_free_ char *mark = format("%s/%s/open", dir, j->id);

        for (JobState s = 0; s < _JOB_STATE_MAX; s++) {
                j->state = s;
                assert_int_equal(job_save(j, dir, NULL), 0);
                assert_int_equal(path_exists(mark) > 0, job_state_is_open(s) || s == JOB_STUCK);
                assert_int_equal(job_save(j, dir, NULL), 0);
        }
}

/* A crash between the last record and the mark. */
static void test_unmark(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_QUEUED, 1);
        _cleanup_free_ char *mark = format("%s/%s/open", dir, j->id);

        assert_int_equal(job_save(j, dir, NULL), 0);
        assert_int_equal(job_unmark(j, dir), 0);
        assert_int_equal(path_exists(mark), 1);
        j->state = JOB_STUCK;
        assert_int_equal(job_unmark(j, dir), 0);
        assert_int_equal(path_exists(mark), 1);
        j->state = JOB_CANCELED;
        assert_int_equal(job_unmark(j, dir), 0);
        assert_int_equal(path_exists(mark), 0);
}

static void test_remove_untaken(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_QUEUED, 1);
        _cleanup_free_ char *own = format("%s/%s", dir, j->id), *record = format("%s/job.json", own);
        _cleanup_free_ char *log = format("%s/log.jsonl", own), *backup = format("%s/etcd.snapshot", own);

        assert_int_equal(job_save(j, dir, NULL), 0);
        assert_int_equal(job_remove_untaken(dir, j->id), 0);
        assert_int_equal(path_exists(record), 1);

        assert_int_equal(unlink(record), 0);
        log_end(j, TXN_RECORD_INTENT, NULL);
        assert_int_equal(job_remove_untaken(dir, j->id), 0); /* it was begun: somebody must look at it */
        assert_int_equal(path_exists(log), 1);

        assert_int_equal(rename(log, backup), 0); /* as any file that is not known to precede the record */
        assert_int_equal(job_remove_untaken(dir, j->id), 0);

        assert_int_equal(unlink(backup), 0);
        assert_int_equal(job_remove_untaken(dir, j->id), 1); /* with its mark */
        assert_int_equal(path_exists(own), 0);
}

/* What cannot be removed leaves the job's record, so that it is known whose it is. */
static void test_remove_keeps_record(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_SUCCEEDED, 1);
        _cleanup_free_ char *own = format("%s/%s", dir, j->id), *record = format("%s/job.json", own);
        _cleanup_free_ char *part = format("%s/part", own);

        if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
                skip();
        assert_int_equal(job_save(j, dir, NULL), 0);
        assert_int_equal(mkdir_durable(part, 0700), 1);
        assert_int_equal(mount("tmpfs", part, "tmpfs", 0, NULL), 0);
        assert_int_equal(job_remove(dir, j->id), -EBUSY);
        assert_int_equal(path_exists(record), 1);

        assert_int_equal(job_remove_refused(dir, j->id), -EBUSY);
        assert_int_equal(path_exists(record), 0); /* nothing can be run any more */

        assert_int_equal(umount(part), 0);
        assert_int_equal(job_remove(dir, j->id), 0);
        assert_int_equal(path_exists(own), 0);
        assert_int_equal(job_remove(dir, j->id), 0);
}

static void test_log_state(void **state) {
        _cleanup_(job_freep) Job *j = make(NULL, JOB_QUEUED, 1);
        _cleanup_free_ Error *none = NULL;
        _cleanup_free_ Error *why = NULL;
        TxnState found;

        assert_int_equal(job_log_state(j, dir, &found, &none, NULL), 0);
        assert_int_equal(found, TXN_EMPTY);
        assert_null(none);

        log_end(j, TXN_RECORD_INTENT, NULL);
        assert_int_equal(job_log_state(j, dir, &found, NULL, NULL), 0);
        assert_int_equal(found, TXN_RUNNING);

        log_end(j, TXN_RECORD_END, "refused");
        assert_int_equal(job_log_state(j, dir, &found, &why, NULL), 0);
        assert_int_equal(found, TXN_REFUSED);
        assert_string_equal(text_of(why), "because");
}

/* What to do besides is told only as long as the transaction is stuck. */
static void test_advice(void **state) {
        const JobOptions options = {};
        const TxnRecord *fields = &(TxnRecord){ .state = "stuck", .why = PLAIN("because"), .advice = PLAIN("Run it") };
        _cleanup_free_ Error *stuck = NULL, *recovered = NULL;
        _cleanup_free_ char *own = NULL;
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        _cleanup_(job_freep) Job *j = NULL;
        TxnState found;

        assert_int_equal(job_new(job_kind_from_string("add"), one_node, &options, 0, &j), 0);
        own = job_dir(j, dir);
        assert_true(mkdir_durable(own, 0700) >= 0);
        assert_int_equal(txn_log_open(own, true, &l, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_END, fields, NULL), 0);
        assert_int_equal(job_log_state(j, dir, &found, &stuck, NULL), 0);
        assert_int_equal(found, TXN_STUCK);
        assert_string_equal(text_of(stuck), "because. Run it");

        l = txn_log_free(l);
        log_end(j, TXN_RECORD_END, "rolled-back");
        assert_int_equal(job_log_state(j, dir, &found, &recovered, NULL), 0);
        assert_int_equal(found, TXN_ROLLED_BACK);
        assert_string_equal(text_of(recovered), "because");
}

/* The record keeps copies, so the caller's strings and the job's text may change. */
static void test_rollbacks_are_recorded(void **state) {
        _cleanup_(job_freep) Job *j = NULL, *again = NULL;
        _cleanup_json_ json_t *json = NULL;
        char user[16];

        assert_int_equal(job_new(job_kind_from_string("add"), one_node, &(JobOptions){}, 0, &j), 0);
        j->state = JOB_SUCCEEDED;
        job_set_text(j, "added");
        for (unsigned i = 0; i <= JOB_ROLLBACKS_MAX; i++) {
                (void) snprintf(user, sizeof(user), "user%u", i);
                job_add_rollback(j, &(Requester){ .user = user }, /* force= */ false);
                job_set_text(j, "rolling back");
                job_close_rollback(j, JOB_REFUSED, user);
                job_close_rollback(j, JOB_FAILED, "no rollback is open");
        }

        json = job_to_json(j);
        assert_int_equal(job_from_json(json, &again, NULL), 0);
        assert_string_equal(again->record.own_end->text, "added");
        assert_int_equal(again->record.n_rollbacks, JOB_ROLLBACKS_MAX);
        assert_string_equal(again->record.rollbacks[0].requested_by.user, "user1");
        assert_string_equal(again->record.rollbacks[0].end.text, "user1");
        assert_string_equal(job_record_last_words(&again->record), "user20");
        assert_null(json_object_get(json, "units"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_states),
                cmocka_unit_test(test_ids),
                cmocka_unit_test(test_first_come_first_served),
                cmocka_unit_test(test_same_time_same_order),
                cmocka_unit_test(test_limit_and_double),
                cmocka_unit_test(test_time_to_wait),
                cmocka_unit_test(test_rollback_waits),
                cmocka_unit_test(test_rollbacks_are_recorded),
                cmocka_unit_test(test_pruning),
                cmocka_unit_test(test_pruning_of_refused),
                cmocka_unit_test(test_pruning_of_backups),
                cmocka_unit_test(test_pruning_of_damaged_backups),
                cmocka_unit_test(test_pruning_of_verifications),
                cmocka_unit_test_setup_teardown(test_on_disk, setup, teardown),
                cmocka_unit_test_setup_teardown(test_long_text, setup, teardown),
                cmocka_unit_test_setup_teardown(test_open_mark, setup, teardown),
                cmocka_unit_test_setup_teardown(test_unmark, setup, teardown),
                cmocka_unit_test_setup_teardown(test_remove_untaken, setup, teardown),
                cmocka_unit_test_setup_teardown(test_remove_keeps_record, setup, teardown),
                cmocka_unit_test_setup_teardown(test_damaged_on_disk, setup, teardown),
                cmocka_unit_test_setup_teardown(test_log_state, setup, teardown),
                cmocka_unit_test(test_kinds),
                cmocka_unit_test_setup_teardown(test_advice, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
