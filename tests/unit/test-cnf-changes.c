/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/cnf/cnf-changes.h"

#define GENERAL "DH_VERSION=\"1\"\nDH_LDAP_PASSWORD=hunter2\n"
#define INFRA(n) "DH_NODE_" #n "_NAME=a\nDH_NODE_" #n "_ROLE_INFRA=true\nDH_NODE_" #n "_ROLE_ETCD=true\n"
#define MERGE(n) "DH_NODE_" #n "_NAME=m\nDH_NODE_" #n "_ROLE_MERGE=true\n"
#define ETCD(n) "DH_NODE_" #n "_NAME=e\nDH_NODE_" #n "_INSTALLER_ROUTE=10.0.0.5\nDH_NODE_" #n "_ROLE_ETCD=true\n"
#define SITE GENERAL INFRA(1) MERGE(2)

static const char key[CNF_RECORD_KEY_SIZE + 1] = "0123456789abcdef0123456789abcdef";

static ClusterCnf *parse(const char *text) {
        ClusterCnf *cnf;

        assert_int_equal(cluster_cnf_parse(text, strlen(text), &cnf, NULL), 0);
        return cnf;
}

/* Lists the changes other than those of the etcd membership. */
static char *describe(const CnfChanges *changes, bool with_values) {
        _cleanup_strv_ char **lines = NULL;

        FOREACH_ITEM (change, changes, items) {
                _cleanup_free_ char *name = cnf_change_name(change);
                _cleanup_free_ char *line = format("%s: %s > %s", name, change->from ?: "-", change->to ?: "-");

                if (!change->membership)
                        strv_append(&lines, with_values ? line : name);
        }
        return lines ? strv_join(lines, "; ") : xstrdup("");
}

/* The comparison with a schedule's record must find the same settings as that of the files. */
static void expect(const char *before_text, const char *after_text, const char *expected) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *before = parse(before_text), *after = parse(after_text);
        _cleanup_free_ char *record = cnf_record_settings(before, key);
        _cleanup_(cnf_changes_done) CnfChanges pending = cnf_changes_between(before, after);
        _cleanup_(cnf_changes_done) CnfChanges since = cnf_changes_since(record, after, key);
        _cleanup_free_ char *text = describe(&pending, true), *names = describe(&pending, false);
        _cleanup_free_ char *names_since = describe(&since, false);

        assert_string_equal(text, expected);
        assert_string_equal(names_since, names);
}

static void test_form_does_not_count(void **state) {
        expect(SITE, "# CHG-7\n\n" SITE "  # later", "");
        expect(SITE, MERGE(1) INFRA(2) "DH_LDAP_PASSWORD=\"hunter2\"\nDH_VERSION=0\nDH_VERSION=1\n", "");
        expect(SITE "DH_NODE_COUNT=2\nDH_ALL=(a m)\nDH_X=1\n", SITE, "");
        expect(SITE, "\xEF\xBB\xBF# saved on Windows\r\n\r\n" SITE, "");
}

static void test_membership(void **state) {
        expect(SITE, SITE ETCD(3), "");
        expect(GENERAL INFRA(1) ETCD(2) "DH_NODE_2_HEAP=1\n" MERGE(3), SITE, "");
        expect(SITE, SITE "DH_NODE_2_ROLE_ETCD=true\nDH_NODE_2_INSTALLER_ROUTE=10.0.0.2\n", "");
        expect("DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n",
               "DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\nDH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n",
               "");
}

static void test_other_changes(void **state) {
        expect(SITE, GENERAL INFRA(1) "DH_NODE_2_NAME=m\nDH_NODE_2_ROLE_MERGE=false\n",
               "ROLE_MERGE of node m: true > false");
        expect(SITE, GENERAL INFRA(1), "NAME of node m: m > -; ROLE_MERGE of node m: true > -");
        expect(SITE, SITE "DH_NODE_2_INSTALLER_ROUTE=x\n", "INSTALLER_ROUTE of node m: - > x");
        expect(SITE, SITE ETCD(3) "DH_NODE_3_HEAP=1\n", "HEAP of node e: - > 1");
        expect(SITE, SITE "DH_NODE_3_NAME=q\nDH_NODE_3_ROLE_ETCD=true\nDH_NODE_3_ROLE_QUERY=true\n",
               "NAME of node q: - > q; ROLE_ETCD of node q: - > true; ROLE_QUERY of node q: - > true");
        expect(SITE, SITE MERGE(3), "NAME of node m#3: - > m; ROLE_MERGE of node m#3: - > true");
        expect(SITE "DH_CITY=K\xf6ln\n", SITE "DH_CITY=K\xe4ln\n", "DH_CITY: K?ln > K?ln");
        expect(SITE, SITE "DH_VERSION = 2", "(lines that are not KEY=value): - > [masked]");
}

static void test_secrets(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = parse(SITE);
        _cleanup_free_ char *record = cnf_record_settings(cnf, key);
        _cleanup_free_ char *other = cnf_record_settings(cnf, "another key of thirty-two bytes.");

        expect(SITE, SITE "DH_LDAP_PASSWORD=/x\n", "DH_LDAP_PASSWORD: [masked] > [masked]");
        expect(SITE, SITE "DH_API_TOKEN=1\n", "DH_API_TOKEN: - > [masked]");
        expect(SITE, SITE "DH_OPTS=-Dpassword=1\n", "DH_OPTS: - > [masked]");
        expect(SITE, SITE "DH_PROXY=http://me:1@proxy\n", "DH_PROXY: - > [masked]");

        assert_null(strstr(record, "hunter2"));
        assert_string_not_equal(record, other);
        assert_false(cnf_record_has_other_key(record, key));
        assert_true(cnf_record_has_other_key(other, key));
}

static void test_damaged_record_approves_nothing(void **state) {
        static const char *const records[] = { "", "[1]", "{\"\":7,\"a\":{\"ROLE_ETCD\":[]}}" };
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = parse(SITE);

        for (size_t i = 0; i < ELEMENTSOF(records); i++) {
                _cleanup_(cnf_changes_done) CnfChanges changes = cnf_changes_since(records[i], cnf, key);
                _cleanup_free_ char *names = describe(&changes, false);

                assert_non_null(strstr(names, "DH_VERSION"));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_form_does_not_count),
                cmocka_unit_test(test_membership),
                cmocka_unit_test(test_other_changes),
                cmocka_unit_test(test_secrets),
                cmocka_unit_test(test_damaged_record_approves_nothing),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
