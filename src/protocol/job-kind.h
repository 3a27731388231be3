/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a job may do. A new kind is a line here (JOB_NAME, and plan_name, the plan of its steps) and an entry of the
 * table in job-kind.c, from which the daemon, the worker and the command line take all that they know of it. */

#include <stdbool.h>

#define JOB_NODES_MAX 16U /* of one job */

#define JOB_KINDS(X)                                                                                                   \
        X(ADD, add)           /* nodes to the cluster, all of them or none */                                          \
        X(RESCUE, rescue)     /* a member that has lost its quorum; its one node is itself */                          \
        X(REPAIR, repair)     /* what the doctor finds; its one node is this host */                                   \
        X(INSTALL, install)   /* run the vendor's installer; its one node is this host */                              \
        X(GROW, grow)         /* the vendor's page from its first step to its last: installer, add, installer */       \
        X(REMOVE, remove)     /* a member from the cluster, alive or dead */                                           \
        X(REPLACE, replace)   /* the same, and a new node in its place */                                              \
        X(REHEARSE, rehearse) /* an addition, tried without touching the cluster */                                    \
        X(DEFRAG, defrag)     /* of every member's database; its one node is this host */                              \
        X(RENEW, renew)       /* of every member's certificates; its one node is this host */                          \
        X(RESTORE, restore)   /* all members to the data of a backup; its one node is this host */                     \
        X(VERIFY_BACKUP, verify_backup) /* in a throwaway etcd; its one node is this host */                           \
        X(BACKUP, backup)               /* of etcd's data; its one node is this host, which keeps it */

#define X(NAME, name) JOB_##NAME,
typedef enum JobKind { JOB_KINDS(X) _JOB_KIND_MAX, _JOB_KIND_INVALID = -22 /* -EINVAL */ } JobKind;
#undef X

/* An option of the request for a job, as org.dhetcd1(5) lists them. */
typedef struct JobOption {
        const char *name;
        char type;             /* D-Bus: 'b', 's', or 't' for microseconds */
        const char *values[3]; /* the only strings that are allowed; none: any */
        bool required;
} JobOption;

typedef struct JobTraits {
        const char *name;         /* "add": in job.json, and the verb of dhetcd(1) */
        const char *action;       /* polkit's, for who asks for it */
        const JobOption *options; /* the last has no name; NULL: it takes none */

        unsigned nodes_max; /* that are named; 0: it is about this host */
        bool adds;          /* its nodes join the cluster */
        bool rehearses;     /* with `adds`: they are only tried, and nothing of the job remains */
        bool removes;       /* a member leaves for good: its node or, if it also adds, the option "old" */
        bool leaves_out;    /* it may end a stuck job, and leaves silent members out: they are stopped on return */
        bool queues;        /* it waits for other jobs, instead of being refused */
        bool previews;      /* "dhetcd plan" shows what it would do */

        const char *doing;   /* "adding etcd node"; for job_phrase(), like the next one */
        const char *noun;    /* "addition of etcd node" */
        const char *job_did; /* how a job ended well, "added to the etcd cluster" */
        const char *confirm; /* on a terminal the verb shows the plan and this sentence, and asks; NULL: it does not */

        const char *synopsis, *help; /* of a verb that only starts it; NULL if its verb does more, in cli/dhetcd.c */
} JobTraits;

/* Returns the traits of a job kind; never NULL. */
const JobTraits *job_traits(JobKind kind);

/* Returns whether the nodes are members once such a job has succeeded. */
static inline bool job_adds_members(JobKind kind) {
        return job_traits(kind)->adds && !job_traits(kind)->rehearses;
}

/* Returns NULL if that kind of job takes no such option. */
const JobOption *job_find_option(JobKind kind, const char *name);

/* _JOB_KIND_INVALID for what is not known, and for NULL. */
JobKind job_kind_from_string(const char *name);

/* "adding etcd nodes 10.0.0.2, 10.0.0.3"; caller frees, NULL on OOM. The title begins with a capital letter. */
char *job_phrase(const char *phrase, char *const *nodes);
char *job_title(JobKind kind, char *const *nodes);

/* Every job has an ID, by which its host, all others, their units and the journal know it. */
#define JOB_ID_DIGITS 8U
bool job_id_is_valid(const char *s); /* so many lowercase hexadecimal digits; false for NULL */
