/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/config-lists.h"
#include "disk/sshd.h"
#include "test-util.h"

#define BOTH(port) "listenaddress [::]:" port "\nlistenaddress 0.0.0.0:" port "\n"
#define OWN "10.0.0.2"

static void test_listeners(void **state) {
        static const struct {
                const char *text;
                SshdWish wish;
                SshdListener chosen; /* port 0: none */
        } table[] = {
                { BOTH("22"), { OWN, 22 }, { "", 22 } },
                { BOTH("2222"), { OWN, 22 }, { "", 2222 } },
                { BOTH("22"), { OWN, 2222 }, { "", 22 } },
                { BOTH("2222") BOTH("22"), { OWN, 22 }, { "", 22 } },
                { BOTH("22") BOTH("2222"), { OWN, 22, { OWN, 2222 } }, { "", 2222 } },
                { BOTH("22") BOTH("2222"), { OWN, 2222, { OWN, 22 } }, { "", 2222 } },
                { "listenaddress 127.0.0.1:22\nlistenaddress 10.9.0.2:23 rdomain x\r\n",
                  { OWN, 22 },
                  { "10.9.0.2", 23 } },
                { "listenaddress 10.9.0.2:22\nlistenaddress " OWN ":23\n",
                  { OWN, 22, { "10.9.0.2", 22 } },
                  { "", 23 } },
                { "listenaddress 10.9.0.2:23\n", { NULL, 22 }, { "", 23 } },
                { "listenaddress 0.0.0.0:22\n", { "fd00::2", 22, { OWN, 22 } }, { OWN, 22 } },
                { "listenaddress 0.0.0.0:22\n", { "fd00::2", 22 }, {} },
                { "Listen=[::]:2201 (Stream)\n" BOTH("22"), { OWN, 22 }, { "", 2201 } },
                { "Listen=/run/ssh.sock (Stream)\nlistenaddress x\nlistenaddress :0\n", { OWN, 22 }, {} },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(sshd_done) Sshd sshd = {};
                SshdListener chosen = {};

                sshd_parse(table[i].text, &sshd);
                assert_int_equal(sshd_choose(&sshd, &table[i].wish, &chosen), table[i].chosen.port > 0);
                assert_string_equal(chosen.address, table[i].chosen.address);
                assert_int_equal(chosen.port, table[i].chosen.port);
        }
}

static void test_keys(void **state) {
        const struct passwd user = { .pw_name = (char *) "svc", .pw_dir = (char *) "/home/svc", .pw_uid = 7 };
        _cleanup_free_ char *command = sshd_expand("get %u %t %k %", &user, "ssh-rsa AAAA");
        _cleanup_(sshd_done) Sshd sshd = {};
        _cleanup_strv_ char **files = NULL;

        sshd_parse("authorizedkeysfile .ssh/keys %h/k none /etc/all  the keys /etc/%u.%U%%\n"
                   "authorizedkeyscommand none\n"
                   "pubkeyauthentication yes\nauthenticationmethods publickey,password password\n",
                   &sshd);
        sshd_key_files(&sshd, &user, &files);
        assert_true(strv_contains(files, "/home/svc/.ssh/keys") && strv_contains(files, "/home/svc/k"));
        assert_true(strv_contains(files, "/etc/svc.7%") && strv_contains(files, "/etc/all  the keys"));
        assert_false(strv_contains(files, "/home/svc/none"));
        assert_true(!sshd.key_command && !sshd.refuses_keys && sshd.needs_more);
        assert_string_equal(command, "get svc ssh-rsa AAAA %");
}

static void test_host_ports(void **state) {
        static const char *const invalid[] = { OWN, OWN " 0", OWN " 65536", OWN " -22", OWN " 22 23", "dh2 22" };
        _cleanup_strv_ char **list = NULL;
        const char *wrong;

        for (size_t i = 0; i < ELEMENTSOF(invalid); i++)
                assert_int_equal(host_ports_add(&list, invalid[i], &wrong), -EINVAL);

        assert_int_equal(host_ports_add(&list, "FD00:0::2\t2222", &wrong), 0);
        assert_int_equal(host_ports_find(list, "fd00::2", 22), 2222);
        assert_int_equal(host_ports_find(list, "fd00::22", 22), 22);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_listeners),
                cmocka_unit_test(test_keys),
                cmocka_unit_test(test_host_ports),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
