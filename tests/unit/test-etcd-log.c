/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd/etcd-log.h"
#include "basic/string-util.h"
#include "test-util.h"

#define EXITED "dh-etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"
#define INVALID                                                                                                        \
        "{\"level\":\"panic\",\"msg\":\"failed to open database\",\"error\":\"invalid "                                \
        "database\",\"stacktrace\":\"go.et"

static void test_failure(void **state) {
        static const struct {
                const char *words;
                bool damage;
                const char *lines[5];
        } table[] = {
                { NULL, false, {} },
                { "failed to open database: invalid database",
                  true,
                  { INVALID, "panic: failed to open database", "goroutine 1:", EXITED } },
                { NULL, false, { INVALID, EXITED, "{\"level\":\"info\",\"msg\":\"ready to serve client requests\"}" } },
                { NULL,
                  false,
                  { INVALID, EXITED, "{\"level\":\"info\",\"msg\":\"a1 is starting a new election at term 2\"}" } },
                { "open \"k\": permission denied",
                  false,
                  { INVALID, EXITED,
                    "{\"level\":\"fatal\",\"msg\":\"discovery failed\",\"error\":\"open \\\"k\\\": permission "
                    "denied\"}" } },
                { "etcdmain: walpb: crc mismatch",
                  true,
                  { "2026-01-01 00:00:00.000000 C | etcdmain: walpb: crc mismatch" } },
                { "panic: cannot use none as id", true, { "panic: cannot use none as id" } },
                { "member a3 has already been bootstrapped",
                  true,
                  { "{\"level\":\"fatal\",\"msg\":\"member a3 has already been bootstrapped\"}" } },
                { "it was killed for lack of memory",
                  false,
                  { INVALID, EXITED, "dh-etcd.service: Failed with result 'oom-kill'." } },
                { "cut\\", false, { "{\"level\":\"fatal\",\"msg\":\"cut\\" } },
                { NULL,
                  false,
                  { "{\"level\":\"warn\",\"msg\":\"slow request\",\"key\":\"panic: invalid database\"}" } },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *words = etcd_log_failure((char *const *) table[i].lines);

                assert_string_equal(words ?: "-", table[i].words ?: "-");
                assert_int_equal(etcd_failure_is_damage(words), table[i].damage);
        }
}

static void test_rejection(void **state) {
        const char *const lines[] = {
                "{\"msg\":\"rejected connection\",\"error\":\"bad certificate\"}",
                "{\"msg\":\"rejected connection\",\"error\":\"EOF\"}",
                "{\"msg\":\"rejected connection\",\"error\":\"unexpected EOF\"}",
                "{\"msg\":\"rejected connection\",\"error\":\"read: connection reset by peer\"}",
                NULL,
        };
        _cleanup_free_ char *words = etcd_log_rejection((char *const *) lines);

        assert_string_equal(words, "rejected connection: bad certificate");
}

static void test_source_of_rejection(void **state) {
        char source[ADDRESS_MAX];
        _cleanup_free_ char *words = etcd_log_rejection_in(
                "{\"msg\":\"rejected connection\",\"remote-addr\":\"[fd00::7]:4711\",\"error\":\"no\"}", source);

        assert_string_equal(words, "rejected connection: no");
        assert_string_equal(source, "fd00::7");
        assert_null(etcd_log_rejection_in("{\"msg\":\"rejected connection\",\"remote-addr\":\"; reboot:1\"}", source));
}

static void test_tool_failure(void **state) {
        static const struct {
                const char *words;
                bool damage;
                const char *lines[4];
        } table[] = {
                { "Error: unknown flag: --x", false, { "starting", "Error: unknown flag: --x", "Usage:" } },
                { "libc.so.6: not found", false, { "libc.so.6: not found" } },
                { "Error: invalid database", true, { "Error: invalid database" } },
                { "panic: freepages: failed", true, { "panic: freepages: failed", "goroutine 1:" } },
        };

        assert_null(etcd_log_tool_failure(NULL));
        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *words = etcd_log_tool_failure((char *const *) table[i].lines);

                assert_string_equal(words, table[i].words);
                assert_int_equal(etcd_failure_is_damage(words), table[i].damage);
        }
}

static void test_error_in(void **state) {
        static const struct {
                const char *line, *error;
        } table[] = {
                { INVALID, "failed to open database: invalid database" },
                { "{\"level\":\"fatal\",\"msg\":\"discovery failed\",\"error\":\"bind: address already in use\"}",
                  "bind: address already in use" },
                { "{\"level\":\"warn\",\"msg\":\"no response\",\"error\":\"Get \\\"https://a\\\": broken pi",
                  "no response: Get \"https://a\": broken pi" },
                { "{\"level\":\"warn\",\"msg\":\"no response\",\"error\":\"EOF\"}", "no response: EOF" },
                /* The members refuse the certificate of the new node. */
                { "{\"level\":\"warn\",\"msg\":\"rejected connection\",\"error\":\"remote error: bad certificate\"}",
                  "rejected connection: remote error: bad certificate" },
                { "2026-01-01 00:00:00.000000 C | etcdmain: no such file", "C | etcdmain: no such file" },
                { "panic: a\033b", "panic: a b" },
                { "dh-etcd.service: Failed at step USER spawning etcd", "Failed at step USER spawning etcd" },
                { "{\"level\":\"warn\",\"msg\":\"rejected connection\",\"error\":\"EOF\"}" },
                { "{\"level\":\"error\",\"msg\":\"stopped\",\"error\":\"accept: use of closed network connection\"}" },
                { "{\"level\":\"info\",\"msg\":\"retrying\",\"error\":\"timeout\"}" },
                { "{\"level\":\"warn\",\"msg\":\"slow request\"}" },
                { "2026-01-01 00:00:00.000000 I | etcdmain: etcd Version: 3.4.23" },
                { EXITED },
                { "" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ char *error = etcd_log_error_in(table[i].line);

                assert_string_equal(error ?: "-", table[i].error ?: "-");
        }
}

static void test_applied_snapshot(void **state) {
        static const struct {
                bool applied;
                const char *lines[4];
        } table[] = {
                { false, {} },
                { false, { "{\"msg\":\"applying snapshot\"}" } },
                { true,
                  { "{\"msg\":\"applying snapshot\"}", "{\"msg\":\"applied snapshot\"}", "{\"msg\":\"other\"}" } },
                { false, { "{\"msg\":\"applied snapshot\"}", "{\"msg\":\"applying snapshot\"}" } },
                { true,
                  { "I | applying snapshot at index 0...", "I | finished applying incoming snapshot at index 9" } },
                { false,
                  { "I | finished applying incoming snapshot at index 9", "I | applying snapshot at index 9..." } },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                assert_int_equal(etcd_log_has_applied_snapshot((char *const *) table[i].lines), table[i].applied);
}

#define REQUEST_FAILED(error)                                                                                          \
        ("{\"level\":\"warn\",\"msg\":\"failed to get cluster response\",\"error\":\"" error "\"}")
#define START_FAILED(error) ("{\"level\":\"fatal\",\"msg\":\"discovery failed\",\"error\":\"" error "\"}")
#define NO_MEMBER_LIST START_FAILED("cannot fetch cluster info from peer urls: could not retrieve cluster information")

static void test_missed_peers(void **state) {
        static const struct {
                bool missed;
                const char *lines[5];
        } table[] = {
                { false, {} },
                { true, { REQUEST_FAILED("dial tcp 10.0.0.1:2380: connect: connection refused"), NO_MEMBER_LIST } },
                { true, { REQUEST_FAILED("net/http: TLS handshake timeout"), NO_MEMBER_LIST, "Starting etcd" } },
                { true,
                  { "2027-01-03 04:00:00.000000 W | etcdserver: could not get cluster response from x: i/o timeout",
                    "2027-01-03 04:00:00.000000 C | etcdmain: cannot fetch cluster info from peer urls: x" } },
                { true,
                  { REQUEST_FAILED("i/o timeout"),
                    "{\"level\":\"warn\",\"msg\":\"failed to start etcd\","
                    "\"error\":\"cannot fetch cluster info from peer urls\"}",
                    NO_MEMBER_LIST } },
                { true,
                  { "could not get cluster response from x: connect: no route to host",
                    "cannot fetch cluster info from peer urls: x" } },
                { false, { REQUEST_FAILED("remote error: tls: bad certificate"), NO_MEMBER_LIST } },
                { false, { REQUEST_FAILED("read: connection reset by peer"), NO_MEMBER_LIST } },
                { false, { REQUEST_FAILED("i/o timeout") } },
                { false, { REQUEST_FAILED("i/o timeout"), START_FAILED("member count is unequal") } },
                { false, { REQUEST_FAILED("i/o timeout"), NO_MEMBER_LIST, REQUEST_FAILED("EOF"), NO_MEMBER_LIST } },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                assert_int_equal(etcd_log_has_missed_peers((char *const *) table[i].lines), table[i].missed);
}

static void test_local_cluster_id(void **state) {
        assert_int_equal(etcd_log_local_cluster_id("{\"remote-peer-cluster-id\":\"b2\",\"local-member-cluster-id\":"
                                                   "\"cdf818194e3a8c32\"}"),
                         UINT64_C(0xcdf818194e3a8c32));
        assert_int_equal(etcd_log_local_cluster_id("{\"remote-peer-cluster-id\":\"b2\"}"), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_failure),
                cmocka_unit_test(test_rejection),
                cmocka_unit_test(test_source_of_rejection),
                cmocka_unit_test(test_tool_failure),
                cmocka_unit_test(test_error_in),
                cmocka_unit_test(test_applied_snapshot),
                cmocka_unit_test(test_missed_peers),
                cmocka_unit_test(test_local_cluster_id),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
