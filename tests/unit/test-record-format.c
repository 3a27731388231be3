/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Every kind of stored record has a format version; one without it is read, a newer or invalid one is refused. */

#include "basic/fs.h"
#include "basic/json-file.h"
#include "disk/add-timer.h"
#include "test-util.h"
#include "txn-records.h"
#include "txn/snapshot.h"
#include "txn/txn-log.h"

static char dir[] = "/tmp/test-record-format-XXXXXX";

static int setup(void **state) {
        return mkdtemp(dir) ? 0 : -errno;
}

static int teardown(void **state) {
        return remove_tree(dir);
}

static void put(const char *path, const char *text) {
        assert_int_equal(write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1), 0);
}

/* Finds `marker`, which ends with the version, in the file, and makes the version 9. */
static void make_newer(const char *path, const char *marker) {
        _cleanup_free_ char *text = NULL;
        char *at;

        assert_int_equal(read_file(path, 1U << 20, false, &text, NULL), 0);
        at = strstr(text, marker);
        assert_non_null(at);
        at[strlen(marker) - 1] = '9';
        put(path, text);
}

static void test_json_file(void **state) {
        _cleanup_json_ json_t *written = json_pack("{ss}", "job", "x"), *read = NULL, *unmarked = NULL, *none = NULL;
        _cleanup_free_ char *path = format("%s/record.json", dir);
        _cleanup_free_ Error *why = NULL;
        static const char *const invalid[] = { "0", "-1", "\"1\"", "1.5", "null", "[1]" };

        assert_int_equal(json_file_write(path, written, NULL), 0);
        assert_int_equal(json_object_size(written), 1);
        assert_int_equal(json_file_read(path, &read, NULL), 0);
        assert_true(json_equal(read, written));

        make_newer(path, "\"format\": 1");
        assert_int_equal(json_file_read(path, &none, &why), -EPROTONOSUPPORT);
        assert_null(none);
        assert_non_null(strstr(text_of(why), "record.json has format 9"));

        put(path, "{\"job\": \"x\"}");
        assert_int_equal(json_file_read(path, &unmarked, NULL), 0);
        assert_true(json_equal(unmarked, written));

        for (size_t i = 0; i < ELEMENTSOF(invalid); i++) {
                _cleanup_free_ char *text = format("{\"format\": %s}", invalid[i]);

                put(path, text);
                assert_int_equal(json_file_read(path, &none, NULL), -EBADMSG);
        }
}

static void test_log(void **state) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL, *none = NULL;
        _cleanup_free_ char *path = format("%s/log.jsonl", dir), *text = NULL;
        _cleanup_(txn_log_freep) TxnLog *l = NULL;

        assert_int_equal(txn_log_open(dir, true, &l, NULL), 0);
        assert_int_equal(txn_log_append(l, TXN_RECORD_NOTE, NULL, NULL), 0);
        assert_int_equal(read_file(path, 4096, false, &text, NULL), 0);
        assert_non_null(strstr(text, ",\"format\":1,"));
        assert_int_equal(txn_log_read(dir, &records, NULL, NULL), 0);
        assert_same_records(records, txn_log_records(l));

        assert_int_equal(txn_log_append(l, TXN_RECORD_NOTE, &(TxnRecord){ .format = 9 }, NULL), 0);
        l = txn_log_free(l);
        assert_int_equal(txn_log_read(dir, &none, NULL, NULL), -EPROTONOSUPPORT);
        assert_int_equal(txn_log_open(dir, false, &l, NULL), -EPROTONOSUPPORT);
}

static void test_schedule(void **state) {
        _cleanup_json_ json_t *schedule =
                json_pack("{s[s] s{} ss ss si}", "nodes", "10.0.0.2", "options", "on", "Sat", "until", "", "uid", 7);
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(schedule_done) Schedule record = {};
        _cleanup_free_ char *path = add_timer_path(dir, "10.0.0.2");

        assert_int_equal(schedule_read(schedule, &record, NULL), 0);
        assert_int_equal(add_timer_write(dir, "10.0.0.2", &record, NULL), 0);
        make_newer(path, "\"format\":1");
        add_timers_read(dir, &all);
        assert_non_null(strstr(all.items->unreadable, "has format 9"));
        assert_false(add_timer_takes(all.items->schedule.on));
}

static void test_snapshot(void **state) {
        _cleanup_free_ char *root = format("%s/etc", dir), *path = format("%s/snapshots/first", dir),
                            *info = format("%s/info", path);
        _cleanup_free_ Error *why = NULL;
        char digest[DIGEST_HEX_SIZE];

        assert_int_equal(mkdir_durable(root, 0700), 1);
        assert_true(snapshot_take(path, (char *[]){ root, NULL }, NULL, digest, NULL) >= 0);
        make_newer(info, "\"format\": 1");
        assert_int_equal(snapshot_describe(path, digest, NULL, &why), -EPROTONOSUPPORT);
        assert_non_null(strstr(text_of(why), "info has format 9"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_json_file),
                cmocka_unit_test(test_log),
                cmocka_unit_test(test_schedule),
                cmocka_unit_test(test_snapshot),
        };

        return cmocka_run_group_tests(tests, setup, teardown);
}
