/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "test-util.h"
#include "txn-records.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "txn/txn-log.h"
#include "basic/advice.h"

static char dir[] = "/tmp/test-txn-log-XXXXXX";

static int make_dir(void **state) {
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        return mkdtemp(dir) ? 0 : -1;
}

static int drop_dir(void **state) {
        return remove_tree(dir);
}

static char *log_file(void) {
        return format("%s/log.jsonl", dir);
}

/* A log of three records, and its text. */
static char *write_log(size_t *ret_size) {
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        const TxnRecord *fields = &(TxnRecord){ .step = "lock" };
        _cleanup_free_ char *path = log_file();
        char *text;

        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_INTENT, fields, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_DONE, fields, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_FAILED, NULL, NULL), 0);
        assert_int_equal(txn_log_records(l)->n_items, 3);
        assert_int_equal(read_file(path, TXN_LOG_SIZE_MAX, false, &text, ret_size), 0);
        return text;
}

static void put_log(const char *text, size_t size) {
        _cleanup_free_ char *path = log_file();

        assert_int_equal(write_file_durable(path, text, size, 0600, (uid_t) -1, (gid_t) -1), 0);
}

static void test_round_trip(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        bool torn = true;
        size_t size;

        free(write_log(&size));
        assert_int_equal(txn_log_read(dir, &records, &torn, NULL), 0);
        assert_false(torn);
        assert_int_equal(records->n_items, 3);
        for (size_t i = 0; i < 3; i++)
                assert_int_equal(records->items[i].seq, i + 1);
        assert_string_equal(records->items[0].step, "lock");
        assert_true(records->items[0].time > 1600000000000000);
}

static void test_absent(void **state) {
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
        assert_int_equal(records->n_items, 0);
        assert_int_equal(txn_log_open(dir, false, &l, NULL), -ENOENT);
}

static void test_one_writer(void **state) {
        _cleanup_(txn_log_freep) TxnLog *l = NULL, *other = NULL;
        _cleanup_free_ Error *why = NULL;

        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        assert_int_equal(txn_log_open(dir, true, &other, &why), -EBUSY);
        assert_non_null(strstr(text_of(why), "locked by another process"));
}

/* Which record, from 0, the byte at `offset` belongs to. */
static size_t record_of(const char *text, size_t offset) {
        size_t n = 0;

        for (size_t i = 0; i < offset; i++)
                n += text[i] == '\n';
        return n;
}

/* Cut at every byte: whole records before the cut are kept, the torn one goes, and the log can be continued. */
static void test_cut_everywhere(void **state) {
        size_t size;
        _cleanup_free_ char *text = write_log(&size);

        for (size_t cut = 0; cut <= size; cut++) {
                _cleanup_(txn_log_freep) TxnLog *l = NULL;
                _cleanup_(txn_records_freep) TxnRecords *records = NULL;
                size_t whole = record_of(text, cut);

                put_log(text, cut);
                assert_int_equal(txn_log_open(dir, false, &l, NULL), 0);
                assert_int_equal(txn_log_records(l)->n_items, whole);
                assert_int_equal(txn_log_append(l, TXN_RECORD_PROBE, NULL, NULL), 0);
                assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
                assert_int_equal(records->n_items, whole + 1);
                assert_int_equal(records->items[whole].type, TXN_RECORD_PROBE);
        }
}

/* One bit flipped anywhere: the log is refused, loudly. Only a zero in the last record is taken for a torn end. */
static void test_flip_everywhere(void **state) {
        size_t size;
        _cleanup_free_ char *text = write_log(&size);

        for (size_t i = 0; i < size; i++)
                for (unsigned bit = 0; bit < 8; bit++) {
                        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
                        _cleanup_free_ Error *why = NULL;
                        bool torn = false, zero;
                        int r;

                        text[i] ^= (char) (1 << bit);
                        put_log(text, size);
                        r = txn_log_read(dir, &records, &torn, &why);
                        zero = text[i] == '\0';
                        text[i] ^= (char) (1 << bit);

                        if (zero && record_of(text, i) == 2) {
                                assert_int_equal(r, 0);
                                assert_true(torn);
                                assert_int_equal(records->n_items, 2);
                        } else {
                                assert_int_equal(r, -EBADMSG);
                                assert_non_null(strstr(text_of(why), dir));
                        }
                }
}

/* A line that is missing, doubled or exchanged is damage, however whole each line is. */
static void test_order(void **state) {
        size_t size;
        _cleanup_free_ char *text = write_log(&size), *line2 = NULL, *line3 = NULL, *wrong = NULL;
        char *second = strchr(text, '\n') + 1, *third = strchr(second, '\n') + 1;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        line2 = strndup(second, (size_t) (third - second));
        line3 = strdup(third);
        *second = '\0';
        wrong = format("%s%s%s", text, line3, line2);
        put_log(wrong, strlen(wrong));
        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), -EBADMSG);

        free(wrong);
        wrong = format("%s%s%s%s", text, line2, line2, line3);
        put_log(wrong, strlen(wrong));
        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), -EBADMSG);
}

/* Files may grow to `size` bytes; a write that would pass it is cut short, and the next fails. */
static void limit_files(rlim_t size) {
        struct rlimit limit;

        assert_int_equal(getrlimit(RLIMIT_FSIZE, &limit), 0);
        limit.rlim_cur = size;
        assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
}

/* A record that could be written in part only is cut off again, and the log goes on when there is room. */
static void test_heals(void **state) {
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_free_ char *path = log_file();
        _cleanup_free_ Error *why = NULL;
        bool torn = true;
        struct stat st;

        signal(SIGXFSZ, SIG_IGN);
        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_INTENT, NULL, NULL), 0);
        assert_int_equal(stat(path, &st), 0);

        limit_files((rlim_t) st.st_size + 10);
        assert_int_equal(txn_log_append(l, TXN_RECORD_DONE, NULL, &why), -EFBIG);
        assert_non_null(strstr(text_of(why), path));
        assert_int_equal(txn_log_append(l, TXN_RECORD_DONE, NULL, NULL), -EFBIG);
        limit_files(RLIM_INFINITY);

        assert_int_equal(txn_log_append(l, TXN_RECORD_FAILED, NULL, NULL), 0);
        assert_int_equal(txn_log_read(dir, &records, &torn, NULL), 0);
        assert_false(torn);
        assert_int_equal(records->n_items, 2);
        assert_int_equal(records->items[1].type, TXN_RECORD_FAILED);
        assert_same_records(records, txn_log_records(l));
}

static size_t count(const TxnLog *l) {
        return txn_log_records(l)->n_items;
}

static void append_failure(TxnLog *l, const char *step, const char *why) {
        const TxnRecord *fields = &(TxnRecord){ .step = step, .why = why ? PLAIN(why) : NULL };

        assert_int_equal(txn_log_append_failure(l, TXN_RECORD_UNDO_FAILED, fields, NULL), 0);
}

static void append_end(TxnLog *l, const char *end, const char *why) {
        const TxnRecord *fields = &(TxnRecord){ .state = end, .why = why ? PLAIN(why) : NULL };

        assert_int_equal(txn_log_append_end(l, false, fields, NULL), 0);
}

/* Long texts are cut, and are the same ones when they come again. A log that is full takes no more of what failed, but
 * every end that tells something. */
static void test_does_not_fill_up(void **state) {
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        static char why[100000];
        size_t n;

        memset(why, 'w', sizeof(why) - 1);
        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        append_failure(l, "unpack", why);
        assert_int_equal(strlen(txn_log_records(l)->items[0].why->text), TXN_TEXT_MAX);
        assert_true(txn_is_recorded(txn_log_records(l), TXN_RECORD_UNDO_FAILED, "unpack", PLAIN(why)));
        append_end(l, "stuck", why);
        assert_true(txn_was_stuck(txn_log_records(l), PLAIN(why), NULL));
        why[0] = 'x';
        assert_false(txn_is_recorded(txn_log_records(l), TXN_RECORD_UNDO_FAILED, "unpack", PLAIN(why)));
        assert_false(txn_log_is_full(l));
        while (!txn_log_is_full(l))
                append_failure(l, "unpack", why);

        n = count(l);
        append_failure(l, "unpack", "other words");
        assert_int_equal(count(l), n);
        append_failure(l, "finish", "of another step");
        append_end(l, "stuck", "once");
        assert_int_equal(count(l), n + 2);
        append_end(l, "stuck", "in other words");
        assert_int_equal(count(l), n + 2);
        append_end(l, "rolled-back", "at last");
        assert_int_equal(count(l), n + 3);
}

/* Another process gets the data of the errors back, also where a sentence was cut. */
static void test_errors_keep_their_data(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        _cleanup_free_ Error *why = error_new("%*s", (int) TXN_TEXT_MAX, "", advise("see", "dhetcd list"));
        _cleanup_free_ Error *noted = error_new("", advise("see", "dhetcd doctor")), *read = NULL, *other = NULL;
        _cleanup_json_ json_t *value = json_string(noted->text);

        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        assert_int_equal(
                txn_log_append(l, TXN_RECORD_NOTE, &(TxnRecord){ .key = "a", .value = value, .of_note = noted }, NULL),
                0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_END,
                                        &(TxnRecord){ .state = "stuck", .why = why, .advice = PLAIN("wait") }, NULL),
                         0);

        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
        assert_true(error_advises(txn_reason_of(records), "dhetcd list"));
        assert_true(error_is_plain(txn_advice_of(records)));

        read = txn_noted_error(records, json_string_value(txn_noted(records, "a")));
        assert_true(error_advises(read, "dhetcd doctor"));
        other = txn_noted_error(records, "a file is named see: dhetcd doctor");
        assert_true(error_is_plain(other));
}

static void test_state(void **state) {
        static const struct {
                const char *records;
                TxnState state;
                const char *reason;
        } table[] = {
                { "[]", TXN_EMPTY, NULL },
                { "[{'type':'intent','step':'a'}]", TXN_RUNNING, NULL },
                { "[{'type':'intent'},{'type':'done'}]", TXN_RUNNING, NULL },
                { "[{'type':'intent'},{'type':'failed','why':'x'}]", TXN_RUNNING, "x" },
                { "[{'type':'intent'},{'type':'failed','why':'x'},{'type':'undo'}]", TXN_UNDOING, "x" },
                { "[{'type':'undo'},{'type':'back'}]", TXN_UNDOING, NULL },
                { "[{'type':'from the future','why':'x'}]", TXN_RUNNING, NULL },
                { "[{'type':'end','state':'succeeded'},{'type':'from the future'}]", TXN_SUCCEEDED, NULL },
                { "[{'type':'intent'},{'type':'commit'}]", TXN_FORWARD, NULL },
                { "[{'type':'commit'},{'type':'intent'}]", TXN_FORWARD, NULL },
                { "[{'type':'end','state':'succeeded'}]", TXN_SUCCEEDED, NULL },
                { "[{'type':'end','state':'rolled-back','why':'y'}]", TXN_ROLLED_BACK, "y" },
                { "[{'type':'end','state':'refused','why':'z'}]", TXN_REFUSED, "z" },
                { "[{'type':'end','state':'failed','why':'z'}]", TXN_FAILED, "z" },
                { "[{'type':'commit'},{'type':'end','state':'failed'},{'type':'probe'},{'type':'revert-refused'}]",
                  TXN_FAILED, NULL },
                { "[{'type':'end','state':'from the future'}]", TXN_STUCK, NULL },
                { "[{'type':'end','state':'stuck'},{'type':'undo'}]", TXN_UNDOING, NULL },
                { "[{'type':'commit'},{'type':'end','state':'stuck'},{'type':'intent'}]", TXN_FORWARD, NULL },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(txn_records_freep) TxnRecords *records = records_of(table[i].records);

                assert_string_equal(txn_state_to_string(txn_state_of(records)), txn_state_to_string(table[i].state));
                assert_true(streq(text_of(txn_reason_of(records)), table[i].reason));
                assert_int_equal(txn_was_committed(records), strstr(table[i].records, "commit") != NULL);
        }
}

/* Other releases read these names from the file. */
static void test_stored_types(void **state) {
        static const char *const names[] = {
                [TXN_RECORD_INTENT] = "intent",
                [TXN_RECORD_SNAPSHOT] = "snapshot",
                [TXN_RECORD_DONE] = "done",
                [TXN_RECORD_COMMIT] = "commit",
                [TXN_RECORD_SKIPPED] = "skipped",
                [TXN_RECORD_FAILED] = "failed",
                [TXN_RECORD_UNDO] = "undo",
                [TXN_RECORD_BACK] = "back",
                [TXN_RECORD_UNDO_FAILED] = "undo-failed",
                [TXN_RECORD_END] = "end",
                [TXN_RECORD_NOTE] = "note",
                [TXN_RECORD_ADOPTED] = "adopted",
                [TXN_RECORD_PROBE] = "probe",
                [TXN_RECORD_REVERT] = "revert",
                [TXN_RECORD_REVERT_REFUSED] = "revert-refused",
        };
        _cleanup_(txn_records_freep) TxnRecords *records = NULL, *unknown = records_of("[{'type':'other'}]");
        _cleanup_(txn_log_freep) TxnLog *l = NULL;

        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        for (size_t i = 1; i < ELEMENTSOF(names); i++)
                assert_int_equal(txn_log_append(l, (TxnRecordType) i, NULL, NULL), 0);

        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
        assert_int_equal(records->n_items, ELEMENTSOF(names) - 1);
        FOREACH_ITEM (record, records, items) {
                assert_int_equal(record->type, record->seq);
                assert_string_equal(record->texts.type, names[record->seq]);
        }

        assert_int_equal(unknown->n_items, 1);
        assert_int_equal(unknown->items[0].type, TXN_RECORD_UNKNOWN);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_round_trip, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_absent, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_one_writer, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_cut_everywhere, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_flip_everywhere, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_order, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_heals, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_does_not_fill_up, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_errors_keep_their_data, make_dir, drop_dir),
                cmocka_unit_test_setup_teardown(test_stored_types, make_dir, drop_dir),
                cmocka_unit_test(test_state),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
