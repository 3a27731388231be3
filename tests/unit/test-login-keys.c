/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/fs.h"
#include "disk/login-keys.h"
#include "setup/site-text.h"
#include "test-util.h"

#define KEY "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIE7Wk1DMhWXpBhCzCrZDX7FqQNXsDBLYXpjTPpAkSmFV"
#define OTHER "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
#define OPTIONS "restrict,command=\"systemd-stdio-bridge\",from=\""
#define FOREIGN                                                                                                        \
        "# " KEY " dhetcd-setup:10.0.0.2\r\n\ncommand=\"a b\" " KEY " root@dh2\r\n" KEY " dhetcd-setup:10.0.0.22"

static void test_other_lines_stay(void **state) {
        const LoginKey key = { "10.0.0.2", OTHER, "10.0.0.2,fd00::2", 3 };
        _cleanup_free_ char *added = NULL, *again = NULL, *removed = NULL;
        _cleanup_(login_keys_done) LoginKeys keys = {};
        const LoginKey *found;

        assert_int_equal(login_keys_replace(FOREIGN, key.address, &key, &added), 0);
        assert_string_equal(added,
                            FOREIGN "\n" OPTIONS "10.0.0.2,fd00::2\" " OTHER " dhetcd-setup:10.0.0.2 new-after:3\n");
        assert_int_equal(login_keys_replace(added, key.address, &key, &again), 0);
        assert_string_equal(again, added);

        assert_int_equal(login_keys_parse(added, &keys), 0);
        assert_int_equal(keys.n_items, 2);
        assert_int_equal(keys.items[0].new_after, -1);
        found = login_keys_find(&keys, key.address);
        assert_non_null(found);
        assert_string_equal(found->key, key.key);
        assert_string_equal(found->from, key.from);
        assert_int_equal(found->new_after, 3);

        assert_int_equal(login_keys_replace(added, key.address, NULL, &removed), 0);
        assert_string_equal(removed, FOREIGN "\n");
}

/* A host's answer must not add a line, an option or a pattern to the files of the others. */
static void test_invalid_keys(void **state) {
        static const LoginKey table[] = {
                { "10.0.0.2", KEY "\n" OTHER, "10.0.0.2" },
                { "10.0.0.2", KEY " comment", "10.0.0.2" },
                { "10.0.0.2", NULL, "10.0.0.2" },
                { "10.0.0.2", KEY, "*" },
                { "10.0.0.2", KEY, "10.0.0.0/8" },
                { "10.0.0.2", KEY, "10.0.0.2\",pty" },
                { "10.0.0.2", KEY, "" },
                { "dh2", KEY, "10.0.0.2" },
        };
        char *text = NULL;
        bool replaced;

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                assert_int_equal(login_keys_replace("", table[i].address, table + i, &text), -EINVAL);
        assert_int_equal(
                known_hosts_with("", "10.0.0.2", (char *[]){ (char *) KEY "\n* " KEY, NULL }, &text, &replaced),
                -EINVAL);
}

static void test_line_ends(void **state) {
        assert_int_equal(ssh_file_check_lines("keys", FOREIGN, NULL), 0);
        assert_int_equal(ssh_file_check_lines("keys", KEY "\r \r\n" OTHER "\r", NULL), 0);
        assert_int_equal(ssh_file_check_lines("keys", KEY "\r" OTHER " dhetcd-setup:10.0.0.2\r", NULL), -EBADMSG);
}

static void test_named_keys(void **state) {
        _cleanup_free_ char *plain = login_keys_find_named(FOREIGN, "dh2.example.com");
        _cleanup_free_ char *full = login_keys_find_named(KEY " dhetcd@dh2.example.com", "dh2");

        assert_string_equal(plain, "root@dh2");
        assert_string_equal(full, "dhetcd@dh2.example.com");
        assert_null(login_keys_find_named(FOREIGN, "dh"));
        assert_null(login_keys_find_named("#" KEY " root@dh2\n", "dh2"));
}

static void test_pins(void **state) {
        static const char before[] = "# ours\n@revoked 10.0.0.2 " OTHER "\ndh2,10.0.0.2 " OTHER "\n10.0.0.22 " OTHER;
        char *const keys[] = { (char *) KEY, NULL };
        _cleanup_free_ char *after = NULL, *again = NULL;
        bool replaced;

        assert_int_equal(known_hosts_with(before, "10.0.0.2", keys, &after, &replaced), 0);
        assert_true(replaced);
        assert_string_equal(after, "# ours\n@revoked 10.0.0.2 " OTHER "\ndh2 " OTHER "\n10.0.0.22 " OTHER
                                   "\n10.0.0.2 " KEY "\n");
        assert_int_equal(known_hosts_with(after, "10.0.0.2", keys, &again, &replaced), 0);
        assert_false(replaced);
        assert_string_equal(again, after);
}

static void test_copies(void **state) {
        static const char text[] =
                "# " OTHER "\r\n" KEY " dhetcd@10.0.0.22\r\n  no-pty " OTHER "\r\n" KEY " dhetcd@10.0.0.3";

        assert_int_equal(login_keys_find_line(text, "10.0.0.2", OTHER), 3);
        assert_int_equal(login_keys_find_line(text, "10.0.0.2", NULL), 0);
        assert_int_equal(login_keys_find_line(text, "10.0.0.22", NULL), 2);
        assert_int_equal(login_keys_find_line(text, "10.0.0.3", NULL), 4);
        assert_int_equal(login_keys_find_line(FOREIGN, "10.0.0.22", NULL), 4);
}

static void test_recipients(void **state) {
        static const char *const table[][2] = {
                { "", "MAIL_TO=a@b\n" },
                { "WEBHOOK=x", "WEBHOOK=x\nMAIL_TO=a@b\n" },
                { "#MAIL_TO=c\r\n MAIL_TO = \"c\"\r\n\r\nMAIL_TOO=d", "#MAIL_TO=c\r\nMAIL_TO=a@b\r\n\r\nMAIL_TOO=d" },
                { "\xef\xbb\xbfMAIL_TO=c", "MAIL_TO=a@b" },
                { "MAIL_TO=c \\\n  d\nWEBHOOK=x\n", "MAIL_TO=a@b\nWEBHOOK=x\n" },
                { "MAIL_TO=\"c\nWEBHOOK=x\n", "MAIL_TO=a@b\nWEBHOOK=x\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *once = notify_with_mail(table[i][0], "a@b"),
                                    *twice = notify_with_mail(once, "a@b");

                assert_string_equal(once, table[i][1]);
                assert_string_equal(twice, once);
        }
}

static void test_settings(void **state) {
        static const SetupSetting settings[] = {
                { "ssh", "User", "root" },
                { "ssh", "Port", "2222" },
                { "job", "KeepJobs", "5" },
                { "backup", "Directory", "/nonexistent/backups" },
                { "scripts", "Environment", "A=it's \"so\"" },
                { "scripts", "Environment", "B=$PATH" },
        };
        const SetupRequest request = { .account = "deploy", .settings = settings, .n_settings = ELEMENTSOF(settings) };
        _cleanup_(config_freep) Config *own = NULL, *future = NULL;
        char dir[] = "/tmp/dhetcd-test-login-keys-XXXXXX";
        _cleanup_free_ char *text = NULL;

        assert_non_null(mkdtemp(dir));
        assert_int_equal(config_load_with(dir, "50-own.conf", "[job]\nKeepJobs=9\n", &own, NULL), 0);
        text = site_dropin(&request, own, /* login= */ true);
        assert_int_equal(config_load_with(dir, SETUP_DROPIN, text, &future, NULL), 0);
        assert_int_equal(remove_tree(dir), 0);

        assert_string_equal(future->ssh_user, "deploy");
        assert_string_equal(future->ssh_identity_file, LOGIN_IDENTITY_FILE);
        assert_int_equal(future->ssh_port, 2222);
        assert_null(strstr(text, "KeepJobs"));
        assert_null(future->backup_directory);
        assert_string_equal(future->script_environment[0], settings[4].value);
        assert_string_equal(future->script_environment[1], settings[5].value);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_other_lines_stay), cmocka_unit_test(test_invalid_keys),
                cmocka_unit_test(test_named_keys),       cmocka_unit_test(test_pins),
                cmocka_unit_test(test_recipients),       cmocka_unit_test(test_settings),
                cmocka_unit_test(test_line_ends),        cmocka_unit_test(test_copies),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
