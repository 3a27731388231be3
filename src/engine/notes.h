/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The state of a job that survives a crash: notes in its log. A kind declares its notes as one record, in which each
 * member is a note. A member that was never noted is false, 0 or NULL. A probe keeps its notes in memory. */

#include "protocol/job-notes.h"
#include "work.h"

typedef struct Notes Notes;

Notes *notes_new(void);
Notes *notes_free(Notes *notes);

/* Returns the newest values as the record `name`. Its pointers last as long as the job. Safe in on_hosts(). */
#define NOTES(w, name) (*(const name##_struct *) notes_read(w, name##_type(), &(name##_struct){}))

/* Writes one member durably. */
#define NOTE(w, name, member, value, reterr)                                                                           \
        notes_write(w, name##_type(), &(name##_struct){ .member = (value) }, offsetof(name##_struct, member), NULL,    \
                    reterr)
#define NOTE_LIST(w, name, member, items, n, reterr)                                                                   \
        notes_write(w, name##_type(), &(name##_struct){ .member = (items), .n_##member = (n) },                        \
                    offsetof(name##_struct, member), NULL, reterr)

/* Writes the sentence of an error to a member, and keeps its data. notes_error() returns the error of such a sentence,
 * or NULL for NULL. Caller frees. */
#define NOTE_ERROR(w, name, member, error, reterr)                                                                     \
        notes_write(w, name##_type(), &(name##_struct){ .member = (error)->text }, offsetof(name##_struct, member),    \
                    error, reterr)
Error *notes_error(const Work *w, const char *text);

/* Adds an item to a member that is a list. `error` is NULL, or the error whose sentence stands in the item. */
#define NOTE_APPEND(w, name, member, item, error, reterr)                                                              \
        notes_append(w, name##_type(), &(name##_struct){ .member = (item), .n_##member = 1 },                          \
                     offsetof(name##_struct, member), error, reterr)

void *notes_read(const Work *w, const RecordType *type, void *ret);
int notes_write(Work *w, const RecordType *type, const void *record, size_t offset, const Error *error,
                Error **reterr) _must_check_;
int notes_append(Work *w, const RecordType *type, const void *record, size_t offset, const Error *error,
                 Error **reterr) _must_check_;

/* Puts notes into the roster, with which they reach a host that takes the job over. Those that it has already stay. */
void notes_share(Work *w, const RecordType *type, const void *record);

/* Returns those notes, and those of the engine and its hooks that such a host needs; NULL if there are none.
 * Caller frees. */
json_t *notes_for_takeover(const Work *w);

/* Sets the text with which the job ends if it succeeds. */
#define note_summary(w, reterr, ...) notes_take_summary(w, error_new(__VA_ARGS__), reterr)
int notes_take_summary(Work *w, Error *summary, Error **reterr) _must_check_;

/* ---- the engine's own notes, beside JobNotes ---- */

typedef struct KnownKey {
        const char *key;
        int64_t revision;
} KnownKey;
DECLARE_RECORD_PART(KnownKey, known_key);

typedef struct EngineNotes {
        const KnownKey *known_key;             /* cluster/data-check.h */
        const char *failed_checks;             /* what the verification has found after the job */
        const char *failed_checks_of_rollback; /* the same after "dhetcd rollback" */
        const json_t *relayed; /* { ADDRESS: [UNIT] }: the scripts whose output this host's journal has */
        const char *given_up;  /* what recover/way-out.h has given up, and the next command */
        bool trial_failed;
        char *const *lost;         /* the addresses of the hosts that the job goes on without */
        const char *current_boot;  /* recover/overtaken.h */
        bool fencing, fenced;      /* a takeover has begun to take the hosts' locks, and has all of them */
        char *const *without_etcd; /* as in PlanAnswer, like the next one */
        const char *cuts_off;
        const char *dead_member; /* the ID of the replaced member, if an earlier examination found it dead */
        bool dead_host_answers;  /* the replaced member is dead, but its host is up and still has that member's files */
} EngineNotes;
DECLARE_RECORD_PART(EngineNotes, engine_notes);
