/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "config-yaml-page.h"

#include "basic/error.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"

#define BOM "\xEF\xBB\xBF"
#define NAMES "a=https://1:2380,b=https://2:2380"
#define TWO "etcd-1=https://10.128.1.149:2380,etcd-2=https://10.128.1.150:2380"

static void test_parse(void **state) {
        static const char elsewhere[] = "data-dir: /data\nwal-dir: /wal\n";
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL, *other = NULL;

        assert_int_equal(config_yaml_parse(page, strlen(page), &c, NULL), 0);
        assert_string_equal(c->name, "etcd-1");
        assert_string_equal(c->data_dir, "/var/lib/etcd/dh/c2ca0c898");
        assert_string_equal(c->initial_cluster, "etcd-1=https://10.128.1.149:2380");
        assert_string_equal(c->initial_cluster_state, "new");
        assert_string_equal(c->initial_cluster_token, "c2ca0c898");
        assert_string_equal(c->listen_client_urls, "https://10.128.1.149:2379");
        assert_string_equal(c->client.cert_file, "/etc/etcd/dh/latest/server.crt");
        assert_null(c->client.trusted_ca_file);
        assert_true(c->client.client_cert_auth);
        assert_string_equal(c->peer.trusted_ca_file, "ca.crt");
        assert_null(c->peer.key_file);
        assert_false(c->peer.client_cert_auth);
        assert_true(c->strict_reconfig_check);
        assert_null(c->wal_dir);
        assert_int_equal(config_yaml_parse(elsewhere, strlen(elsewhere), &other, NULL), 0);
        assert_string_equal(other->wal_dir, "/wal");
}

typedef struct BadCase {
        const char *text;
        int error;
} BadCase;

static void test_parse_refuses(void **state) {
        static const BadCase cases[] = {
                { "", -EBADMSG },
                { "# nothing\n", -EBADMSG },
                { "just text", -EBADMSG },
                { "- a\n- b\n", -EBADMSG },
                { "name: *a\n", -EBADMSG },
                { "x: &a [*a]\n", -EBADMSG },
                { "x: &a 1\nname: *a\n", -EBADMSG },
                { "x: &a {}\n*a : b\n", -EBADMSG },
                { "<<: a\n", -EBADMSG },
                { "<<: [{a: b}, c]\n", -EBADMSG },
                { "name: 12\n", -EBADMSG },
                { "name: yes\n", -EBADMSG },
                { "name: !!binary /w==\n", -EBADMSG },
                { "x: !!int a\n", -EBADMSG },
                { "name: [a\n", -EBADMSG },
                { "name: a: b\n", -EBADMSG },
                { "\tname: a\n", -EBADMSG },
                { "name: [a]\n", -EBADMSG },
                { "name: {a: b}\n", -EBADMSG },
                { "? [a, b]\n: c\n", -EBADMSG },
                { "strict-reconfig-check: 'false'\n", -EBADMSG },
                { "strict-reconfig-check: maybe\n", -EBADMSG },
                { "client-transport-security: yes\n", -EBADMSG },
                { "name: \"a\\0b\"\n", -EBADMSG },
                { "name: \xFF\xFE\n", -EBADMSG },
                { "name: \x01\n", -EBADMSG },
                { "a: [[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]]\n", -EBADMSG },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
                _cleanup_free_ Error *why = NULL;
                int r = config_yaml_parse(cases[i].text, strlen(cases[i].text), &c, &why);

                if (r != cases[i].error)
                        print_error("case %zu: \"%s\": %s\n", i, cases[i].text, text_of(why));
                assert_int_equal(r, cases[i].error);
                assert_non_null(why);
                assert_null(c);
        }

        assert_int_equal(config_yaml_parse("a\0b: c", 6, (ConfigYaml *[]){ NULL }, NULL), -EBADMSG);
}

static void test_latin1_comment_is_located(void **state) {
        static const char text[] = "name: a\n\n# caf\xE9 au lait\nx: y\n";
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_free_ Error *why = NULL;

        assert_int_equal(config_yaml_parse(text, strlen(text), &c, &why), -EBADMSG);
        assert_non_null(strstr(why->text, "line 3: "));
        assert_non_null(strstr(why->text, "UTF-8"));
}

/* What etcd 3.5 reads of them was measured. */
static void test_spellings(void **state) {
        static const char *const cases[] = {
                "initial-cluster: " NAMES "\n",
                "initial-cluster: '" NAMES "' # comment\n",
                "initial-cluster: \"a=https://1:2380,\\\n   b=https:\\x2F/2:2380\"\n",
                "initial-cluster: >-\n  " NAMES "\n",
                "initial-cluster: |-   # comment\n     " NAMES "\n\n",
                "initial-cluster: |2-\n  " NAMES "\nx: y",
                "initial-cluster:\n\n  # comment\n  " NAMES "\n",
                "initial-cluster: !!str " NAMES "\n",
                "initial-cluster: !<tag:yaml.org,2002:str> " NAMES "\n",
                "initial-cluster: !ours " NAMES "\n",
                "x: &x " NAMES "\ninitial-cluster: *x\n",
                "x: [&x 1, &x '" NAMES "']\ninitial-cluster: *x\n",
                "&x initial-cluster: " NAMES "\ny: *x\n",
                "x: &x initial-cluster\n*x : " NAMES "\n",
                "x: &x {initial-cluster: '" NAMES "', name: x}\n<<: *x\nname: z\n",
                "<<: {initial-cluster: '" NAMES "'}\n",
                "<<: [{initial-cluster: '" NAMES "'}, {initial-cluster: no}]\n",
                "{\"initial-cluster\": \"" NAMES "\"}",
                "{\n\t\"name\": \"x\",\n\t\"initial-cluster\":\"" NAMES "\"\n}\n",
                "? initial-cluster\n: " NAMES "\n",
                "Initial-Cluster: " NAMES "\n",
                "  initial-cluster: " NAMES "\n  x: y\n",
                BOM "initial-cluster:\t" NAMES "\t\r\nx: y\r\n",
                "%YAML 1.1\n--- # comment\ninitial-cluster: " NAMES "\n...\n",
                "--- !!map\ninitial-cluster: " NAMES "\n",
                "--- &top\ninitial-cluster: " NAMES "\n",
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
                _cleanup_free_ Error *why = NULL;

                if (config_yaml_parse(cases[i], strlen(cases[i]), &c, &why) < 0)
                        fail_msg("%s: %s", cases[i], text_of(why));
                assert_string_equal(c->initial_cluster, NAMES);
        }
}

/* An alias counts as all that it stands for. */
static void test_expansion_limits(void **state) {
        _cleanup_free_ char *text = strdup("a0: &a0 [x, x, x, x, x, x, x, x]\n");
        _cleanup_free_ Error *why = NULL;
        ConfigYaml *c;

        for (unsigned i = 1; i < 12; i++) {
                char *longer = format("%sa%u: &a%u [*a%u, *a%u, *a%u, *a%u]\n", text, i, i, i - 1, i - 1, i - 1, i - 1);

                free(text);
                text = longer;
        }
        assert_int_equal(config_yaml_parse(text, strlen(text), &c, &why), -E2BIG);
        assert_non_null(why);
}

static void test_shared_settings(void **state) {
        static const char *const cases[][2] = {
                { "100", "100" },
                { "0x10", "16" },
                { "1_000", "1000" },
                { "1e9", "1000000000" },
                { "0100", "64" },
                { "0o100", "64" },
                { "0b101", "5" },
                { "-0b101", "-5" },
                { "+5", "5" },
                { "089", "89" },
                { "50.0", "50" },
                { "0.5", "0.5" },
                { "'100'", "100" },
                { "!!int '100'", "100" },
                { "!!str 0x10", "0x10" },
                { "8589934592", "8589934592" },
                { "1h", "1h" },
                { "1e999", "1e999" },
                { "0x", "0x" },
                { "-", NULL },
                { "2001-01-01", "2001-01-01" },
                { ">-\n  12\n", "12" },
                { "true", "true" },
                { "YES", "true" },
                { "yEs", "yEs" },
                { "~", NULL },
                { "", NULL },
                { "[1, a]", "[1,\"a\"]" },
        };
        _cleanup_json_ json_t *all = NULL;

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *text = format("name: a\nmax-txn-ops: %s\n", cases[i][0]);
                _cleanup_json_ json_t *settings = NULL;
                int r = config_yaml_shared_settings(text, strlen(text), &settings, NULL);

                if (streq(cases[i][0], "-")) {
                        assert_int_equal(r, -EBADMSG);
                        continue;
                }
                assert_int_equal(r, 0);
                assert_int_equal(json_object_size(settings), cases[i][1] != NULL);
                if (!streq(json_get_string(settings, "max-txn-ops"), cases[i][1]))
                        fail_msg("%s: %s", cases[i][0], json_get_string(settings, "max-txn-ops"));
        }

        assert_int_equal(config_yaml_shared_settings(page, strlen(page), &all, NULL), 0);
        assert_int_equal(json_object_size(all), 0);
}

static void test_cluster_entries(void **state) {
        static const BadCase cases[] = {
                { "", -EINVAL },        { " , ", -EINVAL },     { "a", -EINVAL },       { "=b", -EINVAL },
                { "a=", -EINVAL },      { "a=,b=c", -EINVAL },  { "a=b c=d", -EINVAL }, { "a=b\x01", -EINVAL },
                { "a=b,a=b", -EEXIST }, { "a=b,c=b", -EEXIST },
        };
        static const char *const spellings[] = { "a=1,b=2",     "a=1, b=2",    " a=1 ,b=2\n", "a=1,b=2,",
                                                 ",a=1,,b=2, ", "a=1,b=2,a=3", "a=1,a=3,b=2" };
        _cleanup_(cluster_entries_freep) ClusterEntries *e = NULL;
        _cleanup_free_ char *many = strdup("n=u");

        assert_int_equal(cluster_entries_parse(TWO, &e, NULL), 0);
        assert_int_equal(e->n, 2);
        assert_string_equal(e->items[1].name, "etcd-2");
        assert_string_equal(e->items[1].peer_url, "https://10.128.1.150:2380");

        for (size_t i = 0; i < ELEMENTSOF(spellings); i++) {
                _cleanup_(cluster_entries_freep) ClusterEntries *same = NULL;

                assert_int_equal(cluster_entries_parse(spellings[i], &same, NULL), 0);
                assert_int_equal(same->n, 2);
                assert_string_equal(same->items[0].name, "a");
                assert_string_equal(same->items[0].peer_url, "1");
                assert_string_equal(same->items[1].name, "b");
                assert_string_equal(same->items[1].peer_url, "2");
        }

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_entries_freep) ClusterEntries *bad = NULL;
                _cleanup_free_ Error *why = NULL;

                assert_int_equal(cluster_entries_parse(cases[i].text, &bad, &why), cases[i].error);
                assert_non_null(why);
        }

        for (unsigned i = 0; i < 64; i++) {
                _cleanup_(cluster_entries_freep) ClusterEntries *list = NULL;
                char *longer;

                assert_int_equal(cluster_entries_parse(many, &list, NULL), 0);
                longer = format("%s,n%u=u%u", many, i, i);
                free(many);
                many = longer;
        }
        assert_int_equal(cluster_entries_parse(many, (ClusterEntries *[]){ NULL }, NULL), -E2BIG);
}

/* Each name is the one that etcd 3.5.16 has started with. */
static void test_read_as_etcd_does(void **state) {
        static const struct {
                const char *text, *name, *ignored;
        } cases[] = {
                { "name: a\nname: b\n", "b", "takes line 2, and ignores line 1" },
                { "name: a\nx: y\n\"name\": b\n", "b", "takes line 3, and ignores line 1" },
                { "name: a\nname: a\n", "a" },
                { "name: a\nname:\n", NULL, "takes line 2" },
                { "name: a\nName: b\n", "a", "takes line 1, and ignores line 2" },
                { "Name: b\nNAME: c\n", "b", "takes line 1" },
                { "Name: a\nname:\n", "a", "takes line 1" },
                { "name: a\nx:\n  y: 1\n  y: 2\n", "a", "'y' is set twice" },
                { "name: a\n---\n# nothing\n", "a" },
                { "name: a\n---\nname: b\n", "a", "ends in line 2" },
                { "name: a\n...\nname: b\n", "a", "ends in line 2" },
                { "name: a\n---\n[ no YAML: {\n", "a", "ends in line 2" },
                { "name: a\n<<: {name: b}\n", "b" },
                { "<<: {name: b}\nname: a\n", "a" },
                { "<<: {name: a}\n<<: {name: b}\n", "b" },
                { "<<: [{name: a}, {name: b}]\n", "a" },
                { "name: a\n\"<<\": b\n", "a" },
                { "name: !!binary YQ==\n", "a" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
                _cleanup_free_ Error *why = NULL;

                if (config_yaml_parse(cases[i].text, strlen(cases[i].text), &c, &why) < 0)
                        fail_msg("%s: %s", cases[i].text, text_of(why));
                if (!streq(c->name, cases[i].name) || strv_length(c->ignored) != (cases[i].ignored ? 1U : 0U) ||
                    (c->ignored && !strstr(c->ignored[0], cases[i].ignored)))
                        fail_msg("%s: %s; %s", cases[i].text, c->name ?: "no name", c->ignored ? c->ignored[0] : "");
        }
}

static void test_repeated_section_replaces(void **state) {
        static const char text[] =
                "client-transport-security:\n  cert-file: a\nclient-transport-security:\n  key-file: b\n";
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;

        assert_int_equal(config_yaml_parse(text, strlen(text), &c, NULL), 0);
        assert_null(c->client.cert_file);
        assert_string_equal(c->client.key_file, "b");
}

static void test_utf16_is_only_read(void **state) {
        static const char text[] = "\xFF\xFEn\0a\0m\0e\0:\0 \0a\0\n";
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_free_ char *edited = NULL;
        _cleanup_free_ Error *why = NULL;
        size_t size;

        assert_int_equal(config_yaml_parse(text, sizeof(text), &c, NULL), 0);
        assert_string_equal(c->name, "a");
        assert_int_equal(config_yaml_edit(text, sizeof(text), &(ConfigEdit){ "name", "b" }, 1, &edited, &size, &why),
                         -EINVAL);
        assert_non_null(strstr(text_of(why), "it as UTF-8"));
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_read_as_etcd_does),  cmocka_unit_test(test_repeated_section_replaces),
                cmocka_unit_test(test_utf16_is_only_read), cmocka_unit_test(test_parse),
                cmocka_unit_test(test_parse_refuses),      cmocka_unit_test(test_latin1_comment_is_located),
                cmocka_unit_test(test_spellings),          cmocka_unit_test(test_expansion_limits),
                cmocka_unit_test(test_shared_settings),    cmocka_unit_test(test_cluster_entries),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
