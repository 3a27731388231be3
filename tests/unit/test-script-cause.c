/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"
#include "host/scripts/script-cause.h"

#define READ_ONLY "cp: cannot create regular file '/var/opt/x': Read-only file system\n"

static bool judge(bool (*decide)(char *const *lines), const char *output) {
        _cleanup_free_ char *copy = xstrdup(output);
        _cleanup_strv_ char **lines = NULL;
        char *saved = NULL;

        for (char *line = strtok_r(copy, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved))
                strv_append(&lines, line);
        return decide(lines);
}

static void test_last_error_is_caused_by_the_sandbox(void **state) {
        static const char *const outputs[] = {
                "Unpacking\n" READ_ONLY,
                READ_ONLY "ERROR: /usr/illumon/latest/install/config_packager.sh failed at line 31 (exit code 1)",
                READ_ONLY "FATAL: could not create the backup /var/opt/x",
                READ_ONLY "Cleaning up...",
                "install: cannot change owner and permissions of '/var/opt/x': No such file or directory",
                "tar (child): /var/opt/x.tgz: Cannot open: Read-only file system\n"
                "tar (child): Error is not recoverable: exiting now\n"
                "tar: Removing leading `/' from member names\n"
                "tar: Child returned status 2\n"
                "tar: Error is not recoverable: exiting now",
                DIALOG_UNANSWERED "Overwrite?\nAborted.",
                "config_packager.sh: line 9: keytool: command not found",
                "config_packager.sh: line 9: JAVA_HOME: unbound variable",
                "config_packager.sh: line 9: JAVA_HOME: parameter null or not set",
        };

        for (size_t i = 0; i < ELEMENTSOF(outputs); i++)
                if (!judge(script_output_is_conclusive, outputs[i]))
                        fail_msg("not conclusive: %s", outputs[i]);
}

static void test_isolation_may_be_the_cause(void **state) {
        static const char *const outputs[] = {
                "",
                "ERROR: failed",
                "Failed to connect to bus: Connection refused",
                "This host's address is not set",
                "config_packager.sh: line 9: monit: command not found",
                "install: cannot stat 'ssl/ca.crt': No such file or directory",
                READ_ONLY "config_packager.sh: line 9: /dev/tcp/10.0.0.1/2379: Connection refused",
                READ_ONLY "ERROR: cannot reach 10.0.0.1, aborting",
                READ_ONLY "Unpacking the clients",
                DIALOG_UNANSWERED "Show the details?\netcd is not running",
        };

        for (size_t i = 0; i < ELEMENTSOF(outputs); i++)
                if (judge(script_output_is_conclusive, outputs[i]))
                        fail_msg("conclusive: %s", outputs[i]);
}

static void test_hidden_write(void **state) {
        static const struct {
                const char *output;
                bool possible;
        } rows[] = {
                { "", true },
                { "Unpacking the clients", true },
                { "ERROR: config_packager.sh failed at line 31", true },
                { "ERROR: /var/opt/site is not writable", true },
                { "ERROR: no old package, ignored\nUnpacking the clients\nAborted.", true },
                { "ERROR: enable_dh_etcd_systemd.sh: enable_dh_etcd_systemd is broken for a test", false },
                { "Writing the unit\nERROR: cannot reach 10.0.0.1\nAborted.", false },
                { "config_packager.sh: line 9: /dev/tcp/10.0.0.1/2379: Connection refused", false },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++)
                if (judge(script_may_hide_failed_write, rows[i].output) != rows[i].possible)
                        fail_msg("misjudged: %s", rows[i].output);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_last_error_is_caused_by_the_sandbox),
                cmocka_unit_test(test_isolation_may_be_the_cause),
                cmocka_unit_test(test_hidden_write),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
