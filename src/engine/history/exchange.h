/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One exchange of histories, between this host and all that it can reach. Only some hosts may have an ssh key, so this
 * host also passes entries from one to another, and decides for all of them. tests/model/history.pml has the rules. */

#include "disk/history/history.h"
#include "engine/work.h"

typedef struct Peer Peer;
struct Peer {
        char address[ADDRESS_MAX];
        HostClient *client;
        bool own;

        /* What it has answered. */
        int error;
        char *why;
        bool old; /* its release keeps no history */
        HistoryStatus status;
        History history;
        HostFacts facts;          /* only of this host, of old ones, and of those that have to stop */
        uint64_t etcd_cluster_id; /* only after exchange_ask_etcd(); 0: unknown */

        /* What follows from all answers. */
        const Peer *source; /* whose history continues its own; itself if none does */
        bool expelled;      /* by that history it has to stop its etcd */
        bool held;          /* but its side may be in use, so it does not get that history */
        bool exempt;        /* but it belongs to another installation by now, or was added again by hand */
};

typedef struct Exchange {
        Work *work;                  /* of its own, for the settings and an etcd client */
        Peer peers[ENTRY_HOSTS_MAX]; /* the first is this host */
        size_t n_peers;
        char *const *seen_off; /* the hosts that this process has found unreachable just before */
} Exchange;

#define FOREACH_PEER(p, x) for (__typeof__(*(x)->peers) *p = (x)->peers; p < (x)->peers + (x)->n_peers; p++)

/* ---- peers.c: nothing is changed ---- */

/* Asks this host. */
int exchange_new(PlanLookup lookup, int cancel_fd, Exchange **ret, char **reterr) _must_check_;
Exchange *exchange_free(Exchange *x);
DEFINE_CLEANUP(Exchange *, exchange_free)

/* Asks these hosts. With `all`, also the members and the awaited hosts that any history names. */
int exchange_ask(Exchange *x, char *const *addresses, bool all) _must_check_;

Peer *exchange_find(Exchange *x, const char *address);
const EntryHost *peer_in_entry(const Peer *p, const HistoryEntry *e);

/* Returns whether the peer's own history, or else its config.yaml, makes the address a member. */
bool peer_knows_member(const Peer *p, const char *address);

static inline bool peer_answers(const Peer *p) {
        return p->error == 0 && !p->status.damage;
}

/* Returns the history that the peer is to have. */
static inline const History *peer_goal(const Peer *p) {
        return p->held || p->exempt ? &p->history : &p->source->history;
}

/* ---- sides.c: nothing is changed ---- */

/* Fills in what follows from the answers. */
int exchange_judge(Exchange *x) _must_check_;

/* Finds a split that no history shows, as after a restore by hand. It is only shown, and ended by a person. */
void exchange_ask_etcd(Exchange *x);

/* Returns the ID of the cluster for which the peer's member answers, or 0. */
uint64_t peer_etcd_cluster(Exchange *x, const Peer *p);

/* Returns whether both are members, each of another side of a split. */
bool peers_are_rivals(const Peer *a, const Peer *b);

/* Returns whether the peer's member is a voter that knows a leader, or may be. */
bool peer_has_quorum(Exchange *x, const Peer *p);

/* Returns whether the peer's member has served for less than RETURN_GRACE. */
bool peer_has_just_returned(const Exchange *x, const Peer *p);

/* Returns a new etcd client, since a token of one cluster gets no answer from another; NULL on OOM. On a host without a
 * root client it can only read metrics. */
EtcdClient *exchange_open_etcd(Exchange *x);

/* Caller frees. */
char *peer_client_url(const Peer *p);

/* ---- exchange.c ---- */

/* Returns the last entry that the peer's rivals are known to have, or NULL. */
const char *peer_rivals_last(const Exchange *x, const Peer *p);

/* Gives each peer its history, and tells it of its rivals. With `quiet` the caller brings this host in line itself. */
int exchange_deliver(Exchange *x, bool quiet) _must_check_;

/* A whole exchange for a job, which then waits until the hosts have caught up, or cannot. `ret` may be NULL. */
int exchange_for_job(Work *w, char *const *addresses, bool all, Exchange **ret, char **reterr) _must_check_;
bool peer_is_listed_by_etcd(Exchange *x, const Peer *p); /* by a member of its source history */
