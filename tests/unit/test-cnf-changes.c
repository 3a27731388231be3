/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/cnf/cnf-approval.h"

#define GENERAL "DH_VERSION=\"1\"\nDH_LDAP_PASSWORD=hunter2\n"
#define INFRA(n) "DH_NODE_" #n "_NAME=a\nDH_NODE_" #n "_ROLE_INFRA=true\nDH_NODE_" #n "_ROLE_ETCD=true\n"
#define MERGE(n) "DH_NODE_" #n "_NAME=m\nDH_NODE_" #n "_ROLE_MERGE=true\n"
#define ETCD(n) "DH_NODE_" #n "_NAME=e\nDH_NODE_" #n "_INSTALLER_ROUTE=10.0.0.5\nDH_NODE_" #n "_ROLE_ETCD=true\n"
#define SITE GENERAL INFRA(1) MERGE(2)
#define GENERATED "DH_NODE_COUNT=2\nDH_NODE_1_FQDN=a\nDH_NODE_2_FQDN=m\nDH_NODE_1_ROLE_MERGE=false\nDH_TIME=1\n"
#define JAVA(n) "DH_JAVA=" #n "\n"

static const char key[CNF_RECORD_KEY_SIZE + 1] = "0123456789abcdef0123456789abcdef";

static ClusterCnf *parse(const char *text) {
        ClusterCnf *cnf = NULL;

        if (text)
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

/* The arguments are the two files when the job is scheduled, and when it runs. An installed file may be NULL. */
static char *unapproved(const char *installed_then, const char *then, const char *installed_now, const char *now,
                        CnfRun run) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *a = parse(installed_then), *b = parse(then), *c = parse(installed_now),
                                                *d = parse(now);
        _cleanup_free_ char *record = cnf_record_settings(b, a, key);
        _cleanup_strv_ char **edited = NULL, **reverted = NULL;

        run.cnf = d;
        run.installed = c;
        assert_int_equal(cnf_find_unapproved(&run, record, key, &edited, &reverted, NULL), 0);
        STRV_FOREACH (name, reverted) {
                _cleanup_free_ char *text = format("reverts %s", *name);

                strv_append(&edited, text);
        }
        return edited ? strv_join(edited, "; ") : xstrdup("");
}

#define expect_refusal(installed_then, then, installed_now, now, expected, ...)                                        \
        do {                                                                                                           \
                _cleanup_free_ char *found =                                                                           \
                        unapproved(installed_then, then, installed_now, now, (CnfRun){ __VA_ARGS__ });                 \
                assert_string_equal(found, expected);                                                                  \
        } while (false)

/* A schedule is refused for these changes if they are made later, but not if they were pending. */
static void expect(const char *before_text, const char *after_text, const char *expected) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *before = parse(before_text), *after = parse(after_text);
        _cleanup_(cnf_changes_done) CnfChanges pending = cnf_changes_between(before, after);
        _cleanup_free_ char *text = describe(&pending, true), *names = describe(&pending, false);

        assert_string_equal(text, expected);
        expect_refusal(before_text, before_text, before_text, after_text, names);
        expect_refusal(before_text, after_text, before_text, after_text, "");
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
        expect(SITE "DH_CITY=K\xf6ln\n", SITE "DH_CITY=K\xe4ln\n", "DH_CITY: [masked] > [masked]");
        expect(SITE, SITE "DH_VERSION = 2", "(lines that are not KEY=value): - > [masked]");
}

static void test_secrets(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = parse(SITE);
        _cleanup_free_ char *record = cnf_record_settings(cnf, cnf, key);
        _cleanup_free_ char *other = cnf_record_settings(cnf, cnf, "another key of thirty-two bytes.");

        expect(SITE, SITE "DH_LDAP_PASSWORD=/x\n", "DH_LDAP_PASSWORD: [masked] > [masked]");
        expect(SITE, SITE "DH_API_TOKEN=1\n", "DH_API_TOKEN: - > [masked]");
        expect(SITE, SITE "DH_OPTS=-Dpassword=1\n", "DH_OPTS: - > [masked]");
        expect(SITE, SITE "DH_PROXY=http://me:1@proxy\n", "DH_PROXY: - > [masked]");

        /* Nothing marks these as secrets. */
        expect(SITE, SITE "DH_ALERTS=https://hooks.example.com/T01/B02/x\n", "DH_ALERTS: - > [masked]");
        expect(SITE, SITE "DH_NODE_2_ALERTS=abc123\n", "ALERTS of node m: - > [masked]");
        expect(SITE, SITE "DH_NODE_2_HOST=me:1@m\n", "HOST of node m: - > [masked]");
        expect(SITE, SITE "DH_VERSION=https://store/x?sig=1\n", "DH_VERSION: [masked] > [masked]");
        expect(SITE, SITE "DH_SUBSCRIBER=4111111111111111\n", "DH_SUBSCRIBER: - > [masked]");
        expect(SITE "DH_X=1234\n", SITE "DH_X=abcd\n", "DH_X: [masked] > [masked]");

        expect(SITE, SITE "DH_VERSION=1.20240517.344\nDH_PORT=8123\nDH_ENVOY=False\n",
               "DH_VERSION: 1 > 1.20240517.344; DH_PORT: - > 8123; DH_ENVOY: - > False");

        assert_null(strstr(record, "hunter2"));
        assert_string_not_equal(record, other);
        assert_int_equal(cnf_find_unapproved(&(CnfRun){ cnf, cnf }, other, key, NULL, NULL, NULL), -ENOKEY);
}

static void test_damaged_record_approves_nothing(void **state) {
        static const char *const records[] = {
                "",
                "[1]",
                "{\"\":{}",
                "{\"\":7}",
                "{\"a\":{}}",
                "{\"\":{},\"a\":{\"ROLE_ETCD\":[]}}",
                "{\"\":{},\"(installed)\":1}",
                "{\"\":{},\"(generated)\":[]}",
        };
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = parse(SITE JAVA(21)), *cnf = parse(SITE);

        for (size_t i = 0; i < ELEMENTSOF(records); i++)
                assert_int_equal(cnf_find_unapproved(&(CnfRun){ cnf, installed }, records[i], key, NULL, NULL, NULL),
                                 -EBADMSG);
}

static void test_empty_record_approves_no_deletion(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = parse(SITE JAVA(21)), *cnf = parse(SITE ETCD(3));
        _cleanup_strv_ char **edited = NULL, **reverted = NULL;

        assert_int_equal(cnf_find_unapproved(&(CnfRun){ cnf, installed }, "{}", key, &edited, &reverted, NULL), 0);
        assert_int_equal(strv_length(edited), 1);
        assert_string_equal(edited[0], "DH_JAVA");
}

static void test_only_unapproved_changes_refuse(void **state) {
        expect_refusal(SITE, SITE, SITE JAVA(21), SITE JAVA(21), "");
        expect_refusal(SITE JAVA(17), SITE JAVA(21), SITE JAVA(21), SITE JAVA(21), "");
        expect_refusal(SITE JAVA(17), SITE JAVA(21), SITE JAVA(17), SITE JAVA(17), "");
        expect_refusal(SITE JAVA(17), SITE JAVA(21), SITE JAVA(17) "DH_X=1\n", SITE JAVA(21) "DH_X=1\n", "");
        expect_refusal(SITE JAVA(17), SITE JAVA(21), SITE JAVA(17), SITE JAVA(25), "DH_JAVA");

        /* Another installer directory has deployed a setting. */
        expect_refusal(SITE, SITE, SITE JAVA(21), SITE, "reverts DH_JAVA");
        expect_refusal(SITE JAVA(17), SITE JAVA(21), SITE JAVA(25), SITE JAVA(21), "reverts DH_JAVA");

        /* The job gives the role ETCD to a new node that was approved with another role. */
        expect_refusal(GENERAL INFRA(1), SITE, GENERAL INFRA(1), SITE "DH_NODE_2_ROLE_ETCD=true\n", "");

        expect_refusal(MERGE(1) INFRA(2), MERGE(1) INFRA(2), MERGE(1) INFRA(2), MERGE(1), "", .all_roles = true);
        expect_refusal(MERGE(1) INFRA(2), MERGE(1) INFRA(2), MERGE(1), MERGE(1), "");
}

static void test_installed_file_is_missing(void **state) {
        expect_refusal(SITE, SITE JAVA(21), NULL, SITE JAVA(21) ETCD(3), "");
        expect_refusal(SITE, SITE, NULL, SITE JAVA(21), "DH_JAVA");
        expect_refusal(NULL, SITE JAVA(21), SITE, SITE JAVA(21), "");
}

/* This is the record of SITE JAVA(21) in the form of release 2.0.0. */
static void test_record_of_2_0_0(void **state) {
        static const char record[] =
                "{\"\":{\"DH_VERSION\":\"c2a56899f8e6dad8\",\"DH_LDAP_PASSWORD\":\"3920d54ec70f500e\",\"DH_JAVA\":"
                "\"475cb308f1bab9d4\"},\"a\":{\"NAME\":\"aa2187723645a252\",\"ROLE_INFRA\":\"true\",\"ROLE_ETCD\":"
                "\"true\"},\"m\":{\"NAME\":\"e5618cf024b664e2\",\"ROLE_MERGE\":\"true\"},\"(key)\":"
                "\"fb473353064f40a6\"}";
        static const char *const cases[][3] = {
                { SITE JAVA(17), SITE JAVA(21) ETCD(3), NULL },
                { SITE JAVA(25), SITE JAVA(25), NULL },
                { SITE JAVA(21) GENERATED, SITE JAVA(21) GENERATED "DH_X=1\n", NULL },
                { SITE JAVA(17), SITE JAVA(25), "DH_JAVA" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_cnf_freep) ClusterCnf *installed = parse(cases[i][0]), *cnf = parse(cases[i][1]);
                _cleanup_strv_ char **edited = NULL, **reverted = NULL;

                assert_int_equal(
                        cnf_find_unapproved(&(CnfRun){ cnf, installed }, record, key, &edited, &reverted, NULL), 0);
                assert_true(streq(edited ? *edited : NULL, cases[i][2]));
                assert_null(reverted);
        }
}

static void test_appended_settings(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *plain = parse(SITE GENERATED),
                                                *longer = parse(SITE GENERATED JAVA(21) "DH_NODE_7_PASSWORD=hunter3\n");
        _cleanup_free_ char *record = cnf_record_settings(longer, plain, key);
        _cleanup_strv_ char **keys = NULL;

        expect(SITE GENERATED, SITE GENERATED JAVA(21), "DH_JAVA: - > 21");
        expect(SITE JAVA(17) GENERATED, SITE JAVA(17) GENERATED JAVA(21), "DH_JAVA: 17 > 21");
        expect(SITE GENERATED, SITE GENERATED "DH_NODE_1_ROLE_MERGE=true\n", "ROLE_MERGE of node a: - > true");
        expect(SITE GENERATED JAVA(21), SITE GENERATED JAVA(21), "");

        /* The jar has run again, for one more node. */
        expect(SITE GENERATED,
               SITE ETCD(3) "DH_NODE_COUNT=3\nDH_NODE_3_FQDN=e\nDH_NODE_2_ROLE_QUERY=false\nDH_TIME=2\n", "");
        expect_refusal(SITE GENERATED JAVA(21), SITE GENERATED JAVA(21), SITE GENERATED JAVA(21), SITE GENERATED, "");
        expect_refusal(SITE GENERATED, SITE GENERATED JAVA(21), SITE GENERATED, SITE GENERATED, "");
        expect_refusal(SITE GENERATED, SITE GENERATED, SITE GENERATED, SITE GENERATED JAVA(21), "",
                       .regenerates = true);
        expect_refusal(SITE GENERATED, SITE "DH_VERSION=2\n", SITE GENERATED,
                       SITE "DH_VERSION=2\n" GENERATED "DH_NEW=1\n", "");

        cnf_list_appended(longer, plain, &keys);
        assert_int_equal(strv_length(keys), 2);
        assert_string_equal(keys[0], "DH_JAVA");
        assert_null(strstr(record, "hunter3"));
}

static void test_new_value_of_an_installed_appended_setting(void **state) {
        static const char before[] = SITE GENERATED JAVA(21), after[] = SITE GENERATED JAVA(25);

        expect(before, after, "DH_JAVA: 21 > 25");
        expect_refusal(before, before, after, before, "reverts DH_JAVA");
        expect_refusal(before, before, after, after, "");
        expect_refusal(before, before, before, after, "", .regenerates = true);

        /* The file was prepared for a new node before the job was scheduled. */
        expect_refusal(before, SITE ETCD(3) GENERATED JAVA(21), before, SITE ETCD(3) GENERATED JAVA(25), "DH_JAVA");

        /* The jar has run again, with the same input and with another. */
        expect(SITE GENERATED, SITE "DH_NODE_COUNT=2\nDH_NODE_1_FQDN=a\nDH_NODE_2_FQDN=m\nDH_TIME=2\n", "");
        expect(SITE GENERATED "DH_ETCD_NODES=a\n", SITE ETCD(3) GENERATED "DH_ETCD_NODES=a,e\n", "");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_form_does_not_count),
                cmocka_unit_test(test_membership),
                cmocka_unit_test(test_other_changes),
                cmocka_unit_test(test_secrets),
                cmocka_unit_test(test_damaged_record_approves_nothing),
                cmocka_unit_test(test_only_unapproved_changes_refuse),
                cmocka_unit_test(test_installed_file_is_missing),
                cmocka_unit_test(test_record_of_2_0_0),
                cmocka_unit_test(test_appended_settings),
                cmocka_unit_test(test_new_value_of_an_installed_appended_setting),
                cmocka_unit_test(test_empty_record_approves_no_deletion),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
