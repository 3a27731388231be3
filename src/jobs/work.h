/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One job: the world in which its steps work. Made from the request (jobs/JOB/job.json); the rest is found out
 * by the preflight, written to plan.json before anything is changed, and read from there when the job is recovered. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/config.h"
#include "basic/event.h"
#include "basic/job-kind.h"
#include "basic/json-util.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "etcd/etcd-client.h"
#include "plan.h"
#include "remote/host-client.h"
#include "txn/txn.h"

#define CALL_TIMEOUT (30 * USEC_PER_SEC) /* a host's or etcd's answer to a small question; ssh logins may be slow */
#define ETCD_TIMEOUT (10 * USEC_PER_SEC)
#define POLL_INTERVAL (100 * USEC_PER_MSEC)

/* Which hosts a step changes: Step.changes. */
enum {
        CHANGES_THIS_HOST = 1 << 0, /* where the job runs */
        CHANGES_MEMBERS = 1 << 1,
        CHANGES_NEW = 1 << 2, /* the nodes that the job adds; of a step for one of them, that one */
};

typedef struct Host {
        char *address;
        char *name;      /* member name, "etcd-2"; NULL where the host is no node */
        unsigned number; /* node number, from 1; 0 where the host is no node */
        char *peer_url, *client_url;
        uint64_t member_id; /* 0: not known yet */
        bool this_host;
        bool member;                  /* it had a vote before the job */
        bool leaves;                  /* the member that the job takes out */
        unsigned joins;               /* which of the job's nodes it is, from 1; 0: none */
        bool promoted;                /* one of the job's nodes, with a vote by now, as the newest member list said */
        bool queried;                 /* it has answered all questions of the preflight */
        bool asked_lock;              /* it may be locked by the job */
        bool undone;                  /* nothing of the job is left there */
        bool unreachable;             /* it did not answer when it was last asked to do something */
        bool lost;                    /* left out: taken over from, knows nothing of the job, or long unreachable */
        char digest[DIGEST_HEX_SIZE]; /* of its newest snapshot */
        HostFacts facts;              /* as the preflight found it */
        HostAdmin admin;
        char *hostname;  /* as it said when the plan was made; or NULL */
        json_t *changes; /* of its files, once the job is done; owned */
        json_t *relayed; /* the units of scripts there whose output this host's journal has; NULL: not known; owned */
        HostClient *client; /* owned */
} Host;

typedef struct Rescue { /* the request, if the job is a rescue */
        bool confirmed;
        char *job;      /* the stuck one that ends with it; NULL: none */
        char *snapshot; /* of a job, or a file; NULL: this member's own data */
} Rescue;

typedef struct Install { /* the same, where the vendor's installer is run */
        char *dir;       /* its folder */
        bool expects;    /* up to the failure that the vendor's page expects */
        int cancel_fd;   /* as the job's, also after the point of no return */
} Install;

typedef enum Revert {
        REVERT_NONE,
        REVERT_CHECKING, /* whether the job, which has succeeded, can be rolled back */
        REVERT_GOES,
} Revert;

typedef struct Work {
        char *job; /* its ID; NULL for a probe */
        JobKind kind;
        char *dir;    /* jobs/JOB */
        char **nodes; /* in the order in which they are added */
        char *old;    /* the address of the member that the job takes out; NULL: none */
        StepList steps;
        size_t present; /* members of the cluster, where all of the nodes vote already; else 0 */
        bool wait, restart_always, move_data_aside, require_odd, force;
        uint64_t wait_timeout; /* for the hosts' locks; microseconds */
        uint64_t deadline;     /* CLOCK_REALTIME: what is not promoted by then is rolled back; 0: none */
        Revert revert;
        Rescue rescue;
        Install install;
        Config *config;

        /* The plan. */
        char *cluster_id;
        Host *hosts; /* members and the job's nodes by node number, then this host where it is no node */
        size_t n_hosts;
        char *taken_over_from; /* the job's host, where this is not it; NULL otherwise */

        json_t *shared_settings; /* {KEY: s} of config.yaml: what is equal on all members; or NULL; owned */
        json_t *warnings;        /* of a probe, which writes nothing to the journal; else NULL; owned */
        uint64_t db_size;        /* bytes of the largest member's database, as the preflight found it */
        uint64_t copy_rate;      /* how fast they were read, bytes a second; 0: not known yet */

        EtcdClient *etcd;
        uint64_t late_until; /* CLOCK_BOOTTIME: until then a change of members that etcd has not answered may come */
        Txn *transaction;
        const Step *step; /* the present one, for the journal; index from 1 */
        unsigned step_index, step_count;
        const char *phase;
        bool undoing;        /* the whole job */
        uint64_t step_begun; /* CLOCK_BOOTTIME */
        json_t *logged;      /* {TEXT: CLOCK_BOOTTIME} of what may be said again and again; owned */
        char *waits_for;     /* the text of work_waits(), first logged at waits_since; owned */
        uint64_t waits_since;
        int cancel_fd; /* readable: the operator wants it back; -1: too late */
} Work;

/* Reads job.json and configuration; no connection is made yet. */
int work_load(const char *job, int cancel_fd, Work **ret, char **reterr) _must_check_;
Work *work_free(Work *w);
DEFINE_CLEANUP(Work *, work_free)

/* Creates a Work for a probe, without a job. `request` is {"nodes": […], "options": {…}}, `dir` is where it may keep
 * files. */
int work_new_probe(const json_t *request, const char *dir, int cancel_fd, Work **ret, char **reterr) _must_check_;

/* Save and load the plan. Loading returns -ENOENT if the job never saved one. */
int work_save_plan(Work *w, char **reterr) _must_check_;
int work_load_plan(Work *w, char **reterr) _must_check_;

/* From now on the calls to the hosts say that this host works on the job. */
int work_set_coordinator(Work *w, char **reterr) _must_check_;

/* The plan as every host keeps it (host_lock()), so that another one can take the job over. Caller frees. */
int work_portable_plan(Work *w, json_t **ret, char **reterr) _must_check_;

/* That step of the plan, as the job does it for a node (0: for the job); NULL where it does not. */
const Step *work_step(const Work *w, const Step *of_plan, unsigned node);
static inline bool work_was_begun(const Work *w, const Step *of_plan, unsigned node) {
        return txn_was_begun(w->transaction, work_step(w, of_plan, node));
}

/* Adds a host (with its client) to the plan; strings are copied. */
int work_add_host(Work *w, const char *address, const char *name, unsigned number, const char *peer_url,
                  const char *client_url, uint64_t member_id, Host **ret) _must_check_;

void work_drop_last_host(Work *w); /* takes the newest one off again */
/* Adds this host, if it is neither a member nor new, under the address that the others see. */
int work_add_this_host(Work *w, const HostFacts *facts, Host **ret, char **reterr) _must_check_;

Host *work_node(Work *w); /* the one that the present step is for; NULL where it is for the job */
Host *work_this_host(Work *w);
Host *work_find_member(Work *w, uint64_t member_id);
size_t work_members(const Work *w); /* voters before the job */
size_t work_members_after(const Work *w);

/* Returns the member that the job removes. Until its removal it counts as a member, unless it has no vote. */
Host *work_old_member(Work *w);
/* Returns whether a new node has the old member's address, in which case that member has no host of its own. */
bool work_replaces_in_place(Work *w);

/* All of the plan; with the others below, only those that are not lost. */
#define FOREACH_PLANNED(h, w) for (Host *h = (w)->hosts; h && h < (w)->hosts + (w)->n_hosts; h++)
#define FOREACH_HOST(h, w)                                                                                             \
        FOREACH_PLANNED (h, w)                                                                                         \
                if (!h->lost)
#define FOREACH_MEMBER(h, w)                                                                                           \
        FOREACH_HOST (h, w)                                                                                            \
                if (h->member)
/* Those that the job adds, lost or not. */
#define FOREACH_NEW(h, w)                                                                                              \
        FOREACH_PLANNED (h, w)                                                                                         \
                if (h->joins > 0)
#define FOREACH_VOTER(h, w)                                                                                            \
        FOREACH_HOST (h, w)                                                                                            \
                if (h->member || h->promoted)

/* Returns whether these bits of the step select the host. */
bool work_concerns(const Step *step, unsigned bits, const Host *h);
static inline bool work_changes(const Step *step, const Host *h) {
        return work_concerns(step, step->changes, h);
}

/* initial-cluster when `newest` has just been added: the members, and the job's nodes up to that one; NULL: all of
 * them. Caller frees; NULL on OOM. */
char *work_initial_cluster(const Work *w, const Host *newest);

/* Returns the path of the generated package, which only root may read. Caller frees. */
char *work_package_path(const Work *w);

/* The CA certificates the worker trusts: DIR/trust.pem, durable. Adding some reconnects the client. */
int work_trust(Work *w, const char *pem, char **reterr) _must_check_;
char *work_trust_path(const Work *w);

/* (Re)makes the etcd client with the root client's user and password. */
int work_open_etcd(Work *w, char **reterr) _must_check_;
/* Lets the client log in at the members of the plan. It keeps its connections and its token. 0 or -ENOMEM. */
int work_set_voters(Work *w) _must_check_;

/* ---- reporting ---- */

EventContext work_context(const Work *w, const Host *h); /* of the present step; borrowed */
void work_event(Work *w, EventKind kind, int priority, const Host *h, const char *format, ...) _printf_(5, 6);
/* Logs a line for the current step. With `repeats`, the same text is logged at most once a minute. */
void work_log_step(Work *w, EventKind kind, int priority, const EventContext *context, bool repeats, const char *text);
/* Logs progress of the present step, once a minute where the text is the same. */
void work_progress(Work *w, const char *format, ...) _printf_(2, 3);
/* The same, about one host (may be NULL), and how far what takes long has come. */
typedef struct Progress {
        uint64_t done, total, rate; /* the rate a second; 0: not known */
        const char *what;           /* "bytes", "entries"; NULL: nothing is counted */
        const char *phase;          /* NULL: "progress" */
        const char *unit;           /* the systemd unit it is about, or NULL */
} Progress;
void work_progress_of(Work *w, const Host *h, const Progress *progress, const char *format, ...) _printf_(4, 5);
/* Logs what the job is waiting for; `until` (CLOCK_BOOTTIME) is the deadline. */
void work_waits(Work *w, uint64_t until, const char *why);
/* Sets the status line without logging. */
void work_status(const Work *w, const char *text);
void work_host_unreachable(void *world, const char *address, uint64_t until); /* for host_client_on_unreachable() */
/* "waiting since 02:05:10, until 02:10:10: …", both CLOCK_BOOTTIME. Caller frees; NULL on OOM. */
char *waiting_text(uint64_t since, uint64_t until, const char *why);
/* Relays what a script printed as a unit of another host into this host's journal. */
void work_relay(Work *w, const Host *h, const char *unit, char *const *lines);

/* ---- waiting ---- */

/* Sleeps, or returns -ECANCELED when the operator cancels. */
int work_sleep(Work *w, uint64_t usec) _must_check_;
void work_no_cancel(void *world);

extern const TxnOps work_ops;
