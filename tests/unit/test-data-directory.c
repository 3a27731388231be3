/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "test-util.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/data-directory.h"
#include "disk/data-fill.h"

#define TAG "ab12cd34-1"

static char dir[] = "/tmp/test-data-directory-XXXXXX", *data, *aside, *failed;

static int make_dir(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        if (!mkdtemp(dir))
                return -1;
        data = format("%s/c2ca0c898", dir);
        aside = format("%s.dhetcd-" TAG, data);
        failed = format("%s-undone", aside);
        return 0;
}

static int drop_dir(void **state) {
        free(data);
        free(aside);
        free(failed);
        return remove_tree(dir);
}

static void make(const char *path, const char *content) {
        assert_int_equal(mkdir(path, 0700), 0);
        assert_int_equal(chmod(path, 02750), 0);
        if (geteuid() == 0)
                assert_int_equal(chown(path, 1234, 4321), 0);
        if (content) {
                _cleanup_free_ char *file = format("%s/file", path);

                assert_int_equal(write_file_durable(file, content, strlen(content), 0600, (uid_t) -1, (gid_t) -1), 0);
        }
}

/* What is at the path: its content, "" for an empty directory, NULL for nothing. */
static char *content_of(const char *path) {
        _cleanup_free_ char *file = format("%s/file", path);
        char *text;

        if (path_exists(path) == 0)
                return NULL;
        if (dir_is_empty(path) > 0)
                return strdup("");
        assert_int_equal(read_file(file, 100, false, &text, NULL), 0);
        return text;
}

static void expect(const char *path, const char *expected) {
        _cleanup_free_ char *actual = content_of(path);
        struct stat st;

        if (!expected) {
                assert_null(actual);
                return;
        }
        assert_non_null(actual);
        assert_string_equal(actual, expected);
        assert_int_equal(stat(path, &st), 0);
        assert_int_equal(st.st_mode & 07777, 02750);
        if (geteuid() == 0) {
                assert_int_equal(st.st_uid, 1234);
                assert_int_equal(st.st_gid, 4321);
        }
}

static void expect_state(DataDirectoryState expected) {
        DataDirectoryState actual;

        assert_int_equal(data_directory_state(data, &actual, NULL), 0);
        assert_int_equal(actual, expected);
}

static void test_state(void **state) {
        _cleanup_free_ char *link = format("%s/link", dir), *file = format("%s/plain", dir);
        _cleanup_free_ Error *why = NULL;
        DataDirectoryState s;

        expect_state(DATA_DIRECTORY_ABSENT);
        make(data, NULL);
        expect_state(DATA_DIRECTORY_EMPTY);
        assert_int_equal(symlink("c2ca0c898", link), 0);
        assert_int_equal(data_directory_state(link, &s, NULL), 0);
        assert_int_equal(s, DATA_DIRECTORY_EMPTY);
        assert_int_equal(write_file_durable(file, "", 0, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(data_directory_state(file, &s, &why), -ENOTDIR);
        assert_non_null(strstr(text_of(why), file));
        assert_int_equal(data_directory_state("relative", &s, &why), -EINVAL);
        assert_int_equal(data_directory_move_aside(data, "a/b", &why), -EINVAL);
        assert_int_equal(data_directory_move_aside(data, "", &why), -EINVAL);
}

static void test_round_trip(void **state) {
        make(data, "old");
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 1);
        expect(data, "");
        expect(aside, "old");
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 0);
        expect(aside, "old");

        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
        expect(aside, NULL);
        expect(failed, NULL);
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 0);
        expect(data, "old");
}

/* What a crash between rename() and mkdir() leaves is fixed by the next call, in either direction. */
static void test_interrupted(void **state) {
        make(data, "old");
        assert_int_equal(rename(data, aside), 0);
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 0);
        expect(data, "");

        assert_int_equal(chmod(data, 0700), 0);
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 0);
        expect(data, "");

        assert_int_equal(rmdir(data), 0);
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
}

static void test_failed_is_kept(void **state) {
        _cleanup_free_ char *second = format("%s-2", failed);

        make(data, "old");
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 1);
        assert_int_equal(rmdir(data), 0);
        make(data, "learner");
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 0);
        expect(data, "learner");
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
        expect(failed, "learner");

        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 1);
        assert_int_equal(rmdir(data), 0);
        make(data, "again");
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
        expect(failed, "learner");
        expect(second, "again");
}

typedef struct BackCase {
        DataDirectoryState was;
        const char *now; /* NULL, "" or a content */
        int result;
        const char *data, *failed;
} BackCase;

/* Nothing was moved aside. */
static void test_back_alone(void **state) {
        static const BackCase cases[] = {
                { DATA_DIRECTORY_ABSENT, NULL, 0, NULL, NULL },
                { DATA_DIRECTORY_ABSENT, "", 1, NULL, NULL },
                { DATA_DIRECTORY_ABSENT, "learner", 1, NULL, "learner" },
                { DATA_DIRECTORY_EMPTY, "", 0, "", NULL },
                { DATA_DIRECTORY_EMPTY, "learner", 1, "", "learner" },
                { DATA_DIRECTORY_IN_USE, "old", 0, "old", NULL },
                { DATA_DIRECTORY_IN_USE, "", -ENOENT, "", NULL },
                { DATA_DIRECTORY_IN_USE, NULL, -ENOENT, NULL, NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const BackCase *c = &cases[i];

                if (c->now)
                        make(data, streq(c->now, "") ? NULL : c->now);
                for (unsigned j = 0; j < 2; j++) {
                        int r = data_directory_move_back(data, TAG, c->was, NULL);

                        assert_int_equal(r, j == 0 || c->result < 0 ? c->result : 0);
                        expect(data, c->data);
                        expect(failed, c->failed);
                }
                assert_int_equal(remove_tree(data), 0);
                assert_int_equal(remove_tree(failed), 0);
        }

        /* Interrupted: it was empty, etcd's was moved away, the empty one not made yet. */
        make(failed, "learner");
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_EMPTY, NULL), 1);
        expect(data, "");
}

/* What fills it died half-way, and begins again. */
static void test_make_empty(void **state) {
        make(data, "old");
        assert_int_equal(data_directory_move_aside(data, TAG, NULL), 1);
        assert_int_equal(data_directory_make_empty(data, TAG, NULL), 0);
        assert_int_equal(rmdir(data), 0);
        make(data, "half");
        assert_int_equal(data_directory_make_empty(data, TAG, NULL), 1);
        expect(data, "");
        expect(failed, "half");
        assert_int_equal(rmdir(data), 0); /* it died before that was made again */
        assert_int_equal(data_directory_make_empty(data, TAG, NULL), 1);
        expect(data, "");
        expect(aside, "old");
        assert_int_equal(data_directory_move_back(data, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
}

static void test_through_symlink(void **state) {
        _cleanup_free_ char *link = format("%s/link", dir), *moved = format("%s/link.dhetcd-" TAG, dir);

        make(data, "old");
        assert_int_equal(symlink(data, link), 0);
        assert_int_equal(data_directory_move_aside(link, TAG, NULL), 1);
        expect(data, "");
        expect(aside, "old");
        expect(moved, NULL);
        assert_int_equal(data_directory_move_back(link, TAG, DATA_DIRECTORY_IN_USE, NULL), 1);
        expect(data, "old");
}

/* As etcd does. */
static void test_runs(void **state) {
        _cleanup_free_ char *member = format("%s/member", data), *snap = format("%s/snap", member),
                            *database = format("%s/db", snap);
        _cleanup_close_ int fd = -EBADF;

        assert_false(data_directory_runs(data));
        make(data, NULL);
        assert_int_equal(mkdir(member, 0700), 0);
        assert_int_equal(mkdir(snap, 0700), 0);
        fd = open(database, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        assert_false(data_directory_runs(data));
        assert_int_equal(flock(fd, LOCK_EX), 0);
        assert_true(data_directory_runs(data));
}

#define test(f) cmocka_unit_test_setup_teardown(f, make_dir, drop_dir)

static int reject_input(void *userdata, Error **reterr) {
        return -EBADMSG;
}

static void test_fill(void **state) {
        static const char script[] = "mkdir \"$2\" && printf made > \"$2/file\"";
        char *const program[] = { (char *) "/bin/sh", (char *) "-c", (char *) script, (char *) "sh", NULL };
        char *const failing[] = { (char *) "/bin/false", NULL };
        _cleanup_free_ char *below = format("%s/member", aside), *link = format("%s/link", below);
        _cleanup_free_ Error *why = NULL;
        _cleanup_free_ char *staging = format("%s/.dhetcd-fill", dir);
        struct stat before, after;

        make(aside, "content");
        assert_int_equal(mkdir(below, 0750), 0);
        assert_int_equal(symlink("/etc/shadow", link), 0);
        make(data, NULL);
        assert_int_equal(symlink("/etc", staging), 0); /* somebody thinks of it first */
        assert_int_equal(data_fill_copy(data, aside, NULL), -ELOOP);
        assert_int_equal(dir_is_empty(data), 1);
        assert_int_equal(unlink(link), 0);
        assert_int_equal(data_fill_copy(data, aside, &why), 0);
        expect(aside, "content");
        expect(data, "content");
        assert_int_equal(stat(aside, &before), 0);
        assert_int_equal(stat(data, &after), 0);
        assert_memory_equal(&before.st_mtim, &after.st_mtim, sizeof(before.st_mtim));
        assert_int_equal(path_exists(staging), 0);

        assert_int_equal(data_fill_copy(data, aside, &why), -ENOTEMPTY); /* never over what is there */
        expect(data, "content");
        assert_int_equal(remove_tree(data), 0);
        make(data, NULL);
        assert_int_equal(data_fill_run(data, &(FillProgram){ failing, geteuid(), getegid() }, NULL), -EREMOTEIO);
        assert_int_equal(path_exists(staging), 0);
        make(staging, "half");
        data_fill_forget(data);
        assert_int_equal(path_exists(staging), 0);
        assert_int_equal(dir_is_empty(data), 1);
        assert_int_equal(data_fill_run(data, &(FillProgram){ program, geteuid(), getegid(), reject_input }, NULL),
                         -EBADMSG);
        assert_int_equal(dir_is_empty(data), 1);
        assert_int_equal(data_fill_run(data, &(FillProgram){ program, geteuid(), getegid() }, NULL), 0);
        assert_int_equal(stat(data, &after), 0);
        assert_int_equal(after.st_uid, geteuid());
        assert_int_equal(chdir("/"), 0);
}

static void put(const char *path, const char *content, size_t size) {
        assert_int_equal(write_file_durable(path, content, size, 0600, (uid_t) -1, (gid_t) -1), 0);
}

static void expect_bytes(const char *path, const char *content, size_t size) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
        _cleanup_free_ char *found = malloc(size + 1);

        assert_int_equal(read(fd, found, size + 1), size);
        assert_memory_equal(found, content, size);
}

/* The similar file is shorter or longer than the database, and differs from it in one block. */
static void test_copy_from_similar(void **state) {
        static const char database[200000] = { [0] = 1, [70000] = 2, [199999] = 3 }, other[300000] = { [0] = 1 };
        static const struct {
                size_t size;
                bool linked;
        } cases[] = { { 0 }, { 100000 }, { 200032 }, { 300000 }, { 200032, true } };
        _cleanup_free_ char *snap = format("%s/member/snap", data), *original = format("%s/db", snap),
                            *copy = format("%s/member/snap/db", aside), *similar = format("%s/similar", dir),
                            *backup = format("%s/backup", dir), *member = format("%s/member", data);
        _cleanup_close_ int from = -EBADF;

        make(data, NULL);
        make(member, NULL);
        make(snap, NULL);
        put(original, database, sizeof(database));
        from = open(data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                make(aside, NULL);
                put(similar, other, cases[i].size);
                if (cases[i].linked)
                        assert_int_equal(link(similar, backup), 0);

                assert_int_equal(data_copy_member(from, aside, similar, NULL), 0);
                expect_bytes(copy, database, sizeof(database));
                assert_int_equal(path_exists(similar), 0);
                if (cases[i].linked)
                        expect_bytes(backup, other, cases[i].size);
                assert_int_equal(remove_tree(aside), 0);
        }
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                test(test_state),
                test(test_round_trip),
                test(test_interrupted),
                test(test_failed_is_kept),
                test(test_back_alone),
                test(test_make_empty),
                test(test_through_symlink),
                test(test_fill),
                test(test_runs),
                test(test_copy_from_similar),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
