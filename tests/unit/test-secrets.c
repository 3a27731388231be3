/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <sys/mman.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "host/scripts/dialog.h"

#define PASSWORD "c0rrect-h0rse"
#define BEGIN "-----BEGIN EC PRIVATE KEY-----"
#define END "-----END EC PRIVATE KEY-----"
#define TEXT "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+/"

static void expect(Secrets *s, const char *line, const char *expected) {
        _cleanup_free_ char *masked = secrets_mask(s, line, strlen(line));

        assert_string_equal(masked, expected);
}

static void expect_unchanged(Secrets *s, const char *line) {
        expect(s, line, line);
}

static void test_passwords(void **state) {
        static const char *const files[] = { (PASSWORD "\r\n"), "h0rse-battery", "it's a $ecret\n", " pw \n", "\n" };
        _cleanup_(secrets_done) Secrets s = {};

        for (size_t i = 0; i < ELEMENTSOF(files); i++)
                secrets_add(&s, files[i]);

        expect(&s, "--user root:" PASSWORD " -p" PASSWORD, "--user root:[masked] -p[masked]");
        expect(&s, PASSWORD "-battery", "[masked]");
        expect(&s, "+ echo 'it'\\''s a $ecret'", "+ echo '[masked]'");
        expect(&s, "it\\'s\\ a\\ \\$ecret", "[masked]");
        expect(&s, "pwd upward root:pw", "pwd upward root:[masked]");
        expect_unchanged(&s, "c0rrect");
        expect_unchanged(&s, "");
}

static void test_settings_and_cluster_cnf(void **state) {
        static const char text[] = "DH_KEYSTORE_PASSWORD='from the cnf'\nDH_PASSWORD_FILE=/etc/passwords\n"
                                   "DH_USE_PASSWORD=false\nDH_DOMAIN_ROOT=example.com\n";
        const Config config = {
                .script_answers = (char *[]){ "Passphrase => from-the-answer", "Change the password? => yes",
                                              "Host => passenger", "Key => file:/nonexistent", NULL },
                .script_environment = (char *[]){ "LDAP_SECRET=from-a-variable", "MODE=passive", NULL },
        };
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(secrets_done) Secrets s = {};

        assert_int_equal(cluster_cnf_parse(text, strlen(text), &cnf, NULL), 0);
        secrets_add_cnf(&s, cnf);
        secrets_add_settings(&s, &config);

        expect(&s, "from the cnf, from-the-answer, from-a-variable", "[masked], [masked], [masked]");
        expect_unchanged(&s, "/etc/passwords false example.com yes passenger passive");
}

static Secrets secrets_of_cnf(const char *text) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        Secrets s = {};

        assert_int_equal(cluster_cnf_parse(text, strlen(text), &cnf, NULL), 0);
        secrets_add_cnf(&s, cnf);
        return s;
}

/* The secret of a setting is masked wherever it appears, even without its name. */
static void test_secret_settings(void **state) {
        static const char *const cases[][3] = {
                { "DH_LDAP_BINDPW", "Marker", "Marker" },
                { "DH_KEYSTORE_PASSWORD", "/Marker", "/Marker" },
                { "DH_KEYSTORE_PASSWORD_2", "/tmp/Marker", "/tmp/Marker" },
                { "DH_API_KEY", "/Mar/ker+1=", "/Mar/ker+1=" },
                { "DH_DB_PWD", "Mar\\$ker", "Mar$ker" },
                { "DH_HSM_PIN", "4711", "4711" },
                { "DH_PROXY_URL", "https://svc:Mar/k@er@proxy.example.com:3128", "Mar/k@er" },
                { "DH_PROXY", "svc:Marker@proxy:3128", "Marker" },
                { "DH_REPOSITORY", "https://Marker@git.example.com/site", "Marker" },
                { "DH_DB", "jdbc:mysql://db:3306/x?user=a&password=Marker", "Marker" },
                { "DH_JAVA_OPTS", "-Xmx4g -Djavax.net.ssl.keyStorePassword=Marker -Dx=1", "Marker" },
                { "DH_JAVA_OPTS", "-Dapi.key='Mar ker' -Dx=1", "Mar ker" },
                { "DH_ARGS", "-storepass Marker -v", "Marker" },
                { "DH_ARGS", "-passin pass:Marker", "pass:Marker" },
                { "DH_HEADER", "Authorization: Bearer Marker", "Marker" },
                { "DH_DB_PASSWORD", "${DH_DB_PASSWORD:-Marker}", "Marker" },
                { "DH_DB_PASSWORD", "${FROM_VAULT:=${OTHER-Marker}}", "Marker" },
                { "DH_ARGS", "-v ${API_TOKEN:-'Mar ker'}", "Mar ker" },
                { "DH_YAML", "password: Marker in words", "Marker in words" },
                { "DH_YAML", "password: Marker user: svc", "Marker" },
                { "DH_CURL_OPTS", "-sf -u svc:Marker", "Marker" },
                { "DH_ARTIFACT_URL", "https://store.example.com/a.tgz?sv=2&sig=Marker", "Marker" },
                { "DH_WEBHOOK_URL", "https://hooks.example.com/Marker", "https://hooks.example.com/Marker" },
                { "DH_NOTE", "the password is Marker", "the password is Marker" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++)
                for (int commented = 0; commented <= 1; commented++) {
                        _cleanup_free_ char *text =
                                format("%s%s=\"%s\"\n", commented ? "#" : "", cases[i][0], cases[i][1]);
                        _cleanup_(secrets_done) Secrets s = secrets_of_cnf(text);

                        assert_true(text_has_secret(text));
                        if (!commented || !streq(cases[i][0], "DH_NOTE"))
                                expect(&s, cases[i][2], SECRET_MASK);
                }
}

static void test_ordinary_settings(void **state) {
        static const char *const cases[][2] = {
                { "DH_VERSION", "1.20240517.344" },
                { "DH_SSH_KEY", "/etc/ssh/id" },
                { "DH_KEYSTORE", "/missing/keystore.p12" },
                { "DH_KEYSTORE_TYPE", "PKCS12" },
                { "DH_PASSWORD_FILE", "passwords.txt" },
                { "DH_KEYCLOAK_REALM", "deephaven" },
                { "DH_NODE_1_HOST", "passive-keys.example.com" },
                { "DH_TOKEN_URL", "https://auth:8443/token" },
                { "DH_KDC", "keys.example.com:88" },
                { "DH_REPOSITORY", "ssh://dh_service@git.example.com/site" },
                { "DH_KEY_OWNER", "irisadmin" },
                { "DH_SECRETS_GROUP", "dbmergegrp" },
                { "DH_JAVA_HOME", "${JAVA_HOME:-/opt/java}" },
                { "DH_DOCKER_OPTS", "-u 1000:1000" },
                { "DH_MAIL", "ops@example.com" },
                { "DH_JAVA_OPTS", "-Xmx4g -Djavax.net.ssl.keyStore=/etc/keystore.p12" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *line = format("%s=\"%s\"", cases[i][0], cases[i][1]);
                _cleanup_(secrets_done) Secrets s = secrets_of_cnf(line);

                assert_false(text_has_secret(line));
                expect_unchanged(&s, line);
        }
}

static void test_unknown_secrets_in_output(void **state) {
        Secrets s = {};

        expect(&s, "+ DH_PASSWORD=x", "+ DH_PASSWORD=[masked]");
        expect(&s, "+ password='it'\\''s new' run", "+ password='[masked]' run");
        expect(&s, "+ opts='-Dx.password=new -Xmx4g'", "+ opts='-Dx.password=[masked] -Xmx4g'");
        expect(&s, "+ curl https://svc:new@proxy:3128/x", "+ curl https://svc:[masked]@proxy:3128/x");
        expect(&s, "+ login --password new --verbose", "+ login --password [masked] --verbose");
        expect(&s, "-  password: new", "-  password: [masked]");
        expect(&s, "{\"token\":\"new\",\"ttl\":5}", "{\"token\":\"[masked]\",\"ttl\":5}");
        expect(&s, "password: several new words  # of the LDAP user", "password: [masked]  # of the LDAP user");
        expect(&s, "dh2: bind.password = several new words", "dh2: bind.password = [masked]");
        expect(&s, "[INFO] password: several new words\r", "[INFO] password: [masked]\r");
        expect(&s, "DB_PASSWORD=several new words", "DB_PASSWORD=[masked]");
        expect(&s, ": ${DB_PASSWORD:=new}", ": ${DB_PASSWORD:=[masked]}");
        expect(&s, "+ curl -u svc:new https://store", "+ curl -u svc:[masked] https://store");

        expect_unchanged(&s, "cat: password: No such file or directory");
        expect_unchanged(&s, "+ sudo -u irisadmin dh_monit up");
        expect_unchanged(&s, "cat: /etc/client/root/password: No such file or directory");
        expect_unchanged(&s, "dh_service@dh2: Permission denied (publickey,password).");
        expect_unchanged(&s, "sudo: a password is required");
        expect_unchanged(&s, "[sudo] password for dh_service: ");
        expect_unchanged(&s, "+ ssh -o PasswordAuthentication=no -o StrictHostKeyChecking=accept-new dh2");
        expect_unchanged(&s, "+ openssl req -keyout server.key -key ca.key; key=name PWD=/missing");
        expect_unchanged(&s, "initial-cluster-token: cdda65eca");
        expect_unchanged(&s, "PASS: dh2 is reachable");
}

static void test_private_keys(void **state) {
        Secrets s = {};

        expect_unchanged(&s, "+ key='" BEGIN);
        for (unsigned i = 0; i < 50; i++) {
                expect(&s, "dh2: " TEXT, "dh2: [masked]");
                expect_unchanged(&s, "+ read -r row");
        }
        expect(&s, "abc=\r", "[masked]\r");
        expect_unchanged(&s, END "'");
        expect_unchanged(&s, "-----BEGIN CERTIFICATE-----");
        expect_unchanged(&s, TEXT);

        expect(&s, BEGIN " " TEXT " abc= " END " done", BEGIN " [masked] [masked] " END " done");
        expect(&s, BEGIN "\\n" TEXT "\\nabc=" END, BEGIN "\\[masked]\\[masked]" END);
}

static void test_label_without_a_key(void **state) {
        Secrets s = {};

        expect_unchanged(&s, "+ grep -q -- '" BEGIN "' /etc/etcd/dh/latest/ssl/peer.key");
        for (unsigned i = 0; i < 10; i++)
                expect_unchanged(&s, "ERROR: no such file");
        expect_unchanged(&s, TEXT);
}

static char *output_of(const char *script) {
        _cleanup_close_ int saved = dup(STDOUT_FILENO), output = memfd_create("output", 0);
        _cleanup_(secrets_done) Secrets s = {};
        char *text = NULL;
        int status;

        secrets_add(&s, PASSWORD);
        assert_true(fflush(stdout) == 0 && dup2(output, STDOUT_FILENO) >= 0);
        status = dialog_run((char *const[]){ (char *) "sh", (char *) "-c", (char *) script, NULL }, NULL, &s);
        assert_true(dup2(saved, STDOUT_FILENO) >= 0 && lseek(output, 0, SEEK_SET) == 0);
        assert_int_equal(status, 0);
        assert_int_equal(read_open_file(output, 1U << 25, &text, NULL), 0);
        return text;
}

static void test_password_in_two_reads(void **state) {
        _cleanup_free_ char *text = output_of("printf 'a c0rrect'; sleep 0.3; printf '%s' '-h0rse b'");

        assert_string_equal(text, "a [masked] b\n");
}

static void test_password_anywhere_in_a_long_line(void **state) {
        _cleanup_free_ char *text =
                output_of("for n in $(seq 6000 5 8300); do printf \"%${n}s%3000s\\n\" " PASSWORD " .; done");

        assert_non_null(strstr(text, SECRET_MASK));
        assert_null(strchr(text, '0'));
}

/* Only the context gives these away. The output contains no other zero. */
static void test_unknown_password_anywhere_in_a_long_line(void **state) {
        static const char *const forms[] = { "DB_PASSWORD=n0000w", "--password n0000w", "https://svc:n0000w@proxy",
                                             "\"token\": \"n00 00w\"" };

        for (size_t i = 0; i < ELEMENTSOF(forms); i++) {
                _cleanup_free_ char *script =
                        format("for n in $(seq 6130 6180); do printf \"x%%${n}s%%3000s\\n\" '%s' .; done", forms[i]);
                _cleanup_free_ char *text = output_of(script);

                assert_non_null(strstr(text, SECRET_MASK));
                assert_null(strchr(text, '0'));
        }
}

static void test_secret_that_is_longer_than_the_buffer(void **state) {
        _cleanup_free_ char *text = output_of("printf 'before API_TOKEN=%030000d\\nafter\\n' 0");

        assert_null(strchr(text, '0'));
        assert_true(starts_with(text, "before"));
        assert_string_equal(strrchr(text, ']'), "]\nafter\n");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_passwords),
                cmocka_unit_test(test_settings_and_cluster_cnf),
                cmocka_unit_test(test_secret_settings),
                cmocka_unit_test(test_ordinary_settings),
                cmocka_unit_test(test_unknown_secrets_in_output),
                cmocka_unit_test(test_private_keys),
                cmocka_unit_test(test_label_without_a_key),
                cmocka_unit_test(test_password_in_two_reads),
                cmocka_unit_test(test_password_anywhere_in_a_long_line),
                cmocka_unit_test(test_unknown_password_anywhere_in_a_long_line),
                cmocka_unit_test(test_secret_that_is_longer_than_the_buffer),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
