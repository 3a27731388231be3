/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The cluster's history as one host keeps it: a line with the format, then a line for each entry. An entry's ID has a
 * digest of its parent's ID and of the rest of its line, so all lines are verified without being parsed. */

#include "basic/names.h"
#include "protocol/history-entry.h"

#define HISTORY_PATH DHETCD_STATE_DIR "/history.jsonl"
#define HISTORY_STATE_PATH DHETCD_STATE_DIR "/history-state.json"
#define UNFINISHED_PACKAGE DHETCD_STATE_DIR "/renewal.tgz" /* the name that 1.1.0 gave it */
#define HISTORY_UNIT "dhetcd-history.service"
#define HISTORY_IN_LINE "/run/dhetcd/in-line" /* while this file exists, that unit has nothing to do */

#define HISTORY_FORMAT 2
#define HISTORY_SIZE_MAX (24U * 1024U * 1024U) /* one message of the bus carries that much */

typedef struct History {
        char *text;   /* the lines of the entries */
        size_t *ends; /* the offset behind each line */
        unsigned n;
        HistoryEntry last; /* empty if there is none */
} History;

void history_done(History *h);

/* A missing file is an empty history. Returns -EBADMSG, -EFBIG or -EPROTONOSUPPORT for one that must not be used. */
int history_load(const char *path, History *ret, Error **reterr) _must_check_;
int history_save(const char *path, const History *h, Error **reterr) _must_check_;

/* Replaces all but the first `keep` entries with these lines. The history is unchanged if they do not continue it. */
int history_splice(History *h, unsigned keep, const char *lines, Error **reterr) _must_check_;

/* Replaces `ret` with the first `n` entries. */
int history_copy(const History *h, unsigned n, History *ret) _must_check_;

/* Appends an entry, which gets its ID, parent and number. It may point into the last entry. */
int history_append(History *h, const HistoryEntry *entry, Error **reterr) _must_check_;

/* Returns the lines after the first `skip` entries; borrowed. */
const char *history_lines(const History *h, unsigned skip);

int history_get(const History *h, unsigned number, HistoryEntry *ret) _must_check_;

/* Returns whether the entry with this ID is in the history. Every history has ENTRY_NONE. */
bool history_has(const History *h, const char *id);

static inline const char *history_last_id(const History *h) {
        return h->last.id ?: ENTRY_NONE;
}

/* Returns the number of entries with which both histories begin. */
unsigned history_common(const History *a, const History *b);

/* Finds the last entry after the first `skip` that is of this job, or ends it. Returns 1, or 0 if there is none. */
int history_find_job(const History *h, const char *job, unsigned skip, HistoryEntry *ret) _must_check_;

/* Returns the number of the last entry that a host of the last entry must catch up with if it lacks it, or 0. A host
 * that has left may lack that entry although it was heard of: its machine may be reverted to a snapshot. */
unsigned history_missed_by(const History *h, const EntryHost *host);

/* Reads this host's history and state. A history that cannot be read is left empty, and the status says why. */
void history_read_own(History *ret, HistoryStatus *ret_status);

/* Returns the command that sets the damaged file aside, and asks the other hosts. */
const char *history_repair(const HistoryStatus *status);
#define HISTORY_REPAIR(path) "mv " path " " path ".damaged && dhetcd recover --all"

/* Returns whether this host's history has the decision that the job goes forward. */
bool history_has_decision(const char *job);

/* Returns the host of the entry that has one of this host's addresses, or NULL. */
const EntryHost *entry_own_host(const HistoryEntry *e);
