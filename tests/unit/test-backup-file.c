/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Backups as files, and the jobs' store of them. */

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "test-util.h"

#define PAGE 4096U
#define PAGES 40U
#define DATABASE (PAGES * PAGE)

static char dir[] = "/tmp/test-backup-file-XXXXXX", sha256[DIGEST_HEX_SIZE];
static uint8_t snapshot[DATABASE + DIGEST_SIZE];

static void save(const char *path, const void *data, size_t size) {
        assert_int_equal(write_file_durable(path, data, size, 0600, (uid_t) -1, (gid_t) -1), 0);
}

static int setup(void **state) {
        const uint32_t meta[] = { 0xed0cdaed, 2, PAGE };
        const uint64_t pages = PAGES;

        memset(snapshot, 'x', DATABASE);
        memcpy(snapshot + 16, meta, sizeof(meta));
        memcpy(snapshot + 56, &pages, sizeof(pages));
        assert_int_equal(digest_bytes(snapshot, DATABASE, sha256), 0);
        for (size_t i = 0; i < DIGEST_SIZE; i++)
                assert_int_equal(sscanf(sha256 + 2 * i, "%2hhx", snapshot + DATABASE + i), 1);

        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        assert_non_null(mkdtemp(dir));
        return chdir(dir);
}

static int teardown(void **state) {
        return chdir("/") < 0 ? -1 : remove_tree(dir);
}

static int open_and_check(const char *path, const char *words) {
        _cleanup_(backup_freep) Backup *b = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        r = backup_open(path, &b, &why);
        if (r >= 0)
                r = backup_check(b, NULL, &why);
        if (r < 0 && !strstr(why, words))
                fail_msg("%s", why);
        if (r >= 0)
                assert_string_equal(b->sha256, sha256);
        return r;
}

static void test_plain(void **state) {
        save("./file", snapshot, sizeof(snapshot));
        assert_int_equal(open_and_check("file", "?"), 0);
        save("./file", snapshot, DATABASE); /* a copied member/snap/db */
        assert_int_equal(open_and_check("file", "?"), 0);

        save("./file", snapshot, DATABASE - PAGE);
        assert_int_equal(open_and_check("file", "truncated"), -EBADMSG);
        save("./file", snapshot, DATABASE + 1);
        assert_int_equal(open_and_check("file", "truncated"), -EBADMSG);
        snapshot[9000]++;
        save("./file", snapshot, sizeof(snapshot));
        assert_int_equal(open_and_check("file", "that etcd appended"), -EBADMSG);

        save("./file", snapshot + 100, 5000);
        assert_int_equal(open_and_check("file", "is neither a snapshot"), -EBADMSG);
        assert_int_equal(open_and_check("/dev/null", "not a regular file"), -EBADMSG);
        assert_int_equal(open_and_check("none", "cannot be opened"), -ENOENT);
}

static void test_export(void **state) {
        const BackupManifest *manifest = &(BackupManifest){ .sha256 = sha256, .usec = 7 };
        _cleanup_close_ int fd = open("export.tar", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        _cleanup_(backup_freep) Backup *kept = NULL, *exported = NULL;

        save("./" BACKUP_SNAPSHOT, snapshot, sizeof(snapshot));
        assert_return_code(mkdir_durable("./files/etc", 0700), 0);
        save("./files/etc/config.yaml", "name: a\n", 8);
        assert_return_code(symlink("/nowhere", "files/etc/latest"), errno);
        assert_int_equal(backup_write_configuration("./" BACKUP_CONFIGURATION, manifest, "package", 7, "files", NULL),
                         0);
        assert_int_equal(open_and_check(BACKUP_CONFIGURATION, "not a complete backup"), -EBADMSG);

        assert_int_equal(backup_open(BACKUP_SNAPSHOT, &kept, NULL), 0);
        assert_int_equal(backup_export(kept, fd, NULL), 0);
        assert_int_equal(backup_open("export.tar", &exported, NULL), 0);
        assert_string_equal(exported->manifest.sha256, sha256);
        assert_int_equal(exported->manifest.usec, 7);
        assert_string_equal(exported->package, "package");
        assert_int_equal(exported->usec, 7);
        assert_int_equal(open_and_check("export.tar", "?"), 0);

        assert_int_equal(pwrite(fd, "y", 1, (off_t) exported->offset + 9000), 1);
        assert_int_equal(open_and_check("export.tar", "is damaged"), -EBADMSG);
        assert_return_code(ftruncate(fd, (off_t) exported->offset + 2 * PAGE), errno);
        assert_int_equal(open_and_check("export.tar", "truncated"), -EBADMSG);
}

static void test_newest(void **state) {
        StoredBackup found;

        backup_store_newest(dir, false, &found);
        assert_int_equal(found.usec, 0);

        assert_return_code(mkdir_durable("./0000000a", 0700), 0);
        assert_return_code(mkdir_durable("./0000000b", 0700), 0);
        save("./0000000a/" BACKUP_SNAPSHOT, "a", 1);
        save("./0000000b/" BACKUP_SNAPSHOT, "b", 1);
        assert_return_code(utimensat(AT_FDCWD, "0000000a/" BACKUP_SNAPSHOT, (struct timespec[]){ { 5 }, { 5 } }, 0),
                           errno);
        assert_int_equal(backup_store_mark(dir, "0000000a", true), 0);

        backup_store_newest(dir, false, &found);
        assert_string_equal(found.job, "0000000b");
        backup_store_newest(dir, true, &found);
        assert_string_equal(found.job, "0000000a");

        assert_int_equal(backup_store_mark(dir, "0000000b", false), 0);
        backup_store_newest(dir, false, &found);
        assert_int_equal(found.usec, 5 * USEC_PER_SEC);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_plain, setup, teardown),
                cmocka_unit_test_setup_teardown(test_export, setup, teardown),
                cmocka_unit_test_setup_teardown(test_newest, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
