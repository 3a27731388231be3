/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Backups as files, and the jobs' store of them. */

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-import.h"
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
        digest_bytes(snapshot, DATABASE, sha256);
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
        _cleanup_free_ Error *why = NULL;
        int r;

        r = backup_open(path, &b, &why);
        if (r >= 0)
                r = backup_check(b, NULL, &why);
        if (r < 0 && !strstr(text_of(why), words))
                fail_msg("%s", text_of(why));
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

/* libarchive does not free a writer's buffer after a write has failed. These exist only with the leak sanitizer. */
void __lsan_disable(void) __attribute__((weak));
void __lsan_enable(void) __attribute__((weak));

static void test_export_to_full_disk(void **state) {
        _cleanup_close_ int fd = open("/dev/full", O_WRONLY | O_CLOEXEC);
        _cleanup_(backup_freep) Backup *kept = NULL;
        _cleanup_free_ Error *why = NULL;

        save("./" BACKUP_SNAPSHOT, snapshot, sizeof(snapshot));
        assert_return_code(mkdir_durable("./files/etc", 0700), 0);
        assert_int_equal(backup_write_configuration("./" BACKUP_CONFIGURATION, &(BackupManifest){ .sha256 = sha256 },
                                                    "package", 7, "files", NULL),
                         0);
        assert_int_equal(backup_open(BACKUP_SNAPSHOT, &kept, NULL), 0);
        if (__lsan_disable)
                __lsan_disable();
        assert_int_equal(backup_export(kept, fd, &why), -ENOSPC);
        if (__lsan_enable)
                __lsan_enable();
        assert_non_null(strstr(text_of(why), strerror(ENOSPC)));
}

static void test_damage_anywhere(void **state) {
        const BackupManifest *manifest = &(BackupManifest){ .sha256 = sha256, .sums = true };
        _cleanup_close_ int fd = open("export.tar", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        _cleanup_(backup_freep) Backup *kept = NULL, *exported = NULL;
        uint8_t byte;

        save("./" BACKUP_SNAPSHOT, snapshot, sizeof(snapshot));
        assert_return_code(mkdir_durable("./files/etc", 0700), 0);
        save("./files/etc/zürich\n.yaml", "name: a\n", 8);
        assert_int_equal(backup_write_configuration("./" BACKUP_CONFIGURATION, manifest, "package", 7, "files", NULL),
                         0);
        assert_int_equal(backup_open(BACKUP_SNAPSHOT, &kept, NULL), 0);
        assert_int_equal(backup_export(kept, fd, NULL), 0);
        assert_int_equal(backup_open("export.tar", &exported, NULL), 0);

        for (uint64_t at = 0; pread(fd, &byte, 1, (off_t) at) == 1; at += at - exported->offset < DATABASE ? PAGE : 1) {
                assert_int_equal(pwrite(fd, &(uint8_t){ byte ^ 1 }, 1, (off_t) at), 1);
                if (open_and_check("export.tar", "export.tar") >= 0)
                        fail_msg("damage at byte %u passes", (unsigned) at);
                assert_int_equal(pwrite(fd, &byte, 1, (off_t) at), 1);
        }
        assert_int_equal(open_and_check("export.tar", "?"), 0);
}

static void save_as_1_1(const char *job, const char *kind, time_t seconds, const char *mark) {
        _cleanup_free_ char *folder = format("%s/jobs/%s", dir, job),
                            *record = format("{\"job\":\"%s\",\"kind\":\"%s\",\"nodes\":[]}", job, kind);

        assert_return_code(mkdir_durable(folder, 0700), 0);
        assert_return_code(chdir(folder), errno);
        save("./job.json", record, strlen(record));
        save("./" BACKUP_SNAPSHOT, "a", 1);
        assert_return_code(utimensat(AT_FDCWD, BACKUP_SNAPSHOT, (struct timespec[]){ { seconds }, { seconds } }, 0),
                           errno);
        if (mark)
                save(mark, "", 0);
}

static void test_newest(void **state) {
        _cleanup_(stored_backups_done) StoredBackups none = {}, all = {};
        const BackupStore store = { dir };

        backup_store_list(&store, &none);
        assert_null(stored_backups_newest(&none, backup_is_good));

        save_as_1_1("0000000a", "backup", 5, "./backup-proved");
        save_as_1_1("0000000b", "add", 6, NULL);
        save_as_1_1("0000000c", "backup", 7, "./backup-damaged");
        save_as_1_1("0000000d", "restore", 8, "./backup-proved");
        backup_store_list(&store, &all);
        assert_int_equal(all.n_items, 4);
        assert_string_equal(stored_backups_newest(&all, backup_is_good)->about.job, "0000000b");
        assert_int_equal(stored_backups_newest(&all, backup_is_verified)->about.usec, 5 * USEC_PER_SEC);
        assert_true(backup_store_is_last_verified(&store, "0000000a"));
        assert_false(backup_store_is_last_verified(&store, "0000000d"));

        all.items[1].about.usec = now_real() + 2 * 86400 * USEC_PER_SEC;
        assert_string_equal(stored_backups_newest(&all, backup_is_good)->about.job, "0000000a");
        all.items[0].about.usec = all.items[1].about.usec;
        assert_string_equal(stored_backups_newest(&all, backup_is_verified)->about.job, "0000000a");
}

/* The temporary file has the cluster's keys. */
static void test_failed_rename_leaves_nothing(void **state) {
        const BackupManifest *manifest = &(BackupManifest){ .sha256 = sha256, .usec = 7 };

        assert_return_code(mkdir_durable("./files/etc", 0700), 0);
        assert_return_code(mkdir_durable("./job/taken/by-a-folder", 0700), 0);
        assert_int_equal(backup_write_configuration("./job/taken", manifest, "package", 7, "files", NULL), -EISDIR);
        assert_int_equal(remove_unfinished("job"), 0);
}

static int import_output_of(const char *command) {
        _cleanup_free_ char *line = format("(%s) >packed", command);
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        assert_int_equal(system(line), 0);
        r = backup_import("packed", dir, &b, NULL);
        if (r < 0)
                return r;

        assert_int_equal(backup_check(b, NULL, NULL), 0);
        assert_string_equal(b->sha256, sha256);
        return 0;
}

/* A copied database has no checksum of its own. */
static void test_compressed(void **state) {
        if (geteuid() != 0) /* The scratch file has to belong to root. */
                skip();

        save("./db", snapshot, DATABASE);
        assert_int_equal(import_output_of("gzip <db"), 0);
        assert_int_equal(import_output_of("gzip <db; head -c 700 /dev/zero"), 0);
        assert_int_equal(import_output_of("head -c 9000 db | gzip; tail -c +9001 db | gzip"), 0);
        assert_int_equal(import_output_of("gzip <db | gzip"), 0);
        assert_int_equal(import_output_of("gzip <db | head -c -3"), -EBADMSG);
        assert_int_equal(import_output_of("gzip <db; echo more"), -EBADMSG);

        assert_int_equal(import_output_of("(sed s/xx/xy/ db | gzip | head -c -8; gzip <db | tail -c 8) | tee bad"),
                         -EBADMSG);
        assert_int_equal(import_output_of("gzip <bad"), -EBADMSG);
        if (system("command -v xz >/dev/null") != 0)
                return;
        assert_int_equal(import_output_of("gzip <db | xz"), 0);
        assert_int_equal(import_output_of("xz <bad"), -EBADMSG);
}

/* The compressors store noise as it is, so only the checksum shows a changed bit. */
static void test_each_compression(void **state) {
        static const char *const programs[] = { "gzip", "bzip2", "xz", "zstd", "lz4", "lzip", "lzop" };

        if (geteuid() != 0) /* The scratch file has to belong to root. */
                skip();

        for (size_t i = PAGE; i < DATABASE; i++)
                snapshot[i] = (uint8_t) random();
        digest_bytes(snapshot, DATABASE, sha256);
        save("./db", snapshot, DATABASE);

        for (size_t i = 0; i < ELEMENTSOF(programs); i++) {
                _cleanup_free_ char *command = format("%s <db >good 2>/dev/null", programs[i]), *packed = NULL;
                size_t size;

                if (system(command) != 0) {
                        print_message("%s is not installed\n", programs[i]);
                        continue;
                }

                print_message("%s\n", programs[i]);
                assert_int_equal(import_output_of("cat good"), 0);
                assert_int_equal(import_output_of("head -c -4 good"), -EBADMSG);

                assert_int_equal(read_file("good", 2 * DATABASE, /* follow= */ false, &packed, &size), 0);
                packed[size / 2] ^= 1;
                save("./bad", packed, size);
                assert_int_equal(import_output_of("cat bad"), -EBADMSG);
        }
}

static int check_start_of(const char *command, unsigned bytes) {
        _cleanup_free_ char *line = format("(%s) 2>/dev/null | head -c %u >start", command, bytes);
        _cleanup_close_ int fd = -EBADF;

        assert_int_equal(system(line), 0);
        fd = open("start", O_RDONLY | O_CLOEXEC);
        assert_return_code(fd, errno);
        return backup_check_start(fd, "start", NULL);
}

static void test_start(void **state) {
        static const char *const filters[] = { "cat", "gzip", "gzip | gzip", "bzip2", "xz", "zstd", "lz4" };
        static const char *const good[] = { "cat dhetcd-backup/db", "tar c dhetcd-backup",
                                            "tar c --format=pax dhetcd-backup" };
        static const char *const bad[] = { "head -c 99999 /dev/zero", "seq 99999", "tar c -C dhetcd-backup db" };

        for (size_t i = PAGE; i < DATABASE; i++)
                snapshot[i] = (uint8_t) random();
        assert_return_code(mkdir("dhetcd-backup", 0700), errno);
        save("dhetcd-backup/db", snapshot, DATABASE);

        for (size_t i = 0; i < ELEMENTSOF(filters); i++)
                for (size_t k = 0; k < ELEMENTSOF(good); k++) {
                        _cleanup_free_ char *probe = format("(echo | %s) >/dev/null 2>&1", filters[i]),
                                            *backup = format("%s | %s", good[k], filters[i]),
                                            *other = format("%s | %s", bad[k], filters[i]);

                        if (system(probe) != 0)
                                continue;
                        assert_int_equal(check_start_of(other, 1U << 20), -EBADMSG);
                        assert_int_equal(check_start_of(backup, 1U << 20), 1);
                        assert_true(check_start_of(backup, 4096) >= 0);
                }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_plain, setup, teardown),
                cmocka_unit_test_setup_teardown(test_export, setup, teardown),
                cmocka_unit_test_setup_teardown(test_export_to_full_disk, setup, teardown),
                cmocka_unit_test_setup_teardown(test_damage_anywhere, setup, teardown),
                cmocka_unit_test_setup_teardown(test_failed_rename_leaves_nothing, setup, teardown),
                cmocka_unit_test_setup_teardown(test_compressed, setup, teardown),
                cmocka_unit_test_setup_teardown(test_each_compression, setup, teardown),
                cmocka_unit_test_setup_teardown(test_newest, setup, teardown),
                cmocka_unit_test_setup_teardown(test_start, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
