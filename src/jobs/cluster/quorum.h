/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether the cluster still has a quorum, judged without one: nothing here needs a token, which only a quorum gives. */

#include "jobs/core/work.h"

typedef enum QuorumAnswer {
        QUORUM_SILENT,    /* nothing answers there */
        QUORUM_NO_LEADER, /* etcd answers, and knows no leader */
        QUORUM_LEADER,
        QUORUM_UNCLEAR, /* something answers that cannot be asked: it counts as alive */
} QuorumAnswer;

typedef struct QuorumVoter {
        char *address, *client_url, *peer_url;
        QuorumAnswer answer;
        char *why; /* NULL, or what it said instead of answering */
} QuorumVoter;

typedef struct Quorum {
        QuorumVoter *voters;
        size_t n, alive, silent;
        bool leader; /* one of them knows a leader */
} Quorum;

void quorum_done(Quorum *q);
int quorum_add(Quorum *q, const char *address, const char *client_url, const char *peer_url) _must_check_;

/* Queries every voter again. Returns 0 or -ECANCELED. */
int quorum_ask(Work *w, Quorum *q) _must_check_;
/* Repeats quorum_ask() until one round finds a quorum, or for longer than an election takes. Returns 1 if it is lost
 * (no majority is alive and nobody knows a leader), 0 if it exists or will return by itself. */
int quorum_is_lost(Work *w, Quorum *q) _must_check_;

/* Returns whether a member answers at its peer URL, and so is alive even if clients get no answer. */
bool quorum_peer_answers(Work *w, const char *peer_url);

/* Describes a voter's state, such as "answers, and knows no leader". */
const char *quorum_words(const QuorumVoter *v);

/* Returns advice for a stuck transaction: what to run if quorum is lost or an alarm blocks writes, else which voter
 * does not answer. NULL if nothing applies or is known. Caller frees. */
char *quorum_advice(Work *w);
