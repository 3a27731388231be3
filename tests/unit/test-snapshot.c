/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/fs.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>

#include "snapshot-fixture.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "txn/undo-preview.h"

static void test_take(void **state) {
        char first[DIGEST_HEX_SIZE], again[DIGEST_HEX_SIZE], described[DIGEST_HEX_SIZE];
        _cleanup_free_ char *note = NULL;
        _cleanup_free_ Error *why = NULL;
        struct stat st;

        take("job-1.first", first);
        expect_digest(first);
        assert_int_equal(stat(store, &st), 0);
        assert_int_equal(st.st_mode & 07777, 0700);
        assert_int_equal(stat(at("store/job-1.first/info"), &st), 0);
        assert_int_equal(st.st_mode & 07777, 0600);

        /* Taken once: later changes do not count, nor does the order of the roots. */
        put("lone", "changed", 0600, 7);
        assert_int_equal(snapshot_take(in_store("job-1.first"), roots, "other", again, &why), 0);
        assert_string_equal(again, first);
        assert_int_equal(snapshot_describe(in_store("job-1.first"), described, &note, &why), 0);
        assert_string_equal(described, first);
        assert_string_equal(note, "a note");
        assert_int_equal(snapshot_take(in_store("job-1.second"), roots, NULL, again, &why), 1);
        assert_string_not_equal(again, first);
        free(note);
        assert_int_equal(snapshot_describe(in_store("job-1.second"), described, &note, &why), 0);
        assert_null(note);

        char *reversed[] = { absent, link_root, lone, tree, NULL };
        assert_int_equal(snapshot_digest_now(reversed, described, &why), 0);
        assert_string_equal(described, again);

        assert_int_equal(snapshot_describe(in_store("none"), described, NULL, &why), -ENOENT);
        assert_int_equal(snapshot_copy(in_store("none"), at("copy"), &why), -ENOENT);
        assert_int_equal(snapshot_undo(in_store("none"), NULL, &why), 0);
}

static bool has_sentence(char *const *sentences, const char *part) {
        STRV_FOREACH (s, sentences)
                if (strstr(*s, part))
                        return true;
        return false;
}

/* Whether the roots are now what was made of the copies. The time of a directory is that of its last change. */
static void expect_made(const char *name) {
        _cleanup_free_ char *other = format("%s" SNAPSHOT_MADE, name);
        _cleanup_free_ Error *why = NULL;
        _cleanup_strv_ char **differences = NULL;

        assert_true(snapshot_compare(in_store(other), &differences, &why) >= 0);
        STRV_FOREACH (d, differences) {
                if (!strstr(*d, "modification time"))
                        print_error("%s\n", *d);
                assert_non_null(strstr(*d, "modification time"));
        }
}

/* Each change is made of copies, then of the roots, and undone; and then of the roots themselves, and undone. */
static void test_change_and_undo(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        for (const Change *c = changes; c->what; c++) {
                _cleanup_strv_ char **differences = NULL, **contents = NULL, **none = NULL;
                _cleanup_free_ Error *why = NULL;
                char changed[DIGEST_HEX_SIZE];

                if (c->make == change_owner && geteuid() != 0)
                        continue;

                make_copies("before", c->make);
                expect_digest(digest);
                if (snapshot_change(in_store("before"), NULL, &why) <= 0)
                        print_error("%s: %s\n", c->what, text_of(why));
                expect_made("before");
                assert_int_equal(snapshot_change(in_store("before"), NULL, &why), 0);
                undo("before");
                expect_digest(digest);

                c->make();
                assert_int_equal(snapshot_digest_now(roots, changed, NULL), 0);
                if (streq(changed, digest))
                        print_error("%s: the digest did not notice\n", c->what);
                assert_string_not_equal(changed, digest);
                assert_true(snapshot_compare(in_store("before"), &differences, &why) > 0);
                if (!has_sentence(differences, c->difference))
                        print_error("%s: %s\n", c->what, differences[0]);
                assert_true(has_sentence(differences, c->difference));

                /* Writing a file again changes its time and its SELinux label. */
                assert_int_equal(snapshot_compare_contents(in_store("before"), &contents, &why) > 0,
                                 !strstr(c->difference, "modification time") &&
                                         !strstr(c->difference, "extended attributes"));

                made("before");
                undo("before");
                expect_digest(digest);
                assert_int_equal(snapshot_compare(in_store("before"), &none, &why), 0);
                assert_null(none[0]);
                undo("before"); /* again: there is nothing to undo */
                expect_digest(digest);
                expect_no_leftovers();
        }
}

static void change_three_more(void) {
        put("tree/c2ca0c898/config.yaml", "name: etcd-3\n", 0640, 42);
        change_lone();
}

static void change_three(void) {
        change_content();
        change_lone();
        put("tree/a/new/file", "x", 0600, 0);
}

static void make_three(void) {
        assert_int_equal(mkdir(at("tree/a/new"), 0700), 0);
        change_three();
}

static void expect_text(const char *path, const char *expected) {
        _cleanup_free_ char *text = NULL;

        assert_int_equal(read_file(path, 100, false, &text, NULL), 0);
        assert_string_equal(text, expected);
}

static void expect_displaced(const char *name, const char *expected) {
        _cleanup_free_ char *copy = format("%s/displaced%s", dir, at(name));

        expect_text(copy, expected);
}

static size_t count_displaced(void) {
        _cleanup_strv_ char **copies = NULL;

        assert_int_equal(snapshot_list_displaced(at("displaced"), &copies, NULL), 0);
        return strv_length(copies);
}

static void made_in_place(InPlace in_place) {
        _cleanup_free_ char *displaced = strdup(at("displaced"));

        in_place.displaced = displaced;
        assert_int_equal(snapshot_take_in_place(in_store("before"), NULL, &in_place, NULL), 1);
}

static void test_in_place(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        assert_int_equal(mkdir(at("tree/a/new"), 0700), 0);
        put("tree/a/new/file", "new", 0600, 7);
        assert_int_equal(symlink("file", at("tree/a/new/link")), 0);
        put("lone", "edited", 0600, 7);
        assert_int_equal(chmod(at("tree/c2ca0c898/same.key"), 0444), 0); /* no content is lost */
        made_in_place((InPlace){});
        assert_int_equal(count_displaced(), 0);

        undo("before");
        expect_digest(digest);
        assert_int_equal(count_displaced(), 3);
        expect_displaced("tree/a/new/file", "new");
        expect_displaced("lone", "edited");
}

/* A file goes only once its copy exists. The next undo goes on from there. */
static void test_in_place_without_a_copy(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        put("lone", "edited", 0600, 7);
        made_in_place((InPlace){});

        put("displaced", "in the way", 0600, 7);
        assert_int_equal(snapshot_undo(in_store("before"), NULL, NULL), -ENOTDIR);
        expect_text(lone, "edited");

        assert_int_equal(unlink(at("displaced")), 0);
        undo("before");
        expect_digest(digest);
        expect_displaced("lone", "edited");
}

static void test_in_place_keeps_known_changes_of_others(void **state) {
        _cleanup_free_ char *logs = strdup(at("tree/a/logs"));
        _cleanup_strv_ char **kept = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        assert_int_equal(mkdir(logs, 0700), 0);
        put("tree/a/logs/session", "spared", 0600, 7);
        put("tree/a/early", "the script's", 0600, 7);
        put("tree/a/late", "after the boot", 0600, 7);
        put("lone", "the script's", 0600, 7);
        assert_int_equal(utimensat(AT_FDCWD, at("tree/a/logs/session"), (struct timespec[]){ {}, { 9 } }, 0), 0);
        assert_int_equal(utimensat(AT_FDCWD, at("tree/a/early"), (struct timespec[]){ {}, { 10, 1000 } }, 0), 0);
        assert_int_equal(utimensat(AT_FDCWD, at("tree/a/late"), (struct timespec[]){ {}, { 10, 3000 } }, 0), 0);
        assert_int_equal(utimensat(AT_FDCWD, lone, (struct timespec[]){ {}, { 9 } }, 0), 0);
        made_in_place((InPlace){ .spared = (char *[]){ logs, NULL }, .ended = 10 * USEC_PER_SEC + 2 });
        put("lone", "after the script", 0600, 7);

        assert_int_equal(snapshot_undo(in_store("before"), &kept, NULL), 1);
        assert_int_equal(strv_length(kept), 4);
        expect_text(at("tree/a/logs/session"), "spared");
        expect_text(at("tree/a/late"), "after the boot");
        expect_text(lone, "after the script");
        assert_int_equal(count_displaced(), 1);
        expect_displaced("tree/a/early", "the script's");
}

static void test_in_place_keeps_a_later_chmod(void **state) {
        _cleanup_strv_ char **kept = NULL;
        char digest[DIGEST_HEX_SIZE];
        struct stat st;

        assert_int_equal(utimensat(AT_FDCWD, lone, (struct timespec[]){ {}, { 9 } }, 0), 0);
        take("before", digest);
        assert_int_equal(chmod(lone, 0400), 0);
        made_in_place((InPlace){ .ended = 10 * USEC_PER_SEC });

        assert_int_equal(snapshot_undo(in_store("before"), &kept, NULL), 0);
        assert_true(strv_contains(kept, lone));
        assert_int_equal(stat(lone, &st), 0);
        assert_int_equal(st.st_mode & 07777, 0400);
}

/* As after "cp -p", the content is dated before the script began. */
static void test_in_place_keeps_a_later_copy(void **state) {
        _cleanup_strv_ char **kept = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        put("lone", "copied", 0600, 7);
        put("tree/a/early", "the script's", 0600, 7);
        assert_int_equal(utimensat(AT_FDCWD, lone, (struct timespec[]){ {}, { 5 } }, 0), 0);
        assert_int_equal(utimensat(AT_FDCWD, at("tree/a/early"), (struct timespec[]){ {}, { 9 } }, 0), 0);
        made_in_place((InPlace){ .begun = 8 * USEC_PER_SEC, .ended = 10 * USEC_PER_SEC });

        assert_int_equal(snapshot_undo(in_store("before"), &kept, NULL), 1);
        assert_true(strv_contains(kept, lone));
        expect_text(lone, "copied");
        expect_displaced("tree/a/early", "the script's");
}

/* The note of that release lists the script's own paths. */
static void test_in_place_of_1_3_0(void **state) {
        _cleanup_free_ char *note = format("in place\n%s\n", at("tree/a/new"));
        _cleanup_strv_ char **kept = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        put("tree/a/dh-etcd.env", "anybody's", 0600, 7);
        put("tree/a/ne", "anybody's", 0600, 7);
        put("lone", "anybody's", 0600, 7);
        put("tree/a/new", "the script's", 0600, 7);
        assert_int_equal(snapshot_take(in_store("before" SNAPSHOT_MADE), roots, note, digest, NULL), 1);

        assert_int_equal(snapshot_undo(in_store("before"), &kept, NULL), 1);
        assert_int_equal(strv_length(kept), 3);
        assert_int_equal(path_exists(at("tree/a/dh-etcd.env")), 1);
        assert_int_equal(path_exists(at("tree/a/new")), 0);
        expect_text(lone, "anybody's");
}

/* What others change meanwhile is theirs. */
static void test_changed_by_others(void **state) {
        char digest[DIGEST_HEX_SIZE], changed[DIGEST_HEX_SIZE];
        _cleanup_strv_ char **kept = NULL;
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;

        take("before", digest);
        make_copies("before", make_three);
        put("lone", "somebody else's", 0600, 7);
        assert_int_equal(snapshot_digest_now(roots, changed, NULL), 0);
        assert_int_equal(snapshot_change(in_store("before"), NULL, &why), -EAGAIN);
        assert_non_null(strstr(text_of(why), "lone"));
        expect_digest(changed); /* nothing was changed */

        /* One that is as it was, or as it is to be, is no obstacle. */
        put("lone", "other", 0600, 7);
        assert_true(snapshot_change(in_store("before"), NULL, NULL) > 0);
        put("lone", "somebody else's", 0600, 7);
        put("tree/a/new/another", "somebody else's", 0600, 7);
        put("tree/empty/another", "somebody else's", 0600, 7);
        assert_true(snapshot_undo(in_store("before"), &kept, &why) > 0);
        assert_int_equal(strv_length(kept), 2);
        assert_true(strv_contains(kept, lone));
        assert_true(strv_contains(kept, at("tree/a/new"))); /* it cannot go with that in it */
        assert_int_equal(read_file(lone, 100, false, &text, NULL), 0);
        assert_string_equal(text, "somebody else's");
        assert_int_equal(path_exists(at("tree/a/new/another")), 1);
        assert_int_equal(path_exists(at("tree/a/new/file")), 0);
        assert_int_equal(path_exists(at("tree/empty/another")), 1);
}

/* Nor can an account hold up an undo by writing to its file all the time. */
static void test_written_all_the_time(void **state) {
        _cleanup_strv_ char **kept = NULL;
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];
        pid_t pid;
        int r;

        take("before", digest);
        change_lone();
        made("before");
        assert_int_equal(truncate(lone, 8 << 20), 0); /* to read it takes longer than the clock of files ticks */
        pid = fork();
        if (pid == 0) {
                int fd = open(lone, O_WRONLY | O_CLOEXEC);

                alarm(30);
                while (pwrite(fd, "x", 1, 0) == 1)
                        ;
                _exit(1);
        }
        usleep(20000);
        r = snapshot_undo(in_store("before"), &kept, &why);
        assert_int_equal(kill(pid, SIGKILL), 0);
        assert_int_equal(waitpid(pid, NULL, 0), pid);
        assert_int_equal(r, 0);
        assert_int_equal(strv_length(kept), 1);
        assert_string_equal(kept[0], lone);
}

/* Several changes of one file are undone newest first. */
static void test_several(void **state) {
        char digest[DIGEST_HEX_SIZE], second[DIGEST_HEX_SIZE];
        _cleanup_strv_ char **names = NULL;

        take("job-1.one", digest);
        make_copies("job-1.one", change_content);
        assert_int_equal(snapshot_change(in_store("job-1.one"), NULL, NULL), 1);
        take("job-1.two", second);
        make_copies("job-1.two", change_three_more);
        assert_true(snapshot_change(in_store("job-1.two"), NULL, NULL) > 0);
        take("another-job/one", second);
        made("another-job/one");
        assert_int_equal(snapshot_list(store, /* made= */ true, &names, NULL), 0);
        assert_int_equal(strv_length(names), 2);
        assert_string_equal(names[0], in_store("job-1.two"));
        assert_string_equal(names[1], in_store("job-1.one"));
        STRV_FOREACH (name, names)
                undo(strrchr(*name, '/') + 1);
        expect_digest(digest);
        strv_free(TAKE_PTR(names));
        assert_int_equal(snapshot_list(store, /* made= */ false, &names, NULL), 0);
        assert_int_equal(strv_length(names), 2);
}

/* Found before anything is changed. */
static void test_immutable(void **state) {
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];
        int flags = FS_IMMUTABLE_FL, fd = open(lone, O_RDONLY | O_CLOEXEC);

        take("before", digest);
        make_copies("before", make_three);
        if (ioctl(fd, FS_IOC_SETFLAGS, &flags) < 0) {
                close(fd);
                skip();
        }
        assert_int_equal(snapshot_change(in_store("before"), NULL, &why), -EPERM);
        assert_non_null(strstr(text_of(why), "chattr -ia"));
        expect_digest(digest);
        flags = 0;
        assert_int_equal(ioctl(fd, FS_IOC_SETFLAGS, &flags), 0);
        close(fd);
        assert_true(snapshot_change(in_store("before"), NULL, NULL) > 0);
}

/* Who may write there cannot hold up a job: what is no configuration is left out. */
static void test_too_large(void **state) {
        char digest[DIGEST_HEX_SIZE], text[64];

        put("tree/a/disk", "", 0600, 7);
        assert_int_equal(truncate(at("tree/a/disk"), (off_t) 1 << 31), 0);
        assert_int_equal(mkdir(at("tree/z"), 0700), 0);
        for (unsigned i = 0; i < 20001; i++) {
                snprintf(text, sizeof(text), "tree/z/%u", i);
                assert_int_equal(symlink("x", at(text)), 0);
        }
        take("before", digest);

        _cleanup_free_ char *omitted = snapshot_omissions(in_store("before"));
        assert_non_null(strstr(omitted ?: "", "tree/a/disk (too large) and at least "));

        make_copies("before", change_content);
        assert_int_equal(snapshot_change(in_store("before"), NULL, NULL), 1);
        undo("before");
        expect_digest(digest);
}

static void test_too_many_xattrs(void **state) {
        char digest[DIGEST_HEX_SIZE], name[256];

        put("tree/a/marked", "", 0600, 7);
        for (unsigned i = 0; i < 300; i++) {
                snprintf(name, sizeof(name), "user.%0250u", i);
                if (setxattr(at("tree/a/marked"), name, "", 0, 0) < 0)
                        skip(); /* not every file system has room for them */
        }
        take("before", digest);
        make_copies("before", change_content);
        assert_int_equal(snapshot_change(in_store("before"), NULL, NULL), 1);
        undo("before");
        expect_digest(digest);
        assert_int_equal(path_exists(at("tree/a/marked")), 1);
}

/* The digest is our own eyes; here is another pair. */
static void test_restored_metadata(void **state) {
        char digest[DIGEST_HEX_SIZE], value[64];
        struct stat st;

        take("before", digest);
        change_all_gone();
        made("before");
        undo("before");

        assert_int_equal(stat(at("tree/c2ca0c898/config.yaml"), &st), 0);
        assert_int_equal(st.st_mode & 07777, 0770); /* the group's bits are the ACL's mask */
        assert_int_equal(st.st_mtim.tv_sec, 1222222222);
        assert_int_equal(st.st_mtim.tv_nsec, 999999999);
        assert_int_equal(st.st_nlink, 1);
        assert_int_equal(getxattr(at("tree/c2ca0c898/config.yaml"), "system.posix_acl_access", value, sizeof(value)),
                         sizeof(acl));
        assert_int_equal(getxattr(at("tree/c2ca0c898/server.key"), "user.test", value, sizeof(value)), 3);
        assert_memory_equal(value, "a\0b", 3);
        assert_int_equal(lstat(at("tree/latest"), &st), 0);
        assert_int_equal(st.st_mtim.tv_nsec, 111111111);
        assert_int_equal(readlink(at("tree/dangling"), value, sizeof(value)), 10);
        assert_memory_equal(value, "/nowhere/\xFF", 10);
        assert_int_equal(stat(at("tree"), &st), 0);
        assert_int_equal(st.st_mode & 07777, 0750);
        assert_int_equal(st.st_mtim.tv_sec, 1555555555);
        assert_int_equal(stat(at("tree/a/b/setuid"), &st), 0);
        assert_int_equal(st.st_mode & 07777, 04755);
        assert_int_equal(stat(at("tree/latin-\xE9 100%\n"), &st), 0);
        if (geteuid() == 0) {
                assert_int_equal(lstat(at("tree/latest"), &st), 0);
                assert_true(st.st_uid == 42 && st.st_gid == 43);
                assert_int_equal(lgetxattr(at("tree/latest"), "trusted.test", value, sizeof(value)), 1);
        }
}

/* A default ACL on the way must not leave its mark. */
static void test_default_acl(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        assert_int_equal(setxattr(dir, "system.posix_acl_default", acl, sizeof(acl), 0), 0);
        change_all_gone();
        made("before");
        undo("before");
        expect_digest(digest);
}

/* dhetcdd has no CAP_SYS_ADMIN. */
static void use_admin_capability(bool use) {
        struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
        struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3];

        assert_int_equal(syscall(SYS_capget, &header, data), 0);
        if (use)
                data[CAP_TO_INDEX(CAP_SYS_ADMIN)].effective |= CAP_TO_MASK(CAP_SYS_ADMIN);
        else
                data[CAP_TO_INDEX(CAP_SYS_ADMIN)].effective &= ~CAP_TO_MASK(CAP_SYS_ADMIN);
        assert_int_equal(syscall(SYS_capset, &header, data), 0);
}

/* An attribute of security.* that cannot be set is nobody's business, one that can be set is. */
static void test_security_xattr(void **state) {
        char *key = at("tree/c2ca0c898/server.key"), with[DIGEST_HEX_SIZE], without[DIGEST_HEX_SIZE], value[8];
        _cleanup_strv_ char **differences = NULL;

        if (setxattr(key, "security.test", "x", 1, 0) < 0)
                skip();
        assert_int_equal(lremovexattr(at("tree/latest"), "trusted.test"), 0); /* without the right it is not seen */
        take("all", with);
        use_admin_capability(false);
        take("ours", without);
        assert_string_not_equal(with, without);
        assert_int_equal(replace_file_durable(key, "kex", 3), 0);
        assert_int_equal(getxattr(key, "user.test", value, sizeof(value)), 3);
        made("ours");
        undo("ours");
        expect_digest(without);
        change_all_gone();
        made("all");
        undo("all");
        assert_int_equal(snapshot_compare(in_store("all"), &differences, NULL), 0);
        assert_int_equal(getxattr(key, "security.test", value, sizeof(value)), -1);

        use_admin_capability(true);
        made("all");
        undo("all");
        expect_digest(with);
}

static void test_refused(void **state) {
        char digest[DIGEST_HEX_SIZE], *bad[3] = { tree, NULL, NULL };
        _cleanup_free_ Error *why = NULL;

        bad[1] = at("tree/a");
        assert_int_equal(snapshot_take(in_store("x"), bad, NULL, digest, &why), -EINVAL);
        bad[1] = tree;
        assert_int_equal(snapshot_take(in_store("x"), bad, NULL, digest, &why), -EINVAL);
        bad[1] = at("tree-2/../x");
        assert_int_equal(snapshot_take(in_store("x"), bad, NULL, digest, &why), -EINVAL);
        bad[1] = at("tree-2/");
        assert_int_equal(snapshot_take(in_store("x"), bad, NULL, digest, &why), -EINVAL);
        bad[1] = at("tree-2");
        assert_int_equal(snapshot_digest_now(bad, digest, &why), 0);
        bad[1] = at("no/such/parent");
        assert_int_equal(snapshot_digest_now(bad, digest, &why), 0);
        bad[0] = (char *) "relative";
        assert_int_equal(snapshot_digest_now(bad, digest, &why), -EINVAL);
}

/* What is no configuration is passed over. */
static void test_odd_tree(void **state) {
        char digest[DIGEST_HEX_SIZE], deep[PATH_MAX];

        (void) stpcpy(deep, "tree/deep");
        for (unsigned i = 0; i < 40; i++) {
                assert_int_equal(mkdir(at(deep), 0700), 0);
                strcat(deep, "/d");
        }
        assert_int_equal(mkfifo(at("tree/fifo"), 0600), 0);
        take("before", digest);
        make_copies("before", make_three);
        assert_true(snapshot_change(in_store("before"), NULL, NULL) > 0);
        undo("before");
        expect_digest(digest);
        assert_int_equal(path_exists(at("tree/fifo")), 1);
        deep[strlen(deep) - 2] = '\0';
        assert_int_equal(path_exists(at(deep)), 1);
}

static void test_hard_link(void **state) {
        char digest[DIGEST_HEX_SIZE];
        struct stat st;

        assert_int_equal(link(lone, at("tree/linked")), 0);
        take("before", digest);
        change_all_gone();
        made("before");
        undo("before");
        expect_digest(digest);
        assert_int_equal(stat(lone, &st), 0);
        assert_int_equal(st.st_nlink, 1);
}

static void test_directories(void **state) {
        _cleanup_strv_ char **list = NULL, **none = NULL;
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        change_all_gone(); /* it is about what was there then */
        assert_int_equal(snapshot_directories(in_store("before"), &list, &why), 0);
        assert_int_equal(strv_length(list), 2);
        assert_true(strv_contains(list, tree));
        assert_true(strv_contains(list, dir));
        assert_int_equal(snapshot_directories(in_store("other"), &none, &why), -ENOENT);
}

static void test_missing_parent(void **state) {
        char *nested[] = { (char *) at("wants/link"), NULL }, digest[DIGEST_HEX_SIZE], now[DIGEST_HEX_SIZE];

        nested[0] = format("%s/wants/link", dir);
        assert_int_equal(mkdir(at("wants"), 0755), 0);
        assert_int_equal(symlink("x", nested[0]), 0);
        assert_int_equal(snapshot_take(in_store("before"), nested, NULL, digest, NULL), 1);
        assert_int_equal(remove_tree(at("wants")), 0);
        made("before");
        undo("before");
        assert_int_equal(snapshot_digest_now(nested, now, NULL), 0);
        assert_string_equal(now, digest);
        free(nested[0]);
}

/* What a process that died left beside. */
static void test_leftovers(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        make_copies("before", change_content);
        put("tree/c2ca0c898/.dhetcd-new-1", "half", 0600, 0);
        assert_int_equal(snapshot_change(in_store("before"), NULL, NULL), 1);
        assert_int_equal(path_exists(at("tree/c2ca0c898/.dhetcd-new-1")), 0);
        put("tree/c2ca0c898/.dhetcd-new-1", "half", 0600, 0);
        undo("before");
        expect_digest(digest);
}

/* Somebody's folder of such a name is in nobody's way. */
static void test_folder_beside(void **state) {
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        make_copies("before", change_content);
        assert_int_equal(mkdir(at("tree/c2ca0c898/.dhetcd-new-1"), 0700), 0);
        assert_int_equal(snapshot_change(in_store("before"), NULL, NULL), 1);
        assert_int_equal(snapshot_undo(in_store("before"), NULL, NULL), 1);
        assert_int_equal(path_exists(at("tree/c2ca0c898/.dhetcd-new-1")), 1);
}

static nlink_t links_of(const char *snapshot, const char *path) {
        _cleanup_free_ char *kept_at = format("%s/files%s", in_store(snapshot), path);
        struct stat st;

        assert_int_equal(lstat(kept_at, &st), 0);
        return st.st_nlink;
}

/* What the one before has, too, takes no room again. */
static void test_remove(void **state) {
        _cleanup_strv_ char **list = NULL;
        char digest[DIGEST_HEX_SIZE];

        assert_int_equal(snapshot_remove_unfinished(store, NULL), 0);
        assert_int_equal(snapshot_remove(in_store("first"), NULL), 0);
        take("first", digest);
        change_content();
        take("second", digest);
        assert_int_equal(links_of("first", lone), 2);
        assert_int_equal(links_of("first", at("tree/c2ca0c898/config.yaml")), 1);

        assert_int_equal(mkdir_durable(in_store("third/files"), 0700), 1); /* by who died then */
        assert_int_equal(snapshot_list(store, /* made= */ false, &list, NULL), 0);
        assert_int_equal(strv_length(list), 2);
        assert_int_equal(snapshot_remove_unfinished(store, NULL), 0);
        assert_int_equal(count_entries(store, "third"), 0);

        assert_int_equal(snapshot_remove(in_store("first"), NULL), 0);
        assert_int_equal(snapshot_remove(in_store("first"), NULL), 0);
        assert_int_equal(links_of("second", lone), 1);
        made("second");
        undo("second");
        expect_digest(digest);
}

static void change_two(void) {
        change_content();
        change_link();
}

/* Killed at any moment: each file is the old or the new one, and doing it again completes it. */
static void test_killed(void **state) {
        char before[DIGEST_HEX_SIZE];
        unsigned seed = 7, unchanged = 0, changed = 0, half = 0;

        take("before", before);
        for (unsigned i = 0; i < 100; i++) {
                _cleanup_free_ char *config = NULL;
                bool back = i % 2 == 1;
                int left;
                pid_t pid;

                if (!back)
                        make_copies("before", change_two);
                pid = fork();
                if (pid == 0)
                        _exit((back ? snapshot_undo(in_store("before"), NULL, NULL)
                                    : snapshot_change(in_store("before"), NULL, NULL)) < 0);
                usleep(rand_r(&seed) % 12000);
                kill(pid, SIGKILL);
                assert_int_equal(waitpid(pid, NULL, 0), pid);

                assert_int_equal(read_file(at("tree/c2ca0c898/config.yaml"), 100, false, &config, NULL), 0);
                assert_true(streq(config, "name: etcd-1\n") || streq(config, "name: etcd-2\n"));
                assert_int_equal(path_exists(at("tree/latest")), 1);
                if (back) {
                        undo("before");
                        expect_digest(before);
                } else {
                        left = snapshot_change(in_store("before"), NULL, NULL);
                        assert_in_range(left, 0, 2);
                        *(left == 0 ? &changed : left == 1 ? &half : &unchanged) += 1;
                        expect_made("before");
                }
                expect_no_leftovers();
        }
        print_message("killed: %u unchanged, %u half changed, %u changed\n", unchanged, half, changed);
}

static void expect_preview(const char *name, int changes_it, const char *expected) {
        _cleanup_(undo_preview_freep) UndoPreview *preview = NULL;
        _cleanup_free_ char *text = NULL;

        assert_int_equal(undo_preview_open(store, &preview, NULL), 0);
        assert_int_equal(undo_preview_file(preview, at(name), 100, &text, NULL), changes_it);
        assert_true(streq(text, expected));
}

static void test_undo_preview(void **state) {
        char digest[DIGEST_HEX_SIZE];

        put("lone", "first", 0600, 7);
        take("one", digest);
        put("lone", "second", 0600, 7);
        put("tree/added", "new", 0600, 7);
        made("one");
        take("two", digest);
        put("lone", "third", 0600, 7);
        made("two");

        expect_preview("lone", 1, "first");
        expect_preview("tree/added", 1, NULL);
        expect_preview("tree/c2ca0c898/config.yaml", 0, NULL);
        put("lone", "somebody else's", 0600, 7);
        expect_preview("lone", 0, NULL);
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                test(test_take),
                test(test_undo_preview),
                test(test_change_and_undo),
                test(test_changed_by_others),
                test(test_in_place),
                test(test_in_place_without_a_copy),
                test(test_in_place_keeps_known_changes_of_others),
                test(test_in_place_keeps_a_later_copy),
                test(test_in_place_of_1_3_0),
                test(test_in_place_keeps_a_later_chmod),
                test(test_written_all_the_time),
                test(test_several),
                test(test_immutable),
                test(test_restored_metadata),
                test(test_too_large),
                test(test_too_many_xattrs),
                test(test_default_acl),
                test(test_security_xattr),
                test(test_refused),
                test(test_odd_tree),
                test(test_hard_link),
                test(test_directories),
                test(test_missing_parent),
                test(test_leftovers),
                test(test_folder_beside),
                test(test_remove),
                test(test_killed),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
