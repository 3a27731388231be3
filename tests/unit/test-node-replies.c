/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/string-util.h"
#include "deephaven/installer-output.h"
#include "site/node-replies.h"

#define ROW(address, url, rest) "{\"address\":\"" address "\",\"peer_url\":\"" url "\"," rest "}"
#define MEMBER(address, rest) ROW(address, "https://" address ":2380", rest)
#define UP "\"role\":\"leader\",\"health\":\"healthy\",\"answers\":true"
#define DOWN "\"role\":\"voter\",\"health\":\"no answer\",\"answers\":false"
#define FIRST MEMBER("10.0.0.1", UP)
#define CLUSTER(members, rest) "{\"members\":[" members "]," rest "}"
#define QUORUM "\"lost\":false,\"list\":\"quorum\""
#define REPLY(text) REPLY_MARK text "\n"

static void test_accepted(void **state) {
        static const struct {
                const char *output;
                size_t n_members;
                bool lost;
        } cases[] = {
                { REPLY(CLUSTER(FIRST, QUORUM)), 1 },
                { REPLY_MARK CLUSTER(FIRST, QUORUM), 1 },
                { "Authorized use only\r\n{\"list\":\"none\"}\r\n\r\n" REPLY_MARK CLUSTER(FIRST, QUORUM) "\r\r\nbye",
                  1 },
                { "sudo: unable to resolve host a\n" REPLY(CLUSTER(FIRST, QUORUM)), 1 },
                { REPLY("{\"mem") "a broadcast\n" REPLY("bers\":[" FIRST "]," QUORUM "}"), 1 },
                { REPLY(CLUSTER(FIRST, QUORUM ",\"of_a_later_release\":[1]")), 1 },
                { REPLY(CLUSTER(FIRST "," ROW("fd00::2", "https://[fd00::2]:2380", UP), QUORUM)), 2 },
                { REPLY(CLUSTER(FIRST "," MEMBER("10.0.0.2", UP) "," MEMBER("10.0.0.3", DOWN), QUORUM)), 3 },
                { REPLY(CLUSTER(FIRST "," MEMBER("10.0.0.2", DOWN), "\"lost\":true,\"list\":\"none\"")), 2, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_status_done) ClusterStatus cluster = {};

                if (cluster_reply_parse(cases[i].output, &cluster, NULL) < 0)
                        fail_msg("case %zu was rejected", i);
                assert_int_equal(cluster.n_members, cases[i].n_members);
                assert_int_equal(cluster.lost, cases[i].lost);
                assert_string_equal(cluster.members[0].address, "10.0.0.1");
        }
}

static void test_rejected(void **state) {
        static const struct {
                const char *output;
                int error;
        } cases[] = {
                { "", -EBADMSG },
                { CLUSTER(FIRST, QUORUM) "\n", -EBADMSG },
                { REPLY("{\"members\":[" FIRST), -EBADMSG },
                { REPLY("[]"), -EBADMSG },
                { REPLY(CLUSTER(FIRST, QUORUM)) REPLY(CLUSTER(FIRST, QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(FIRST, "\"list\":\"none\"," QUORUM)), -EBADMSG },
                { REPLY("{\"members\":7," QUORUM "}"), -EBADMSG },
                { "sudo: unable to resolve host a\n" REPLY(""), -EBADMSG },
                { "sudo: a password is required\r\n" REPLY(""), -EPERM },
                { "sudo: dhetcd: command not found\n" REPLY(""), -EPERM },
                { "Sorry, user a is not allowed to execute '/usr/bin/dhetcd' as root on b.\n", -EPERM },
                { REPLY("{\"result\":\"failed\",\"cause\":\"this host has no etcd root client\"}"), -ENODATA },
                { REPLY(CLUSTER(FIRST, "\"lost\":false,\"list\":\"one member\"")), -ENODATA },
                { REPLY(CLUSTER(FIRST, "\"lost\":false,\"list\":\"none\",\"login_refused\":true")), -ENODATA },
                { REPLY(CLUSTER(FIRST, "\"lost\":true,\"list\":\"quorum\"")), -ENODATA },
                { REPLY(CLUSTER("", QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(FIRST "," FIRST, QUORUM)), -EBADMSG },
                { REPLY(CLUSTER("{" UP "}", QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(MEMBER("dh1", UP), QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(MEMBER("127.0.0.1", UP), QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(MEMBER("10.0.0.01", UP), QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(FIRST "," MEMBER("10.0.0.2; true", UP), QUORUM)), -EBADMSG },
                { REPLY(CLUSTER(ROW("10.0.0.1", "https://10.0.0.2:2380", UP), QUORUM)), -EBADMSG },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(cluster_status_done) ClusterStatus cluster = {};
                _cleanup_free_ Error *why = NULL;
                int r = cluster_reply_parse(cases[i].output, &cluster, &why);

                if (r != cases[i].error)
                        fail_msg("case %zu returned %d", i, r);
                assert_non_null(why);
                assert_null(cluster.members);
        }
}

/* Runs the query with a sudo that prints a banner and a long reply, and exits as for a degraded cluster. */
static void test_query(void **state) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_free_ char *script = NULL;
        char output[8192] = {};
        FILE *shell;

        script = format("exec 2>&1; sudo() { printf banner >&2; echo '" CLUSTER(
                                FIRST, QUORUM ",\"alarms\":\"%5000s\"") "'; "
                                                                        "return 1; }; %s",
                        "", CLUSTER_QUERY);
        shell = popen(script, "r"); /* NOLINT(cert-env33-c) */
        assert_non_null(shell);
        assert_true(fread(output, 1, sizeof(output) - 1, shell) > 0);
        assert_int_equal(pclose(shell), 0);

        for (const char *line = output; *line; line += strcspn(line, "\n") + 1)
                assert_true(strcspn(line, "\n") < INSTALLER_LINE_SIZE_MAX);
        assert_int_equal(cluster_reply_parse(output, &cluster, NULL), 0);
        assert_int_equal(strlen(cluster.alarms), 5000);
}

static void test_addresses(void **state) {
        _cleanup_strv_ char **addresses = NULL, **none = NULL;

        assert_int_equal(address_reply_parse("10.9.9.9\r\n" REPLY("10.0.0.1 dh1 fd00::1 \r"), &addresses), 0);
        assert_int_equal(strv_length(addresses), 2);
        assert_string_equal(addresses[0], "10.0.0.1");
        assert_string_equal(addresses[1], "fd00::1");
        assert_int_equal(address_reply_parse("sh: hostname: not found\n" REPLY(""), &none), -EBADMSG);
}

static void test_commands(void **state) {
        assert_int_equal(commands_reply_find(REPLY("end"), 0, 100), 0);
        assert_int_equal(commands_reply_find("11:50\r\n" REPLY("12:9 13:101 14:-1 end\r"), 10, 100), 0);
        assert_int_equal(commands_reply_find(REPLY("12:9 13:10 end"), 10, 100), 13);
        assert_int_equal(commands_reply_find(REPLY("12:101:orphan 13:2:orphan end"), 10, 100), 13);
        assert_int_equal(commands_reply_find(REPLY("13:2:orphan end"), 86400, 87000), 0);
        assert_int_equal(commands_reply_find(REPLY("12:9 "), 10, 100), -EBADMSG);
        assert_int_equal(commands_reply_find("sudo: a password is required\n" REPLY(""), 0, 100), -EBADMSG);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_accepted),  cmocka_unit_test(test_rejected), cmocka_unit_test(test_query),
                cmocka_unit_test(test_addresses), cmocka_unit_test(test_commands),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
