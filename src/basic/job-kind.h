/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a job may do. A new kind is a line here: JOB_NAME, and plan_name, the plan of its steps; an entry of the table
 * in job-kind.c; and a verb of dhetcd(1). */

#include <stdbool.h>

#define JOB_NODES_MAX 16U /* of one job */

#define JOB_KINDS(X)                                                                                                   \
        X(ADD, add)         /* nodes to the cluster, all of them or none */                                            \
        X(RESCUE, rescue)   /* a member that has lost its quorum; its one node is itself */                            \
        X(REPAIR, repair)   /* what the doctor finds; its one node is this host */                                     \
        X(INSTALL, install) /* run the vendor's installer; its one node is this host */                                \
        X(GROW, grow)       /* the vendor's page from its first step to its last: installer, add, installer */         \
        X(REMOVE, remove)   /* a member from the cluster, alive or dead */                                             \
        X(REPLACE, replace) /* the same, and a new node in its place */                                                \
        X(BACKUP, backup)   /* of etcd's data; its one node is this host, which keeps it */

#define X(NAME, name) JOB_##NAME,
typedef enum JobKind { JOB_KINDS(X) _JOB_KIND_MAX, _JOB_KIND_INVALID = -22 /* -EINVAL */ } JobKind;
#undef X

typedef struct JobTraits {
        const char *name;    /* "add": in job.json */
        const char *action;  /* polkit's, for who asks for it */
        unsigned nodes_max;  /* that are named; 0: it is about this host */
        bool adds;           /* its nodes join the cluster */
        const char *doing;   /* "adding etcd node"; for job_phrase(), like the next one */
        const char *noun;    /* "addition of etcd node" */
        const char *job_did; /* how a job ended well, "added to the etcd cluster" */
} JobTraits;

/* Returns the traits of a job kind; never NULL. */
const JobTraits *job_traits(JobKind kind);

/* _JOB_KIND_INVALID for what is not known, and for NULL. */
JobKind job_kind_from_string(const char *name);

/* "adding etcd nodes 10.0.0.2, 10.0.0.3"; caller frees, NULL on OOM. The title begins with a capital letter. */
char *job_phrase(const char *phrase, char *const *nodes);
char *job_title(JobKind kind, char *const *nodes);

/* Every job has an ID, by which its host, all others, their units and the journal know it. */
#define JOB_ID_DIGITS 8U
bool job_id_is_valid(const char *s); /* so many lowercase hexadecimal digits; false for NULL */
