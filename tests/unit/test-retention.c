/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/backup/retention.h"
#include "test-util.h"

#define MONDAY (1704110400 * USEC_PER_SEC)
#define HOUR (3600 * USEC_PER_SEC)

/* A letter is a backup: verified, unverified, held, manual, of another cluster, or tonight's. "d" was damaged
 * after its verification, and "e" and "l" have a much earlier or later date in their description.
 * A dot is one that has expired. */
static void assert_kept(const char *backups, uint64_t interval, unsigned days, unsigned weeks, const char *expected) {
        StoredBackup items[64];
        StoredBackups all = { .items = items, .n_items = strlen(backups) };
        bool expired[64];
        char kept[65] = "";

        assert_return_code(setenv("TZ", "UTC", 1), errno);
        for (size_t i = 0; i < all.n_items; i++) {
                items[i] = (StoredBackup){ .mtime_usec = MONDAY + i * interval, .was_verified = backups[i] != 'u' };
                items[i].about = (BackupDescription){
                        .job = backups[i] == 't' ? "00000001" : "0badcafe",
                        .reason = backups[i] == 'm' ? BACKUP_MANUAL : BACKUP_NIGHTLY,
                        .cluster_id = backups[i] == 'o' ? "other" : "ours",
                        .usec = MONDAY + i * interval,
                        .verified = backups[i] != 'u' && backups[i] != 'd',
                        .damaged = backups[i] == 'd',
                        .held = backups[i] == 'h',
                };
                if (backups[i] == 'e')
                        items[i].about.usec -= 9000 * HOUR;
                if (backups[i] == 'l')
                        items[i].about.usec += 9000 * HOUR;
        }

        retention_choose(&all,
                         &(Retention){ .days = days, .weeks = weeks, .cluster_id = "ours", .tonight = "00000001" },
                         expired);
        for (size_t i = 0; i < all.n_items; i++)
                kept[i] = expired[i] ? '.' : backups[i];
        assert_string_equal(kept, expected);
}

static void test_days_and_weeks(void **state) {
        assert_kept("vvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvv", 24 * HOUR, 7, 4,
                    "....................v......v.....vvvvvvv");
        assert_kept("vvvvvvvvvv", 6 * HOUR, 2, 0, ".....v..vv");
        assert_kept("vvvv", 9000 * HOUR, 3, 0, ".vvv");
}

static void test_what_is_never_displaced(void **state) {
        assert_kept("vuuuuu", 24 * HOUR, 2, 0, "v...uu");
        assert_kept("uvuv", 24 * HOUR, 2, 0, ".vuv");
        assert_kept("omhvvmo", 24 * HOUR, 1, 0, "omh.vmo");
}

static void test_dates_in_the_future(void **state) {
        assert_kept("vvvtvvvv", 24 * HOUR, 3, 0, ".vvt.vvv");
        assert_kept("tvvvv", 24 * HOUR, 3, 0, "t.vvv");
}

static void test_damage_shortens_no_life(void **state) {
        assert_kept("vvvvvvvvvvvvvvvvvvvvdvvvvvvvvvvvvvvvvvvt", 24 * HOUR, 7, 4,
                    "...................vd......v.....vvvvvvt");
        assert_kept("vdvvvt", 24 * HOUR, 3, 0, "...vvt");
        assert_kept("vvvddt", 24 * HOUR, 3, 0, ".vvddt");
        assert_kept("vvvevt", 24 * HOUR, 3, 0, "..vevt");
        assert_kept("vvvlvt", 24 * HOUR, 3, 0, "..vlvt");
}

static void test_which_copy_is_replaced(void **state) {
        const StoredBackup good = {
                .about = { .reason = BACKUP_NIGHTLY,
                           .cluster_id = "a",
                           .usec = MONDAY,
                           .sha256 = "1",
                           .verified = true },
                .mtime_usec = MONDAY,
        };
        StoredBackup copy = good;

        copy.mtime_usec += 100 * HOUR; /* Somebody has moved the directory to another disk. */
        assert_false(backup_can_replace(&good, &copy));

        copy = good;
        copy.about.usec -= 100 * HOUR;
        assert_true(backup_can_replace(&good, &copy));
        assert_false(backup_can_replace(&copy, &good));

        copy = good;
        copy.about.cluster_id = "b";
        copy.stray = true;
        assert_true(backup_can_replace(&good, &copy));
        assert_false(backup_can_replace(&copy, &good));

        copy = good;
        copy.about.sha256 = "2";
        copy.about.verified = false;
        assert_true(backup_can_replace(&good, &copy));
        copy.about.usec++; /* This is another backup with the same ID. */
        assert_false(backup_can_replace(&good, &copy));
}

static void store_night(const char *state_dir, const char *job, unsigned day) {
        _cleanup_free_ char *folder = format("%s/backups/%s", state_dir, job),
                            *data = format("%s/etcd.snapshot", folder),
                            *configuration = format("%s/configuration.tar", folder);
        const BackupDescription d = {
                .job = job,
                .reason = BACKUP_NIGHTLY,
                .cluster_id = "ours",
                .usec = MONDAY + day * 24 * HOUR,
                .bytes = 1,
                .verified = true,
                .ready = true,
        };
        const struct timespec saved = { (time_t) (d.usec / USEC_PER_SEC) };

        assert_return_code(mkdir_durable(folder, 0700), 0);
        assert_return_code(write_file_durable(data, "a", 1, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_return_code(write_file_durable(configuration, "b", 1, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_return_code(utimensat(AT_FDCWD, data, (struct timespec[]){ saved, saved }, 0), errno);
        assert_return_code(backup_store_describe(data, &d, NULL), 0);
}

/* The last backup of the first week must stay, whichever bit of its description changes. */
static void test_any_damage_to_a_description(void **state) {
        const Retention keep = { .days = 1, .weeks = 2, .cluster_id = "ours", .tonight = "0000000c" };
        char dir[] = "/tmp/test-retention-XXXXXX", byte;
        _cleanup_free_ char *path = NULL;
        _cleanup_close_ int fd = -EBADF;

        assert_non_null(mkdtemp(dir));
        store_night(dir, "0000000a", 5);
        store_night(dir, "0000000b", 6);
        store_night(dir, "0000000c", 9);
        path = format("%s/backups/0000000b/description.json", dir);
        fd = open(path, O_RDWR | O_CLOEXEC);

        for (off_t at = 0; pread(fd, &byte, 1, at) == 1; at++) {
                for (unsigned bit = 0; bit < 8; bit++) {
                        _cleanup_(stored_backups_done) StoredBackups all = {};
                        bool expired[3];

                        assert_int_equal(pwrite(fd, &(char){ (char) (byte ^ (1 << bit)) }, 1, at), 1);
                        backup_store_list(&(BackupStore){ dir }, &all);
                        assert_int_equal(all.n_items, 3);
                        retention_choose(&all, &keep, expired);
                        if (expired[stored_backups_find(&all, "0000000b") - all.items])
                                fail_msg("bit %u of byte %u expires the backup", bit, (unsigned) at);
                }
                assert_int_equal(pwrite(fd, &byte, 1, at), 1);
        }
        assert_return_code(remove_tree(dir), 0);
}

static void test_missing_file_is_damage(void **state) {
        static const char *const files[] = { "etcd.snapshot", "configuration.tar", "description.json" };

        for (size_t i = 0; i < ELEMENTSOF(files); i++) {
                _cleanup_(pool_freep) Pool *pool = NULL;
                char dir[] = "/tmp/test-retention-XXXXXX";
                _cleanup_free_ char *path = NULL;
                StoredBackup good, copy;

                assert_non_null(mkdtemp(dir));
                store_night(dir, "0000000a", 5);
                assert_int_equal(backup_store_find(&(BackupStore){ dir }, "0000000a", &pool, &good), 0);
                assert_false(good.about.damaged);

                path = backup_path_beside(good.path, files[i]);
                assert_return_code(unlink(path), errno);
                assert_int_equal(backup_store_find(&(BackupStore){ dir }, "0000000a", &pool, &copy), 0);
                assert_true(copy.about.damaged && !copy.about.verified);
                assert_int_equal(copy.about.usec, good.about.usec);
                assert_true(backup_can_replace(&good, &copy));

                assert_int_equal(backup_store_remove(&copy, NULL), 0);
                assert_int_equal(backup_store_find(&(BackupStore){ dir }, "0000000a", &pool, &copy), -ENOENT);
                assert_return_code(remove_tree(dir), 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_days_and_weeks),         cmocka_unit_test(test_what_is_never_displaced),
                cmocka_unit_test(test_dates_in_the_future),    cmocka_unit_test(test_damage_shortens_no_life),
                cmocka_unit_test(test_which_copy_is_replaced), cmocka_unit_test(test_any_damage_to_a_description),
                cmocka_unit_test(test_missing_file_is_damage),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
