/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"

#define CNF "DH_NODE_1_ADDRESS=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n"
#define STRANGER 12345U

static char dir[64];

static char *at(const char *name) {
        return format("%s/%s", dir, name);
}

static void put(const char *name, const char *text, mode_t mode) {
        _cleanup_free_ char *path = at(name);

        assert_int_equal(write_file_durable(path, text, strlen(text), mode, (uid_t) -1, (gid_t) -1), 0);
}

static int make_folder(void **state) {
        strcpy(dir, "/tmp/dhetcd-test-installer-XXXXXX");
        assert_non_null(mkdtemp(dir));
        assert_int_equal(chmod(dir, 0755), 0);
        put("cluster.cnf", CNF "DH_NODE_COUNT=1\n", 0644);
        put("master_install.sh", "#!/bin/sh\n", 0755);
        put("Installer-1.jar", "", 0644);
        return 0;
}

static int remove_folder(void **state) {
        return remove_tree(dir);
}

static void expect(const char *says) {
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;
        int r = installer_find(dir, &i, &why);

        if (!says) {
                if (r < 0)
                        fail_msg("%s", text_of(why));
                assert_int_equal(i.uid, getuid());
                return;
        }
        assert_true(r < 0);
        if (!why || !strstr(text_of(why), says))
                fail_msg("'%s' does not say '%s'", why ? text_of(why) : "", says);
}

static void expect_outdated(void) {
        _cleanup_(installer_done) Installer i = {};

        assert_int_equal(installer_find(dir, &i, NULL), 0);
        assert_true(i.outdated);
        assert_non_null(i.jar);
}

static void test_whole(void **state) {
        _cleanup_(installer_done) Installer i = {};

        assert_int_equal(installer_find(dir, &i, NULL), 0);
        assert_null(i.jar);
        assert_non_null(strstr(i.script, "/master_install.sh"));
}

static void test_user_names(void **state) {
        static const char *const cases[][2] = {
                { "dh_service", "dh_service" },
                { "\"CORP\\svc\"", "CORP\\svc" },
                { "\"CORP\\\\svc\"", "CORP\\svc" },
                { "CORP\\\\svc", "CORP\\svc" },
                { "'CORP\\svc dh'", "CORP\\svc dh" },
                { "svc@corp.example", "svc@corp.example" },
                { "\"host$\"", "host$" },
                { "\"$USER\"", NULL },
                { "\"`id -un`\"", NULL },
                { "-oProxyCommand=x", NULL },
        };

        for (size_t n = 0; n < ELEMENTSOF(cases); n++) {
                _cleanup_free_ char *text = format("DH_SSH_USER=%s\n", cases[n][0]);
                _cleanup_(installer_done) Installer i = {};

                assert_int_equal(cluster_cnf_parse(text, strlen(text), &i.cnf, NULL), 0);
                if (!streq(installer_user_setting(&i, "DH_SSH_USER"), cases[n][1]))
                        fail_msg("%s is misread", text);
        }
}

/* The folder is not root's: whatever lies there as cluster.cnf, nobody waits for it. */
static void test_odd_cnf(void **state) {
        _cleanup_free_ char *cnf = at("cluster.cnf");
        _cleanup_(installer_done) Installer i = {};

        assert_int_equal(truncate(cnf, (off_t) CNF_SIZE_MAX + 1), 0);
        assert_int_equal(installer_find(dir, &i, NULL), -EFBIG);
        assert_int_equal(unlink(cnf), 0);
        assert_int_equal(mkfifo(cnf, 0600), 0);
        assert_int_equal(installer_find(dir, &i, NULL), -EINVAL);
        assert_int_equal(unlink(cnf), 0);
        assert_int_equal(mkdir(cnf, 0700), 0);
        assert_int_equal(installer_find(dir, &i, NULL), -EINVAL);
}

static void test_jar_is_needed(void **state) {
        _cleanup_free_ char *script = at("master_install.sh"), *jar = at("Installer-1.jar");
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;

        put("cluster.cnf", CNF, 0644);
        assert_int_equal(unlink(script), 0);
        assert_int_equal(installer_find(dir, &i, &why), 0);
        assert_string_equal(i.jar, jar);
        put("Installer-2.jar", "", 0644);
        expect("keep only one of them");
        put("cluster.cnf", "DH_VERSION=\"1\"\n" CNF, 0644);
        installer_done(&i);
        assert_int_equal(installer_find(dir, &i, &why), 0);
        assert_string_equal(i.jar, jar);
        assert_int_equal(unlink(jar), 0);
        put("Installer-.jar", "", 0644);
        free(jar);
        jar = at("Installer-2.jar");
        assert_int_equal(unlink(jar), 0);
        expect("no Installer-VERSION.jar");
}

static void test_cnf(void **state) {
        _cleanup_free_ char *path = at("cluster.cnf");

        put("cluster.cnf", CNF "DH_NODE_COUNT=2\n", 0644);
        expect_outdated();
        put("cluster.cnf", CNF "DH_NODE_3_ADDRESS=x\n", 0644);
        expect("gap");
        assert_int_equal(unlink(path), 0);
        expect("does not exist");
        assert_int_equal(symlink("/etc", path), 0);
        expect("not a regular file");
        assert_int_equal(unlink(path), 0);
        put("cluster.cnf", CNF, 0646);
        expect("chmod go-w");
}

static void test_script(void **state) {
        _cleanup_free_ char *path = at("master_install.sh");

        if (getuid() != 0) { /* for root everything with one x bit */
                assert_int_equal(chmod(path, 0644), 0);
                expect("chmod +x");
        }
        assert_int_equal(unlink(path), 0);
        expect_outdated();
        assert_int_equal(symlink("/bin/true", path), 0);
        expect(NULL);
}

static void link_to(const char *target, const char *name) {
        _cleanup_free_ char *path = at(name);

        (void) unlink(path);
        assert_int_equal(symlink(target, path), 0);
}

static void test_links(void **state) {
        _cleanup_free_ char *git = at("git"), *cnf = at("cluster.cnf");

        assert_int_equal(mkdir_durable(git, 0755), 1);
        put("git/prod.cnf", CNF, 0644);
        link_to("git", "current");
        link_to("current/../git/prod.cnf", "cluster.cnf");
        link_to("Installer-1.jar", "Installer-latest.jar");
        link_to("gone", "Installer-0.jar");
        expect(NULL);

        /* Root is not told to change what a link leads to. */
        assert_int_equal(chmod(git, 0777), 0);
        expect("replace the link with a copy");
        assert_int_equal(chmod(git, 0755), 0);

        link_to("cluster.cnf", "cluster.cnf");
        expect("too many levels");
        link_to("gone", "cluster.cnf");
        expect("namei -l");
        if (getuid() != 0)
                return;

        /* Root reads no file for the owner of a link that is not his own. */
        link_to("git/prod.cnf", "cluster.cnf");
        assert_int_equal(chown(dir, 65534, 0), 0);
        assert_int_equal(lchown(cnf, 65534, 0), 0);
        expect("a link to a file of another user");
}

static void test_all_faults_at_once(void **state) {
        _cleanup_free_ char *command = format(". Run: chmod go-w '%s' '%s/cluster.cnf' '%s/master_install.sh' "
                                              "'%s/Installer-1.jar'",
                                              dir, dir, dir, dir);

        put("cluster.cnf", CNF, 0646);
        put("master_install.sh", "", 0757);
        put("Installer-1.jar", "", 0646);
        assert_int_equal(chmod(dir, 0757), 0);
        expect("Installer-1.jar are writable by users other than");
        expect(command);
}

static void test_others_can_change_it(void **state) {
        _cleanup_free_ char *path = at("master_install.sh");

        assert_int_equal(chmod(path, 0757), 0);
        expect("chmod go-w");
        assert_int_equal(chmod(path, 0755), 0);
        expect(NULL);
        assert_int_equal(chmod(dir, 0757), 0);
        expect("chmod go-w");
        assert_int_equal(chmod(dir, 0755), 0);
        if (getuid() != 0)
                return;
        assert_int_equal(chown(path, STRANGER, 0), 0);
        expect("belongs to user 12345");
        assert_int_equal(chown(path, 0, STRANGER), 0);
        assert_int_equal(chmod(path, 0775), 0);
        expect("chmod go-w");
        assert_int_equal(chown(dir, STRANGER, 0), 0);
        expect("does not exist on this host");
}

static void check_path(uid_t uid, gid_t gid, int is) {
        _cleanup_free_ char *path = at("a/b/f");
        _cleanup_free_ Error *why = NULL;
        int r = installer_check_path(path, S_IFREG, uid, gid, &why);

        if (r != is)
                fail_msg("%d: %s", r, why ? text_of(why) : "");
}

/* Somebody who can rename a folder above can change what is in it. */
static void test_folders_above(void **state) {
        _cleanup_free_ char *a = at("a"), *b = at("a/b");

        assert_int_equal(mkdir_durable(b, 0755), 1);
        put("a/b/f", "", 0644);
        check_path(getuid(), getgid(), 0);
        if (getuid() != 0)
                return;
        check_path(STRANGER, STRANGER, 0);
        assert_int_equal(chmod(a, 0777), 0);
        check_path(0, 0, -EPERM);
        assert_int_equal(chmod(a, 01777), 0);
        check_path(0, 0, 0);
        assert_int_equal(chmod(a, 0775), 0);
        assert_int_equal(chown(a, STRANGER, STRANGER), 0);
        check_path(0, 0, -EPERM);
        check_path(STRANGER, STRANGER, 0);
        check_path(STRANGER, STRANGER + 1, -EPERM);
        check_path(STRANGER + 1, STRANGER, -EPERM);
}

/* Root's file, and a stranger may write it all the same. */
static void test_acl(void **state) {
        struct {
                uint32_t version;
                struct {
                        uint16_t tag, permissions;
                        uint32_t id;
                } entries[5];
        } acl = { 2, { { 1, 6, ~0U }, { 2, 6, STRANGER }, { 4, 4, ~0U }, { 16, 6, ~0U }, { 32, 4, ~0U } } };
        _cleanup_free_ char *b = at("a/b"), *f = at("a/b/f");

        assert_int_equal(mkdir_durable(b, 0755), 1);
        put("a/b/f", "", 0664);
        check_path(getuid(), getgid(), 0);
        if (setxattr(f, "system.posix_acl_access", &acl, sizeof(acl), 0) < 0)
                skip();
        check_path(getuid(), getgid(), -EPERM);
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, make_folder, remove_folder)

static void test_older_version(void **state) {
        static const char *const ascending[] = { "1.20231218.532",     "1.20240517.09",   "1.20240517.010",
                                                 "1.20240517.344beta", "1.20240517.1000", "2026.01.001" };

        for (size_t i = 0; i < ELEMENTSOF(ascending); i++)
                for (size_t k = 0; k < ELEMENTSOF(ascending); k++)
                        assert_int_equal(deephaven_version_is_older(ascending[i], ascending[k]), i < k);

        assert_false(deephaven_version_is_older(NULL, "1.2.3"));
        assert_false(deephaven_version_is_older("1.2.3", NULL));
        assert_false(deephaven_version_is_older("latest", "1.2.3"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_user_names),
                cmocka_unit_test(test_older_version),
                CASE(test_whole),
                CASE(test_odd_cnf),
                CASE(test_jar_is_needed),
                CASE(test_cnf),
                CASE(test_script),
                CASE(test_others_can_change_it),
                CASE(test_folders_above),
                CASE(test_acl),
                CASE(test_links),
                CASE(test_all_faults_at_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
