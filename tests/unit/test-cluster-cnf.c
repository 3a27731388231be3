/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include <stdlib.h>

#include "basic/string-util.h"
#include "deephaven/cnf/cnf-nodes.h"

#define ONE "DH_NODE_1_ADDRESS=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n"

#define NAMED "DH_NODE_1_NAME=\"a\"\nDH_NODE_1_ROLE_ETCD=true\n"
#define DOMAIN "DH_DOMAIN_ROOT=\"example.com\"\n"

static const char *const zone[][2] = {
        { "a", "10.0.0.1" },
        { "b", "10.0.0.2" },
        { "a.example.com", "10.0.1.1" },
        { "b.example.com", "10.0.1.2" },
        { "six", "fd00:a::3" },
        { "alias", "10.0.0.1" },
};

static int zone_addresses_of(const char *name, char ***ret) {
        for (size_t i = 0; i < ELEMENTSOF(zone); i++)
                if (streq(zone[i][0], name)) {
                        strv_append(ret, zone[i][1]);
                        return 0;
                }
        return streq(name, "slow") ? -EAGAIN : -ENOENT;
}

static int zone_name_of(const char *address, char **ret) {
        const char *name = streq(address, "10.0.0.66") ? "b" : NULL; /* a stale record */

        for (size_t i = 0; i < ELEMENTSOF(zone) && !name; i++)
                if (streq(zone[i][1], address))
                        name = zone[i][0];
        *ret = copy_or_null(name);
        return name ? 0 : -ENOENT;
}

static const CnfResolver resolver = { zone_addresses_of, zone_name_of };

static ClusterCnf *parse(const char *text) {
        _cleanup_free_ Error *why = NULL;
        ClusterCnf *c = NULL;
        int r = cluster_cnf_parse(text, strlen(text), &c, &why);

        if (r < 0)
                fail_msg("%s: %s", text, why ? text_of(why) : strerror(-r));
        return c;
}

static char **words(const char *text) {
        _cleanup_free_ char *copy = strdup(text);
        char **list = NULL, *save = NULL;

        for (char *w = strtok_r(copy, " ", &save); w; w = strtok_r(NULL, " ", &save))
                strv_append(&list, w);
        return list;
}

static int add(const ClusterCnf *c, const char *hosts, const char *roles, const char *key, char **ret, Error **why) {
        _cleanup_strv_ char **h = words(hosts), **r = words(roles);

        return cluster_cnf_add(c, &(CnfAddition){ .hosts = h, .roles = r, .host_key = key, .resolver = &resolver }, ret,
                               why);
}

static void expect(const char *before, const char *hosts, const char *roles, const char *key, const char *after) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(before), *again = NULL;
        _cleanup_free_ char *got = NULL;
        _cleanup_free_ Error *why = NULL;

        if (add(c, hosts, roles, key, &got, &why) < 0)
                fail_msg("%s: %s", before, text_of(why));
        assert_string_equal(got, after);
        again = parse(got);
        assert_null(cluster_cnf_error(again));
        assert_false(cluster_cnf_has_generated(again));
}

static void refuse(const char *text, const char *hosts, const char *key, const char *says) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(text);
        _cleanup_free_ char *now = NULL;
        _cleanup_free_ Error *why = NULL;

        assert_int_equal(add(c, hosts, "", key, &now, &why), strstr(says, "NAME=") ? -ENXIO : -EINVAL);
        assert_non_null(why);
        if (!strstr(text_of(why), says))
                fail_msg("'%s' does not say '%s'", text_of(why), says);
        assert_null(now);
}

/* The finding of a file that has one alone. */
static void finds(const char *text, bool error, size_t line, const char *says) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(text);

        for (size_t i = 0; i < c->n_findings; i++)
                if (c->findings[i].error == error && c->findings[i].line == line && strstr(c->findings[i].text, says))
                        return;
        fail_msg("%s: no finding '%s', the first is: %s", text, says, c->n_findings ? c->findings[0].text : "none");
}

static void test_appended(void **state) {
        expect(ONE, "10.0.0.2", "", NULL, ONE "\nDH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n");
        expect(ONE "\n", "10.0.0.2 10.0.0.3", "QUERY=true MERGE=false ETCD=true", NULL,
               ONE "\nDH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\nDH_NODE_2_ROLE_QUERY=true\n"
                   "DH_NODE_2_ROLE_MERGE=false\n\nDH_NODE_3_ADDRESS=10.0.0.3\nDH_NODE_3_ROLE_ETCD=true\n"
                   "DH_NODE_3_ROLE_QUERY=true\nDH_NODE_3_ROLE_MERGE=false\n");
        /* quotes as the others have them */
        expect("DH_NODE_1_FQDN=\"a.b\"\nDH_NODE_1_ROLE_ETCD=true\n", "c.d", "", NULL,
               "DH_NODE_1_FQDN=\"a.b\"\nDH_NODE_1_ROLE_ETCD=true\n\nDH_NODE_2_FQDN=\"c.d\"\n"
               "DH_NODE_2_ROLE_ETCD=true\n");
        /* as on the vendor's page: nothing names the hosts */
        expect("#Infra\nDH_NODE_1_ROLE_ETCD=true\n", "10.0.0.2", "", "ADDRESS",
               "#Infra\nDH_NODE_1_ROLE_ETCD=true\n\nDH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n");
}

static void test_generated_is_dropped(void **state) {
        expect(ONE "\nDH_NODE_COUNT=1\nDH_NODE_1_FQDN=\"x\"\n# theirs\n", "10.0.0.2", "", NULL,
               ONE "\nDH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n");
        expect(ONE "DH_NODE_COUNT=1\n", "", "", NULL, ONE);
        expect(ONE, "", "", NULL, ONE);
        expect(ONE " \tDH_NODE_COUNT=\"1\"\nx", "", "", NULL, ONE);
        /* a comment does not begin it */
        expect("#DH_NODE_COUNT=1\n" ONE, "", "", NULL, "#DH_NODE_COUNT=1\n" ONE);
}

static void test_every_other_byte_is_kept(void **state) {
        static const char odd[] =
                "# \xfc umlaut\n\tX='a b' # c\n# dos\r\nexport Y=1\n  \nJ=\"-Da=\\\"b\\\" ${Z}\"\n" ONE;
        _cleanup_free_ char *after = format("%s\nDH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n", odd);

        expect(odd, "10.0.0.2", "", NULL, after);
}

static void test_line_ends(void **state) {
        refuse("DH_NODE_1_IP=10.0.0.1\r\nDH_NODE_1_ROLE_ETCD=true\r\n", "10.0.0.2", NULL,
               "line 1: the line ends with CRLF");
        expect("DH_NODE_1_ROLE_ETCD=true\nDH_NODE_1_IP=10.0.0.1", "10.0.0.2", "", NULL,
               "DH_NODE_1_ROLE_ETCD=true\nDH_NODE_1_IP=10.0.0.1\n\nDH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n");
        expect("DH_NODE_1_ROLE_ETCD=true\nDH_NODE_1_IP=10.0.0.1", "", "", NULL,
               "DH_NODE_1_ROLE_ETCD=true\nDH_NODE_1_IP=10.0.0.1");
}

/* A host that is an etcd node already is not added again. */
static void assert_listed(const char *text, const char *names, const char *expected) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(text);
        _cleanup_strv_ char **hosts = words(names);
        _cleanup_free_ char *got = NULL;

        assert_int_equal(cluster_cnf_add(c, &(CnfAddition){ .hosts = hosts, .resolver = &resolver }, &got, NULL), 0);
        assert_string_equal(got, expected);
}

/* A host that is there in other roles becomes an etcd node in its own place. */
static void test_existing_node(void **state) {
        static const char three[] = "DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n"
                                    "DH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=\"false\" # not yet\n"
                                    "DH_NODE_3_IP=10.0.0.3\nDH_NODE_2_ROLE_QUERY=true\nDH_NODE_3_ROLE_QUERY=true";

        expect(three, "10.0.0.3 10.0.0.2", "", NULL,
               "DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n"
               "DH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=\"true\" # not yet\n"
               "DH_NODE_3_IP=10.0.0.3\nDH_NODE_2_ROLE_QUERY=true\nDH_NODE_3_ROLE_QUERY=true\n"
               "DH_NODE_3_ROLE_ETCD=true\n");
        /* Roles are added or changed, also for a host that is already an etcd node. */
        expect(three, "10.0.0.1 10.0.0.2", "MERGE=true QUERY=false", NULL,
               "DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\n"
               "DH_NODE_1_ROLE_MERGE=true\nDH_NODE_1_ROLE_QUERY=false\n"
               "DH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=\"true\" # not yet\n"
               "DH_NODE_3_IP=10.0.0.3\nDH_NODE_2_ROLE_QUERY=false\nDH_NODE_2_ROLE_MERGE=true\n"
               "DH_NODE_3_ROLE_QUERY=true");
        /* the last line, without an end, is the one that is changed, and more comes after it */
        expect("DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\nDH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=false",
               "10.0.0.2 10.0.0.3", "", NULL,
               "DH_NODE_1_IP=10.0.0.1\nDH_NODE_1_ROLE_ETCD=true\nDH_NODE_2_IP=10.0.0.2\nDH_NODE_2_ROLE_ETCD=true\n\n"
               "DH_NODE_3_IP=10.0.0.3\nDH_NODE_3_ROLE_ETCD=true\n");
}

static void test_refused(void **state) {
        assert_listed(ONE, "10.0.0.1", ONE);
        refuse(ONE, "10.0.0.2 10.0.0.2", NULL, "twice");
        refuse(ONE, "new-host", NULL, "10.0.0.1");
        refuse(ONE, "a;b", NULL, "neither");
        refuse(ONE, "$(id)", NULL, "neither");
        refuse(ONE, "-x", NULL, "neither");
        refuse(ONE, "10", NULL, "neither");
        refuse(ONE, "true", NULL, "neither");
        refuse(ONE, "10.0.0.2", "FQDN", "DH_NODE_n_ADDRESS");
        refuse("DH_NODE_1_ROLE_ETCD=true\n", "10.0.0.2", NULL, "--host-key=");
        refuse("DH_NODE_1_ROLE_ETCD=true\n", "10.0.0.2", "ROLE_X", "not a node key");
        refuse("DH_NODE_1_ROLE_ETCD=true\n", "10.0.0.2", "a b", "not a node key");
        refuse("", "10.0.0.2", NULL, "no node");
        refuse("# nothing\n", "", NULL, "no node");
        refuse("DH_NODE_COUNT=1\n" ONE, "10.0.0.2", NULL, "DH_NODE_COUNT");
        refuse(ONE "DH_NODE_3_ADDRESS=10.0.0.3\n", "10.0.0.2", NULL, "gap");
        refuse(ONE "DH_NODE_1_ADDRESS=10.0.0.9\n", "10.0.0.2", NULL, "twice");
        refuse(ONE "DH_NODE_2_ADDRESS=10.0.0.2\nDH_NODE_2_ROLE_ETCD=maybe\n", "10.0.0.3", NULL, "true or false");
}

static void test_findings(void **state) {
        finds(ONE "DH_NODE_02_ADDRESS=x\n", true, 3, "no leading zeros");
        finds(ONE "DH_NODE_0_ADDRESS=x\n", true, 3, "from 1");
        finds(ONE "DH_NODE_1000_ADDRESS=x\n", true, 3, "999");
        finds(ONE "DH_NODE_2_=x\n", true, 3, "is not of the form DH_NODE");
        finds(ONE "A=\"b\n", true, 3, "does not end");
        finds(ONE "A='b\n", true, 3, "does not end");
        finds(ONE "A=b\\\n", true, 3, "does not end");
        finds(ONE "A=\"b\"c\n", true, 3, "does not end");
        finds(ONE "A=b\"c\"\n", true, 3, "partly quoted");
        finds(ONE "A=b c\n", true, 3, "put it in quotes");
        finds(ONE "A=1\nA=2\n", false, 4, "twice, also in line 3");
        finds(ONE "source x\n", false, 3, "neither");
        finds(ONE "A=\x1b[2J\n", true, 3, "control");
        finds(ONE "DH_NODE_1_X=$(id)\n", true, 3, "shell");
        finds(ONE "DH_NODE_1_X=`id`\n", true, 3, "shell");
        finds(ONE "DH_NODE_1_X=a;b\n", true, 3, "shell");
        finds(ONE "DH_NODE_2_ROLE_ETCD=true\n", false, 0, "odd number");
        finds("DH_NODE_1_X=a\n", true, 0, "no node has");
        finds(ONE "DH_NODE_COUNT=2\n", false, 3, "run the installer again");
        finds(ONE "DH_NODE_COUNT=x\n", false, 3, "run the installer again");
        finds(ONE "DH_NODE_COUNT=1\nDH_NODE_2_ROLE_ETCD=true\n", true, 4, "only in the generated part");
}

static void test_as_people_save_it(void **state) {
        finds("\xef\xbb\xbf" NAMED, true, 1, "byte order mark");
        finds("# a\r\n\r\n" NAMED, true, 2, "CRLF");
        finds("# a\rDH_NODE_2_NAME=b\n" NAMED, true, 1, "carriage return alone");
        finds(NAMED "export DH_NODE_2_NAME=b\n", true, 3, "export");
        finds(NAMED "export A=b\n", false, 3, "export");
        finds(NAMED "DH_NODE_2_NAME = b\n", true, 3, "no space");
        finds(NAMED "readonly DH_NODE_2_NAME=b\n", true, 3, "nothing before");
        finds(NAMED "dh_node_2_name=b\n", true, 3, "capitals");
        finds(NAMED "DH_NODE_2_NAME='b'\n", true, 3, "single quotes");
        finds(NAMED "DH_NODE_2_NAME=“b”\n", true, 3, "typographic");
        finds(NAMED "DH_NODE_2_NAME=b # c\n", false, 3, "on its own line");
        finds(ONE, false, 0, "DH_NODE_1_NAME is missing");
        refuse(NAMED "export DH_NODE_2_NAME=b\n", "six", NULL, "line 3");
}

static void test_named(void **state) {
#define SECOND(lines) "\nDH_NODE_2_NAME=" lines "\nDH_NODE_2_ROLE_ETCD=true\n"
#define ROUTED NAMED "DH_NODE_1_INSTALLER_ROUTE=10.0.0.1\n"
        expect(NAMED, "b", "", NULL, NAMED SECOND("\"b\""));
        expect(NAMED, "10.0.0.2", "", NULL, NAMED SECOND("\"b\""));
        expect(NAMED, "FD00:A:0::3", "", NULL, NAMED SECOND("\"six\""));
        expect(NAMED, "10.0.0.9", "", NULL, NAMED SECOND("\"10.0.0.9\""));
        expect(NAMED, "10.0.0.66", "", NULL, NAMED SECOND("\"10.0.0.66\""));
        expect(NAMED, "c=10.0.0.9", "", NULL, NAMED SECOND("\"c\"\nDH_NODE_2_INSTALLER_ROUTE=\"10.0.0.9\""));
        expect(NAMED, "10.0.0.2", "", "ADDRESS", NAMED SECOND("\"b\"\nDH_NODE_2_ADDRESS=\"10.0.0.2\""));
        expect(ROUTED, "10.0.0.2", "", NULL, ROUTED SECOND("\"b\"\nDH_NODE_2_INSTALLER_ROUTE=10.0.0.2"));
        expect(DOMAIN NAMED, "10.0.1.2", "", NULL, DOMAIN NAMED SECOND("\"b\""));
        expect(DOMAIN NAMED, "b.example.com", "", NULL, DOMAIN NAMED SECOND("\"b\""));
        expect(NAMED "DH_NODE_2_NAME=\"Query 1\"\nDH_NODE_2_HOST=b\n", "10.0.0.2", "", NULL,
               NAMED "DH_NODE_2_NAME=\"Query 1\"\nDH_NODE_2_HOST=b\nDH_NODE_2_ROLE_ETCD=true\n");
        expect(NAMED SECOND("c"), "c=10.0.0.9", "", NULL, NAMED SECOND("c") "DH_NODE_2_INSTALLER_ROUTE=\"10.0.0.9\"\n");

        assert_listed(NAMED, "10.0.0.1", NAMED);
        assert_listed(NAMED, "A", NAMED);
        assert_listed(NAMED, "alias", NAMED);
        assert_listed(NAMED, "b 10.0.0.2", NAMED SECOND("\"b\""));
        refuse(NAMED, "a=10.0.0.9", NULL, "has 10.0.0.1 and not 10.0.0.9");
        refuse(NAMED, "10.0.0.256", NULL, "neither");
        refuse(NAMED, "c=d", NULL, "neither");
        refuse(NAMED, "127.0.0.1", NULL, "cannot be the address");
        refuse(DOMAIN NAMED, "10.0.0.9", NULL, "NAME=10.0.0.9");
        refuse(NAMED SECOND("c"), "10.0.0.9", NULL, "NAME=10.0.0.9");
}

static void test_nodes(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(
                DOMAIN NAMED "DH_NODE_2_NAME=\"Query 1\"\nDH_NODE_2_HOST=six\n"
                             "DH_NODE_2_INSTALLER_ROUTE=192.0.2.2\nDH_NODE_3_NAME=slow\nDH_NODE_4_ADDRESS=10.0.0.4\n"
                             "DH_NODE_5_ROLE_QUERY=true\n");
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

        assert_int_equal(cluster_cnf_nodes(c, &resolver, &nodes), 0);
        assert_int_equal(nodes->n, 5);
        assert_ptr_equal(cnf_nodes_find(nodes, "10.0.1.1"), nodes->items);
        assert_null(cnf_nodes_find(nodes, "10.0.0.1")); /* "a" of another domain */
        assert_ptr_equal(cnf_nodes_find(nodes, "FD00:A::3"), nodes->items + 1);
        assert_ptr_equal(cnf_nodes_find(nodes, "192.0.2.2"), nodes->items + 1);
        assert_ptr_equal(cnf_nodes_find(nodes, "query 1"), nodes->items + 1);
        assert_non_null(strstr(nodes->items[2].unresolved, "name service"));
        assert_ptr_equal(cnf_nodes_find(nodes, "10.0.0.4"), nodes->items + 3);
        assert_string_equal(nodes->items[4].unresolved, "DH_NODE_5_NAME is missing");
}

static void test_removed(void **state) {
#define QUERY(n, etcd)                                                                                                 \
        "# query\nDH_NODE_" n "_NAME=b\nDH_NODE_" n "_ROLE_ETCD=" etcd "\n DH_NODE_" n "_ROLE_QUERY=true\n"
        static const struct {
                const char *before, *hosts;
                bool all_roles;
                const char *after, *says;
        } cases[] = {
                { NAMED QUERY("2", "true") "DH_NODE_COUNT=2\n", "10.0.0.2", false, NAMED QUERY("2", "false") },
                { NAMED QUERY("2", "true"), "b", true, NAMED "# query\n" },
                { NAMED QUERY("2", "false"), "b", true, NAMED "# query\n" },
                { NAMED QUERY("2", "true"), "alias", false, QUERY("1", "true") },
                { NAMED QUERY("2", "false"), "b", false, NAMED QUERY("2", "false") },
                { NAMED QUERY("2", "true"), "a b", false, NULL, "no node has" },
                { NAMED, "a", false, NULL, "no node" },
                { NAMED, "b", false, NAMED },
                { NAMED "DH_NODE_COUNT=1\n", "10.0.0.9", true, NAMED "DH_NODE_COUNT=1\n" },
                { NAMED QUERY("2", "true") "DH_NODE_COUNT=2\n", "10.0.0.9 b", false, NAMED QUERY("2", "false") },
                { NAMED SECOND("gone"), "10.0.0.2", false, NULL, "'gone' does not resolve" },
                { NAMED SECOND("gone"), "gone", false, NAMED "\n" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(cases[i].before);
                _cleanup_strv_ char **hosts = words(cases[i].hosts);
                _cleanup_free_ char *got = NULL;
                _cleanup_free_ Error *why = NULL;
                int r = cluster_cnf_remove(c, &(CnfRemoval){ hosts, cases[i].all_roles, &resolver }, &got, &why);

                if (r != (cases[i].after ? 0 : -EINVAL) || !streq(got, cases[i].after) ||
                    (r < 0 && !strstr(text_of(why), cases[i].says)))
                        fail_msg("case %zu: %s", i, got ?: text_of(why));
        }
}

static void test_host_key(void **state) {
        static const struct {
                const char *text, *key;
        } cases[] = {
                { ONE, "ADDRESS" },
                { "DH_NODE_1_A=x\nDH_NODE_1_B=y\n", NULL },
                { "DH_NODE_1_A=x\nDH_NODE_1_B=10.0.0.1\n", "B" },
                { "DH_NODE_1_A=x\nDH_NODE_2_A=x\n", NULL },
                { "DH_NODE_1_A=x\nDH_NODE_2_A=y\nDH_NODE_1_Z=z\n", "A" },
                { "DH_NODE_1_PORT=80\nDH_NODE_1_SSL=true\nDH_NODE_1_H=h\n", "H" },
                { "DH_NODE_1_H=\n", NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(cases[i].text);

                assert_true(streq(c->host_key, cases[i].key));
        }
}

static void test_generated_check(void **state) {
        static const struct {
                const char *text;
                int is;
        } cases[] = {
                { ONE, 0 },
                { ONE "DH_NODE_COUNT=1\n", 1 },
                { ONE "DH_NODE_COUNT=2\n", -EDOM },
                { ONE "DH_NODE_COUNT=\n", -EDOM },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(cases[i].text);

                assert_int_equal(cluster_cnf_generated_check(c), cases[i].is);
        }
}

static void test_roles(void **state) {
        static const struct {
                const char *text, *is;
        } cases[] = {
                { "QUERY", "QUERY=true" }, { "QUERY=true", "QUERY=true" }, { "MERGE_2=false", "MERGE_2=false" },
                { "ETCD", "ETCD=true" },   { "ETCD=false", NULL },         { "", NULL },
                { "query", NULL },         { "QUERY=yes", NULL },          { "A=true=false", NULL },
                { "A\nB", NULL },          { "ETC=false", "ETC=false" },   { "ETCDX=false", "ETCDX=false" },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_free_ char *got = NULL;
                _cleanup_free_ Error *why = NULL;
                int r = cluster_cnf_role(cases[i].text, &got, &why);

                assert_int_equal(r, cases[i].is ? 0 : -EINVAL);
                assert_true(streq(got, cases[i].is));
        }
}

static void test_no_text(void **state) {
        _cleanup_free_ char *large = calloc(1, CNF_SIZE_MAX + 1);
        _cleanup_free_ Error *why = NULL;
        ClusterCnf *c = NULL;

        assert_int_equal(cluster_cnf_parse("A=1\0B=2\n", 8, &c, &why), -EINVAL);
        assert_non_null(strstr(text_of(why), "NUL"));
        memset(large, '\n', CNF_SIZE_MAX + 1);
        assert_int_equal(cluster_cnf_parse(large, CNF_SIZE_MAX + 1, &c, NULL), -EINVAL);
        assert_int_equal(cluster_cnf_parse(large, CNF_SIZE_MAX, &c, NULL), -EINVAL);
        assert_null(c);
}

/* Whatever the bytes: no crash, and what is not refused comes out again whole. */
static void test_random(void **state) {
        static const char *const parts[] = { "DH_NODE_", "1",        "2",    "_ROLE_ETCD", "_IP=", "=",    "true",
                                             "false",    "\n",       "\r\n", "\"",         "'",    "#",    " ",
                                             "COUNT=",   "10.0.0.1", "\\",   "$",          "\x01", "\xff", ONE };

        srandom(7);
        for (unsigned round = 0; round < 20000; round++) {
                _cleanup_(cluster_cnf_freep) ClusterCnf *c = NULL;
                _cleanup_free_ char *text = NULL;
                char bytes[2048] = "";

                for (long n = random() % 24; n > 0; n--)
                        strcat(bytes, parts[(size_t) random() % ELEMENTSOF(parts)]);
                c = parse(bytes);
                assert_string_equal(c->text, bytes);
                if (add(c, "10.0.0.7", "QUERY=true", NULL, &text, NULL) >= 0) {
                        _cleanup_(cluster_cnf_freep) ClusterCnf *again = NULL;
                        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

                        again = parse(text);
                        assert_null(cluster_cnf_error(again));
                        assert_int_equal(cluster_cnf_nodes(again, NULL, &nodes), 0);
                        assert_true(cnf_nodes_find(nodes, "10.0.0.7")->etcd);
                }
        }
}

static void test_shell_syntax_in_generated_part(void **state) {
        static const char *const statements[] = {
                "DH_ETCD_NODES=(\"a\" \"b\")\n",
                "DH_NODE_1_ROLES=(ETCD INFRA)\n",
                "DH_NODE_NAMES=(\n  \"$DH_NODE_1_NAME\"\n)\n",
                "DH_KEYS=\"first\nDH_NODE_1_NAME\nlast\"\n",
                "DH_FLAGS=-a\\\n-b\n",
                "DH_HOME=\"$DH_ROOT\"/home\n",
                "export DH_NODE_1_FQDN=a\n",
                "declare -a DH_NODE_LIST=(a b)\n",
        };

        for (size_t i = 0; i < ELEMENTSOF(statements); i++) {
                _cleanup_free_ char *generated = format(NAMED "DH_NODE_COUNT=1\n%sDH_LOCAL_DIR=/x\n", statements[i]),
                                    *written = format(NAMED "%s", statements[i]);
                _cleanup_(cluster_cnf_freep) ClusterCnf *accepted = parse(generated), *refused = parse(written);

                assert_int_equal(accepted->n_findings, 0);
                assert_int_equal(cluster_cnf_generated_check(accepted), 1);
                assert_string_equal(cluster_cnf_local_dir(accepted), "/x");
                expect(generated, "", "", NULL, NAMED);
                assert_non_null(cluster_cnf_error(refused));
        }
}

static void test_malformed_node_below_generated_part(void **state) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = parse(NAMED "DH_NODE_COUNT=1\nDH_NODE_2_ROLE_ETCD = true\n");

        assert_non_null(cluster_cnf_error(c));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_appended),
                cmocka_unit_test(test_generated_is_dropped),
                cmocka_unit_test(test_every_other_byte_is_kept),
                cmocka_unit_test(test_line_ends),
                cmocka_unit_test(test_existing_node),
                cmocka_unit_test(test_refused),
                cmocka_unit_test(test_findings),
                cmocka_unit_test(test_as_people_save_it),
                cmocka_unit_test(test_named),
                cmocka_unit_test(test_nodes),
                cmocka_unit_test(test_removed),
                cmocka_unit_test(test_host_key),
                cmocka_unit_test(test_generated_check),
                cmocka_unit_test(test_shell_syntax_in_generated_part),
                cmocka_unit_test(test_malformed_node_below_generated_part),
                cmocka_unit_test(test_roles),
                cmocka_unit_test(test_no_text),
                cmocka_unit_test(test_random),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
