/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/config-lists.h"
#include "basic/config-values.h"
#include "basic/config.h"
#include "basic/fs.h"
#include "basic/string-util.h"

static char dir[] = "/tmp/dhetcd-test-config-XXXXXX";

static void put(const char *name, const char *text) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        assert_int_equal(write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1), 0);
}

static int setup(void **state) {
        _cleanup_free_ char *dropins = NULL;

        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        assert_non_null(mkdtemp(dir));
        dropins = format("%s/%s", dir, CONFIG_DROPIN_DIR);
        return mkdir_durable(dropins, 0700) < 0 ? -1 : 0;
}

static int teardown(void **state) {
        return remove_tree(dir);
}

static void test_defaults(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **warnings = NULL;
        _cleanup_free_ Error *error = NULL;

        assert_int_equal(config_load("/nonexistent", &c, &warnings, &error), 0);
        assert_null(error);
        assert_null(warnings);
        assert_string_equal(c->ssh_user, "root");
        assert_string_equal(c->ssh_known_hosts_file, "/etc/dhetcd/known_hosts");
        assert_int_equal(c->ssh_port, 22);
        assert_int_equal(c->ssh_connect_timeout_sec, 10);
        assert_null(c->etcd_ca_file);
        assert_string_equal(c->restart, "needed");
        assert_int_equal(c->sync_margin, 1000);
        assert_int_equal(c->sync_timeout_usec, 1800 * USEC_PER_SEC);
        assert_int_equal(c->step_timeout_usec, 120 * USEC_PER_SEC);
        assert_int_equal(c->wait_timeout_usec, 86400 * USEC_PER_SEC);
        assert_false(c->move_data_aside);
        assert_false(c->require_odd);
        assert_int_equal(c->recover_budget_usec, 300 * USEC_PER_SEC);
        assert_int_equal(c->retry_budget_usec, 30 * USEC_PER_SEC);
        assert_int_equal(c->keep_jobs, 20);
        assert_int_equal(c->keep_days, 90);
        assert_int_equal(c->keep_backups, 7);
}

static int gather(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        char **text = userdata, *longer;

        if (streq(name, "IdentityFile")) /* the default where it is there */
                return 0;
        longer = format("%s[%s] %s=%s\n", *text ?: "", section, name, value);

        assert_non_null(longer);
        free(*text);
        *text = longer;
        return 0;
}

typedef struct Sought {
        const char *name;
        char *value;
} Sought;

static int find_value(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        Sought *s = userdata;

        if (!s->value && strncmp(s->name, name, strlen(name)) == 0 && s->name[strlen(name)] == '=')
                s->value = strdup(value);
        return 0;
}

static int is_set(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        if (!source && *value != '\0')
                fail_msg("dhetcd.conf(5) does not have %s", name);
        return 0;
}

/* A file with everything as dhetcd.conf(5) spells it: headings are the sections, and "*Key=*" begins an entry. */
static void test_page(void **state) {
        _cleanup_free_ char *page = NULL;
        _cleanup_free_ Error *error = NULL;
        _cleanup_(config_freep) Config *defaults = NULL, *c = NULL;
        _cleanup_strv_ char **warnings = NULL;
        char text[8192] = "", *saved = NULL;

        assert_int_equal(config_load("/nonexistent", &defaults, NULL, NULL), 0);
        assert_int_equal(read_file(SOURCE_DIR "/contrib/man/dhetcd.conf.5.scd", 65536, true, &page, NULL), 0);
        for (char *line = strtok_r(page, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved)) {
                if (strncmp(line, "# [", 3) == 0)
                        strcat(strcat(text, line + 2), "\n");
                for (char *end; *line == '*' && (end = strstr(line, "=*")); line = end + 2 + strspn(end + 2, ", ")) {
                        Sought s = { .name = line + 1 };

                        assert_int_equal(config_each(defaults, find_value, &s), 0);
                        strcat(strncat(text, s.name, (size_t) (end - s.name + 1)), s.value ?: "?");
                        strcat(text, "\n");
                        free(s.value);
                }
        }
        put(CONFIG_FILE, text);
        if (config_load(dir, &c, &warnings, &error) < 0 || warnings)
                fail_msg("%s%s", text_of(error) ?: "", warnings ? warnings[0] : "");
        assert_int_equal(config_each(c, is_set, NULL), 0);
}

/* What the file that is installed has as comments, so that an operator sees the defaults, and what is built in. */
static void test_installed_file_has_the_defaults(void **state) {
        _cleanup_(config_freep) Config *c = NULL, *builtin = NULL;
        _cleanup_free_ char *text = NULL, *values = NULL, *expected = NULL;
        _cleanup_strv_ char **warnings = NULL;

        assert_int_equal(read_file(SOURCE_DIR "/contrib/dhetcd.conf", 65536, true, &text, NULL), 0);
        for (char *p = text; (p = strstr(p, "\n#")); p++)
                if (p[2] != ' ')
                        memmove(p + 1, p + 2, strlen(p + 2) + 1);
        put("dhetcd.conf", text);
        assert_int_equal(config_load(dir, &c, &warnings, NULL), 0);
        assert_null(warnings);
        assert_int_equal(config_load("/nonexistent", &builtin, NULL, NULL), 0);
        assert_int_equal(config_each(c, gather, &values), 0);
        assert_int_equal(config_each(builtin, gather, &expected), 0);
        assert_string_equal(values, expected);
}

static void test_all_keys_and_dropins(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **warnings = NULL;
        _cleanup_free_ Error *error = NULL;

        put("dhetcd.conf",
            "# a comment\n[ssh]\nUser=dhadmin\nIdentityFile=/a/key\nKnownHostsFile=/a/known\nPort=2222\n"
            "ConnectTimeoutSec=3\n\n[etcd]\nCAFile=/ca\nCertFile=/cert\nKeyFile=/key\n\n[job]\nRestart=always\n"
            "SyncMargin=5\nSyncTimeoutSec=60\nStepTimeoutSec = 7\nWaitTimeoutSec=8\nMoveDataAside=yes\n"
            "RequireOdd=on\nKeepJobs=3\nKeepDays=4\nKeepBackups=5\n[recover]\nBudgetSec=5\nRetryBudgetSec=6\n"
            "[metrics]\nTextfileDirectory=/metrics");
        put("dhetcd.conf.d/20-b.conf", "[ssh]\nPort=2200\n");
        put("dhetcd.conf.d/10-a.conf", "[ssh]\nPort=2100\nUser=\n[job]\nRequireOdd=no\n");
        put("dhetcd.conf.d/30-not", "[ssh]\nPort=1\n");
        put("dhetcd.conf.d/.40.conf", "[ssh]\nPort=1\n");
        assert_int_equal(config_load(dir, &c, &warnings, &error), 0);
        assert_null(warnings);
        assert_string_equal(c->ssh_user, "root"); /* an empty value resets it */
        assert_string_equal(c->ssh_identity_file, "/a/key");
        assert_string_equal(c->ssh_known_hosts_file, "/a/known");
        assert_int_equal(c->ssh_port, 2200);
        assert_int_equal(c->ssh_connect_timeout_sec, 3);
        assert_string_equal(c->etcd_ca_file, "/ca");
        assert_string_equal(c->etcd_cert_file, "/cert");
        assert_string_equal(c->etcd_key_file, "/key");
        assert_string_equal(c->restart, "always");
        assert_int_equal(c->sync_margin, 5);
        assert_int_equal(c->sync_timeout_usec, 60 * USEC_PER_SEC);
        assert_int_equal(c->step_timeout_usec, 7 * USEC_PER_SEC);
        assert_int_equal(c->wait_timeout_usec, 8 * USEC_PER_SEC);
        assert_true(c->move_data_aside);
        assert_false(c->require_odd);
        assert_int_equal(c->recover_budget_usec, 5 * USEC_PER_SEC);
        assert_int_equal(c->retry_budget_usec, 6 * USEC_PER_SEC);
        assert_int_equal(c->keep_jobs, 3);
        assert_int_equal(c->keep_days, 4);
        assert_int_equal(c->keep_backups, 5);
        assert_string_equal(c->textfile_directory, "/metrics");
}

/* "[section] Key=value source", for each key */
static int note_key(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        char *line = format("[%s] %s=%s %s", section, name, value, source ?: "default");

        assert_non_null(line);
        strv_append(userdata, line);
        free(line);
        return 0;
}

/* The sections, in the order in which "dhetcd config" has their headings. */
static int note_section(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        char ***sections = userdata;
        size_t n = strv_length(*sections);

        if (n > 0 && streq((*sections)[n - 1], section))
                return 0;
        assert_false(strv_contains(*sections, section));
        strv_append(sections, section);
        return 0;
}

static void test_each_section_once(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **sections = NULL;

        assert_int_equal(config_load("/nonexistent", &c, NULL, NULL), 0);
        assert_int_equal(config_each(c, note_section, &sections), 0);
        assert_int_equal(strv_length(sections), 8);
}

static void test_each(void **state) {
        _cleanup_free_ char *main_line = format("[job] StepTimeoutSec=7 %s/dhetcd.conf:3", dir);
        _cleanup_free_ char *dropin_line = format("[job] RequireOdd=yes %s/dhetcd.conf.d/10.conf:2", dir);
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **lines = NULL;

        put("dhetcd.conf", "[job]\n# a comment\nStepTimeoutSec=7\nRestart=always\n[ssh]\nUser=me\n");
        put("dhetcd.conf.d/10.conf", "[job]\nRequireOdd=on\n[ssh]\nUser=\n");
        assert_int_equal(config_load(dir, &c, NULL, NULL), 0);
        assert_int_equal(config_each(c, note_key, &lines), 0);
        assert_true(strv_contains(lines, main_line));
        assert_true(strv_contains(lines, dropin_line));
        assert_true(strv_contains(lines, "[ssh] User=root default")); /* reset */
        assert_true(strv_contains(lines, "[etcd] CAFile= default"));
        assert_true(strv_contains(lines, "[job] SyncTimeoutSec=1800 default"));
}

static void test_comment_after_a_value(void **state) {
        _cleanup_(config_freep) Config *c = NULL;

        put("dhetcd.conf", "[ssh] # hosts\nIdentityFile=/etc/key # ours\nKnownHostsFile=/etc/a#b\t#c\r\n"
                           "Port=2222 ; odd\n  # indented\nUser= # the default\n[scripts]\nCopyPaths=/a /b # c");
        assert_int_equal(config_load(dir, &c, NULL, NULL), 0);
        assert_string_equal(c->ssh_identity_file, "/etc/key");
        assert_string_equal(c->ssh_known_hosts_file, "/etc/a#b");
        assert_int_equal(c->ssh_port, 2222);
        assert_string_equal(c->ssh_user, "root");
        assert_string_equal(c->script_copy_paths, "/a /b");
}

static void test_lists_and_line_ends(void **state) {
        _cleanup_(config_freep) Config *c = NULL, *refused = NULL;
        _cleanup_free_ char *variables = NULL;
        _cleanup_free_ Error *why = NULL;

        put("dhetcd.conf", "[ssh]\rHostName=10.0.0.2 old\rHostName=10.0.0.2\tnew\r\nHostName=FD00:0::3 fd01::3\r"
                           "[scripts]\rEnvironment=GONE=1\rEnvironment=\rEnvironment=A=1 \"B=2 3\" C='\"'\r"
                           "Answer=Go on? [y/N]  => y\rAnswer=Press Enter =>");
        assert_int_equal(config_load(dir, &c, NULL, NULL), 0);
        assert_string_equal(host_names_find(c->ssh_host_names, "10.0.0.2"), "new");
        assert_string_equal(host_names_find(c->ssh_host_names, "fd00::3"), "fd01::3");
        assert_string_equal(host_names_find(c->ssh_host_names, "10.0.0.22"), "10.0.0.22");
        variables = strv_join(c->script_environment, "|");
        assert_string_equal(variables, "A=1|B=2 3|C=\"");
        assert_string_equal(answers_find(c->script_answers, "It exists. Go on? [y/N]"), "y");
        assert_string_equal(answers_find(c->script_answers, "Press Enter: "), "");
        assert_null(answers_find(c->script_answers, "Delete all?"));

        put("dhetcd.conf", "[ssh]\nHostName=10.0.0.2\n[scripts]\nEnvironment=A='secret\nAnswer=secret\n");
        assert_int_equal(config_load(dir, &refused, NULL, &why), -EINVAL);
        assert_true(strstr(text_of(why), ":2: HostName=") && strstr(text_of(why), ":4: Environment=") &&
                    strstr(text_of(why), ":5: Answer="));
        assert_null(strstr(text_of(why), "secret"));
}

static void test_values_as_for_systemd(void **state) {
        static const struct {
                const char *text;
                uint64_t seconds;
        } spans[] = {
                { "90", 90 },     { "5min", 300 }, { "5 m", 300 },  { "1h 30min", 5400 }, { "1h30m15", 5415 },
                { "1.5h", 5400 }, { ".5min", 30 }, { "1500ms", 2 }, { "2 days", 172800 }, { "1M", 2629800 },
        };
        static const char *const booleans[] = { "No", "Yes", "n", "Y", "FALSE", "True", "f", "t", "Off", "ON" };
        uint64_t seconds;

        for (size_t i = 0; i < ELEMENTSOF(spans); i++) {
                assert_int_equal(seconds_from_string(spans[i].text, 1, 31622400, &seconds), 0);
                assert_int_equal(seconds, spans[i].seconds);
        }
        for (size_t i = 0; i < ELEMENTSOF(booleans); i++)
                assert_int_equal(boolean_from_string(booleans[i]), i % 2);
}

static void test_lines_as_for_systemd(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **warnings = NULL;

        put("dhetcd.conf", "\xEF\xBB\xBF  [job]\n  RequireOdd = Yes\n\tStepTimeoutSec=5min\n# no continuation \\\n"
                           "[ssh]\nConnectTimeoutSec=1min\n[scripts]\nWritePaths=/a\t/b\\\n# skipped\n  /c\\");
        assert_int_equal(config_load(dir, &c, &warnings, NULL), 0);
        assert_null(warnings);
        assert_true(c->require_odd);
        assert_int_equal(c->step_timeout_usec, 300 * USEC_PER_SEC);
        assert_int_equal(c->ssh_connect_timeout_sec, 60);
        assert_string_equal(c->script_write_paths, "/a /b /c");
}

static void test_latin_1(void **state) {
        _cleanup_(config_freep) Config *c = NULL, *rejected = NULL;
        _cleanup_strv_ char **warnings = NULL;
        _cleanup_free_ Error *why = NULL;

        put("dhetcd.conf", "# caf\xe9\n[scripts]\nWritePaths=/caf\xc3\xa9 # caf\xe9\nCaf\xe9=1\n");
        assert_int_equal(config_load(dir, &c, &warnings, NULL), 0);
        assert_string_equal(c->script_write_paths, "/caf\xc3\xa9");
        assert_non_null(strstr(warnings[0], "ignored: [scripts] Caf?"));

        put("dhetcd.conf", "[scripts]\nWritePaths=/caf\xe9\n");
        assert_true(config_load(dir, &rejected, NULL, &why) < 0);
        assert_non_null(strstr(text_of(why), "dhetcd.conf:2: WritePaths= has a value that is not UTF-8"));
}

static void test_dropped_value_is_noted(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **warnings = NULL;

        put("dhetcd.conf", "[ssh]\nPort=1\nPort=2\nUser=a\nUser=\nUser=b\n[job]\nRequireOdd=on\nRequireOdd=yes\n"
                           "[scripts]\nWritePaths=/a\nCopyPaths=/a\nAnswer=a => b\nAnswer=c => d\n");
        put("dhetcd.conf.d/a.conf", "[ssh]\nPort=3\n[scripts]\nWritePaths=/ab\nCopyPaths=/b /a\n");
        assert_int_equal(config_load(dir, &c, &warnings, NULL), 0);
        assert_int_equal(strv_length(warnings), 2);
        assert_true(strstr(warnings[0], "dhetcd.conf:3: Port= is repeated") && strstr(warnings[0], "dhetcd.conf:2"));
        assert_true(strstr(warnings[1], "a.conf:4: WritePaths= is repeated") && strstr(warnings[1], "dhetcd.conf:11"));
        assert_string_equal(c->script_write_paths, "/ab");
}

static void test_unknown_is_noted(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_strv_ char **warnings = NULL;
        _cleanup_free_ char *first = NULL, *second = NULL;
        _cleanup_free_ Error *error = NULL;

        put("dhetcd.conf", "[ssh]\n\nColour=red\n[Jobs]\nRestart=always\n");
        assert_int_equal(config_load(dir, &c, &warnings, &error), 0);
        assert_int_equal(strv_length(warnings), 2);
        first = format("%s/dhetcd.conf:3: unknown setting, ignored: [ssh] Colour", dir);
        second = format("%s/dhetcd.conf:5: unknown setting, ignored: [Jobs] Restart", dir);
        assert_string_equal(warnings[0], first);
        assert_string_equal(warnings[1], second);
        assert_string_equal(c->restart, "needed");
}

static void test_wrong_values(void **state) {
        static const struct {
                const char *text, *line, *about;
        } table[] = {
                { "[ssh]\nPort=0\n", ":2: ", "Port= must be an integer" },
                { "[ssh]\nPort=65536\n", ":2: ", "\"65536\"" },
                { "[ssh]\nPort=22x\n", ":2: ", "Port=" },
                { "[ssh]\nPort=-1\n", ":2: ", "Port=" },
                { "[ssh]\nPort=99999999999999999999999999\n", ":2: ", "Port=" },
                { "[ssh]\nPort=\n", ":2: ", "Port=" },
                { "[ssh]\nUser=-oProxyCommand=x\n", ":2: ", "User=" },
                { "[ssh]\nUser=a b\n", ":2: ", "User=" },
                { "[ssh]\nIdentityFile=key\n", ":2: ", "absolute path" },
                { "[job]\nRestart=sometimes\n", ":2: ", "\"sometimes\"" },
                { "[job]\n\n\nMoveDataAside=perhaps\n", ":4: ", "yes or no" },
                { "[job]\nnonsense\n", ":2: ", "neither" },
                { "# a comment\n[job]\nKeepJobs=\\\n3\n[ssh\n", ":5: ", "neither" },
                { "[job]\nStepTimeoutSec=5 minuten\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=infinity\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=1.2.3\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=-5\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=0min\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=\n", ":2: ", "time span" },
                { "[job]\nStepTimeoutSec=99999999999999999999y\n", ":2: ", "time span" },
                { "[ssh]\nConnectTimeoutSec=1h 1s\n", ":2: ", "time span" },
                { "[job]\nKeepDays=5d\n", ":2: ", "integer" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(config_freep) Config *c = NULL;
                _cleanup_free_ Error *error = NULL;

                put("dhetcd.conf", table[i].text);
                assert_int_equal(config_load(dir, &c, NULL, &error), -EINVAL);
                assert_null(c);
                assert_non_null(error);
                if (!strstr(text_of(error), table[i].line) || !strstr(text_of(error), table[i].about))
                        fail_msg("%s: \"%s\"", table[i].text, text_of(error));
        }
}

static void test_all_errors_are_told(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_free_ Error *error = NULL;
        char line[400];

        memset(line, 'x', sizeof(line) - 1);
        line[sizeof(line) - 1] = '\0';
        memcpy(line, "[ssh]\nPort=a\nUser=/", strlen("[ssh]\nPort=a\nUser=/"));
        put("dhetcd.conf", line);
        put("dhetcd.conf.d/a.conf", "[job]\nRestart=x\n");
        assert_int_equal(config_load(dir, &c, NULL, &error), -EINVAL);
        assert_non_null(strstr(text_of(error), "dhetcd.conf:2: "));
        assert_non_null(strstr(text_of(error), "dhetcd.conf:3: the line is too long"));
        assert_non_null(strstr(text_of(error), "a.conf:2: "));
}

/* None is left out silently. */
static void test_too_many_dropins(void **state) {
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_free_ Error *error = NULL;
        char name[64];

        for (unsigned i = 0; i < 256; i++) {
                snprintf(name, sizeof(name), "dhetcd.conf.d/%u.conf", i);
                put(name, "");
        }
        assert_int_equal(config_load(dir, &c, NULL, NULL), 0);
        c = config_free(c);
        put("dhetcd.conf.d/one-more.conf", "");
        assert_int_equal(config_load(dir, &c, NULL, &error), -E2BIG);
        assert_non_null(strstr(text_of(error), "more than 256 files"));
}

static void test_size_limit(void **state) {
        static char text[64 * 1024 + 2];
        _cleanup_(config_freep) Config *c = NULL;
        _cleanup_free_ Error *bad_lines = NULL, *too_large = NULL;

        memset(text, '\n', sizeof(text) - 2);
        put("dhetcd.conf", text);
        assert_int_equal(config_load(dir, &c, NULL, NULL), 0);
        c = config_free(c);

        for (size_t i = 0; i < sizeof(text) - 2; i += 2)
                text[i] = 'x';
        put("dhetcd.conf", text);
        assert_int_equal(config_load(dir, &c, NULL, &bad_lines), -EINVAL);
        assert_non_null(strstr(text_of(bad_lines), "dhetcd.conf:21: further problems"));
        assert_true(strlen(text_of(bad_lines)) < 4096);

        text[sizeof(text) - 2] = '\n';
        put("dhetcd.conf", text);
        assert_int_equal(config_load(dir, &c, NULL, &too_large), -EFBIG);
        assert_non_null(
                strstr(text_of(too_large), "dhetcd.conf cannot be read: it is larger than the limit of 64 KiB"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_defaults),
                cmocka_unit_test(test_each_section_once),
                cmocka_unit_test_setup_teardown(test_installed_file_has_the_defaults, setup, teardown),
                cmocka_unit_test_setup_teardown(test_page, setup, teardown),
                cmocka_unit_test_setup_teardown(test_all_keys_and_dropins, setup, teardown),
                cmocka_unit_test_setup_teardown(test_each, setup, teardown),
                cmocka_unit_test_setup_teardown(test_comment_after_a_value, setup, teardown),
                cmocka_unit_test_setup_teardown(test_lists_and_line_ends, setup, teardown),
                cmocka_unit_test(test_values_as_for_systemd),
                cmocka_unit_test_setup_teardown(test_lines_as_for_systemd, setup, teardown),
                cmocka_unit_test_setup_teardown(test_latin_1, setup, teardown),
                cmocka_unit_test_setup_teardown(test_dropped_value_is_noted, setup, teardown),
                cmocka_unit_test_setup_teardown(test_unknown_is_noted, setup, teardown),
                cmocka_unit_test_setup_teardown(test_wrong_values, setup, teardown),
                cmocka_unit_test_setup_teardown(test_all_errors_are_told, setup, teardown),
                cmocka_unit_test_setup_teardown(test_too_many_dropins, setup, teardown),
                cmocka_unit_test_setup_teardown(test_size_limit, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
