/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A client folder as people save its files. */

#include "survey/client-folder.h"
#include "test-util.h"

static char dir[64];

static void put(const char *name, const char *text) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        if (text)
                assert_return_code(write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1), 0);
        else
                assert_return_code(unlink_durable(path), 0);
}

static int setup(void **state) {
        strcpy(dir, "/tmp/test-client-folder-XXXXXX");
        assert_non_null(mkdtemp(dir));
        put("endpoints", "https://10.0.0.1:2379\r\n10.0.0.2:2379\r\n");
        put("user", "schema\r\n");
        put("password", "secret word\n");
        put("cacert.pem", "old");
        return 0;
}

static int teardown(void **state) {
        return remove_tree(dir);
}

static void test_read(void **state) {
        _cleanup_json_ json_t *future = json_pack("{ss ss}", "endpoints", "https://10.0.0.3:2379", "cacert", "new");
        _cleanup_(client_folder_freep) ClientFolder *now = NULL, *again = NULL, *later = NULL;

        assert_return_code(client_folder_read(dir, NULL, &now, NULL), 0);
        assert_string_equal(now->endpoints[1], "https://10.0.0.2:2379");
        assert_string_equal(now->user, "schema");
        assert_string_equal(now->password, "secret word");
        assert_string_equal(now->cacert.text, "old");
        assert_null(now->authority);

        assert_return_code(client_folder_read(dir, NULL, &again, NULL), 0);
        assert_true(client_folder_connects_alike(now, again));

        assert_return_code(client_folder_read(dir, future, &later, NULL), 0);
        assert_string_equal(later->endpoints[0], "https://10.0.0.3:2379");
        assert_string_equal(later->cacert.text, "new");
        assert_false(client_folder_connects_alike(now, later));
        assert_int_equal(later->password == NULL, geteuid() == 0);
}

static void test_authority(void **state) {
        static const char *const table[][2] = {
                { "etcd.example", "etcd.example" },
                { "\xef\xbb\xbf etcd.example \r\n", "etcd.example" },
                { "etcd.example:2379\n", "etcd.example" },
                { "[fd00::1]:2379", "fd00::1" },
                { "\n", NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(client_folder_freep) ClientFolder *folder = NULL;

                put("authority", table[i][0]);
                assert_return_code(client_folder_read(dir, NULL, &folder, NULL), 0);
                assert_true(streq(folder->authority, table[i][1]));
        }
}

/* No message has anything of a file's content. */
static void test_refused(void **state) {
        static const char *const table[][4] = {
                { "authority", "CONTENT/x", "does not contain a host name", NULL },
                { "endpoints", "CONTENT", "has no entry", "https://10.0.0.1:2379" },
                { "cert", "CONTENT", "only one of the files", NULL },
                { "password", NULL, "the file password is missing", "secret" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ Error *why = NULL;
                ClientFolder *folder = NULL;

                put(table[i][0], table[i][1]);
                assert_true(client_folder_read(dir, NULL, &folder, &why) < 0);
                assert_non_null(strstr(text_of(why), table[i][2]));
                assert_null(strstr(text_of(why), "CONTENT"));
                put(table[i][0], table[i][3]);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_read, setup, teardown),
                cmocka_unit_test_setup_teardown(test_authority, setup, teardown),
                cmocka_unit_test_setup_teardown(test_refused, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
