/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The facts from which next_steps_find() decides. */

#include "basic/names.h"
#include "basic/string-util.h"
#include "protocol/job-kind.h"
#include "protocol/job-record.h"
#include "tasks.h"

#define START_ETCD_COMMAND "systemctl start " DH_ETCD_UNIT

/* A node of cluster.cnf. The installer and etcd may know a host by different addresses. */
typedef struct CnfHost {
        const char *label;   /* the address or name by which "dhetcd cnf" finds the node */
        const char *address; /* the one that etcd uses or would use, if that is known; otherwise the label */
        char *const *other_roles;
} CnfHost;

/* How a cluster.cnf differs from the member list. The lists of nodes contain labels, and an empty list is NULL. */
typedef struct CnfDifference {
        bool known;      /* the file was read */
        bool has_errors; /* the lists are empty then */
        bool indirect;   /* the file has a member under another address than etcd */
        bool uncertain;  /* a node with any role may be one of the missing members */

        char *const *missing;   /* the members that are not known to be etcd nodes of the file */
        char *const *undecided; /* the etcd nodes that may be those members */
        char *const *others;    /* the etcd nodes that are certainly not members */
        char *const *to_ask;    /* the hosts whose addresses would make the result more exact */
        CnfHost *hosts;         /* all nodes, in the order of the file */
        size_t n_hosts;
} CnfDifference;

static inline bool cnf_may_differ(const CnfDifference *cnf) {
        return cnf->has_errors || cnf->missing || cnf->others;
}

/* For the file to be right, each missing member would have to be one of the undecided nodes. */
static inline bool cnf_certainly_differs(const CnfDifference *cnf) {
        return cnf->others || strv_length(cnf->missing) != strv_length(cnf->undecided);
}

/* Finds a node by its label or its address. For an unknown host, both are `name`. */
CnfHost cnf_host(const CnfDifference *cnf, const char *name);

/* Returns the address of the new node if the only difference is one node in place of one member, or else NULL. */
const char *cnf_replacement(const CnfDifference *cnf);

/* Returns "dhetcd cnf VERB --installer-dir='DIR' HOST…", which without a directory edits the installed file. Caller
 * frees. */
char *cnf_command(const char *verb, const char *dir, char *const *hosts);

typedef enum DeephavenState { DEEPHAVEN_MAY_RUN, DEEPHAVEN_RUNS, DEEPHAVEN_IS_DOWN } DeephavenState;

/* `note` may be NULL. */
DeephavenState deephaven_state_after_job(const DeephavenNote *note);

/* The cluster and the Deephaven installation, as site_gather() finds them. */
typedef struct SiteFacts {
        char *const *members;    /* NULL if the member list is unknown */
        char *const *silent;     /* members that cluster.cnf lacks, and that are known not to answer */
        char *const *former;     /* the hosts of the history that are not members */
        char *const *gone;       /* former members that were unreachable when they left, and have not returned */
        const char *member_host; /* a member that can run etcd jobs; NULL if this host can */
        const char *successor;   /* the new node of a replacement that failed after it had removed the dead member */
        bool needs_repair;       /* config.yaml or the client files still list a member that a job has removed */

        const char *dir;         /* the installer's directory; NULL if it is unknown */
        const char *dir_host;    /* the host that has this directory, if that is known to be another one */
        const char *jar_command; /* regenerates the installer's scripts; may be NULL */
        bool scripts_outdated;   /* that command has not run since cluster.cnf was edited */
        CnfDifference edited;    /* the cluster.cnf in the installer's directory */
        CnfDifference installed; /* the one with which the installer last ran to completion */

        const char *unfinished;  /* describes an installation that was started and not completed, or NULL */
        char *const *new_nodes;  /* those that the installation was to add with "grow"; may be NULL */
        JobOptions options;      /* of the job that started the installation, or else of this job */
        char *const *schedules;  /* the first nodes of the pending schedules that would add a new node */
        char *const *left_since; /* the members that jobs have removed since the installer last started */
        bool awaits_nodes;       /* "dhetcd install" has made the first run, and has prepared the new nodes */

        const char *installer_schedule; /* one of `schedules` that would also complete the installation, or NULL */
        DeephavenState deephaven;       /* the caller of site_gather() adds this */

        /* Only a job knows the remaining facts. */
        char *const *requested; /* the nodes that the job was asked to add, and has not added */
        bool after_job;         /* the facts are for a summary; at any other time, a host in `gone` may be back */
        bool members_changed;   /* the job has changed the members, and the installer has not completed since */
        bool edited_by_job;     /* the job has added its nodes to cluster.cnf, and was rolled back */
        char *const *outdated;  /* the hosts whose client files only the installer updates */
} SiteFacts;

/* A job that has ended. */
typedef struct JobOutcome {
        const JobKind *kind; /* may be NULL */
        const JobOrder *order;
        JobState state;
        const Error *problem; /* may be NULL */
        bool canceled;        /* a request to cancel has ended it, rather than a failure */
        bool reverted;        /* "dhetcd rollback" was run for it */
        bool preview;         /* it was refused because only its plan was requested */
        bool restart_failed;  /* a member that it restarted has not been seen to serve since */

        const char *retry_time;  /* for a scheduled job: the time to suggest for a new schedule */
        bool installer_outdated; /* Deephaven is now newer than the job's installer */
} JobOutcome;

/* Every member may be NULL or empty. */
typedef struct Situation {
        const JobOutcome *job;
        const SiteFacts *site;
        const EtcdTrouble *etcd;
        const DeephavenNote *deephaven;
        const Tasks *tasks; /* further tasks that the job has found, such as restarts */
} Situation;
