/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot in a file of somebody else: verified when the rescue begins, and taken in later. */

#include "basic/files/fs.h"
#include "jobs/rescue/rescue.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "test-util.h"

static char dir[] = "/tmp/test-rescue-snapshot-XXXXXX", *file;
static Work *w;

/* As etcd writes it: the database, then its SHA-256. */
static void save(const char *database, size_t size) {
        _cleanup_free_ char *data = malloc(size + DIGEST_SIZE);
        char hex[DIGEST_HEX_SIZE];

        memcpy(data, database, size);
        assert_int_equal(digest_bytes(database, size, hex), 0);
        for (size_t i = 0; i < DIGEST_SIZE; i++)
                assert_int_equal(sscanf(hex + 2 * i, "%2hhx", (unsigned char *) data + size + i), 1);
        assert_int_equal(write_file_durable(file, data, size + DIGEST_SIZE, 0600, (uid_t) -1, (gid_t) -1), 0);
}

static int setup(void **state) {
        _cleanup_json_ json_t *request = json_pack("{ss s[] s{}}", "kind", "rescue", "nodes", "options");
        TxnLog *log = NULL;

        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        assert_non_null(mkdtemp(dir));
        file = format("%s/file", dir);
        assert_return_code(work_new_probe(request, dir, -1, &w, NULL), 0);
        assert_return_code(txn_log_open(dir, /* create= */ true, &log, NULL), 0);
        txn_log_free(log);
        assert_return_code(
                txn_new(dir, w->steps.steps, w->steps.n, &work_ops, &(TxnLimits){}, w, &w->transaction, NULL), 0);
        w->job = strdup("ab12cd34");
        return 0;
}

static int teardown(void **state) {
        w = work_free(w);
        free(file);
        return remove_tree(dir);
}

static int verify(void) {
        _cleanup_(rescue_snapshot_done) RescueSnapshot s = { .path = strdup(file) };
        int r = rescue_snapshot_verify(&s, NULL);

        return r < 0 ? r : rescue_snapshot_remember(w, &s, NULL);
}

static int take_in(void) {
        _cleanup_(rescue_snapshot_done) RescueSnapshot s = { .path = strdup(file) };
        _cleanup_free_ char *copy = format("%s/etcd.snapshot", dir), *why = NULL;
        int r = rescue_snapshot_take_in(w, &s, &why);

        assert_int_equal(why != NULL, r < 0);
        assert_int_equal(path_exists(copy), r >= 0);
        if (r >= 0) {
                assert_string_equal(s.path, copy);
                assert_string_equal(s.job, w->job);
        }
        return r;
}

static void test_taken_in(void **state) {
        static const char large[200000] = "more than is read at once";

        save(large, sizeof(large));
        assert_int_equal(take_in(), -EBADMSG); /* nobody has verified it */
        assert_int_equal(verify(), 0);
        assert_int_equal(take_in(), 0);
}

static void test_changed(void **state) {
        save("one", 3);
        assert_int_equal(verify(), 0);
        save("other", 5);
        assert_int_equal(take_in(), -EBADMSG);
        save("one", 3);
        assert_int_equal(truncate(file, 30), 0);
        assert_int_equal(take_in(), -EBADMSG);
        assert_int_equal(verify(), -EBADMSG);
        save("one", 3);
        assert_int_equal(truncate(file, 34), 0);
        assert_int_equal(verify(), -EBADMSG);
}

int main(void) {
        static const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(test_taken_in, setup, teardown),
                cmocka_unit_test_setup_teardown(test_changed, setup, teardown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
