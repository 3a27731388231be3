/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The write-ahead log of a transaction. An input is read as it is, and then as records
 * that somebody wrote in this order, that is with the right numbers and sums. */

#include "fuzz.h"

#include "basic/digest.h"
#include "basic/string-util.h"
#include "dhetcdd/job-steps.h"
#include "txn/txn-log.h"

#define SUM ",\"sum\":\""
#define SUM_DIGITS 16
#define SUM_SUFFIX_SIZE (strlen(SUM) + SUM_DIGITS + strlen("\"}"))
#define SEQ "{\"seq\":"

/* ---- records ---- */

/* One line with its number and its sum, which is kept in `sum` for the next. */
static void write_record(FILE *f, const char *line, size_t size, unsigned seq, char sum[static DIGEST_HEX_SIZE]) {
        _cleanup_free_ char *body = NULL, *chained = NULL;

        if (size > SUM_SUFFIX_SIZE && memcmp(line + size - SUM_SUFFIX_SIZE, SUM, strlen(SUM)) == 0)
                size -= SUM_SUFFIX_SIZE;
        else if (size > 0 && line[size - 1] == '}')
                size--;
        if (size > strlen(SEQ) && memcmp(line, SEQ, strlen(SEQ)) == 0) {
                size_t digits = strlen(SEQ);

                while (digits < size && line[digits] >= '0' && line[digits] <= '9')
                        digits++;
                body = format(SEQ "%u%.*s", seq, (int) (size - digits), line + digits);
        } else
                body = format("%.*s", (int) size, line);
        chained = format("%.*s%s", SUM_DIGITS, sum, body);
        digest_bytes(chained, strlen(chained), sum);
        fprintf(f, "%s" SUM "%.*s\"}\n", body, SUM_DIGITS, sum);
}

static char *write_log(const char *text, size_t size, size_t *ret_size) {
        char sum[DIGEST_HEX_SIZE] = "", *log = NULL;
        FILE *f = open_memstream(&log, ret_size);
        unsigned seq = 1;

        for (const char *p = text, *end = text + size; p < end; seq++) {
                const char *newline = memchr(p, '\n', (size_t) (end - p)) ?: end;

                write_record(f, p, (size_t) (newline - p), seq, sum);
                p = newline + 1;
        }
        MUST(fclose(f) == 0);
        return log;
}

/* ---- what the records tell ---- */

static void ask_records(const TxnRecords *records) {
        TxnState state = txn_state_of(records);
        _cleanup_(job_view_done) JobView view = {};
        const Error *why = txn_reason_of(records);

        MUST(state >= 0 && state < _TXN_STATE_MAX && (state == TXN_EMPTY) == (records->n_items == 0));
        MUST(!txn_is_at_end(records) || state >= TXN_SUCCEEDED);
        job_view_add_steps(&view, NULL, records);
        MUST(view.n_steps <= records->n_items);
        MUST(!why == !txn_cause_of(records));
        MUST(!txn_last_words_of(records) || why);
        MUST(!txn_advice_of(records) || state == TXN_STUCK);
        (void) txn_is_checking_revert(records);
        (void) txn_noted(records, "backup");
        (void) txn_was_stuck(records, why, txn_advice_of(records));
        (void) txn_is_recorded(records, TXN_RECORD_FAILED, "unpack", why);
}

/* ---- the file ---- */

/* The records, or NULL where the log is refused. */
static TxnRecords *read_log(const char *text, size_t size, bool *ret_torn) {
        _cleanup_free_ Error *why = NULL;
        TxnRecords *records = NULL;
        int r;

        (void) fuzz_file("log.jsonl", text, size);
        r = txn_log_read(fuzz_dir(), &records, ret_torn, &why);
        MUST_EXPLAIN(r, why);
        MUST(r >= 0 || r == -EBADMSG || r == -EPROTONOSUPPORT);
        return records;
}

static bool is_same(const TxnRecord *a, const TxnRecord *b) {
        _cleanup_json_ json_t *one = record_write(txn_record_type(), a), *other = record_write(txn_record_type(), b);

        return json_equal(one, other);
}

/* A crash cuts the last write short: the records before it are there, and the next one is written after them. */
static void check_torn(const char *log, size_t size, const TxnRecords *records) {
        _cleanup_(txn_records_freep) TxnRecords *left = NULL, *again = NULL;
        _cleanup_(txn_log_freep) TxnLog *l = NULL;
        bool torn;
        size_t n;

        left = read_log(log, size, &torn);
        MUST(left && torn == (size > 0 && log[size - 1] != '\n'));
        n = left->n_items;
        for (size_t i = 0; i < n; i++)
                MUST(i < records->n_items && is_same(left->items + i, records->items + i));

        MUST(txn_log_open(fuzz_dir(), false, &l, NULL) >= 0 && txn_log_append(l, TXN_RECORD_NOTE, NULL, NULL) >= 0);
        MUST(txn_log_read(fuzz_dir(), &again, &torn, NULL) >= 0 && !torn && again->n_items == n + 1);
}

/* Whether what looks like the beginning of a record is inside of one, which none of ours has. */
static bool has_inner_record(const char *log, size_t size) {
        for (const char *p = log; (p = memmem(p, size - (size_t) (p - log), SEQ, strlen(SEQ))); p++)
                if (p > log && p[-1] != '\n')
                        return true;
        return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(txn_records_freep) TxnRecords *raw = read_log((const char *) data, size, NULL), *records = NULL;
        _cleanup_free_ char *log = NULL;
        size_t log_size, cut = 0;
        bool torn;

        if (raw)
                ask_records(raw);

        log = write_log((const char *) data, size, &log_size);
        records = read_log(log, log_size, &torn);
        if (!records || torn)
                return 0;
        ask_records(records);
        for (size_t i = 0; i < size; i++)
                cut = (cut * 31 + data[i]) % (log_size + 1);
        if (!has_inner_record(log, log_size))
                check_torn(log, cut, records);
        return 0;
}
