/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts of a job: the role of each in the cluster, whether it can be reached, and what the job holds there. */

#include <stdbool.h>
#include <stdint.h>

#include "etcd/etcd-client.h"
#include "inspect/host-role.h"
#include "remote/host-client.h"
#include "txn/step.h"

typedef enum HostReach {
        REACH_ANSWERS,
        REACH_SILENT, /* it did not answer the last call */
        REACH_LOST,   /* the job goes on without it */
} HostReach;

typedef enum HostHold {
        HOLD_NONE,
        HOLD_LOCKED, /* the job has asked for its lock, and may have changed it */
        HOLD_UNDONE, /* the job's changes are undone; it may still be locked */
} HostHold;

typedef struct Host {
        char *address;
        char *name;      /* member name, "etcd-2"; NULL where the host is no node */
        unsigned number; /* node number, from 1; 0 where the host is no node */
        char *peer_url, *client_url;
        uint64_t member_id; /* 0: not known yet */
        unsigned joins;     /* which of the job's nodes it is, from 1; 0: none */
        bool this_host;
        HostRole role;
        HostReach reach;
        HostHold hold;
        const char *unready;          /* why a new node needs the installer first, static; NULL: it does not */
        bool untried;                 /* a rehearsal runs no script on this new node, which is not ready */
        bool diverged;                /* its member's data differs from that of the majority */
        bool member_down;             /* its member gave no answer, and the job does not ask it again */
        bool failed;                  /* a call has failed in this attempt of the step */
        bool given_up;                /* by recover/way-out.h, which does that once */
        bool spared;                  /* the job restarts members, but not this one */
        char digest[DIGEST_HEX_SIZE]; /* of its newest snapshot */
        HostFacts facts;              /* as the newest call of Describe found them */
        char *hostname;               /* as it said when the plan was made; or NULL */
        char **dependents;            /* the units that ran before the job, and stop with its member; owned */
        char **kept_files;            /* the files that its undo has left, and the copies of displaced ones; owned */
        json_t *changes;              /* of its files, once the job is done; owned */
        json_t *logins;  /* { FOLDER: stamp } of its client folders that have logged in (protocol/survey.h); owned */
        json_t *relayed; /* the units of scripts there whose output this host's journal has; NULL: not known; owned */
        HostClient *client;      /* owned */
        uint64_t etcd_timed_out; /* CLOCK_BOOTTIME: when its etcd last left a question unanswered; 0 after an answer */
} Host;

typedef struct Roster {
        char *cluster_id; /* the vendor's, not etcd's */
        Host *hosts;      /* members and the job's nodes by node number, then this host where it is no node */
        size_t n_hosts;
        uint64_t saved_election_usec; /* as plan.json has it, for a recovery, which has no facts of the hosts */
        uint64_t etcd_cluster_id;     /* 0: not known, as in a recovery */
        uint64_t examined_cluster_id; /* etcd's before the job, which a restore changes; 0: unknown */
        json_t *baseline;      /* the findings of the preflight (inspect/checks/check.h); NULL: it ran no such checks */
        bool decided;          /* the job goes forward, whoever recovers it; set before any member acts on that */
        char *entry;           /* of the history, on which the job builds; NULL until it has all its locks */
        json_t *notes;         /* see notes_share() */
        EtcdMembers *examined; /* the member list that the roster was made from; NULL: no quorum gave one */
} Roster;

void roster_done(Roster *roster);
void roster_set_cluster_id(Roster *roster, const char *id);

/* Returns the longest election timeout of the hosts' etcd, and at least etcd's default of one second. */
uint64_t roster_election_timeout(const Roster *roster);

/* Returns whether the host had a vote before the job, and still has it. */
static inline bool host_is_member(const Host *h) {
        return h->role == ROLE_MEMBER || h->role == ROLE_LEAVING;
}
static inline bool host_votes(const Host *h) {
        return host_is_member(h) || h->role == ROLE_JOINED;
}
static inline bool host_leaves(const Host *h) {
        return h->role == ROLE_LEAVING || h->role == ROLE_LEFT;
}
static inline bool host_is_lost(const Host *h) {
        return h->reach == REACH_LOST;
}
static inline void host_set_lost(Host *h, bool lost) {
        h->reach = lost ? REACH_LOST : REACH_ANSWERS;
}
/* Records whether one of the job's nodes has a vote. */
static inline void host_set_promoted(Host *h, bool promoted) {
        h->role = promoted ? ROLE_JOINED : ROLE_JOINING;
}

typedef enum HostSet {
        HOSTS_ALL,
        HOSTS_PRESENT, /* all but the lost ones */
        HOSTS_MEMBERS, /* host_is_member(), but the lost ones */
        HOSTS_VOTERS,  /* host_votes(), but the lost ones */
        HOSTS_NEW,     /* the nodes that the job adds, lost or not */
        HOSTS_TRIED,   /* the same, but those that a rehearsal leaves untried */
} HostSet;

/* Returns the next host of the set after `previous`, or its first after NULL; NULL at the end. */
Host *roster_next(const Roster *roster, HostSet set, const Host *previous);
#define FOREACH_HOST(h, w, set)                                                                                        \
        for (Host *h = roster_next(&(w)->roster, set, NULL); h; h = roster_next(&(w)->roster, set, h))
SshOptions work_ssh_options(const Work *w); /* borrows from the configuration */

/* Creates a client with the job's ssh settings. If they or the address are invalid, its calls fail. Caller frees. */
HostClient *work_new_client(const Work *w, const char *address, bool local);

/* Adds a host with its client; strings are copied. Pointers to other hosts are not valid afterwards. */
Host *work_add_host(Work *w, const char *address, const char *name, unsigned number, const char *peer_url,
                    const char *client_url, uint64_t member_id);
void work_drop_last_host(Work *w);
/* Adds this host, if it is neither a member nor new, under the address that the others see. */
int work_add_this_host(Work *w, const HostFacts *facts, Host **ret, Error **reterr) _must_check_;

/* From now on the calls to the hosts say that this host works on the job. */
int work_set_coordinator(Work *w, Error **reterr) _must_check_;

/* From now on they name this entry of the history, or none. */
void work_set_entry(Work *w, const char *id);

Host *work_node(const Work *w); /* the one that the present step is for; NULL where it is for the job */
Host *work_this_host(const Work *w);
Host *work_find_host(const Work *w, const char *address);
Host *work_find_member(const Work *w, uint64_t member_id);
Host *work_old_member(const Work *w); /* the one that the job removes */
size_t work_members(const Work *w);   /* voters before the job */
size_t work_members_after(const Work *w);

/* Returns whether a new node has the old member's address, in which case that member has no host of its own. */
bool work_replaces_in_place(const Work *w);

/* Which hosts a step changes: Step.changes. */
enum {
        CHANGES_THIS_HOST = 1 << 0, /* where the job runs */
        CHANGES_MEMBERS = 1 << 1,
        CHANGES_NEW = 1 << 2, /* the nodes that the job adds; of a step for one of them, that one */
        CHANGES_ALL = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
};

/* Returns whether these bits of the step select the host. */
bool work_concerns(const Step *step, unsigned bits, const Host *h);
static inline bool work_changes(const Step *step, const Host *h) {
        return work_concerns(step, step->changes, h);
}

/* initial-cluster when `newest` has just been added: the members, and the job's nodes up to that one; NULL: all of
 * them. Caller frees. */
char *work_initial_cluster(const Work *w, const Host *newest);
