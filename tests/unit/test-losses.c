/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "deephaven/tls/losses.h"
#include "issue-certificate.h"

static void test_losses(void **state) {
        static const struct {
                int extension;
                const char *old, *new, *lost;
        } table[] = {
                { NID_subject_alt_name, "DNS:a,IP:10.0.0.1", "IP:10.0.0.1,DNS:A,DNS:b", NULL },
                { NID_subject_alt_name, "DNS:a,DNS:b,IP:10.0.0.1", "DNS:a", "DNS:b, IP Address:10.0.0.1" },
                { NID_subject_alt_name, "DNS:a.example.org", "DNS:*.example.org", NULL },
                { NID_subject_alt_name, "DNS:*.example.org", "DNS:a.example.org", "DNS:*.example.org" },
                { NID_ext_key_usage, "serverAuth,clientAuth", "serverAuth", "client authentication" },
                { NID_ext_key_usage, "anyExtendedKeyUsage", "clientAuth", "server authentication" },
                { NID_ext_key_usage, "serverAuth", "serverAuth,clientAuth", NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(issued_done) Issued old = issue("old", NULL, table[i].extension, table[i].old),
                                              new = issue("new", NULL, table[i].extension, table[i].new);
                _cleanup_free_ char *lost = NULL;

                assert_int_equal(certificate_losses(old.pem, new.pem, &lost, NULL), 0);
                assert_string_equal(lost ?: "-", table[i].lost ?: "-");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_losses) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
