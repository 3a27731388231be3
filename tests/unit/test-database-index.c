/* SPDX-License-Identifier: LGPL-2.1-or-later */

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

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_sample),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
