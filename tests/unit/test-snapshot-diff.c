/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "snapshot-fixture.h"

/* Contents of the files that are named, of all others only that they differ. */
static void test_diff(void **state) {
        static const char *const shown[] = { "lone", NULL };
        _cleanup_json_ json_t *list = NULL, *expected = NULL;
        char digest[DIGEST_HEX_SIZE];
        _cleanup_free_ Error *why = NULL;

        put("lone", "a\nb\n", 0600, 7);
        put("tree/secret", "a\n", 0600, 7);
        take("job-1.first", digest);
        put("lone", "a\nc\n", 0600, 7);
        put("tree/secret", "b\n", 0600, 7);
        put("tree/also-secret", "b\n", 0600, 7);
        take("job-1.last", digest);

        assert_int_equal(snapshot_diff(in_store("job-1.first"), in_store("job-1.last"), shown, &list, &why), 0);
        expected = json_pack("[{ss s[s] ss} {ss s[s] sn} {ss s[s] sn}]", "what", "content", "paths", lone, "diff",
                             "@@ -1,2 +1,2 @@\n a\n-b\n+c\n", "what", "new", "paths", at("tree/also-secret"), "diff",
                             "what", "content", "paths", at("tree/secret"), "diff");
        assert_non_null(expected);
        assert_true(json_equal(list, expected));
        assert_int_equal(snapshot_diff(in_store("job-1.first"), in_store("job-1.none"), shown, &list, &why), -ENOENT);
}

static void test_changed_since(void **state) {
        _cleanup_strv_ char **paths = NULL;
        char digest[DIGEST_HEX_SIZE];

        put("lone", "a\n", 0600, 7);
        put("tree/edited", "a\n", 0600, 7);
        put("tree/touched", "a\n", 0600, 7);
        take("job-1.first", digest);
        put("lone", "b\n", 0600, 7);
        put("tree/edited", "b\n", 0600, 7);
        put("tree/touched", "a\n", 0600, 7);

        strv_append(&paths, lone);
        assert_int_equal(snapshot_add_changed(in_store("job-1.first"), &paths, NULL), 0);
        assert_int_equal(strv_length(paths), 2);
        assert_string_equal(paths[1], at("tree/edited"));
}

/* Neighbours that share only their old or only their new content get a diff of their own. */
static void test_alike(void **state) {
        static const char *const shown[] = { "1", "2", "3", "4", NULL };
        _cleanup_json_ json_t *list = NULL, *expected = NULL;
        char digest[DIGEST_HEX_SIZE];

        put("tree/1", "a\n", 0600, 7);
        put("tree/2", "a\n", 0600, 7);
        put("tree/3", "a\n", 0600, 7);
        put("tree/4", "d\n", 0600, 7);
        take("job-1.first", digest);
        put("tree/1", "b\n", 0600, 7);
        put("tree/2", "b\n", 0600, 7);
        put("tree/3", "c\n", 0600, 7);
        put("tree/4", "c\n", 0600, 7);
        take("job-1.last", digest);

        assert_int_equal(snapshot_diff(in_store("job-1.first"), in_store("job-1.last"), shown, &list, NULL), 0);
        expected = json_pack("[{ss s[ss] ss} {ss s[s] ss} {ss s[s] ss}]", "what", "content", "paths", at("tree/1"),
                             at("tree/2"), "diff", "@@ -1 +1 @@\n-a\n+b\n", "what", "content", "paths", at("tree/3"),
                             "diff", "@@ -1 +1 @@\n-a\n+c\n", "what", "content", "paths", at("tree/4"), "diff",
                             "@@ -1 +1 @@\n-d\n+c\n");
        assert_non_null(expected);
        assert_true(json_equal(list, expected));
}

int main(void) {
        const struct CMUnitTest tests[] = { test(test_diff), test(test_changed_since), test(test_alike) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
