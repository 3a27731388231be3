/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "notes.h"

#include <pthread.h>

DEFINE_RECORD(KnownKey, known_key,
        FIELD(key),
        FIELD(revision));

DEFINE_RECORD(EngineNotes, engine_notes,
        FIELD_RECORD(known_key, known_key, .key = "known-key"),
        FIELD(failed_checks, .key = "failed-checks"),
        FIELD(failed_checks_of_rollback, .key = "failed-checks-of-rollback"),
        FIELD(relayed),
        FIELD(given_up, .key = "given-up"),
        FIELD(trial_failed, .key = "trial-failed"),
        FIELD(lost),
        FIELD(current_boot, .key = "current-boot"),
        FIELD(fencing),
        FIELD(fenced),
        FIELD(without_etcd, .key = "without-etcd"),
        FIELD(dead_host_answers, .key = "dead-host-answers"),
        FIELD(dead_member, .key = "dead-member"),
        FIELD(cuts_off, .key = "cuts-off"));

struct Notes {
        pthread_mutex_t mutex; /* for the pool */
        Pool *pool;
        json_t *of_probe;
};

Notes *notes_new(void) {
        Notes *notes = xmalloc(sizeof(Notes));

        *notes = (Notes){ .mutex = PTHREAD_MUTEX_INITIALIZER };
        notes->of_probe = pool_take_json(&notes->pool, json_object());
        return notes;
}

Notes *notes_free(Notes *notes) {
        if (notes)
                pool_free(notes->pool);
        free(notes);
        return NULL;
}

static const json_t *recall(const void *work, const char *key) {
        const Work *w = work;

        const json_t *own = w->transaction ? txn_recall(w->transaction, key) : json_object_get(w->notes->of_probe, key);

        return own ?: json_object_get(w->roster.notes, key);
}

/* Takes the value. */
static int remember(Work *w, const char *key, json_t *value, const Error *error, Error **reterr) {
        if (w->transaction)
                return txn_remember(w->transaction, key, value, error, reterr);

        json_object_set(w->notes->of_probe, key, pool_take_json(&w->notes->pool, value));
        return 0;
}

void *notes_read(const Work *w, const RecordType *type, void *ret) {
        pthread_mutex_lock(&w->notes->mutex);
        record_read_members(type, recall, w, &w->notes->pool, ret);
        pthread_mutex_unlock(&w->notes->mutex);
        return ret;
}

int notes_write(Work *w, const RecordType *type, const void *record, size_t offset, const Error *error,
                Error **reterr) {
        const char *key;
        json_t *value = record_write_member(type, record, offset, &key);

        return remember(w, key, value, error, reterr);
}

int notes_append(Work *w, const RecordType *type, const void *record, size_t offset, const Error *error,
                 Error **reterr) {
        const char *key;
        _cleanup_json_ json_t *items = record_write_member(type, record, offset, &key), *all = NULL;
        const json_t *before = recall(w, key);

        all = before ? json_deep_copy(before) : json_array();
        if (json_array_extend(all, items) < 0)
                return -EBADMSG;

        return remember(w, key, TAKE_PTR(all), error, reterr);
}

void notes_share(Work *w, const RecordType *type, const void *record) {
        _cleanup_json_ json_t *notes = record_write(type, record);

        if (!w->roster.notes)
                w->roster.notes = json_object();
        json_object_update_missing(w->roster.notes, notes);
}

/* Several threads may call this, and so share no JSON. */
static void copy_note(const Work *w, const char *key, json_t *notes) {
        const json_t *value = recall(w, key);

        if (value)
                (void) json_object_set_new(notes, key, json_deep_copy(value));
}

json_t *notes_for_takeover(const Work *w) {
        _cleanup_json_ json_t *notes = w->roster.notes ? json_deep_copy(w->roster.notes) : json_object();

        copy_note(w, "already-members", notes);
        for (const char *const *key = w->lookup.hooks->takeover_notes; *key; key++)
                copy_note(w, *key, notes);
        return json_object_size(notes) > 0 ? TAKE_PTR(notes) : NULL;
}

Error *notes_error(const Work *w, const char *text) {
        return w->transaction ? txn_recall_error(w->transaction, text) : txn_noted_error(NULL, text);
}

int notes_take_summary(Work *w, Error *summary, Error **reterr) {
        _cleanup_free_ Error *taken = summary;

        return NOTE_ERROR(w, job_notes, summary, taken, reterr);
}
