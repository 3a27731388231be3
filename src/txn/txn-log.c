/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The write-ahead log. The file is the truth; the array in memory is what was read plus what was durably appended. */

#include "txn-log.h"

#include <systemd/sd-id128.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/digest.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/string-util.h"

#define SUM_DIGITS 16U
#define RESERVE (256 * 1024)
#define SUM_SUFFIX_SIZE (strlen(",\"sum\":\"") + SUM_DIGITS + strlen("\"}"))

/* `records` may be NULL. */
#define FOREACH_NEWEST_FIRST(record, records)                                                                          \
        for (const TxnRecord *record = (records) && (records)->n_items > 0 ? (records)->items + (records)->n_items - 1 \
                                                                           : NULL;                                     \
             record; record = record > (records)->items ? record - 1 : NULL)
struct TxnLog {
        int fd;
        char *path;
        TxnRecords *records;
        char sum[SUM_DIGITS + 1]; /* of the newest record */
        size_t size;              /* of all records */
        bool torn;                /* a write failed: what follows them in the file is unknown */
};

/* clang-format off */
DEFINE_RECORD(TxnRecord, txn_record,
        FIELD(seq),
        FIELD(texts.type, .key = "type", .required = true),
        FIELD(time),
        FIELD(step),
        FIELD(state),
        FIELD(texts.why, .key = "why"),
        FIELD(texts.cause, .key = "cause"),
        FIELD(texts.advice, .key = "advice"),
        FIELD(error, .key = "errno", .empty = EMPTY_OMIT),
        FIELD(digests),
        FIELD(key),
        FIELD(value),
        FIELD_LIST(problems, problem, .empty = EMPTY_OMIT),
        FIELD(boot),
        FIELD(format, .empty = EMPTY_OMIT));

static const char *const type_names[] = {
        [TXN_RECORD_INTENT] = "intent", [TXN_RECORD_SNAPSHOT] = "snapshot", [TXN_RECORD_DONE] = "done",
        [TXN_RECORD_COMMIT] = "commit", [TXN_RECORD_SKIPPED] = "skipped", [TXN_RECORD_FAILED] = "failed",
        [TXN_RECORD_UNDO] = "undo", [TXN_RECORD_BACK] = "back", [TXN_RECORD_UNDO_FAILED] = "undo-failed",
        [TXN_RECORD_END] = "end", [TXN_RECORD_NOTE] = "note", [TXN_RECORD_ADOPTED] = "adopted",
        [TXN_RECORD_PROBE] = "probe", [TXN_RECORD_REVERT] = "revert", [TXN_RECORD_REVERT_REFUSED] = "revert-refused",
};
/* clang-format on */

TxnRecords *txn_records_free(TxnRecords *records) {
        if (!records)
                return NULL;
        pool_free(records->pool);
        free(records->items);
        free(records);
        return NULL;
}

/* A record has its sentences as strings, and apart from them the problems of those that have any data. */
static const Error *stored_problem(const TxnRecord *record, const char *text) {
        FOREACH_ITEM (problem, record, problems)
                if (streq(problem->text, text))
                        return problem;
        return NULL;
}

static void restore_errors(TxnRecord *record, Pool **pool) {
        const char *texts[] = { record->texts.why, record->texts.cause, record->texts.advice };
        const Error **errors[] = { &record->why, &record->cause, &record->advice };

        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                if (!texts[i])
                        continue;

                *errors[i] = pool_take(pool, error_copy(stored_problem(record, texts[i]) ?: PLAIN(texts[i])));
        }
}

int txn_records_add(TxnRecords *records, json_t *json) {
        TxnRecord *record;
        int r;

        records->items = xreallocarray(records->items, records->n_items + 1, sizeof(TxnRecord));
        pool_take_json(&records->pool, json_incref(json));

        record = records->items + records->n_items;
        r = record_read(txn_record_type(), json, &records->pool, record, NULL);
        if (r < 0)
                return r;

        for (size_t i = 0; i < ELEMENTSOF(type_names); i++)
                if (streq(record->texts.type, type_names[i]))
                        record->type = (TxnRecordType) i;

        restore_errors(record, &records->pool);

        records->n_items++;
        return 0;
}

static char *log_path(const char *dir) {
        return format("%s/log.jsonl", dir);
}

/* The sum that a record's bytes (without the sum) must carry after a record with `previous`. */
static void chain_sum(const char *previous, const char *body, size_t size, char ret[static SUM_DIGITS + 1]) {
        _cleanup_free_ char *chained = xmalloc(SUM_DIGITS + size);
        char hex[DIGEST_HEX_SIZE];
        size_t n = strlen(previous);

        memcpy(chained, previous, n);
        memcpy(chained + n, body, size);
        digest_bytes(chained, n + size, hex);
        memcpy(ret, hex, SUM_DIGITS);
        ret[SUM_DIGITS] = '\0';
}

/* One line without its newline. -EBADMSG when it is not the record `seq` that follows a record with sum `previous`; the
 * line's own sum is then not to be trusted. */
static int parse_line(const char *line, size_t size, const char *previous, json_int_t seq, json_t **ret,
                      char ret_sum[static SUM_DIGITS + 1]) {
        _cleanup_json_ json_t *record = NULL;
        char sum[SUM_DIGITS + 1];
        size_t body;

        if (size <= SUM_SUFFIX_SIZE)
                return -EBADMSG;
        body = size - SUM_SUFFIX_SIZE;
        if (memcmp(line + body, ",\"sum\":\"", strlen(",\"sum\":\"")) != 0 || memcmp(line + size - 2, "\"}", 2) != 0)
                return -EBADMSG;

        chain_sum(previous, line, body, sum);
        if (memcmp(line + size - 2 - SUM_DIGITS, sum, SUM_DIGITS) != 0)
                return -EBADMSG;

        record = json_loadb(line, size, JSON_REJECT_DUPLICATES, NULL);
        if (!record || json_integer_value(json_object_get(record, "seq")) != seq ||
            !json_is_string(json_object_get(record, "type")))
                return -EBADMSG;

        (void) json_object_del(record, "sum");
        memcpy(ret_sum, sum, sizeof(sum));
        *ret = TAKE_PTR(record);
        return 0;
}

/* Whether a further record begins behind the first byte: a quote inside a record's strings is escaped, so these bytes
 * are found at the beginning of records only. */
static bool begins_another(const char *text, size_t size) {
        return memmem(text + 1, size - 1, "{\"seq\":", strlen("{\"seq\":"));
}

/* Whether a bad line is what a crash in the midst of its write leaves: a beginning of it, or zeroes where a part
 * did not reach the disk. A line that was once written to its end was relied on, and is damaged. 0: damaged. */
static int is_torn(const char *line, size_t size, const char *previous, json_int_t seq) {
        const char *end = memchr(line, '\n', size);
        _cleanup_json_ json_t *record = NULL;
        char sum[SUM_DIGITS + 1];
        int r;

        if (memchr(line, '\0', end ? (size_t) (end - line) : size))
                return 1;
        if (end)
                return 0;
        /* All of it but its newline, which is another byte now: no write does that. */
        r = parse_line(line, size - 1, previous, seq, &record, sum);
        return r < 0;
}

static int fail_damaged_log(const char *path, json_int_t seq, Error **reterr) {
        return fail(reterr, -EBADMSG,
                    "%s: record %" JSON_INTEGER_FORMAT
                    " is damaged in a way that a crash cannot explain, so this log is not used",
                    path, seq,
                    advise_text("Keep the file, read it with \"less %s\", and recover by hand from the host's "
                                "snapshots in /var/lib/dhetcd/host",
                                path));
}

/* Reads the whole text. *ret_good is the number of bytes that hold good records; fewer than `size` means a torn end. */
static int parse_log(const char *path, const char *text, size_t size, TxnRecords **ret, size_t *ret_good,
                     char ret_sum[static SUM_DIGITS + 1], Error **reterr) {
        _cleanup_(txn_records_freep) TxnRecords *records = xcalloc(1, sizeof(TxnRecords));
        char sum[SUM_DIGITS + 1] = "";
        size_t good = 0;
        int r;

        while (good < size) {
                const char *line = text + good, *end = memchr(line, '\n', size - good);
                json_int_t seq = (json_int_t) records->n_items + 1;
                _cleanup_json_ json_t *record = NULL;
                char next[SUM_DIGITS + 1];

                r = end ? parse_line(line, (size_t) (end - line), sum, seq, &record, next) : -EBADMSG;
                if (r < 0) {
                        r = begins_another(line, size - good) ? 0 : is_torn(line, size - good, sum, seq);
                        if (r > 0)
                                break; /* the last record: what a crash leaves */
                        return r < 0 ? r : fail_damaged_log(path, seq, reterr);
                }
                r = record_take_format(record, path, reterr);
                if (r < 0)
                        return r;
                r = txn_records_add(records, record);
                if (r == -EBADMSG)
                        return fail_damaged_log(path, seq, reterr);
                if (r < 0)
                        return r;
                memcpy(sum, next, sizeof(sum));
                good += (size_t) (end - line) + 1;
        }

        *ret = TAKE_PTR(records);
        *ret_good = good;
        memcpy(ret_sum, sum, sizeof(sum));
        return 0;
}

int txn_log_read(const char *dir, TxnRecords **ret, bool *ret_torn, Error **reterr) {
        _cleanup_free_ char *path = log_path(dir), *text = NULL;
        char sum[SUM_DIGITS + 1];
        size_t size = 0, good = 0;
        int r;

        r = read_file(path, TXN_LOG_SIZE_MAX, false, &text, &size);
        if (r == -ENOENT)
                size = 0;
        else if (r < 0)
                return fail_to_read(reterr, r, path, TXN_LOG_SIZE_MAX);

        r = parse_log(path, text, size, ret, &good, sum, reterr);
        if (r < 0)
                return r;
        if (ret_torn)
                *ret_torn = good < size;
        return 0;
}

/* Cuts off a torn end, so that the next record begins on a line of its own. */
static int cut_torn_end(TxnLog *l) {
        if (ftruncate(l->fd, (off_t) l->size) < 0 || fsync(l->fd) < 0)
                return -errno;
        l->torn = false;
        return 0;
}

/* Room for the records to come, so that a disk that others fill does not keep a transaction from going back. */
static int reserve(TxnLog *l) {
        if (fallocate(l->fd, FALLOC_FL_KEEP_SIZE, 0, (off_t) l->size + RESERVE) < 0 && errno != EOPNOTSUPP)
                return -errno;
        return 0;
}

int txn_log_open(const char *dir, bool create, TxnLog **ret, Error **reterr) {
        _cleanup_(txn_log_freep) TxnLog *l = xcalloc(1, sizeof(TxnLog));
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        l->path = log_path(dir);

        l->fd = open(l->path, O_RDWR | O_APPEND | O_CLOEXEC | O_NOFOLLOW | (create ? O_CREAT : 0), 0600);
        if (l->fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", l->path, strerror(errno));
        if (flock(l->fd, LOCK_EX | LOCK_NB) < 0)
                return fail(reterr, errno == EWOULDBLOCK ? -EBUSY : -errno,
                            "%s is locked by another process, which runs this transaction", l->path);
        if (create) {
                r = fsync_parent(l->path);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be synced: %s", dir, strerror(-r));
        }

        r = read_file(l->path, TXN_LOG_SIZE_MAX, false, &text, &size);
        if (r < 0)
                return fail_to_read(reterr, r, l->path, TXN_LOG_SIZE_MAX);
        r = parse_log(l->path, text, size, &l->records, &l->size, l->sum, reterr);
        if (r < 0)
                return r;
        r = l->size < size ? cut_torn_end(l) : 0;
        if (r < 0)
                return fail(reterr, r, "%s: its incomplete last record cannot be removed: %s", l->path, strerror(-r));
        /* Who wrote the last record may have died before it was durable, and what we do now rests on it. */
        if (l->size > 0 && fsync(l->fd) < 0)
                return fail(reterr, -errno, "%s cannot be synced: %s", l->path, strerror(errno));
        r = reserve(l);
        if (r < 0 && l->size == 0)
                return fail(reterr, r, "%s: %d KiB of disk space cannot be reserved for it: %s", l->path,
                            RESERVE / 1024, strerror(-r));

        *ret = TAKE_PTR(l);
        return 0;
}

TxnLog *txn_log_free(TxnLog *l) {
        if (!l)
                return NULL;
        closep(&l->fd);
        free(l->path);
        txn_records_free(l->records);
        free(l);
        return NULL;
}

const TxnRecords *txn_log_records(const TxnLog *l) {
        return l->records;
}

/* Sentences are cut, because the file is read with a limit. */
static void store_errors(TxnRecord *record, Pool **pool) {
        const Error *errors[] = { record->why, record->cause, record->advice, record->of_note };
        const char *note, **texts[] = { &record->texts.why, &record->texts.cause, &record->texts.advice, &note };

        record->problems = pool_calloc(pool, ELEMENTSOF(errors), sizeof(Error));

        for (size_t i = 0; i < ELEMENTSOF(errors); i++) {
                const Error *stored = errors[i];

                if (!stored)
                        continue;

                if (stored != record->of_note)
                        stored = pool_take(pool, error_limit(stored, TXN_TEXT_MAX));

                *texts[i] = stored->text;
                if (!error_is_plain(stored))
                        record->problems[record->n_problems++] = *stored;
        }
        if (record->n_problems == 0)
                record->problems = NULL;
}

/* Whether an error, as it would be written, is the recorded one; both may be NULL. */
static bool same_text(const char *recorded, const Error *error) {
        const char *text = error ? error->text : NULL;
        _cleanup_free_ char *cut = text && strlen(text) > TXN_TEXT_MAX ? text_limit(text, TXN_TEXT_MAX, false) : NULL;

        return streq(recorded, cut ?: text);
}

/* The bytes of a record without its sum: everything up to the closing brace. */
static int format_body(const TxnLog *l, TxnRecordType type, const TxnRecord *fields, json_t **ret_record,
                       char **ret_body, Error **reterr) {
        _cleanup_json_ json_t *record = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        TxnRecord next = fields ? *fields : (TxnRecord){};
        char *body;
        char boot_text[SD_ID128_STRING_MAX];
        sd_id128_t boot;
        int r;

        next.seq = (int64_t) l->records->n_items + 1;
        next.texts.type = type_names[type];
        next.time = (int64_t) now_real();
        if (l->size == 0)
                next.format = RECORD_FORMAT;
        if ((type == TXN_RECORD_INTENT || type == TXN_RECORD_REVERT) && sd_id128_get_boot(&boot) >= 0)
                next.boot = sd_id128_to_string(boot, boot_text);
        store_errors(&next, &pool);

        record = record_write(txn_record_type(), &next);
        r = json_encode(record, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_PRESERVE_ORDER, &body, reterr);
        if (r < 0)
                return r;

        (void) json_object_del(record, "format");

        body[strlen(body) - 1] = '\0';
        *ret_body = body;
        *ret_record = TAKE_PTR(record);
        return 0;
}

int txn_log_append(TxnLog *l, TxnRecordType type, const TxnRecord *fields, Error **reterr) {
        _cleanup_json_ json_t *record = NULL;
        _cleanup_free_ char *body = NULL, *line = NULL;
        char sum[SUM_DIGITS + 1];
        int r;

        if (l->torn && cut_torn_end(l) < 0)
                return fail(reterr, -EIO, "%s: an earlier write failed, so no further records are accepted", l->path);

        r = format_body(l, type, fields, &record, &body, reterr);
        if (r < 0)
                return r;
        chain_sum(l->sum, body, strlen(body), sum);
        line = format("%s,\"sum\":\"%s\"}\n", body, sum);
        r = txn_records_add(l->records, record);
        if (r < 0)
                return r;

        r = write_all(l->fd, line, strlen(line));
        if (r >= 0 && fsync(l->fd) < 0)
                r = -errno;
        if (r < 0) {
                l->torn = true;
                (void) (cut_torn_end(l) < 0); /* else before the next record */
                l->records->n_items--;
                return fail(reterr, r, "%s cannot be written: %s", l->path, strerror(-r));
        }

        l->size += strlen(line);
        memcpy(l->sum, sum, sizeof(sum));
        return 0;
}

bool txn_log_is_full(const TxnLog *l) {
        return l->size > TXN_LOG_FULL;
}

int txn_log_append_failure(TxnLog *l, TxnRecordType type, const TxnRecord *fields, Error **reterr) {
        if (txn_log_is_full(l) && txn_is_recorded(l->records, type, fields->step, NULL))
                return 0;
        return txn_log_append(l, type, fields, reterr);
}

int txn_log_append_end(TxnLog *l, bool again, const TxnRecord *fields, Error **reterr) {
        bool stuck = streq(fields->state, txn_state_to_string(TXN_STUCK));

        if (stuck && (again || txn_log_is_full(l)) && txn_is_at_end(l->records))
                return 0;
        return txn_log_append(l, TXN_RECORD_END, fields, reterr);
}

const char *txn_state_to_string(TxnState s) {
        static const char *const names[_TXN_STATE_MAX] = {
                [TXN_EMPTY] = "empty",     [TXN_RUNNING] = "running",     [TXN_UNDOING] = "undoing",
                [TXN_FORWARD] = "forward", [TXN_SUCCEEDED] = "succeeded", [TXN_ROLLED_BACK] = "rolled-back",
                [TXN_REFUSED] = "refused", [TXN_FAILED] = "failed",       [TXN_STUCK] = "stuck",
        };

        return s >= 0 && s < _TXN_STATE_MAX ? names[s] : "unknown";
}

bool txn_state_is_final(TxnState s) {
        return s == TXN_SUCCEEDED || s == TXN_ROLLED_BACK || s == TXN_REFUSED || s == TXN_FAILED;
}

static TxnState end_state(const char *state) {
        for (TxnState s = TXN_SUCCEEDED; s < _TXN_STATE_MAX; s++)
                if (streq(txn_state_to_string(s), state))
                        return s;
        return TXN_STUCK; /* written by a newer version: needs an operator */
}

const json_t *txn_noted(const TxnRecords *records, const char *key) {
        FOREACH_NEWEST_FIRST (record, records)
                if (record->type == TXN_RECORD_NOTE && streq(record->key, key))
                        return record->value ?: json_null();
        return NULL;
}

static const json_t *find_note(const void *notes, const char *key) {
        return json_object_get(notes, key);
}

void txn_read_notes(const TxnRecords *records, const RecordType *type, Pool **pool, void *ret) {
        json_t *notes = pool_take_json(pool, json_object());

        if (records)
                FOREACH_ITEM (record, records, items)
                        if (record->type == TXN_RECORD_NOTE && record->key)
                                json_object_set(notes, record->key, (json_t *) record->value ?: json_null());

        record_read_members(type, find_note, notes, pool, ret);
}

void txn_load_notes(const char *jobs_dir, const char *job, const RecordType *type, Pool **pool, void *ret) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_free_ char *dir = format("%s/%s", jobs_dir, job);

        (void) (txn_log_read(dir, &records, NULL, NULL) < 0);
        txn_read_notes(records, type, pool, ret);
}

Error *txn_noted_error(const TxnRecords *records, const char *text) {
        if (!text)
                return NULL;

        FOREACH_NEWEST_FIRST (record, records)
                if (record->type == TXN_RECORD_NOTE && stored_problem(record, text))
                        return error_copy(stored_problem(record, text));
        return error_copy(PLAIN(text));
}

TxnState txn_state_of(const TxnRecords *records) {
        TxnState state = TXN_EMPTY, end = TXN_SUCCEEDED;
        bool committed = false;

        FOREACH_ITEM (record, records, items) {
                TxnRecordType type = record->type;

                if (type == TXN_RECORD_END)
                        state = end_state(record->state);
                else if (type == TXN_RECORD_COMMIT) {
                        committed = true;
                        state = TXN_FORWARD;
                } else if (type == TXN_RECORD_PROBE)
                        state = TXN_FORWARD;
                else if (type == TXN_RECORD_REVERT_REFUSED)
                        state = end;
                else if (type == TXN_RECORD_UNDO || type == TXN_RECORD_REVERT) {
                        committed = committed && type == TXN_RECORD_UNDO;
                        state = TXN_UNDOING;
                } else if (state == TXN_EMPTY || state == TXN_STUCK)
                        state = committed ? TXN_FORWARD : TXN_RUNNING;
                if (txn_state_is_final(state))
                        end = state;
        }

        return state;
}

const TxnRecord *txn_find_newest(const TxnRecords *records, TxnRecordType type) {
        FOREACH_NEWEST_FIRST (record, records)
                if (record->type == type)
                        return record;
        return NULL;
}

bool txn_was_committed(const TxnRecords *records) {
        return txn_find_newest(records, TXN_RECORD_COMMIT);
}

bool txn_is_checking_revert(const TxnRecords *records) {
        FOREACH_NEWEST_FIRST (record, records) {
                if (record->type == TXN_RECORD_PROBE)
                        return true;
                if (record->type == TXN_RECORD_REVERT || record->type == TXN_RECORD_REVERT_REFUSED)
                        return false;
        }

        return false;
}

/* The newest "failed" or "end" that says why. */
static const TxnRecord *newest_reason(const TxnRecords *records) {
        FOREACH_NEWEST_FIRST (record, records) {
                TxnRecordType type = record->type;

                if (record->why && (type == TXN_RECORD_FAILED || type == TXN_RECORD_ADOPTED || type == TXN_RECORD_END ||
                                    type == TXN_RECORD_REVERT || type == TXN_RECORD_REVERT_REFUSED))
                        return record;
        }

        return NULL;
}

const Error *txn_reason_of(const TxnRecords *records) {
        const TxnRecord *newest = newest_reason(records);

        return newest ? newest->why : NULL;
}

const Error *txn_last_words_of(const TxnRecords *records) {
        FOREACH_NEWEST_FIRST (record, records)
                if (record->type == TXN_RECORD_END && record->why)
                        return record->why;
        return NULL;
}

bool txn_is_recorded(const TxnRecords *records, TxnRecordType type, const char *step, const Error *why) {
        FOREACH_ITEM (record, records, items)
                if (record->type == type && streq(record->step, step) && (!why || same_text(record->texts.why, why)))
                        return true;
        return false;
}

bool txn_was_stuck(const TxnRecords *records, const Error *why, const Error *advice) {
        FOREACH_ITEM (record, records, items)
                if (record->type == TXN_RECORD_END && same_text(record->texts.why, why) &&
                    same_text(record->texts.advice, advice))
                        return true;
        return false;
}

bool txn_is_at_end(const TxnRecords *records) {
        return records->n_items > 0 && records->items[records->n_items - 1].type == TXN_RECORD_END;
}

const Error *txn_cause_of(const TxnRecords *records) {
        const TxnRecord *newest = newest_reason(records);

        if (!newest)
                return NULL;
        return newest->cause ?: newest->why;
}

const Error *txn_advice_of(const TxnRecords *records) {
        const TxnRecord *end = txn_find_newest(records, TXN_RECORD_END);

        return end && txn_state_of(records) == TXN_STUCK ? end->advice : NULL;
}

bool txn_went_back(const TxnRecords *records) {
        return txn_find_newest(records, TXN_RECORD_BACK);
}

bool txn_records_have_failure(const TxnRecords *records) {
        if (!records)
                return false;

        FOREACH_ITEM (record, records, items)
                if (record->type == TXN_RECORD_FAILED && abs(record->error) != ECANCELED)
                        return true;
        return false;
}

bool txn_began_in_other_boot(const TxnRecords *records) {
        const char *last = NULL;
        sd_id128_t then, now;

        FOREACH_ITEM (record, records, items)
                last = record->boot ?: last;
        return last && sd_id128_from_string(last, &then) >= 0 && sd_id128_get_boot(&now) >= 0 &&
               !sd_id128_equal(then, now);
}
