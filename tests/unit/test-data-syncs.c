/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/fs.h"
#include "disk/data-syncs.h"
#include "protocol/disk-speed.h"
#include "test-util.h"

static void test_nearest_parent_stays_empty(void **state) {
        _cleanup_(data_syncs_done) DataSyncs syncs = DATA_SYNCS_NONE;
        char made[] = "/tmp/test-data-syncs-XXXXXX";
        _cleanup_free_ char *dir = realpath(mkdtemp(made), NULL), *path = format("%s/dh/c1", dir);
        unsigned count;
        uint64_t usec;

        assert_int_equal(data_syncs_start(path, &syncs, NULL), 0);
        assert_string_equal(syncs.path, dir);
        assert_int_equal(data_syncs_finish(&syncs, &usec, &count, NULL), 0);
        assert_true(usec > 0 && count >= SYNC_SAMPLES_MIN);
        assert_int_equal(rmdir(dir), 0);
}

static void test_no_folder(void **state) {
        _cleanup_(data_syncs_done) DataSyncs syncs = DATA_SYNCS_NONE;
        _cleanup_free_ Error *why = NULL;

        assert_int_equal(data_syncs_start("/dev/null/c1", &syncs, &why), -ENOTDIR);
        assert_non_null(strstr(text_of(why), "/dev/null/c1 cannot be opened"));
}

static void test_stalls_do_not_count(void **state) {
        uint64_t samples[] = { 9000000, 700, 800, 5000000, 600 };

        assert_int_equal(sync_median(samples, ELEMENTSOF(samples)), 800);
        assert_int_equal(sync_median(samples, 0), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_nearest_parent_stays_empty),
                cmocka_unit_test(test_no_folder),
                cmocka_unit_test(test_stalls_do_not_count),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
