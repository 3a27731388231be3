/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "host/plain-start.h"

#define CONFIG " --config-file " DH_ETCD_CONFIG

static bool is_plain(const char *before, const char *etcd, const char *after) {
        _cleanup_free_ char *command = format("%s%s%s", before, etcd, after);
        char *arguments = command, *program = strsep(&arguments, " ");

        return unit_starts_etcd_plainly(&(UnitState){ .load_state = "loaded",
                                                      .user = "etcd",
                                                      .program = program,
                                                      .arguments = (char *[]){ program, arguments, NULL } });
}

static void test_commands(void **state) {
        static const struct {
                const char *before, *after;
                bool plain;
        } cases[] = {
                { "", CONFIG, true },
                { "", " --name x --config-file=" DH_ETCD_CONFIG, true },
                { "/usr/bin/ionice -c2 -n 0 ", CONFIG, true },
                { "/bin/bash -c GOMAXPROCS=$(nproc) exec ", CONFIG, true },
                { "", "" },
                { "", " --config-file" },
                { "", " --config-file /run/rendered.yaml" },
                { "/usr/bin/env GODEBUG=x509sha1=1 ", CONFIG },
                { "/bin/bash -lc ", CONFIG },
                { "/bin/sh -c fetch-keys && ", CONFIG },
                { "/bin/sh -c ", CONFIG " || fall-back" },
                { "/usr/local/bin/with-keys ", CONFIG },
        };
        char dir[] = "/tmp/test-plain-start-XXXXXX";
        _cleanup_free_ char *etcd = format("%s/etcd", mkdtemp(dir));

        assert_true(write_file_durable(etcd, "\177ELF", 4, 0755, (uid_t) -1, (gid_t) -1) >= 0);
        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                if (is_plain(cases[i].before, etcd, cases[i].after) != cases[i].plain)
                        fail_msg("case %zu", i);

        assert_true(write_file_durable(etcd, "#!", 2, 0755, (uid_t) -1, (gid_t) -1) >= 0);
        assert_false(is_plain("", etcd, CONFIG));
        assert_false(unit_starts_etcd_plainly(&(UnitState){}));
        assert_true(remove_tree(dir) >= 0);
}

static void test_trials(void **state) {
        static const struct {
                const char *config, *failure;
                bool represents;
        } cases[] = {
                { "peer-transport-security: {key-file: /etc/key}", "open /etc/key: permission denied", true },
                { "peer-transport-security: {client-key-file: key}", "no such file" },
                { "client-transport-security: {cert-file: /var/tmp/cert}", "no such file" },
                { "auth-token: jwt,priv-key=jwt.key", "no such file" },
                { "name: a", "listen tcp: lookup dh1: no such host" },
                { "name: a", "listen unix /run/etcd/socket: bind: read-only file system" },
                { "name: a", "listen tcp 127.0.0.9:2379: bind: cannot assign requested address" },
                { "name: a", "listen tcp [2001:db8::1]:2379: bind: cannot assign requested address" },
                { "name: a", "listen tcp 0.0.0.0:443: bind: permission denied" },
                { "name: a", "listen tcp 0.0.0.0:2379: bind: address already in use", true },
                { "[", "no such file" },
        };
        UnitState unit = { .load_state = "loaded",
                           .user = "etcd",
                           .program = "/nowhere/etcd",
                           .arguments = (char *[]){ "etcd", NULL },
                           .environment = (char *[]){ "ETCD_CONFIG_FILE=" DH_ETCD_CONFIG, NULL } };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                if (trial_represents_unit(&unit, cases[i].config, strlen(cases[i].config), cases[i].failure) !=
                    cases[i].represents)
                        fail_msg("case %zu", i);

        unit.prepares_start = true;
        assert_false(trial_represents_unit(&unit, cases->config, strlen(cases->config), cases->failure));
}

static void test_environment_file(void **state) {
        char *arguments[] = { "etcd", CONFIG, NULL };
        const UnitState unit = { .load_state = "loaded",
                                 .user = "etcd",
                                 .program = "/nowhere/etcd",
                                 .arguments = arguments,
                                 .environment = (char *[]){ "ETCD_CONFIG_FILE=" DH_ETCD_CONFIG, NULL },
                                 .has_environment_file = true };
        const char *config = "name: a";

        assert_true(trial_represents_unit(&unit, config, strlen(config), "error unmarshaling JSON"));
        assert_false(trial_represents_unit(&unit, config, strlen(config), "x509: negative serial number"));
        assert_false(trial_represents_unit(&unit, config, strlen(config), "it exited with status 127"));

        arguments[1] = CONFIG " $OPTIONS";
        assert_false(unit_starts_etcd_plainly(&unit));
        arguments[1] = NULL;
        assert_false(unit_starts_etcd_plainly(&unit));
}

static void test_data(void **state) {
        static const struct {
                const char *path;
                uid_t owner;
                mode_t mode;
                bool denied;
        } cases[] = {
                { "", 0, 0755, true },
                { "member/snap/db", 0, 0644, true },
                { "member/snap/db", 70, 0400, true },
                { "member/wal/00-0a.wal", 0, 0600, true },
                { "member/snap/db", 70, 0600 },
                { "member/snap/db", 0, 0660 },
                { "member/snap/db.bak", 0, 0600 },
                { "member/wal/copy.wal", 0, 0600 },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const struct stat st = { .st_uid = cases[i].owner, .st_mode = cases[i].mode };

                if (data_entry_is_denied(cases[i].path, &st, 70) != cases[i].denied ||
                    data_entry_is_denied(cases[i].path, &st, 0))
                        fail_msg("case %zu", i);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_commands),
                cmocka_unit_test(test_trials),
                cmocka_unit_test(test_environment_file),
                cmocka_unit_test(test_data),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
