/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The view of an installation: etcd's members and their status, and for each host its facts and what it can reach. It
 * is gathered part by part (gather.h), and judged by the table of checks. A fact is a value, absent, or unknown; then
 * the reason stands beside it. */

#include "call-times.h"
#include "disk/installer-run.h"
#include "etcd/etcd-client.h"
#include "guidance/job-command.h"
#include "guidance/next-steps.h"
#include "host-role.h"
#include "protocol/cluster-status.h"
#include "remote/host-client.h"

#define VOTER_LAG_MAX 1000U /* entries a voter may be behind and still be called healthy */

typedef enum MemberHealth {
        MEMBER_NOT_STARTED,
        MEMBER_NO_ANSWER,
        MEMBER_OTHER, /* another member, or one of another cluster, answers in its place */
        MEMBER_NO_LEADER,
        MEMBER_ALARM,
        MEMBER_LAGGING,
        MEMBER_HEALTHY,
} MemberHealth;

/* What a member reports without a login, and so without a quorum. */
typedef enum MemberSign { SIGN_UNKNOWN, SIGN_NO_LEADER, SIGN_LEADER } MemberSign;

typedef enum MemberData {
        DATA_UNKNOWN,
        DATA_AGREES,
        DATA_DIFFERS,  /* from that of a majority */
        DATA_DISPUTED, /* the voters differ, and no majority agrees */
} MemberData;

/* When a member's address has last joined the cluster, by the history; in CLOCK_REALTIME. */
typedef struct MemberJoin {
        uint64_t usec;        /* of the first entry that lists it again; 0: none does */
        uint64_t absent_usec; /* when it had left before; 0: it has not */
        bool by_job;          /* that entry's job has added it, so it was no member until then */
        const char *host;     /* whose clock `usec` is from; may be NULL */
} MemberJoin;

/* Why a running Deephaven process needs a restart, from the least to the most serious. See restart-need.h. */
typedef enum RestartReason {
        RESTART_ADDITION = 1 << 0,  /* It does not know a voter that a job has added. */
        RESTART_COMING_CA = 1 << 1, /* It lacks a CA to which a renewal is about to switch. */
        RESTART_NO_MEMBER = 1 << 2, /* It knows none of the voters. */
        RESTART_NEW_CA = 1 << 3,    /* It lacks the CA that the members use since a renewal. */
        RESTART_ABANDON = 1 << 4,
        RESTART_RESCUE = 1 << 5,
        RESTART_RESTORE = 1 << 6,
} RestartReason;

/* A renewal, restore, rescue or abandonment in the history that running processes do not follow by themselves. */
typedef struct ClusterChange {
        RestartReason reason;
        bool doubtful;            /* The history does not show whether the CA is new. */
        const char *job, *host;   /* that made the change */
        const char *completed_by; /* the second phase of a renewal, if that was another job */
        uint64_t usec;            /* CLOCK_REALTIME of that host */
        char *const *hosts;       /* the members whose client files the job has updated, or that it has abandoned */
} ClusterChange;

typedef struct ViewMember {
        uint64_t id; /* 0: an endpoint that does not answer, where there is no member list */
        const char *name,
                *peer_url;         /* borrowed from the list; NULL without one. The name is "" before the first start */
        char address[ADDRESS_MAX]; /* "": its URLs have names only */
        char *endpoint;            /* NULL: it has never started */
        bool learner;
        bool skipped;      /* the job goes on without it, so it is not asked for its status */
        bool vote_unknown; /* a job was adding it, and no member list tells whether it was promoted */

        MemberHealth health;
        EtcdStatus status; /* valid if it answers */
        uint64_t lag;
        bool silent;              /* nothing at all answers there */
        bool certificate_refused; /* a server answers there, but the TLS handshake fails */
        bool unverified; /* that is because only its host could vouch for its certificate, and is unreachable */
        Error *error;    /* why it does not answer */
        MemberSign sign; /* asked only where no quorum gave the member list */

        bool has_metrics;
        EtcdMetrics metrics;
        MemberData data;
        MemberJoin joined;
} ViewMember;

typedef enum ListSource { LIST_NONE, LIST_OF_ONE_MEMBER, LIST_OF_QUORUM } ListSource;

/* An endpoint of this host's root client at which an etcd answers that is not a member. */
typedef struct ViewStranger {
        char *url;
        uint64_t cluster_id, member_id;
} ViewStranger;

typedef struct ViewCluster {
        ListSource source;
        EtcdMembers *list;
        Error *error;     /* why no quorum gave the list */
        int error_code;   /* with that text */
        bool id_is_own;   /* the list has the cluster ID of this host's member */
        char **endpoints; /* of this host's root client */

        /* Without a list: those that this host's files name, or else one for each of the endpoints. */
        ViewMember *members;
        char **assumed; /* the names and peer URLs of members from files; NULL: there are none */
        size_t n_members;
        ViewStranger *strangers;
        size_t n_strangers;
        bool auth_off; /* etcd asks nobody for a password */
        uint64_t leader;
        EtcdAlarms alarms;
        Error *alarms_error; /* why the alarms and the authentication are unknown, although a voter works */
        int64_t revision;

        int64_t data_revision; /* at which the voters' data was compared */
        Error *data_error;     /* why it could not be */
        bool keys_agree;       /* If the voters differ, then only in their auth revisions. */
} ViewCluster;

typedef struct ViewHost {
        char address[ADDRESS_MAX];
        bool this_host;
        HostRole role; /* in the job */
        bool changed;  /* before a rollback: its files have changed since the job */

        bool misses_entries; /* another host has entries of the history that this one has to catch up with */

        HostFacts facts; /* without an answer: `error` */
        Error *error;
        int error_code;
        int64_t clock_skew;             /* microseconds that its clock is certainly ahead of this host's */
        char cannot_reach[ADDRESS_MAX]; /* a host that answers this one, but not that one; "": none is known */
        HostAdmin admin;                /* without a name: not asked, or `admin_error` */
        Error *admin_error;
        SurveyAnswer survey; /* empty: not asked, or `survey_error` */
        Error *survey_error;
        CallTimes survey_times;   /* CLOCK_BOOTTIME */
        DeephavenFacts deephaven; /* empty: not asked */
        char **journal;    /* of its etcd after the survey; only where another host's connection to it has failed */
        Error *undo_error; /* why it gave no facts for `after_undo` */
} ViewHost;

/* In a rehearsal the new nodes run as a cluster of their own, and stand in the view as learners. */
typedef struct ViewScratch {
        uint16_t client_port;
        const char *peer_trust;      /* PEM: what the members would learn to trust by their restart; NULL: nothing */
        bool members_refuse_clients; /* the same holds for the certificates of the new nodes' clients */
} ViewScratch;

/* One side of a split. */
typedef struct ViewSide {
        char **members;         /* the addresses of those that answer */
        char *last_entry;       /* of its history, in words; NULL: it has none */
        int64_t revision, keys; /* -1: unknown */
        bool serves;
        bool reverted; /* it has gone back to a state from before the other side's members were added */
} ViewSide;

/* A pending schedule of this host that would be refused now, or whose examination has not ended. */
typedef struct ViewSchedule {
        char *node;        /* the first one, which names the schedule */
        char *description; /* "the addition of NODES on DATE" */
        Error *refusal;    /* NULL: the examination has timed out */
} ViewSchedule;

typedef struct View {
        Pool *pool;
        uint64_t now;    /* CLOCK_REALTIME */
        bool after_undo; /* the hosts' files and roles are as the rollback of the job would leave them */
        ViewCluster cluster;
        ViewHost *hosts;
        size_t n_hosts;
        ViewSide sides[4];
        size_t n_sides;           /* 0: the cluster is not split */
        char **awaited_running;   /* the former members that have not been heard of, and whose peer port answers */
        MembershipRecord removed; /* `left` lists the hosts that jobs have removed; only for the doctor */
        ViewSchedule *schedules;
        size_t n_schedules;
        bool schedules_skipped;     /* a pending one was not examined to its end */
        const ViewScratch *scratch; /* NULL: the new nodes run in no scratch cluster */
        char *installer_dir;        /* the folder of the vendor's installer; NULL: not known */
        InstallerRun installer_run;
        SiteFacts site; /* borrows from that run if it is unfinished */
        struct {
                const Error *unusable; /* why the folder in this host's settings cannot be used, or NULL */
                const char *instead;   /* a usable directory of the installed version, or NULL */
                bool denied;           /* root may not look at it, though its owner may */
                const char *temporary; /* that folder, or the one of a schedule, if a reboot may erase it */
                bool temporary_is_scheduled;
                const char *cnf_fault; /* why the installer's next run would fail, or NULL */
                SiteFacts site;        /* describes the directory that has this fault */
        } installer;
        DeephavenFacts *further_nodes; /* the other nodes of cluster.cnf; `outside` if dhetcd is not set up there */
        size_t n_further_nodes;
        ClusterChange *changes; /* oldest first */
        size_t n_changes;
        struct {
                const char *id;                /* NULL: no job */
                const char *vendor_cluster_id; /* NULL: each host's own counts */
                uint64_t leaving;              /* the member that it takes out; 0: none */
                bool move_data_aside, force;
                JobCommand request;          /* for suggested commands; it has no verb without a job */
                bool begins;                 /* the view is that of the job's examination */
                bool before_installer;       /* the vendor's installer is still to run */
                bool after_installer;        /* it has run, and has to have brought what the new nodes lacked */
                bool may_upgrade;            /* it is not known to bring the members' version of Deephaven */
                bool unit_runs_installer;    /* Directory= is set */
                bool generates_certificates; /* it is a renewal that runs the generator */
                const char *replaces;        /* the stuck job that ends with it; NULL: none */
                bool from_backup;            /* the members get the data of a backup, which has so many bytes: */
                uint64_t backup_bytes;
                char *const *installer_output; /* the last lines of the first run, if it has failed */
        } job;
} View;

void view_done(View *v);
void view_hosts_done(View *v);
void view_cluster_done(ViewCluster *c);

#define FOREACH_VIEW_MEMBER(m, v)                                                                                      \
        for (ViewMember *m = (v)->cluster.members; m && m < (v)->cluster.members + (v)->cluster.n_members; m++)
#define FOREACH_VIEW_HOST(h, v) for (ViewHost *h = (v)->hosts; h && h < (v)->hosts + (v)->n_hosts; h++)

/* Each returns NULL if there is none. An address may be NULL. */
ViewHost *view_host(const View *v, const char *address);
ViewHost *view_host_of_url(const View *v, const char *url, uint16_t *ret_port);
ViewHost *view_this_host(const View *v);
const HostFacts *view_facts(const View *v, const char *address); /* NULL also if the host does not answer */
ViewMember *view_member_at(const View *v, const char *address);
ViewMember *view_member_by_id(const View *v, uint64_t id);
ViewMember *view_member_by_peer(const View *v, const char *peer_url);

/* Adds a member that no member list has confirmed. Without an endpoint it gets the client port at its peer address.
 * Strings are copied, and may be NULL. Pointers to other members are not valid afterwards. */
ViewMember *view_assume_member(View *v, const char *name, const char *peer_url, const char *endpoint);

static inline bool member_answers(const ViewMember *m) {
        return m->health >= MEMBER_OTHER;
}
/* Returns whether the member's etcd runs, though it gives no status: that may need a login, and a login a quorum. */
static inline bool member_runs_without_status(const ViewMember *m) {
        return !member_answers(m) && m->sign != SIGN_UNKNOWN;
}

/* Returns whether the member takes part in the quorum, or would with a vote. One with an alarm or a lag does. */
static inline bool member_works(const ViewMember *m) {
        return m && m->health >= MEMBER_ALARM;
}
static inline bool member_never_started(const ViewMember *m) {
        return m && m->name && m->name[0] == '\0';
}
static inline const char *member_address(const ViewMember *m) {
        return m->address[0] ? m->address : NULL;
}
/* Returns the address of a member, or else whatever names it. */
const char *member_label(const ViewMember *m);

/* Advises repeating the job's request with one more option. A check serves several verbs, so it names only the
 * option. */
Advice *view_advise_option(const View *v, const char *option, const char *purpose) _must_check_;

/* Returns whether this host knows that its member has left the cluster. */
static inline bool view_is_of_former_member(const View *v) {
        const ViewHost *own = view_this_host(v);

        return own && own->facts.left_by && !view_member_at(v, own->address);
}

/* Returns whether a host has the vendor's scripts that an addition needs. */
bool host_has_deephaven(const HostFacts *facts);

/* These judge a new node for a plan, a rehearsal and a job alike, in words that follow its address. The first returns
 * what it is known to lack, and the second why it is not known to be ready; else they return NULL. */
const char *view_node_lacks(const View *v, const ViewHost *h);
const char *view_node_unready(const View *v, const ViewHost *h);

/* Returns whether the host is a new node that is known to lack etcd or its account. */
static inline bool view_node_lacks_etcd(const ViewHost *h) {
        return h->role == ROLE_JOINING && !h->survey.etcd.has_usual &&
               (h->survey.etcd.no_program || h->survey.etcd.no_account);
}

/* Returns whether the host is a new node that is known to lack something which the installer will bring. */
bool view_awaits_installer(const View *v, const ViewHost *h);

/* Returns the certificates of a host whose member has started and stays in the cluster; else NULL. */
const TlsFacts *view_member_tls(const View *v, const ViewHost *h);

/* Returns the first such host that verifies clients with the same certificates as `h`; NULL if `h` verifies none. */
const ViewHost *view_client_verifier(const View *v, const ViewHost *h);

const ViewHost *view_newest_backup(const View *v); /* the examined host that has it; NULL: none has one */

/* Returns Deephaven's facts of a host of the view, or after those of a further node; NULL after the last one. */
static inline const DeephavenFacts *view_node(const View *v, size_t i) {
        if (i < v->n_hosts)
                return &v->hosts[i].deephaven;
        return i - v->n_hosts < v->n_further_nodes ? v->further_nodes + i - v->n_hosts : NULL;
}

static inline bool view_loses_serving_member(const View *v) {
        const ViewMember *m = v->job.leaving ? view_member_by_id(v, v->job.leaving) : NULL;

        return member_works(m) && !m->learner;
}

size_t view_voters(const View *v);
size_t view_voters_alive(const View *v);
bool view_majority_is_alive(const View *v);
bool view_quorum_is_lost(const View *v); /* so many voters are silent that no quorum can form */
uint64_t view_db_size(const View *v);    /* the largest */

/* Returns whether etcd has rejected this host's root client, which says nothing about the quorum. */
static inline bool view_login_is_refused(const View *v) {
        return v->cluster.source != LIST_OF_QUORUM && v->cluster.error_code == -EACCES;
}

/* Returns how many working voters may fail, whichever they are, while the others still form a quorum. Voters that are
 * not connected to each other do not. */
size_t view_fault_tolerance(const View *v);
bool view_has_voters_apart(const View *v);

/* Returns a sentence for each alarm with the commands that clear it, or NULL. Caller frees. */
Error *view_explain_alarms(const View *v, bool by_address);

/* The status borrows nothing from the view. */
ClusterStatus view_cluster_status(const View *v);

/* Returns the size at which a member raises NOSPACE, from its metrics or else from its config.yaml. Returns UINT64_MAX
 * if there is no limit, or if neither is known. `facts` may be NULL. */
uint64_t member_quota(const ViewMember *m, const HostFacts *facts);
