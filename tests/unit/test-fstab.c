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

/* The expected results are those of systemd-fstab-generator 252. */
static void test_lines(void **state) {
        static const struct {
                const char *text, *where; /* NULL: systemd makes no unit */
                MountTime time;
        } rows[] = {
                { "  LABEL=etcd\t/no//data/\text4", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/my\\040data xfs defaults\n", "/no/my data", MOUNT_EARLY },
                { "/dev/sdb no/data xfs defaults\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs noauto,x-systemd.automount 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs noauto,comment=systemd.automount 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs noauto,auto 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs nofail,fail 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs noauto_da_alloc 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs x-a=b\\,noauto 0 0\n", "/no/data", MOUNT_EARLY },
                { "/dev/sdb /no/data xfs noauto\r\n", "/no/data", MOUNT_EARLY },
                { "UUID=1 /no/data xfs defaults,nofail 0 2\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data/ xfs _netdev 0 0\n", "/no/data", MOUNT_LATE },
                { "server:/export /no/data/ nfs4 defaults 0 0\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data ocfs2 defaults 0 0\n", "/no/data", MOUNT_LATE },
                { "volume /no/data fuse.glusterfs defaults 0 0\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data xfs noauto,x-systemd.wanted-by=a.target\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data xfs x-systemd.required-by=a.service,noauto\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data xfs x-systemd.required-by=a.service\n", "/no/data", MOUNT_LATE },
                { "/dev/sdb /no/data xfs noauto,defaults 0 0\n", "/no/data", MOUNT_ON_DEMAND },
                { "/dev/sdb /no/data xfs noauto=1 0 0\n", "/no/data", MOUNT_ON_DEMAND },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/data xfs defaults\n", "/no/data", MOUNT_ON_DEMAND },
                { " # /dev/sdb /no/data xfs defaults 0 0\n\n" },
                { "/dev/sdb none swap sw 0 0\n/dev/sdc /no/data swap sw 0 0\n" },
                { "map /no/data autofs defaults 0 0\n" },
                { "/dev/sda / xfs defaults 0 1\n" },
                { "/dev/sda\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(boot_mounts_done) BootMounts mounts = {};

                read_text(rows[i].text, &mounts);
                if (mounts.n_items != (rows[i].where ? 1 : 0))
                        fail_msg("%zu mounts in %s", mounts.n_items, rows[i].text);
                if (!rows[i].where)
                        continue;

                assert_string_equal(mounts.items[0].where, rows[i].where);
                if (mounts.items[0].time != rows[i].time)
                        fail_msg("time %u for %s", mounts.items[0].time, rows[i].text);
        }
}

static void test_which_lines_hide_a_path(void **state) {
        static const struct {
                const char *text;
                bool hides;
        } rows[] = {
                { "/dev/sdb /no/data xfs nofail\n", true },
                { "/dev/sdb /no/data xfs noauto\n", false },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/data/logs xfs defaults\n", true },
                { "/dev/sdb /no/data xfs noauto\n/no/data/logs /no/logs bind defaults\n", true },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs x-systemd.requires-mounts-for=/no/data/a\n", true },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs x-systemd.wants=/no/data\n", true },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs x-systemd.requires=no-d\\x61ta.mount\n", true },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs x-systemd.requires=no-data.service\n", false },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs x-systemd.after=/no/data\n", false },
                { "/dev/sdb /no/data xfs noauto\n/dev/sdc /no/b xfs noauto,x-systemd.requires=/no/data\n", false },
                { "/dev/sdb /no/data xfs noauto,x-systemd.wanted-by\n", false },
                { "/no/data /no/data none bind,noexec\n", false },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_(boot_mounts_done) BootMounts mounts = {};

                read_text(rows[i].text, &mounts);
                if (!!boot_mounts_find(&mounts, "/no/data/etcd") != rows[i].hides)
                        fail_msg("wrong result for %s", rows[i].text);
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
                cmocka_unit_test(test_which_lines_hide_a_path),
                cmocka_unit_test(test_links_are_resolved),
                cmocka_unit_test(test_the_deepest_mount_contains_a_path),
                cmocka_unit_test(test_unreadable_file),
        };

        return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
