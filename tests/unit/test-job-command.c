/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <time.h>

#include "test-util.h"

#include "basic/string-util.h"
#include "disk/backup/scratch-file.h"
#include "guidance/job-command.h"
#include "kinds/kinds.h"

#define GROW                                                                                                           \
        "{\"installer-dir\": \"/opt/it's\", \"no-ssh-check\": true, \"restart\": \"always\", \"wait\": false, "        \
        "\"ssh-agent\": \"/tmp/agent\", \"timer\": true, \"force\": true, \"of-a-later-release\": true}"
#define AT_DIR "--installer-dir='/opt/it'\\''s'"
#define FUTURE "\"deadline\": 9000000000000000"

static void test_commands(void **state) {
        static const struct {
                const char *verb, *options, *node, *extra, *on, *expected;
        } cases[] = {
                { "add", "{\"restart\": \"needed\", \"wait\": true}", "10.0.0.2", .expected = "add 10.0.0.2" },
                { "add", "{\"restart\": \"needed\", \"overrides-restart\": true}", "10.0.0.2",
                  .expected = "add --restart=needed 10.0.0.2" },
                { "grow", GROW, "10.0.0.2",
                  .expected = "grow " AT_DIR " --no-ssh-check --restart=always --no-wait 10.0.0.2" },
                { "add", GROW, "10.0.0.2", .expected = "add --restart=always --no-wait 10.0.0.2" },
                { "install", GROW, .expected = "install " AT_DIR " --no-ssh-check" },
                { "install", "{\"expect\": \"etcd-setup-check\"}", .expected = "install --expect=etcd-setup-check" },
                { "grow", "{\"expect\": \"etcd-setup-check\"}", "10.0.0.2", .expected = "grow 10.0.0.2" },
                { "add", "{\"until\": \"05:00\", " FUTURE "}", "10.0.0.2", .expected = "add --until=05:00 10.0.0.2" },
                { "add", "{\"until\": \"05:00\", \"deadline\": 1}", "10.0.0.2", .expected = "add 10.0.0.2" },
                { "schedule", "{\"until\": \"05:00\", \"deadline\": 1}", "10.0.0.2", .on = "2027-01-09 02:00",
                  .expected = "schedule --on='2027-01-09 02:00' --until=05:00 10.0.0.2" },
                { "replace", "{\"old\": \"10.0.0.3\", \"force\": true}", "10.0.0.2",
                  .expected = "replace --force 10.0.0.3 10.0.0.2" },
                { KIND_REPLACE_INSTALL, "{\"old\": \"10.0.0.3\", \"installer-dir\": \"/i\", \"all-roles\": true}",
                  "10.0.0.2", .expected = "replace --installer-dir='/i' --all-roles 10.0.0.3 10.0.0.2" },
                { "replace", "{\"old\": \"10.0.0.3\", \"installer-dir\": \"/i\", \"all-roles\": true}", "10.0.0.2",
                  .expected = "replace 10.0.0.3 10.0.0.2" },
                { "restore", "{\"from-snapshot\": \"/a b\", \"job\": \"0123abcd\", \"leave-out\": \"10.0.0.3\"}",
                  .extra = "leave-out=10.0.0.3,10.0.0.4",
                  .expected = "restore --leave-out=10.0.0.3,10.0.0.4 '/a b' 0123abcd" },
                { "restore", "{\"from-snapshot\": \"/b/" SCRATCH_FILE_PREFIX "123456\"}", .expected = "restore -" },
                { "rescue", "{\"from-snapshot\": \"/b/" SCRATCH_FILE_PREFIX "123456\"}",
                  .expected = "rescue --from-snapshot=-" },
                { "rescue", "{\"from-snapshot\": \"0123abcd\", \"compact\": true}", .extra = "yes-i-lose-quorum",
                  .expected = "rescue --yes-i-lose-quorum --compact --from-snapshot=0123abcd" },
                { "install", "{\"from-snapshot\": \"0123abcd\", \"job\": \"0123abce\", \"compact\": true}",
                  .expected = "install" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(job_options_done) JobOptions options =
                        job_options_parse(json_loads(cases[i].options, 0, NULL));
                char *const nodes[] = { (char *) cases[i].node, NULL };
                _cleanup_free_ char *command =
                        job_command(&(JobCommand){ cases[i].verb, options, nodes, cases[i].extra, cases[i].on });

                assert_non_null(options.json);
                assert_string_equal(command + strlen("dhetcd "), cases[i].expected);
        }
}

/* This fails when a job type gets a new option that job_command() does not know. */
static void test_typed_options_are_kept(void **state) {
        FOREACH_JOB_KIND (kind)
                for (const JobOption *option = kind->options; option && option->name; option++) {
                        _cleanup_(job_options_done) JobOptions options = {};
                        _cleanup_free_ char *command = NULL;

                        if (!option->help)
                                continue;

                        job_options_set(&options, option->name,
                                        option->type == 'b' ? json_true() : json_string(option->values[1] ?: "x"));
                        command = job_command(&(JobCommand){ kind->name, options });
                        if (!strstr(command, option->name))
                                fail_msg("\"%s\" lacks --%s", command, option->name);
                }
}

static void test_time_of_the_next_attempt(void **state) {
        _cleanup_free_ char *after_past = NULL, *after_early_start = NULL;
        struct tm tm = {};

        assert_int_equal(setenv("TZ", "UTC", 1), 0);
        tzset();

        after_past = same_time_next_week(&(JobOptions){ .scheduled_for = "2020-01-04 02:00:00 UTC" });
        assert_non_null(strptime(after_past, "%Y-%m-%d 02:00", &tm));
        tm.tm_hour = 2;
        assert_in_range(timegm(&tm) - time(NULL), 0, 7 * 86400);
        assert_int_equal(tm.tm_wday, 6);

        after_early_start = same_time_next_week(&(JobOptions){ .scheduled_for = "2099-01-03 02:00:00 UTC" });
        assert_string_equal(after_early_start, "2099-01-03 02:00");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_commands),
                cmocka_unit_test(test_typed_options_are_kept),
                cmocka_unit_test(test_time_of_the_next_attempt),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
