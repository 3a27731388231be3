/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Snapshots that a disk has damaged: what they still tell is used, and nothing of the host is lost. */

#include <fcntl.h>
#include <sys/stat.h>

#include "snapshot-fixture.h"

#include "basic/fs.h"
#include "basic/string-util.h"

/* In place, as a disk does it. */
static void overwrite(const char *path, const char *text) {
        _cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);
        struct stat st;

        assert_int_equal(fstat(fd, &st), 0);
        assert_int_equal(write(fd, text, strlen(text)), strlen(text));
        assert_int_equal(futimens(fd, (struct timespec[]){ st.st_atim, st.st_mtim }), 0);
}

static void test_damaged_content(void **state) {
        _cleanup_free_ char *text = NULL, *kept_at = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_strv_ char **kept = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("before", digest);
        put("tree/c2ca0c898/same.key", "new", 0644, 43);
        change_lone();
        made("before");
        kept_at = format("%s/files%s", in_store("before"), at("tree/c2ca0c898/same.key"));
        overwrite(kept_at, "kez");
        assert_int_equal(snapshot_copy(in_store("before"), at("copy"), &why), -EBADMSG);
        assert_int_equal(snapshot_undo(in_store("before"), &kept, &why), -EBADMSG);
        assert_non_null(strstr(text_of(why), "same.key"));
        assert_int_equal(read_file(at("tree/c2ca0c898/same.key"), 100, false, &text, NULL), 0);
        assert_string_equal(text, "new");

        /* The others are as before; and with its content this one is, too. */
        overwrite(kept_at, "key");
        undo("before");
        expect_digest(digest);
}

/* Nothing is lost, and nothing is as in neither of the two. */
static void expect_changed_or_undone(const char *changed) {
        _cleanup_strv_ char **differences = NULL;

        assert_true(snapshot_compare(in_store(changed), &differences, NULL) >= 0);
        STRV_FOREACH (d, differences) {
                bool expected = strstr(*d, "modification time") || strstr(*d, "config.yaml differs in its content");

                if (!expected)
                        print_error("%s\n", *d);
                assert_true(expected);
        }
}

/* The next snapshot has a copy of its own. */
static void test_damaged_before(void **state) {
        _cleanup_free_ char *kept_at = NULL;
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];

        take("first", digest);
        kept_at = format("%s/files%s", in_store("first"), lone);
        overwrite(kept_at, "X");
        take("second", digest);
        assert_int_equal(snapshot_copy(in_store("second"), at("copy"), &why), 0);
}

/* What is in a snapshot is known without reading its files, so that one that cannot be read is no obstacle. */
static void test_not_read(void **state) {
        _cleanup_strv_ char **list = NULL;
        _cleanup_free_ char *kept_at = NULL;
        char digest[DIGEST_HEX_SIZE];
        struct stat st;

        take("before", digest);
        kept_at = format("%s/files%s", in_store("before"), lone);
        assert_int_equal(utimensat(AT_FDCWD, kept_at, (struct timespec[]){ { 1, 0 }, { .tv_nsec = UTIME_OMIT } }, 0),
                         0);
        assert_int_equal(snapshot_directories(in_store("before"), &list, NULL), 0);
        assert_int_equal(stat(kept_at, &st), 0);
        assert_int_equal(st.st_atim.tv_sec, 1);
}

static void test_lost_root(void **state) {
        _cleanup_free_ char *kept_at = NULL;
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE], changed[DIGEST_HEX_SIZE];

        take("before", digest);
        change_lone();
        made("before");
        assert_int_equal(snapshot_digest_now(roots, changed, NULL), 0);
        kept_at = format("%s/files%s", in_store("before"), lone);
        assert_int_equal(unlink(kept_at), 0);
        assert_int_equal(snapshot_undo(in_store("before"), NULL, &why), -EBADMSG);
        assert_non_null(strstr(text_of(why), "lone"));
        expect_digest(changed);
}

static void test_damaged_info(void **state) {
        _cleanup_free_ char *path = format("%s/before/info", store), *text = NULL;
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE], changed[DIGEST_HEX_SIZE];
        size_t size, undone = 0;
        int r;

        take("before", digest);
        change_content();
        made("before");
        take("changed", changed);
        assert_int_equal(read_file(path, 1024 * 1024, false, &text, &size), 0);

        for (size_t i = 0; i < size; i++) {
                text[i] ^= 1;
                assert_int_equal(write_file_durable(path, text, size, 0600, (uid_t) -1, (gid_t) -1), 0);
                text[i] ^= 1;
                if (snapshot_describe(in_store("before"), digest, NULL, &why) < 0)
                        assert_int_equal(snapshot_copy(in_store("before"), at("copy"), &why), -EBADMSG);

                r = snapshot_undo(in_store("before"), NULL, NULL);
                expect_changed_or_undone("changed");
                change_content();
                if (r < 0)
                        continue;
                undone++;
                assert_int_equal(write_file_durable(path, text, size, 0600, (uid_t) -1, (gid_t) -1), 0);
                made("before");
        }
        assert_in_range(undone, 1, size / 2);

        assert_int_equal(write_file_durable(path, text, size / 2, 0600, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(snapshot_copy(in_store("before"), at("copy"), &why), -EBADMSG);
        assert_int_equal(snapshot_take(in_store("before"), roots, NULL, digest, &why), -EBADMSG);
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                test(test_damaged_content), test(test_damaged_before), test(test_not_read),
                test(test_lost_root),       test(test_damaged_info),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
