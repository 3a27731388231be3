/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Old and restored data change places, and back, also from the states that a crash leaves. */

#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/backup/data-swap.h"
#include "test-util.h"

#define KEPT "data.dhetcd-tag"

static char dir[] = "/tmp/test-data-swap-XXXXXX", *data;

static bool is_there(const char *name) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        return path_exists(path) > 0;
}

static void make_folder(const char *name) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        assert_return_code(mkdir_durable(path, 0700), 0);
}

static void move(const char *from, const char *to) {
        _cleanup_free_ char *old = format("%s/%s", dir, from), *new = format("%s/%s", dir, to);

        assert_return_code(rename(old, new), errno);
}

static int stage(const char *script) {
        char *const argv[] = { (char *) "/bin/sh", (char *) "-c", (char *) script, (char *) "sh", NULL };

        return data_swap_stage(data, "tag", &(FillProgram){ argv, getuid(), getgid() }, NULL);
}

static int setup(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        assert_non_null(mkdtemp(dir));
        data = format("%s/data", dir);
        make_folder("data/member/old");
        return stage("mkdir -p \"$2/member/new\"");
}

static int teardown(void **state) {
        free(data);
        return chdir("/") < 0 ? -1 : remove_tree(dir);
}

static void assert_undone(void) {
        assert_true(is_there("data/member/old"));
        assert_false(is_there("data/member/new"));
        assert_int_equal(data_swap_undo(data, "tag", false, NULL), 0);
        assert_true(is_there("data/member/old"));
}

static void test_forward(void **state) {
        assert_int_equal(stage("false"), 0); /* it is staged already */
        assert_false(data_swap_has_begun(data, "tag"));
        for (int i = 0; i < 2; i++)
                assert_int_equal(data_swap(data, "tag", NULL), 0);
        assert_true(data_swap_has_begun(data, "tag"));
        for (int i = 0; i < 2; i++)
                assert_int_equal(data_swap_finish(data, "tag", NULL), 0);

        assert_true(is_there("data/member/new"));
        assert_true(is_there(KEPT "/member/old"));
        assert_false(is_there(KEPT "/restored"));
}

static void test_no_finish_without_swap(void **state) {
        assert_int_equal(data_swap_finish(data, "tag", NULL), -ENOTEMPTY);
        assert_int_equal(data_swap(data, "other", NULL), -ENOENT);
        assert_true(is_there("data/member/old"));
}

static void test_undo_of_staged(void **state) {
        assert_int_equal(data_swap_undo(data, "tag", true, NULL), 0);
        assert_undone();
        assert_false(is_there(KEPT));
}

static void test_undo_of_swapped(void **state) {
        assert_int_equal(data_swap(data, "tag", NULL), 0);
        assert_int_equal(data_swap_undo(data, "tag", false, NULL), 1);
        assert_undone();
        assert_false(is_there(KEPT));
}

static void test_used_data_is_kept(void **state) {
        assert_int_equal(data_swap(data, "tag", NULL), 0);
        assert_int_equal(data_swap_undo(data, "tag", true, NULL), 1);
        assert_undone();
        assert_true(is_there(KEPT "/failed/member/new"));
}

static void test_half_swapped(void **state) {
        move("data/member", KEPT "/member");
        assert_true(data_swap_has_begun(data, "tag"));
        assert_int_equal(data_swap(data, "tag", NULL), 0);
        assert_true(is_there("data/member/new"));

        move("data/member", KEPT "/restored/member");
        assert_int_equal(data_swap_undo(data, "tag", false, NULL), 1);
        assert_undone();
}

static void test_foreign_folder(void **state) {
        _cleanup_free_ char *kept = format("%s/" KEPT, dir);

        assert_return_code(chmod(kept, 0770), errno);
        assert_int_equal(data_swap(data, "tag", NULL), -EPERM);
        assert_true(is_there("data/member/old"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_forward, setup, teardown),
                cmocka_unit_test_setup_teardown(test_no_finish_without_swap, setup, teardown),
                cmocka_unit_test_setup_teardown(test_undo_of_staged, setup, teardown),
                cmocka_unit_test_setup_teardown(test_undo_of_swapped, setup, teardown),
                cmocka_unit_test_setup_teardown(test_used_data_is_kept, setup, teardown),
                cmocka_unit_test_setup_teardown(test_half_swapped, setup, teardown),
                cmocka_unit_test_setup_teardown(test_foreign_folder, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
