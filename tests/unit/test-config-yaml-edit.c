/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "test-util.h"

#include "config-yaml-page.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"

#define BOM "\xEF\xBB\xBF"
#define FORCE "force-new-cluster: true"
#define TWO "etcd-1=https://10.128.1.149:2380,etcd-2=https://10.128.1.150:2380"

/* The edited text must be `after`, and must stay so when it is edited once more. */
static void expect(const char *before, const ConfigEdit *edits, size_t n, const char *after) {
        _cleanup_free_ char *text = NULL, *again = NULL;
        _cleanup_free_ Error *why = NULL;
        size_t size = 0, again_size = 0;
        int r = config_yaml_edit(before, strlen(before), edits, n, &text, &size, &why);

        if (r < 0)
                fail_msg("%s: %s", before, text_of(why));
        if (!streq(text, after))
                print_error("before: %s\n", before);
        assert_string_equal(text, after);
        assert_int_equal(size, strlen(after));
        assert_int_equal(r, !streq(before, after));

        assert_int_equal(config_yaml_edit(text, size, edits, n, &again, &again_size, NULL), 0);
        assert_string_equal(again, after);
}

/* initial-cluster becomes `value`, TWO where that is NULL. */
typedef struct EditCase {
        const char *before, *after, *value;
} EditCase;

static const EditCase edit_cases[] = {
        { "initial-cluster: a=b\n", "initial-cluster: " TWO "\n", NULL },
        { "initial-cluster: a=b", "initial-cluster: " TWO, NULL },
        { "initial-cluster:\ta=b \t# c\n", "initial-cluster:\t" TWO " \t# c\n", NULL },
        { "initial-cluster: 'a=b'\n", "initial-cluster: '" TWO "'\n", NULL },
        { "initial-cluster: \"a=b\" \n", "initial-cluster: \"" TWO "\" \n", NULL },
        { "\"initial-cluster\": a=b\n", "\"initial-cluster\": " TWO "\n", NULL },
        { "initial-cluster :   a=b\r\nx: y\r\n", "initial-cluster :   " TWO "\r\nx: y\r\n", NULL },
        { BOM "# \xC3\xA4\r\ninitial-cluster: a=b\r\nx: \xE2\x82\xAC\r\n",
          BOM "# \xC3\xA4\r\ninitial-cluster: " TWO "\r\nx: \xE2\x82\xAC\r\n", NULL },
        { "# \xF0\x9F\x98\x80\xC2\x85"
          "x: y\ninitial-cluster: a=b\n",
          "# \xF0\x9F\x98\x80\xC2\x85"
          "x: y\ninitial-cluster: " TWO "\n",
          NULL },
        { "x: '\xE2\x80\xA8'\rinitial-cluster: a=b\r", "x: '\xE2\x80\xA8'\rinitial-cluster: " TWO "\r", NULL },
        { "initial-cluster:\n", "initial-cluster: " TWO "\n", NULL },
        { "initial-cluster: # none\nx: y\n", "initial-cluster: " TWO " # none\nx: y\n", NULL },
        { "initial-cluster:", "initial-cluster: " TWO, NULL },
        { "initial-cluster: ~\n", "initial-cluster: " TWO "\n", NULL },
        { "initial-cluster: ''\n", "initial-cluster: '" TWO "'\n", NULL },
        { "initial-cluster:\n  a=b\nx: y\n", "initial-cluster:\n  " TWO "\nx: y\n", NULL },
        { "initial-cluster: a=b,\n  c=d\nx: y\n", "initial-cluster: " TWO "\nx: y\n", NULL },
        { "initial-cluster: \"a=b,\\\n  c=d\"\nx: y\n", "initial-cluster: \"" TWO "\"\nx: y\n", NULL },
        { "%YAML 1.1\n---\ninitial-cluster: a=b\n...\n", "%YAML 1.1\n---\ninitial-cluster: " TWO "\n...\n", NULL },
        { "s: {initial-cluster: no}\nt:\n  initial-cluster: no\ninitial-cluster: a=b\n",
          "s: {initial-cluster: no}\nt:\n  initial-cluster: no\ninitial-cluster: " TWO "\n", NULL },
        { "s: |\n  initial-cluster: no\ninitial-cluster: a=b\n",
          "s: |\n  initial-cluster: no\ninitial-cluster: " TWO "\n", NULL },
        { "# initial-cluster: no\nxinitial-cluster: no\ninitial-cluster: a=b\n",
          "# initial-cluster: no\nxinitial-cluster: no\ninitial-cluster: " TWO "\n", NULL },
        /* values that cannot stand bare */
        { "initial-cluster: a=b\n", "initial-cluster: \"\"\n", "" },
        { "initial-cluster: a=b\n", "initial-cluster: \"12345678\"\n", "12345678" },
        { "initial-cluster: a=b\n", "initial-cluster: \"1e5\"\n", "1e5" },
        { "initial-cluster: a=b\n", "initial-cluster: \"Yes\"\n", "Yes" },
        { "initial-cluster: a=b\n", "initial-cluster: \"a b # c\"\n", "a b # c" },
        { "initial-cluster: a=b\n", "initial-cluster: \"a: \\\"\\\\\"\n", "a: \"\\" },
        { "initial-cluster: a=b\n", "initial-cluster: \"a:\"\n", "a:" },
        { "initial-cluster: a=b\n", "initial-cluster: \"\xC3\xA4\"\n", "\xC3\xA4" },
        { "initial-cluster: 'a=b'\n", "initial-cluster: 'it''s'\n", "it's" },
        { "initial-cluster: a=b\n", "initial-cluster: e=https://[fd00::1]:2380\n", "e=https://[fd00::1]:2380" },
        { "initial-cluster: null\n", "initial-cluster: \"null\"\n", "null" },
        /* other spellings */
        { "initial-cluster: |\n  a\nx: y\n", "initial-cluster: " TWO "\nx: y\n", NULL },
        { "initial-cluster: >-  # why\n  a,\n  b\n\n# c\nx: y\n", "initial-cluster: " TWO "  # why\n\n# c\nx: y\n",
          NULL },
        { "initial-cluster: >+\r\n  a\r\n\r\nx: y\r\n", "initial-cluster: " TWO "\r\n\r\nx: y\r\n", NULL },
        { "initial-cluster:\n  !!str\n  |2-\n   a\nx: y\n", "initial-cluster:\n  " TWO "\nx: y\n", NULL },
        { "initial-cluster: !!str\xC2\x85 |\n  b\n", "initial-cluster: " TWO "\n", NULL },
        { "initial-cluster:\n|-\n  a\nx: y\n", "initial-cluster:\n " TWO "\nx: y\n", NULL },
        { "initial-cluster: |\nx: y\n", "initial-cluster: " TWO "\nx: y\n", NULL },
        { "initial-cluster: |-\n  a", "initial-cluster: " TWO, NULL },
        { "initial-cluster: !!str a # b\n", "initial-cluster: " TWO " # b\n", NULL },
        { "initial-cluster: &x 'a'\n", "initial-cluster: '" TWO "'\n", NULL },
        { "x: &x a\ninitial-cluster: *x\ny: *x\n", "x: &x a\ninitial-cluster: " TWO "\ny: *x\n", NULL },
        { "initial-cluster: &x a=b\ny: *x # c\nz: [*x]\n", "initial-cluster: " TWO "\ny: &x \"a=b\" # c\nz: [*x]\n",
          NULL },
        { "initial-cluster: &x |\n  a\ny: {z: *x}\n", "initial-cluster: " TWO "\ny: {z: &x \"a\\n\"}\n", NULL },
        { "x: &x {initial-cluster: a, y: z}\n<<: *x\n",
          "x: &x {initial-cluster: a, y: z}\n<<: *x\ninitial-cluster: " TWO "\n", NULL },
        { "{initial-cluster: a, x: y}\n", "{initial-cluster: \"" TWO "\", x: y}\n", NULL },
        { "{\"initial-cluster\":\"a\",\"x\":1}", "{\"initial-cluster\":\"" TWO "\",\"x\":1}", NULL },
        { "{x: y, initial-cluster: , z: 1}", "{x: y, initial-cluster: \"" TWO "\", z: 1}", NULL },
        { "{x: y, initial-cluster, z: 1}", "{x: y, initial-cluster: \"" TWO "\", z: 1}", NULL },
        { "? initial-cluster\n: a\nx: y\n", "? initial-cluster\n: " TWO "\nx: y\n", NULL },
        { "Initial-Cluster: a\n", "Initial-Cluster: " TWO "\n", NULL },
        { "initial-cluster: 123\n", "initial-cluster: \"123\"\n", "123" },
        /* what means the same stays as it is */
        { "initial-cluster: >-\n  " TWO "\n", "initial-cluster: >-\n  " TWO "\n", NULL },
        { "initial-cluster:\n  \"" TWO "\"\n", "initial-cluster:\n  \"" TWO "\"\n", NULL },
        { "x: &x " TWO "\ninitial-cluster: *x\n", "x: &x " TWO "\ninitial-cluster: *x\n", NULL },
        { "x: &x {initial-cluster: '" TWO "'}\n<<: *x\n", "x: &x {initial-cluster: '" TWO "'}\n<<: *x\n", NULL },
        /* keys that are not there */
        { "x: y\n", "x: y\ninitial-cluster: " TWO "\n", NULL },
        { "s:\n  initial-cluster: no\n", "s:\n  initial-cluster: no\ninitial-cluster: " TWO "\n", NULL },
        { BOM "  x: y\r\n  z: 1", BOM "  x: y\r\n  z: 1\r\n  initial-cluster: " TWO, NULL },
        { "x: y\n# end\n...\n# after\n", "x: y\n# end\ninitial-cluster: " TWO "\n...\n# after\n", NULL },
};

static void test_values(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(edit_cases); i++) {
                const EditCase *c = &edit_cases[i];
                ConfigEdit edit = { "initial-cluster", c->value ?: TWO };

                expect(c->before, &edit, 1, c->after);
        }
}

/* The key is added, and removed again: every byte is what it was. */
static void test_added_and_removed(void **state) {
        static const ConfigEdit add = { "force-new-cluster", "true", .plain = true },
                                remove = { .key = "force-new-cluster" };
        static const char *const cases[][2] = {
                { "name: a\n", "name: a\n" FORCE "\n" },
                { "name: a", "name: a\n" FORCE },
                { "name: a\r\nb: c", "name: a\r\nb: c\r\n" FORCE },
                { "name: a\rb: c\r", "name: a\rb: c\r" FORCE "\r" },
                { "name: a   ", "name: a   \n" FORCE },
                { "name: a\n  ", "name: a\n  \n" FORCE },
                { "# c\r\nname: 'a'\r\n\r\n", "# c\r\nname: 'a'\r\n\r\n" FORCE "\r\n" },
                { "name: a\n# end", "name: a\n# end\n" FORCE },
                { "t:\n  x: 1\n  list: [a, b]\n", "t:\n  x: 1\n  list: [a, b]\n" FORCE "\n" },
                { "t:\n- a\n- b\n", "t:\n- a\n- b\n" FORCE "\n" },
                { "t:\n  force-new-cluster: true\n", "t:\n  force-new-cluster: true\n" FORCE "\n" },
                { "a: |\n  text\n ", FORCE "\na: |\n  text\n " },
                { "a: |\n  text\n  more\n", "a: |\n  text\n  more\n" FORCE "\n" },
                { "a: |+\n  text\n\n\n", "a: |+\n  text\n\n\n" FORCE "\n" },
                { "# c\na: |\n  text", "# c\n" FORCE "\na: |\n  text" },
                { "a:\n  b: >\n    text", FORCE "\na:\n  b: >\n    text" },
                { BOM "a: |\n  text", BOM FORCE "\na: |\n  text" },
                { "  name: a\n  b: c\n", "  name: a\n  b: c\n  " FORCE "\n" },
                { "--- # c\n? a\n: b\n...\n", "--- # c\n? a\n: b\n" FORCE "\n...\n" },
                { "<<: {a: b}\n", "<<: {a: b}\n" FORCE "\n" },
                { "{}", "{\"force-new-cluster\": true}" },
                { "{name: a}\n", "{name: a, " FORCE "}\n" },
                { "{name: a,}", "{name: a, " FORCE ",}" },
                { "{ name: a , } # c", "{ name: a , " FORCE ", } # c" },
                { "{name: a # c, d\n}\n", "{name: a, " FORCE " # c, d\n}\n" },
                { "{name: , b}\n", "{name: , b, " FORCE "}\n" },
                { "{\n  \"name\": \"a\",\n  \"t\": {\"x\": [1]}\n}\n",
                  "{\n  \"name\": \"a\",\n  \"t\": {\"x\": [1]}, \"force-new-cluster\": true\n}\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                expect(cases[i][0], &add, 1, cases[i][1]);
                expect(cases[i][1], &remove, 1, cases[i][0]);
                expect(cases[i][0], &remove, 1, cases[i][0]);
        }
}

static void test_removed(void **state) {
        static const ConfigEdit remove = { .key = "b" };
        static const char *const cases[][2] = {
                { "a: 1\n# about b\nb: 2 # two\n\nc: 3\n", "a: 1\n# about b\n\nc: 3\n" },
                { "b: 2\nc: 3\n", "c: 3\n" },
                { BOM "b: 2\nc: 3\n", BOM "c: 3\n" },
                { "a: 1\r\nb:\r\nc: 3", "a: 1\r\nc: 3" },
                { "a: 1\nb:\n  # about 2\n  2\nc: 3\n", "a: 1\n  # about 2\nc: 3\n" },
                { "a: 1\nb:\n  2", "a: 1" },
                { "a: 1\nb: |\n  2\n\n  3\n\n# c\nc: 3\n", "a: 1\n\n# c\nc: 3\n" },
                { "a: 1\nb: 'x\n\n  y' # z\nc: 3\n", "a: 1\nc: 3\n" },
                { "b: &x 2\nc: *x\nd: *x\n", "c: &x 2\nd: *x\n" },
                { "x: &x 2\nb: *x\nd: *x\n", "x: &x 2\nd: *x\n" },
                { "? b\n: 2\nc: 3\n", "c: 3\n" },
                { "{b: 1}", "{}" },
                { "{b: 1, c: 2}", "{ c: 2}" },
                { "{a: 1, 'b': 2, c: 3}", "{a: 1, c: 3}" },
                { "{a: 1, # c\n b: 2}", "{a: 1 # c\n}" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                expect(cases[i][0], &remove, 1, cases[i][1]);
}

static void test_plain(void **state) {
        static const struct {
                const char *before, *value, *after;
        } cases[] = {
                { "a: 1\n", "100", "a: 1\nb: 100\n" },
                { "a: 1\n", "1h", "a: 1\nb: \"1h\"\n" },
                { "a: 1\n", "periodic", "a: 1\nb: periodic\n" },
                { "a: 1\n", "", "a: 1\nb: \"\"\n" },
                { "a: 1\n", "~", "a: 1\nb: \"~\"\n" },
                { "b: '100'\n", "100", "b: 100\n" },
                { "b: 0x64 # c\n", "100", "b: 0x64 # c\n" },
                { "b: 1e2\n", "100", "b: 1e2\n" },
                { "b: yes\n", "true", "b: yes\n" },
                { "b: no\n", "true", "b: true\n" },
                { "b: !!int '5'\n", "6", "b: 6\n" },
                { "{\"a\":\"b\"}", "100", "{\"a\":\"b\", \"b\": 100}" },
                { "{\"a\":\"b\"}", "c", "{\"a\":\"b\", \"b\": \"c\"}" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                expect(cases[i].before, &(ConfigEdit){ "b", cases[i].value, .plain = true }, 1, cases[i].after);
}

static void test_refused(void **state) {
        static const struct {
                const char *text, *key, *value;
                int error;
        } cases[] = {
                { "a: x\n<<: {a: y}\n", "a", "b", -EINVAL },
                { "a: [1]\n", "a", "b", -EBADMSG },
                { "a: {b: c}\n", "a", NULL, -EBADMSG },
                { "a: [1\n", "a", "b", -EBADMSG },
                { "# none\n", "a", "b", -EBADMSG },
                { "? a\nb: c\n", "a", "b", -EINVAL },
                { "a: 1\n", "a", NULL, -EINVAL }, /* nothing would be left */
                { "a: b\n<<: {c: d}\n", "c", NULL, -EINVAL },
                { "a: |+\n  b\nc: d\n\n", "c", NULL, -EINVAL }, /* the empty line would become a's */
                { "a: 1\n", "a", "b\nc: d", -EINVAL },
                { "a: 1\n", "a", "b\x7f", -EINVAL },
                { "a: 1\n", "a", "\xFF", -EINVAL },
                { "a: '1'\n", "a", "b\xC2\x85z", -EINVAL },
                { "a: 1\n", "a b", "c", -EINVAL },
                { "a: 1\n", "<<", "c", -EINVAL },
                { "a: 1\n", "", "c", -EINVAL },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                ConfigEdit edit = { cases[i].key, cases[i].value };
                _cleanup_free_ char *text = NULL;
                _cleanup_free_ Error *why = NULL;
                size_t size;
                int r = config_yaml_edit(cases[i].text, strlen(cases[i].text), &edit, 1, &text, &size, &why);

                if (r != cases[i].error)
                        print_error("%s: %s\n", cases[i].text, text_of(why) ?: text);
                assert_int_equal(r, cases[i].error);
                assert_non_null(why);
                assert_null(text);
        }
}

/* Every byte outside of the three values stays, in whatever order the edits come. */
static void test_three_edits(void **state) {
        static const ConfigEdit edits[] = {
                { "initial-cluster", TWO },
                { "initial-cluster-token", "c93d43794" },
                { "initial-cluster-state", "existing" },
        };
        _cleanup_free_ char *text = NULL, *expected = NULL;
        const char *p = strstr(page, "new\n");
        size_t size;

        assert_int_equal(config_yaml_edit(page, strlen(page), edits, 3, &text, &size, NULL), 1);
        expected = format("%.*sexisting\ninitial-cluster-token: c93d43794\ninitial-cluster:   " TWO "%s",
                          (int) (p - page), page, strstr(page, "   \nclient-transport"));
        assert_string_equal(text, expected);
}

static void test_file(void **state) {
        static const ConfigEdit edit = { "initial-cluster-state", "existing" };
        char dir[] = "/tmp/test-config-yaml-XXXXXX";
        _cleanup_free_ char *path = NULL, *link = NULL, *text = NULL;
        _cleanup_free_ Error *why = NULL;
        struct stat before, after;
        char value[8];

        assert_non_null(mkdtemp(dir));
        path = format("%s/config.yaml", dir);
        link = format("%s/link.yaml", dir);
        assert_int_equal(
                write_file_durable(path, page, strlen(page), 0640, geteuid() == 0 ? 12345 : (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(symlink("config.yaml", link), 0);
        assert_int_equal(setxattr(path, "user.test", "kept", 4, 0), 0);
        assert_int_equal(stat(path, &before), 0);

        assert_int_equal(config_yaml_edit_file(path, &edit, 1, &why), 1);
        assert_int_equal(stat(path, &after), 0);
        assert_int_equal(after.st_mode, before.st_mode);
        assert_int_equal(after.st_uid, before.st_uid);
        assert_int_equal(getxattr(path, "user.test", value, sizeof(value)), 4);
        assert_int_equal(read_file(path, CONFIG_YAML_SIZE_MAX, false, &text, NULL), 0);
        assert_non_null(strstr(text, "\ninitial-cluster-state: existing\n"));

        assert_int_equal(config_yaml_edit_file(path, &edit, 1, &why), 0);
        assert_int_equal(config_yaml_edit_file(link, &edit, 1, &why), -ELOOP);

        assert_int_equal(write_file_durable(path, "a: [\n", 5, 0640, (uid_t) -1, (gid_t) -1), 0);
        assert_int_equal(config_yaml_edit_file(path, &edit, 1, &why), -EBADMSG);
        assert_non_null(strstr(text_of(why), path));
        assert_int_equal(remove_tree(dir), 0);
}

/* Any text at all: no crash, and what is accepted is edited in one place alone. */
static void test_mutations(void **state) {
        static const ConfigEdit edit = { "initial-cluster", TWO };
        size_t size = strlen(page), edited = 0;
        unsigned seed = 1;

        for (unsigned i = 0; i < 20000; i++) {
                _cleanup_free_ char *text = strdup(page), *result = NULL;
                size_t result_size, same = 0, tail = 0;
                int r;

                for (unsigned j = 0; j < 1 + i % 4; j++)
                        text[(size_t) rand_r(&seed) % size] = (char) (rand_r(&seed) % 256);
                r = config_yaml_edit(text, size, &edit, 1, &result, &result_size, NULL);
                if (r <= 0)
                        continue;
                edited++;
                while (same < size && text[same] == result[same])
                        same++;
                while (tail < size - same && text[size - 1 - tail] == result[result_size - 1 - tail])
                        tail++;
                assert_true(size - same - tail < 200);
        }

        assert_true(edited > 1000);
}

static void test_lines_that_etcd_ignores(void **state) {
        static const struct {
                const char *text, *key, *value, *result;
        } table[] = {
                { "a: x\nb: 1\na: z\n", "a", "w", "a: x\nb: 1\na: w\n" },
                { "a: x\nA: z\n", "a", "w", "a: w\nA: z\n" },
                { "a: x\nb: 1\nA: v\na: z\n", "a", NULL, "b: 1\n" },
                { "a: &old x\nb: *old\na: z\n", "a", NULL, "b: &old \"x\"\n" },
                { "b: 1\nb: 2\n", "a", "w", "b: 1\nb: 2\na: w\n" },
                { "b: 1\n---\na: z\n", "a", "w", "b: 1\na: w\n---\na: z\n" },
                { "b: 1\n# the end\n", "a", "w", "b: 1\n# the end\na: w\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                const ConfigEdit one = { table[i].key, table[i].value };
                _cleanup_free_ char *result = NULL;
                _cleanup_free_ Error *why = NULL;
                size_t size;

                if (config_yaml_edit(table[i].text, strlen(table[i].text), &one, 1, &result, &size, &why) != 1)
                        fail_msg("%s: %s", table[i].text, text_of(why) ?: "unchanged");
                assert_string_equal(result, table[i].result);
        }
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_lines_that_etcd_ignores),
                cmocka_unit_test(test_values),
                cmocka_unit_test(test_added_and_removed),
                cmocka_unit_test(test_removed),
                cmocka_unit_test(test_plain),
                cmocka_unit_test(test_refused),
                cmocka_unit_test(test_three_edits),
                cmocka_unit_test(test_file),
                cmocka_unit_test(test_mutations),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
