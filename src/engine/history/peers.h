/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts of an exchange of histories, and their answers. These functions change nothing. */

#include "disk/history/history.h"
#include "engine/work.h"
#include "verdicts.h"

typedef struct Peer Peer;
struct Peer {
        char address[ADDRESS_MAX];
        HostClient *client;
        bool own;

        /* What it has answered. */
        int error;
        Error *why;
        HistoryStatus status;
        History history;
        HostFacts facts;          /* of other hosts only where the histories differ */
        uint64_t etcd_cluster_id; /* only after exchange_ask_etcd(); 0: unknown */
        EtcdMembers *list;        /* of its member, if that was asked and has a quorum */

        /* What follows from all answers. */
        const Peer *source;   /* whose history continues its own; itself if none does */
        bool expelled;        /* that history has news for it: it is no longer a member */
        OrderVerdict verdict; /* on the order that this history has for it */
        bool hangs;           /* its order waits, because its etcd runs and does not tell whether it serves */
        bool may_serve;       /* its order waits, and it is not known to be unused */
};

typedef struct Exchange {
        Work *work;                  /* of its own, for the settings and an etcd client */
        Peer peers[ENTRY_HOSTS_MAX]; /* the first is this host */
        size_t n_peers;
        const char *job; /* that runs the exchange, or NULL */
} Exchange;

#define FOREACH_PEER(p, x) for (__typeof__(*(x)->peers) *p = (x)->peers; p < (x)->peers + (x)->n_peers; p++)

/* Asks this host. */
int exchange_new(PlanLookup lookup, int cancel_fd, Exchange **ret, Error **reterr) _must_check_;
Exchange *exchange_free(Exchange *x);
DEFINE_CLEANUP(Exchange *, exchange_free)

/* Asks these hosts. With `all`, also the members and the awaited hosts that any history names. */
int exchange_ask(Exchange *x, char *const *addresses, bool all) _must_check_;

Peer *exchange_find(Exchange *x, const char *address);
const EntryHost *peer_in_entry(const Peer *p, const HistoryEntry *e);

/* Returns the addresses in the peer's initial-cluster. Caller frees. */
char **peer_configured_members(const Peer *p);

/* Returns whether the peer's history is that of the cluster to which the peer belongs. That of a former member is not,
 * and nor is that of a copy. */
bool peer_follows_history(const Peer *p);

/* Returns whether the peer's own history, or its config.yaml, makes the address a member. */
bool peer_knows_member(const Peer *p, const char *address);

/* Returns whether the host has missed an entry of this history, and no host that has the history has heard of it. */
bool exchange_awaits(const Exchange *x, const History *h, const EntryHost *host);

static inline bool peer_answers(const Peer *p) {
        return p->error == 0 && !p->status.damage;
}

static inline bool peer_is_off(const Peer *p) {
        return p->error == -EHOSTUNREACH || p->error == -ETIMEDOUT || p->error == -ECONNRESET;
}

static inline bool peer_has_data(const Peer *p) {
        return streq(p->facts.data_directory.state, "in-use");
}

static inline bool peer_is_held(const Peer *p) {
        return p->verdict == ORDER_HELD;
}

/* Returns the history that the peer is to have. A former member keeps its own while its side may yet be chosen. */
static inline const History *peer_goal(const Peer *p) {
        if (p->expelled && !verdict_to_string(p->verdict))
                return &p->history;
        return &p->source->history;
}
