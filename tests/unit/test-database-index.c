/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/mman.h>

#include "basic/fs.h"
#include "disk/database-index.h"
#include "test-util.h"

/* etcd 3.7.5 wrote this database, and reported the applied index 53. Its root is a branch page. */
#define SAMPLE SOURCE_DIR "/tests/fuzz/seeds/database-index/member"
#define INDEX 53U
#define PAGE 4096U
#define ROOT_OFFSET 32U /* in a meta page */

static uint64_t index_of(const char *data, size_t size) {
        _cleanup_close_ int fd = memfd_create("db", MFD_CLOEXEC);

        assert_true(fd >= 0);
        assert_int_equal(write_all(fd, data, size), 0);
        return database_read_index(fd);
}

static void test_sample(void **state) {
        _cleanup_free_ char *data = NULL;
        size_t size;

        assert_int_equal(read_file(SAMPLE, 16 * PAGE, /* follow= */ false, &data, &size), 0);
        assert_int_equal(index_of(data, size), INDEX);
        assert_int_equal(index_of(data, 2 * PAGE), 0);
        assert_int_equal(index_of(data, 0), 0);

        /* If one meta page is torn, the other one is used. In this sample, both lead to the same index. */
        data[PAGE + ROOT_OFFSET] = 100;
        assert_int_equal(index_of(data, size), INDEX);
        data[ROOT_OFFSET] = 100;
        assert_int_equal(index_of(data, size), 0);
}

static void test_state(void **state) {
        _cleanup_close_ int fd = open(SAMPLE, O_RDONLY | O_CLOEXEC), empty = memfd_create("db", MFD_CLOEXEC);
        static DatabaseState found;

        assert_int_equal(database_read_state(fd, &found), 0);
        assert_int_equal(found.index, INDEX);
        assert_int_equal(found.auth_revision, 18);
        assert_false(found.auth_enabled);
        assert_int_equal(found.n_leases, 22);
        for (size_t i = 1; i < found.n_leases; i++)
                assert_true(found.leases[i - 1] < found.leases[i]);
        assert_int_equal(database_read_state(empty, &found), -EBADMSG);
}

static void test_removed_members(void **state) {
        _cleanup_close_ int fd = open(SAMPLE, O_RDONLY | O_CLOEXEC), empty = memfd_create("db", MFD_CLOEXEC);
        char **ids = NULL;

        assert_int_equal(database_read_removed(fd, &ids), 0);
        assert_null(ids);
        assert_int_equal(database_read_removed(empty, &ids), -EBADMSG);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_sample),
                cmocka_unit_test(test_state),
                cmocka_unit_test(test_removed_members),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
