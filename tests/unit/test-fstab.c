/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/fstab.h"
#include "test-util.h"

static char directory[] = "/tmp/dhetcd-test-XXXXXX";

static int make_directory(void **state) {
        return mkdtemp(directory) ? 0 : -1;
}

static int remove_directory(void **state) {
        return remove_tree(directory);
}

static void read_text(const char *text, BootMounts *ret) {
        _cleanup_free_ char *path = format("%s/fstab", directory);

        assert_int_equal(write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(boot_mounts_read_fstab(ret, path), 0);
}

static void test_lines(void **state) {
        static const struct {
                const char *text, *where; /* NULL: nothing is mounted at boot */
        } rows[] = {
                { "UUID=1 /no/data xfs defaults,nofail 0 2\n", "/no/data" },
                { "  LABEL=etcd\t/no//data/\text4", "/no/data" },
                { "/dev/sdb /no/my\\040data xfs defaults\n", "/no/my data" },
                { "server:/export /no/data/ nfs _netdev 0 0\n", "/no/data" },
                { "/dev/sdb /no/data xfs noauto,x-systemd.automount 0 0\n", "/no/data" },
                { "/dev/sdb /no/data xfs noauto,auto 0 0\n", "/no/data" },
                { "/dev/sdb /no/data xfs noauto_da_alloc 0 0\n", "/no/data" },
                { "/dev/sdb /no/data xfs defaults,noauto 0 0\n" },
                { "/dev/sdb /no/data xfs noauto\r\n" },
                { " # /dev/sdb /no/data xfs defaults 0 0\n\n" },
                { "/dev/sdb none swap sw 0 0\n/dev/sdc /no/data swap sw 0 0\n" },
                { "/dev/sda / xfs defaults 0 1\n" },
                { "/no/data /no/data none bind,noexec 0 0\n" },
                { "/dev/sdb /no/data\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(boot_mounts_done) BootMounts mounts = {};

                read_text(rows[i].text, &mounts);
                if (mounts.n_items != (rows[i].where ? 1 : 0))
                        fail_msg("%zu mounts in %s", mounts.n_items, rows[i].text);
                if (rows[i].where)
                        assert_string_equal(mounts.items[0].where, rows[i].where);
        }
}

static void test_links_are_resolved(void **state) {
        _cleanup_free_ char *link = format("%s/link", directory);
        _cleanup_free_ char *text = format("%s/from %s/to none bind 0 0\n", link, link);
        _cleanup_(boot_mounts_done) BootMounts mounts = {};

        assert_int_equal(symlink("/no/target", link), 0);
        read_text(text, &mounts);
        assert_int_equal(mounts.n_items, 1);
        assert_string_equal(mounts.items[0].where, "/no/target/to");
        assert_string_equal(mounts.items[0].bind_from, "/no/target/from");
}

static void test_the_deepest_mount_contains_a_path(void **state) {
        _cleanup_(boot_mounts_done) BootMounts mounts = {};

        read_text("/dev/sdb /no/lib/etcd xfs defaults\n/dev/sdc /no xfs defaults\n", &mounts);
        assert_string_equal(boot_mounts_find(&mounts, "/no/lib/etcd/dh")->where, "/no/lib/etcd");
        assert_string_equal(boot_mounts_find(&mounts, "/no/lib/etcd")->where, "/no/lib/etcd");
        assert_string_equal(boot_mounts_find(&mounts, "/no/lib/etcd2")->where, "/no");
        assert_null(boot_mounts_find(&mounts, "/none"));
}

static void test_unreadable_file(void **state) {
        _cleanup_(boot_mounts_done) BootMounts mounts = {};

        assert_int_equal(boot_mounts_read_fstab(&mounts, "/no/fstab"), 0);
        assert_int_equal(boot_mounts_read_fstab(&mounts, directory), -EIO);
        assert_int_equal(mounts.n_items, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_lines),
                cmocka_unit_test(test_links_are_resolved),
                cmocka_unit_test(test_the_deepest_mount_contains_a_path),
                cmocka_unit_test(test_unreadable_file),
        };

        return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
