/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "test-util.h"

#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/string-util.h"

static char dir[] = "/tmp/test-fs-XXXXXX";

static int make_dir(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        return mkdtemp(dir) ? 0 : -1;
}

static int drop_dir(void **state) {
        return remove_tree(dir);
}

static int touch(const char *name) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        return open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

static bool is_there(const char *name) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        return path_exists(path) > 0;
}

static void test_unfinished(void **state) {
        static const char *const gone[] = { "a.json.dhetcd-Ab12xY", "b.dhetcd-b.dhetcd-ab12xy" }, *const kept[] = {
                "a.json", "a.dhetcd-1", "a.dhetcd-Ab12xYz", ".dhetcd-Ab12xY"
        };
        int fd;

        for (size_t i = 0; i < ELEMENTSOF(gone); i++)
                close(touch(gone[i]));
        for (size_t i = 0; i < ELEMENTSOF(kept); i++)
                close(touch(kept[i]));
        fd = touch("c.dhetcd-Living"); /* its writer lives */
        assert_int_equal(flock(fd, LOCK_EX), 0);

        assert_int_equal(remove_unfinished(dir), ELEMENTSOF(gone));
        for (size_t i = 0; i < ELEMENTSOF(gone); i++)
                assert_false(is_there(gone[i]));
        for (size_t i = 0; i < ELEMENTSOF(kept); i++)
                assert_true(is_there(kept[i]));
        assert_true(is_there("c.dhetcd-Living"));
        close(fd);
        assert_int_equal(remove_unfinished("/nowhere/at/all"), 0);
}

/* Who writes a file removes what others left of that file alone. */
static void test_leftovers_of_one_file(void **state) {
        _cleanup_free_ char *path = format("%s/a", dir);

        close(touch("a.dhetcd-Ab12xY"));
        close(touch("ab.dhetcd-Ab12xY"));
        assert_int_equal(write_file_durable(path, "x", 1, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_false(is_there("a.dhetcd-Ab12xY"));
        assert_true(is_there("ab.dhetcd-Ab12xY"));
}

/* What anybody could leave below a folder of theirs, in order to be in the way. */
static void test_remove_any_tree(void **state) {
        enum { DEPTH = 2000, WIDTH = 300 };
        _cleanup_free_ char *outside = format("%s/outside", dir), *top = format("%s/top", dir);
        int fd, next;

        assert_int_equal(mkdir(top, 0777), 0);
        close(touch("outside"));
        fd = open(top, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        for (unsigned i = 0; i < DEPTH; i++) {
                assert_int_equal(mkdirat(fd, "d", 0777), 0);
                assert_int_equal(symlinkat(outside, fd, "link"), 0);
                next = openat(fd, "d", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
                assert_true(next >= 0);
                close(fd);
                fd = next;
        }
        close(fd);
        for (unsigned i = 0; i < WIDTH; i++) {
                _cleanup_free_ char *wide = format("%s/%u", top, i), *file = format("%s/%u/file", top, i);

                assert_int_equal(mkdir(wide, i % 2 ? 0777 : 0), 0);
                if (i % 2)
                        close(open(file, O_WRONLY | O_CREAT | O_CLOEXEC, 0));
        }
        assert_int_equal(remove_tree(top), 0);
        assert_false(is_there("top"));
        assert_true(is_there("outside"));
}

static void test_limit_is_named(void **state) {
        _cleanup_free_ char *path = format("%s/job.json", dir);
        _cleanup_free_ Error *why = NULL;
        json_t *v = NULL;

        assert_return_code(write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_return_code(truncate(path, 8 * 1024 * 1024 + 1), 0);
        assert_int_equal(json_file_read(path, &v, &why), -EFBIG);
        assert_non_null(strstr(text_of(why), "job.json cannot be read: it is larger than the limit of 8 MiB"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_unfinished, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_leftovers_of_one_file, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_limit_is_named, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_remove_any_tree, make_dir, drop_dir),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
