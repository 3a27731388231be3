/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/wal-head.h"
#include "test-util.h"

#define SAMPLE SOURCE_DIR "/tests/fuzz/seeds/wal-head/member" /* of etcd 3.5.16 */
#define MEMBER 0x9c738bf239298d84ULL
#define CLUSTER 0x981600a831822c89ULL
#define END_OF_IDS 56U

static void test_parse(void **state) {
        _cleanup_free_ char *head = NULL;
        MemberIdentity identity;
        size_t size;

        assert_int_equal(read_file(SAMPLE, 4096, /* follow= */ false, &head, &size), 0);
        identity = wal_parse_identity((uint8_t *) head, size);
        assert_int_equal(identity.member_id, MEMBER);
        assert_int_equal(identity.cluster_id, CLUSTER);

        for (size_t cut = 0; cut < END_OF_IDS; cut++)
                assert_int_equal(wal_parse_identity((uint8_t *) head, cut).cluster_id, 0);
        assert_int_equal(wal_parse_identity((uint8_t[64]){}, 64).cluster_id, 0);
}

static void test_read(void **state) {
        char dir[] = "/tmp/dhetcd-test-XXXXXX";
        _cleanup_free_ char *link = format("%s/0.wal", mkdtemp(dir)), *fifo = format("%s/1.wal", dir);
        _cleanup_free_ char *file = format("%s/2.wal", dir), *head = NULL;
        size_t size;

        assert_int_equal(symlink(SAMPLE, link), 0);
        assert_int_equal(mkfifo(fifo, 0600), 0);
        assert_int_equal(wal_read_identity(dir).cluster_id, 0);

        assert_int_equal(read_file(SAMPLE, 4096, /* follow= */ false, &head, &size), 0);
        assert_int_equal(write_file_durable(file, head, size, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(wal_read_identity(dir).cluster_id, CLUSTER);

        assert_int_equal(remove_tree(dir), 0);
        assert_int_equal(wal_read_identity(dir).cluster_id, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_parse),
                cmocka_unit_test(test_read),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
