/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether a job is still to be recovered. */

#include "engine/recover/whether-to-recover.h"
#include "test-util.h"

/* Makes a log from the types of its records; "=STATE" is an end. */
static TxnRecords *make_log(const char *types) {
        _cleanup_free_ char *copy = strdup(types);
        TxnRecords *records = calloc(1, sizeof(TxnRecords));
        char *rest = NULL;

        for (char *type = strtok_r(copy, " ", &rest); type; type = strtok_r(NULL, " ", &rest)) {
                TxnRecord record = { .seq = (int64_t) records->n_items + 1, .texts.type = type };
                _cleanup_json_ json_t *json = NULL;

                if (*type == '=') {
                        record.texts.type = "end";
                        record.state = type + 1;
                }
                json = record_write(txn_record_type(), &record);
                assert_return_code(txn_records_add(records, json), 0);
        }
        return records;
}

static void test_course(void **state) {
        static const struct {
                const char *log;
                Course course, on_retry;
        } table[] = {
                { "", COURSE_TRANSACTION, COURSE_TRANSACTION },
                { "intent", COURSE_TRANSACTION, COURSE_TRANSACTION },
                { "intent commit", COURSE_TRANSACTION, COURSE_TRANSACTION },
                { "intent undo =stuck", COURSE_NOTHING, COURSE_TRANSACTION },
                { "intent undo back =rolled-back", COURSE_NOTHING, COURSE_NOTHING },
                { "commit =stuck", COURSE_NOTHING, COURSE_TRANSACTION },
                { "commit =succeeded", COURSE_NOTHING, COURSE_NOTHING },
                { "commit =failed", COURSE_NOTHING, COURSE_NOTHING },
                { "commit =succeeded probe", COURSE_REVERT_CHECK, COURSE_REVERT_CHECK },
                { "commit =succeeded probe =stuck", COURSE_NOTHING, COURSE_REVERT_CHECK },
                { "commit =succeeded probe revert-refused", COURSE_NOTHING, COURSE_NOTHING },
                { "commit =succeeded probe revert undo back", COURSE_TRANSACTION, COURSE_TRANSACTION },
                { "commit =succeeded probe revert undo back =failed", COURSE_NOTHING, COURSE_NOTHING },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(txn_records_freep) TxnRecords *log = make_log(table[i].log);

                if (choose_course(log, /* retry= */ false) != table[i].course ||
                    choose_course(log, /* retry= */ true) != table[i].on_retry)
                        fail_msg("wrong decision for: %s", table[i].log);
        }
}

static void test_takeover_verdict(void **state) {
        const TakeLockAnswer open = { .locked = true }, decided = { .locked = true, .decided = true };
        const TakeLockAnswer released = { .outcome = "succeeded" }, undone = { .outcome = "rolled-back" };
        const TakeLockAnswer checking = { .locked = true, .outcome = "succeeded" };
        const TakeLockAnswer reverting = { .locked = true, .outcome = "succeeded", .revert = true };
        const struct {
                TakeLockAnswer hosts[2];
                bool without_etcd;
                size_t unread; /* of five members */
                Verdict verdict;
        } table[] = {
                { { open, open }, false, 3, VERDICT_RECOVER },
                { { open, undone }, false, 1, VERDICT_RECOVER },
                { { open, released }, false, 1, VERDICT_SUCCEEDED },
                { { checking, checking }, false, 1, VERDICT_SUCCEEDED },
                { { checking, reverting }, false, 1, VERDICT_REVERT },
                { { undone, reverting }, false, 1, VERDICT_REVERT },
                { { released, reverting }, false, 1, VERDICT_SUCCEEDED },
                { { open, open }, true, 2, VERDICT_RECOVER },
                { { open, open }, true, 3, VERDICT_UNKNOWN },
                { { open, decided }, true, 3, VERDICT_RECOVER },
                { { open, undone }, true, 3, VERDICT_RECOVER },
                { { open, released }, true, 3, VERDICT_SUCCEEDED },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                for (size_t first = 0; first < 2; first++) {
                        Evidence evidence = {};

                        evidence_add(&evidence, table[i].hosts + first);
                        evidence_add(&evidence, table[i].hosts + 1 - first);
                        if (choose_verdict(&evidence, table[i].without_etcd, table[i].unread, 5) != table[i].verdict)
                                fail_msg("wrong verdict in row %zu", i);
                }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_course),
                cmocka_unit_test(test_takeover_verdict),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
