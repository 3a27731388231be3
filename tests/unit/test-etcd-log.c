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
                NULL,
        };
        _cleanup_free_ char *words = etcd_log_rejection((char *const *) lines);

        assert_string_equal(words, "rejected connection: bad certificate");
}

int main(void) {
        const struct CMUnitTest tests[] = { cmocka_unit_test(test_failure), cmocka_unit_test(test_rejection) };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
