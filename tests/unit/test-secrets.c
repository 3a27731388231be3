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

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_passwords),
                cmocka_unit_test(test_settings_and_cluster_cnf),
                cmocka_unit_test(test_private_keys),
                cmocka_unit_test(test_label_without_a_key),
                cmocka_unit_test(test_password_in_two_reads),
                cmocka_unit_test(test_password_anywhere_in_a_long_line),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
