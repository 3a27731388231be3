/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Snapshots and mounts: a directory may be one, a file that is one cannot be replaced. */

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "snapshot-fixture.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"

/* Mounts of our own; false where we may not. */
static bool own_mounts(void) {
        if (geteuid() != 0 || unshare(CLONE_NEWNS) < 0)
                return false;
        return mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) >= 0;
}

/* All changes that leave the tree where it is. */
static void change_and_undo(void) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        for (const Change *c = changes; c->what; c++) {
                _cleanup_free_ Error *why = NULL;

                if (c->make == change_all_gone || c->make == change_tree_to_link)
                        continue;
                make_copies("before", c->make);
                if (snapshot_change(in_store("before"), NULL, &why) <= 0)
                        print_error("%s: %s\n", c->what, text_of(why));
                assert_null(why);
                undo("before");
                expect_digest(digest);
        }
        expect_no_leftovers();
}

static void test_root_is_mount_point(void **state) {
        if (!own_mounts())
                skip();
        assert_int_equal(mount(tree, tree, NULL, MS_BIND, NULL), 0);
        change_and_undo();
        assert_int_equal(umount(tree), 0);
}

static void test_directory_is_mount_point(void **state) {
        if (!own_mounts())
                skip();
        assert_int_equal(mkdir(at("other"), 0700), 0);
        put("other/config.yaml", "name: etcd-1\n", 0640, 42);
        assert_int_equal(mount(at("other"), at("tree/c2ca0c898"), NULL, MS_BIND, NULL), 0);
        put("tree/c2ca0c898/server.key", "key", 0600, 42);
        assert_int_equal(setxattr(at("tree/c2ca0c898/server.key"), "user.test", "a\0b", 3, 0), 0);
        assert_int_equal(setxattr(at("tree/c2ca0c898/config.yaml"), "system.posix_acl_access", acl, sizeof(acl), 0), 0);
        change_and_undo();
        assert_int_equal(path_exists(at("other/server.key")), 1);
        assert_int_equal(umount(at("tree/c2ca0c898")), 0);
}

static void test_file_is_mount_point(void **state) {
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];

        if (!own_mounts())
                skip();
        put("another", "name: etcd-1\n", 0640, 42);
        assert_int_equal(mount(at("another"), at("tree/c2ca0c898/config.yaml"), NULL, MS_BIND, NULL), 0);
        take("before", digest);
        make_copies("before", change_content);
        assert_int_equal(snapshot_change(in_store("before"), NULL, &why), -EBUSY);
        assert_non_null(strstr(text_of(why), "mount point"));
        expect_digest(digest);
        assert_int_equal(umount(at("tree/c2ca0c898/config.yaml")), 0);
}

static int rewrite_copy(void *path, Error **reterr) {
        _cleanup_free_ char *copy = format("%s%s", at("rehearsal"), (char *) path);

        return replace_file_durable(copy, "rehearsed", 9);
}

static int rewrite_both(void *path, Error **reterr) {
        assert_int_equal(replace_file_durable(path, "theirs", 6), 0);
        return rewrite_copy(path, reterr);
}

static int do_nothing(void *path, Error **reterr) {
        return 0;
}

static int rehearse(SnapshotWork work, char *path) {
        _cleanup_free_ char *copies = strdup(at("rehearsal"));

        assert_int_equal(remove_tree(copies), 0);
        return snapshot_rehearse(roots, copies, work, path, NULL);
}

static void test_rehearse(void **state) {
        char digest[DIGEST_HEX_SIZE];

        assert_int_equal(snapshot_digest_now(roots, digest, NULL), 0);
        assert_int_equal(rehearse(rewrite_copy, lone), 0);
        assert_int_equal(rehearse(rewrite_copy, absent), -ENOENT);
        expect_digest(digest);
        assert_int_equal(rehearse(rewrite_both, lone), 0); /* whoever writes there cannot hold up a job */

        if (!own_mounts())
                skip();
        assert_int_equal(mount(lone, lone, NULL, MS_BIND, NULL), 0);
        assert_int_equal(rehearse(rewrite_copy, lone), -EBUSY);
        assert_int_equal(rehearse(do_nothing, lone), 0);
        assert_int_equal(umount(lone), 0);
}

static void test_overlay_lower(void **state) {
        _cleanup_free_ char *options = NULL;
        char base[] = "/tmp/test-snapshot-overlay-XXXXXX";

        if (!own_mounts())
                skip();
        assert_non_null(mkdtemp(base));
        assert_int_equal(mount("tmpfs", base, "tmpfs", 0, NULL), 0);
        assert_int_equal(chdir(base), 0);
        assert_int_equal(mkdir("upper", 0755), 0);
        assert_int_equal(mkdir("work", 0755), 0);
        assert_int_equal(chdir("/"), 0);
        options = format("lowerdir=%s,upperdir=%s/upper,workdir=%s/work", dir, base, base);
        if (mount("overlay", dir, "overlay", 0, options) < 0) {
                print_message("no overlay here: %s\n", strerror(errno));
                assert_int_equal(umount(base), 0);
                assert_int_equal(rmdir(base), 0);
                skip();
        }
        change_and_undo();
        assert_int_equal(umount(dir), 0);
        assert_int_equal(umount(base), 0);
        assert_int_equal(rmdir(base), 0);
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                test(test_root_is_mount_point), test(test_directory_is_mount_point),
                test(test_file_is_mount_point), test(test_rehearse),
                test(test_overlay_lower),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
