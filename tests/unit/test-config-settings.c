/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "deephaven/yaml/config-settings.h"

#define OWN_1 "name: etcd-1\ninitial-advertise-peer-urls: https://10.0.0.1:2380\n"
#define OWN_2 "name: etcd-2\ninitial-advertise-peer-urls: https://10.0.0.2:2380\n"
#define PEERS "peer-transport-security:\n  # its own\n  cert-file: /a/peer.crt\n  trusted-ca-file: /a/ca.crt\n"

static json_t *settings_of(const char *text, const char *hostname) {
        _cleanup_free_ Error *why = NULL;
        json_t *settings = NULL;

        if (config_settings_read(text, strlen(text), hostname, &settings, &why) < 0)
                fail_msg("%s: %s", text, text_of(why));
        return settings;
}

static void assert_json(const json_t *value, const char *expected) {
        _cleanup_free_ char *text = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS);

        for (char *p = text; (p = strchr(p, '"'));)
                *p = '\'';
        assert_string_equal(text, expected);
}

/* Afterwards the new node has the member's summary, and a second application changes nothing. */
static void adopts(const char *member, const char *generated, const char *expected) {
        _cleanup_json_ json_t *settings = settings_of(member, "dh1"), *now = NULL, *before = NULL, *after = NULL;
        _cleanup_free_ char *text = NULL, *again = NULL;
        _cleanup_free_ Error *why = NULL;
        size_t size;

        if (config_settings_apply(generated, strlen(generated), "dh2", settings, &text, &size, &why) < 0)
                fail_msg("%s: %s", generated, text_of(why));
        assert_string_equal(text, expected);
        now = settings_of(text, "dh2");
        before = config_settings_summarize(settings);
        after = config_settings_summarize(now);
        assert_true(json_equal(before, after));
        assert_int_equal(config_settings_apply(text, size, "dh2", settings, &again, &size, NULL), 0);
}

static void test_own_keys_stay(void **state) {
        adopts(OWN_1 "data-dir: /x\nwal-dir: /w\nforce-new-cluster: true\ninitial-cluster-state: new\n"
                     "listen-metrics-urls: http://10.0.0.1:1\ndiscovery-password: x\n"
                     "peer-transport-security: {cert-file: /b/peer.crt, trusted-ca-file: /b/ca.crt}\n",
               OWN_2 "data-dir: /y\n" PEERS, OWN_2 "data-dir: /y\n" PEERS);
}

static void test_added_changed_removed(void **state) {
        adopts(OWN_1 "enable-v2: no\nTLS-Min-Version: TLS1.3\nauto-compaction-retention: '1'\nmax-wals: 0x10\n"
                     "initial-election-tick-advance: false\nunknown: {a: [1]}\n",
               OWN_2 "# about it\nsnapshot-count: 10000\nmax-wals: 5 # five\n",
               OWN_2 "# about it\nmax-wals: 16 # five\nenable-v2: false\ntls-min-version: TLS1.3\n"
                     "auto-compaction-retention: \"1\"\ninitial-election-tick-advance: false\nunknown:\n  a: [1]\n");
}

static void test_lists(void **state) {
        adopts("cipher-suites:\n- A\n- B\n", "cipher-suites:\n  - C\n\n# next\nname: x\n",
               "cipher-suites: [\"A\", \"B\"]\n\n# next\nname: x\n");
        adopts("name: y\n", "cipher-suites:\n- C # c\n- D\n# next\nlog-outputs: [a,\n  b]\nname: x\n",
               "# next\nname: x\n");
        adopts("cipher-suites: [A]\n", "{name: x, cipher-suites: [B]}", "{name: x, cipher-suites: [\"A\"]}");
        adopts("cors: [A]\n", "name: x\r\n", "name: x\r\ncors: [\"A\"]\r\n");
}

static void test_sections(void **state) {
        adopts(PEERS "  allowed-cn: [etcd]\n", PEERS "  client-cert-auth: true\n\n# next\nname: x\n",
               "peer-transport-security:\n  cert-file: /a/peer.crt\n  trusted-ca-file: /a/ca.crt\n"
               "  allowed-cn: [\"etcd\"]\n\n# next\nname: x\n");
        adopts("peer-transport-security: {auto-tls: true}\n", PEERS, "peer-transport-security:\n  auto-tls: true\n");
        /* With a CA for the client port, etcd would ask the members' clients for certificates. */
        adopts("client-transport-security: {cert-file: /b}\n",
               "client-transport-security: {cert-file: /a, trusted-ca-file: /ca}\n",
               "client-transport-security:\n  cert-file: /a\n");
}

static void test_log_files(void **state) {
        adopts(OWN_1 "log-outputs: [stderr, /var/log/etcd/etcd-1.log, /l/dh1/10.0.0.1, /l/dh10/etcd-12]\n", OWN_2,
               OWN_2 "log-outputs: [\"stderr\", \"/var/log/etcd/etcd-2.log\", \"/l/dh2/10.0.0.2\", "
                     "\"/l/dh10/etcd-12\"]\n");
}

static void test_files_and_summary(void **state) {
        _cleanup_json_ json_t *files = NULL, *summary = NULL;
        _cleanup_json_ json_t *settings = settings_of(
                "auth-token: jwt,pub-key=/k/pub,priv-key=/k/priv,ttl=5m\nclient-crl-file: /crl\npeer-crl-file: ''\n"
                "heartbeat-interval: 100\nstrict-reconfig-check: false\nsome-password: hush\n" PEERS
                "  auto-tls: true\n",
                NULL);

        files = config_settings_files(settings);
        assert_json(files, "{'auth-token.priv-key':'/k/priv','auth-token.pub-key':'/k/pub','client-crl-file':'/crl',"
                           "'peer-transport-security.trusted-ca-file':'/a/ca.crt'}");
        assert_int_equal(config_settings_set_file(settings, "auth-token.pub-key", "A"), 0);
        assert_int_equal(config_settings_set_file(settings, "auth-token.priv-key", "B"), 0);
        assert_int_equal(config_settings_set_file(settings, "client-crl-file", "C"), 0);
        summary = config_settings_summarize(settings);
        assert_json(summary, "{'auth-token':'jwt,pub-key=A,priv-key=B,ttl=5m','client-crl-file':'C','peer-crl-file':'',"
                             "'peer-transport-security.trusted-ca-file':'set','some-password':'set',"
                             "'strict-reconfig-check':'false'}");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_own_keys_stay), cmocka_unit_test(test_added_changed_removed),
                cmocka_unit_test(test_lists),         cmocka_unit_test(test_sections),
                cmocka_unit_test(test_log_files),     cmocka_unit_test(test_files_and_summary),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
