/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <sys/stat.h>
#include <unistd.h>

#include "basic/fs.h"
#include "host/etcd-binary.h"
#include "inspect/installed-etcd.h"
#include "test-util.h"

static bool is_found_in(const char *before, const char *path, const char *after) {
        _cleanup_free_ char *command = format("%s%s%s", before, path, after), *found = NULL;
        const UnitState unit = { .program = (char *) "/bin/sh",
                                 .arguments = (char *[]){ (char *) "-c", command, NULL } };
        bool guessed;

        found = etcd_binary_find(&unit, &guessed);
        assert_true(guessed != streq(found, path));
        return !guessed;
}

static void test_words(void **state) {
        char dir[] = "/tmp/test-etcd-binary-XXXXXX";
        _cleanup_free_ char *path = format("%s/etcd", mkdtemp(dir));

        assert_int_equal(mkdir(path, 0755), 0);
        assert_false(is_found_in("cd ", path, " && etcd"));
        assert_int_equal(rmdir(path), 0);

        assert_true(write_file_durable(path, "", 0, 0644, (uid_t) -1, (gid_t) -1) >= 0);
        assert_false(is_found_in(". ", path, "; etcd"));

        assert_int_equal(chmod(path, 0755), 0);
        assert_true(is_found_in("", path, ""));
        assert_true(is_found_in("GOMAXPROCS=$(nproc) ", path, " --config-file x"));
        assert_true(is_found_in("cd /nowhere/etcd&&exec '", path, "'"));
        assert_false(is_found_in("", path, "ctl"));
        assert_true(remove_tree(dir) >= 0);
}

static void test_guess(void **state) {
        const HostFacts named = {}, guessed = { .unit.etcd_guessed = true };
        SurveyAnswer survey = { .etcd.version = "3.5.16" };

        assert_false(installed_etcd_reject_guess(&guessed, "3.5.30", &survey));
        assert_false(installed_etcd_reject_guess(&named, "3.6.1", &survey));
        assert_true(installed_etcd_reject_guess(&guessed, "3.6.1", &survey));
        assert_null(survey.etcd.version);
        assert_non_null(survey.etcd.error);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_words),
                cmocka_unit_test(test_guess),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
