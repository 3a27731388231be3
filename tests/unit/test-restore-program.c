/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Which program is chosen, among scripts that print versions. test_rescue.RescueProgram of the lab has real ones. */

#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/restore-program.h"
#include "test-util.h"

static void install(const char *dir, const char *name, const char *version) {
        _cleanup_free_ char *path = format("%s/%s", dir, name), *text = NULL;

        if (!version)
                return;
        text = format("#!/bin/sh\necho '%s %s: %s'\n[ '%s' != broken ]\n", name,
                      streq(name, "etcd") ? "Version" : "version", version, version);
        assert_return_code(write_file_durable(path, text, strlen(text), 0755, (uid_t) -1, (gid_t) -1), 0);
}

static void test_choice(void **state) {
        static const struct {
                const char *etcd, *etcdutl, *etcdctl;
                int result;
                const char *words;
        } table[] = {
                { "3.5.16", "3.5.30", "3.5.16", 0, "/etcdutl" },
                { "3.4.23", NULL, "3.4.23", 0, "/etcdctl" },
                { "3.5.16", "3.6.1", "3.5.16", 0, "/etcdctl" },
                { "3.5.16", "broken", "3.5.16", 0, "/etcdctl" },
                { NULL, "3.6.1", NULL, 0, "/etcdutl" },
                { "3.5.16", "unknown", NULL, 0, "/etcdutl" },
                { "3.5.16", NULL, NULL, -ENOENT, "etcdutl and etcdctl were not found" },
                { "3.5.16", "3.6.1", NULL, -ENOENT, "etcdutl is from etcd 3.6, but this host has etcd 3.5" },
                { "3.6.1", NULL, "3.6.1", -ENOENT, "in which only etcdutl can restore" },
                { "3.5.16", "broken", NULL, -ENOENT, "etcdutl version\" fails" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                char dir[] = "/var/tmp/dhetcd-test-restore-XXXXXX";
                _cleanup_free_ char *path = NULL;
                _cleanup_free_ Error *why = NULL;

                assert_non_null(mkdtemp(dir));
                install(dir, "etcd", table[i].etcd);
                install(dir, "etcdutl", table[i].etcdutl);
                install(dir, "etcdctl", table[i].etcdctl);
                assert_int_equal(restore_program_find((const char *const[]){ "/nonexistent", dir, NULL }, &path, &why),
                                 table[i].result);
                if (!strstr(path ?: text_of(why), table[i].words))
                        fail_msg("row %zu: %s", i, path ?: text_of(why));
                assert_return_code(remove_tree(dir), 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_choice),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
