/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "dhetcdd/metrics.h"
#include "kinds/kinds.h"
#include "systemd/textfile.h"

static char dir[] = "/tmp/dhetcd-test-metrics-XXXXXX";

static Job *add(JobQueue *q, char *const *nodes, JobState state, uint64_t queued, uint64_t ended) {
        const JobOptions options = {};
        Job *j = NULL;

        assert_int_equal(job_new(job_kind_from_string("add"), nodes, &options, 0, &j), 0);
        j->state = state;
        j->record.order.queued_usec = queued * USEC_PER_SEC;
        j->record.ended_usec = ended * USEC_PER_SEC;
        job_set_text(j, "x");
        assert_int_equal(job_queue_add(q, j), 0);
        return j;
}

static void log_types(const Job *j, const TxnRecordType *types) {
        _cleanup_free_ char *path = job_dir(j, dir);
        _cleanup_(txn_log_freep) TxnLog *l = NULL;

        assert_true(mkdir_durable(path, 0700) >= 0);
        assert_int_equal(txn_log_open(path, true, &l, NULL), 0);
        for (; *types != TXN_RECORD_UNKNOWN; types++)
                assert_int_equal(
                        txn_log_append(l, *types,
                                       &(TxnRecord){ .step = "lock",
                                                     .state = *types == TXN_RECORD_END ? "rolled-back" : NULL },
                                       NULL),
                        0);
}

static void assert_has(const char *text, const char *line) {
        _cleanup_free_ char *whole = format("\n%s\n", line);

        if (!strstr(text, whole))
                fail_msg("no line '%s' in:\n%s", line, text);
}

static void test_no_jobs(void **state) {
        JobQueue q = {};
        _cleanup_free_ char *text = metrics_format(&q, dir, &(BackupStore){ dir });

        assert_has(text, "dhetcd_jobs{state=\"stuck\"} 0");
        assert_null(strstr(text, "dhetcd_last_job"));
}

static void test_the_last_job(void **state) {
        static char *const nodes[] = { (char *) "10.0.0.2", (char *) "2001:db8::3", NULL };
        _cleanup_(job_queue_done) JobQueue q = {};
        _cleanup_free_ char *text = NULL, *info = NULL;
        Job *last;

        add(&q, nodes, JOB_STUCK, 100, 150);
        last = add(&q, nodes, JOB_ROLLED_BACK, 110, 200);
        add(&q, nodes, JOB_QUEUED, 120, 0);
        log_types(last, (const TxnRecordType[]){ TXN_RECORD_NOTE, TXN_RECORD_INTENT, TXN_RECORD_DONE, TXN_RECORD_COMMIT,
                                                 TXN_RECORD_UNDO, TXN_RECORD_UNDO_FAILED, TXN_RECORD_END,
                                                 TXN_RECORD_UNKNOWN });

        text = metrics_format(&q, dir, &(BackupStore){ dir });
        info = format("dhetcd_last_job_id_info{job_id=\"%s\",kind=\"add\",state=\"rolled-back\"} 1", last->id);
        assert_has(text, info);
        assert_has(text, "dhetcd_jobs{state=\"queued\"} 1");
        assert_has(text, "dhetcd_jobs{state=\"stuck\"} 1");
        assert_has(text, "dhetcd_last_job_success 0");
        assert_has(text, "dhetcd_last_job_end_timestamp_seconds 200.000");
        assert_has(text, "dhetcd_last_job_duration_seconds 90.000");
        assert_has(text, "dhetcd_last_job_steps{result=\"done\"} 2");
        assert_has(text, "dhetcd_last_job_steps{result=\"undone\"} 1");
        assert_has(text, "dhetcd_last_job_steps{result=\"undo-failed\"} 1");
}

static void test_last_backup(void **state) {
        static char *const nodes[] = { (char *) "10.0.0.2", NULL };
        _cleanup_(job_queue_done) JobQueue q = {};
        _cleanup_free_ char *without = NULL, *with = NULL;

        add(&q, nodes, JOB_SUCCEEDED, 500, 510);
        add(&q, nodes, JOB_REFUSED, 300, 310)->kind = job_kind_from_string("backup");
        without = metrics_format(&q, dir, &(BackupStore){ dir });
        assert_has(without, "dhetcd_last_backup_timestamp_seconds 0.000");

        add(&q, nodes, JOB_SUCCEEDED, 200, 210)->kind = job_kind_from_string("backup");
        add(&q, nodes, JOB_SUCCEEDED, 100, 110)->kind = job_kind_from_string("backup");
        with = metrics_format(&q, dir, &(BackupStore){ dir });
        assert_has(with, "dhetcd_last_backup_timestamp_seconds 210.000");
}

static void test_file(void **state) {
        _cleanup_free_ char *file = format("%s/" METRICS_FILE, dir), *none = format("%s/none", dir);
        _cleanup_free_ char *text = NULL, *expected = metrics_format(&(JobQueue){}, dir, &(BackupStore){ dir });
        struct stat st;

        textfile_publish(NULL, "", METRICS_FILE, expected);
        textfile_publish(NULL, none, METRICS_FILE, expected);
        assert_int_equal(path_exists(none), 0);
        textfile_publish(NULL, dir, METRICS_FILE, expected);
        textfile_publish(NULL, dir, METRICS_FILE, expected);
        assert_int_equal(stat(file, &st), 0);
        assert_int_equal(st.st_mode & 0777, 0644);
        assert_int_equal(read_file(file, 65536, false, &text, NULL), 0);
        assert_string_equal(text, expected);
}

static int setup(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        return mkdtemp(dir) ? 0 : -1;
}

static int teardown(void **state) {
        return remove_tree(dir);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_no_jobs, setup, teardown),
                cmocka_unit_test_setup_teardown(test_the_last_job, setup, teardown),
                cmocka_unit_test_setup_teardown(test_last_backup, setup, teardown),
                cmocka_unit_test_setup_teardown(test_file, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
