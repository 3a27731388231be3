/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/stat.h>

#include "test-util.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "txn/snapshot.h"
/* The daemon is no library. */
#include "dhetcdd/host/host-history.c"

#define DAY ((time_t) 86400)
#define NOW ((time_t) 40000 * DAY)

static char dir[] = "/tmp/test-host-history-XXXXXX";
static char *records, *tree;

static int make_dir(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        if (!mkdtemp(dir))
                return -1;
        records = format("%s/host", dir);
        tree = format("%s/tree", dir);
        return mkdir(records, 0700);
}

static int drop_dir(void **state) {
        free(records);
        free(tree);
        return remove_tree(dir);
}

static void set_time(const char *path, time_t seconds) {
        const struct timespec times[2] = { { .tv_sec = seconds }, { .tv_sec = seconds } };

        assert_int_equal(utimensat(AT_FDCWD, path, times, 0), 0);
}

static void add_record(const char *job, time_t seconds) {
        _cleanup_free_ char *at = format("%s/%s", records, job);

        assert_true(mkdir_durable(at, 0700) >= 0);
        set_time(at, seconds);
}

/* It can be rolled back. */
static void add_succeeded(const char *job, time_t seconds) {
        _cleanup_free_ char *record = format("%s/%s", records, job), *path = format("%s/snapshots/unlock", record);
        char digest[DIGEST_HEX_SIZE];

        assert_int_equal(snapshot_take(path, (char *const[]){ tree, NULL }, NULL, digest, NULL), 1);
        set_time(record, seconds);
}

/* Joined with spaces, oldest last. */
static void assert_old(const char *open_job, unsigned keep_jobs, unsigned keep_days, const char *expected) {
        _cleanup_strv_ char **old = NULL;
        _cleanup_free_ char *joined = NULL;

        assert_int_equal(host_history_old(records, open_job, &(HistoryLimits){ keep_jobs, keep_days },
                                          (uint64_t) NOW * USEC_PER_SEC, &old, NULL),
                         0);
        joined = strv_join(old, " ");
        assert_string_equal(joined ?: "", expected);
}

static void test_names(void **state) {
        assert_true(job_id_is_valid("0123abcd"));
        assert_false(job_id_is_valid("0123abcD"));
        assert_false(job_id_is_valid("0123abcd-1"));
        assert_false(job_id_is_valid("0123abc"));
        assert_false(job_id_is_valid("lock.json"));
        assert_false(job_id_is_valid("."));
        assert_false(job_id_is_valid(NULL));
}

static void test_nothing_there(void **state) {
        assert_old(NULL, 1, 1, "");
        assert_int_equal(remove_tree(records), 0);
        assert_old(NULL, 1, 1, "");
}

static void test_by_number_of_jobs(void **state) {
        add_record("aaaaaaaa", NOW - 30);
        add_record("bbbbbbbb", NOW - 10);
        add_record("cccccccc", NOW - 20);
        add_record("dddddddd", NOW - 50);
        assert_old(NULL, 4, 1, "");
        assert_old(NULL, 3, 1, "dddddddd");
        assert_old(NULL, 1, 1, "cccccccc aaaaaaaa dddddddd");
        /* The open job is kept, and takes nobody's place. */
        assert_old("dddddddd", 2, 1, "aaaaaaaa");
        assert_old("bbbbbbbb", 1, 1, "aaaaaaaa dddddddd");
}

/* However many jobs fail after it, what succeeded can be rolled back. */
static void test_what_succeeded_counts_apart(void **state) {
        add_succeeded("aaaaaaaa", NOW - 50);
        add_record("bbbbbbbb", NOW - 30);
        add_record("cccccccc", NOW - 10);
        assert_old(NULL, 1, 1, "bbbbbbbb");
        add_succeeded("dddddddd", NOW - 5);
        assert_old(NULL, 1, 1, "bbbbbbbb aaaaaaaa");
}

static void test_by_age(void **state) {
        add_record("aaaaaaaa", NOW - 1 * DAY);
        add_record("bbbbbbbb", NOW - 5 * DAY);
        add_record("cccccccc", NOW + 5 * DAY); /* the clock was set back */
        assert_old(NULL, 9, 2, "bbbbbbbb");
        assert_old("bbbbbbbb", 9, 2, "");
        assert_old(NULL, 9, 5, "");
}

static void test_clock_is_ahead(void **state) {
        add_record("aaaaaaaa", NOW - 36501 * DAY);
        add_record("bbbbbbbb", NOW - 36500 * DAY);
        add_record("cccccccc", NOW); /* it ran then */
        assert_old(NULL, 9, 2, "");
}

static void test_the_decision_needs_no_disk(void **state) {
        Entry items[] = {
                { (char *) "open", 1, false },
                { (char *) "old", 2, false },
                { (char *) "done", 3, true },
                { (char *) "new", 4, false },
        };
        _cleanup_strv_ char **old = NULL;

        old = choose_old((Entries){ items, ELEMENTSOF(items) }, "open", &(HistoryLimits){ 1, 1 }, 5);
        assert_int_equal(strv_length(old), 1);
        assert_string_equal(old[0], "old");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_names),
                cmocka_unit_test(test_the_decision_needs_no_disk),
                cmocka_unit_test_setup_teardown(test_nothing_there, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_by_number_of_jobs, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_what_succeeded_counts_apart, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_by_age, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_clock_is_ahead, make_dir, drop_dir),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
