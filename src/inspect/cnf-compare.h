/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How a cluster.cnf differs from etcd's member list. The file may be another account's: only valid host names and
 * addresses are taken from it. */

#include "deephaven/cnf/cnf-nodes.h"
#include "gather.h"
#include "protocol/next-steps.h"

typedef struct CnfStatus {
        CnfNodes *nodes;
        bool has_errors; /* the lists below are empty then */

        char **missing;    /* members that are not etcd nodes of the file */
        char **unresolved; /* etcd nodes whose names do not resolve, as long as one may be a missing member */
        char **removed;    /* etcd nodes that are no members, since a job of this host has removed them */
        char **others;     /* the other etcd nodes that are no members: new ones, or removed elsewhere */
} CnfStatus;

void cnf_status_done(CnfStatus *s);

/* Tells `removed` from `others`; may be NULL. */
typedef bool (*CnfWasRemoved)(const CnfNode *node, const void *userdata);

/* Returns -ENOENT if there is no such file, and other errors if it cannot be read. */
int inspect_cnf(const InspectedHosts *hosts, const char *path, char *const *members, CnfWasRemoved was_removed,
                const void *userdata, CnfStatus *ret) _must_check_;

/* The same for a file that was read already. */
int compare_cnf(const InspectedHosts *hosts, const ClusterCnf *cnf, char *const *members, CnfWasRemoved was_removed,
                const void *userdata, CnfStatus *ret) _must_check_;

static inline bool cnf_status_differs(const CnfStatus *s) {
        return s->has_errors || s->missing || s->removed || s->others;
}

typedef enum CnfFit {
        CNF_FITS,    /* the file's etcd nodes are the members */
        CNF_MAY_FIT, /* they may be the members under other names or addresses, or the file cannot be judged */
        CNF_DIFFERS, /* they are certainly not the members */
} CnfFit;

/* A pure function. `answered` lists the addresses at which a host has reported all of its own addresses. */
CnfFit cnf_judge_fit(const CnfStatus *s, char *const *answered);

/* A name or address by which "dhetcd cnf" finds the node; NULL if it has no valid one. */
const char *cnf_node_label(const CnfNode *node);

/* Returns the node's first address, by which accounts name hosts; else its label. */
static inline const char *cnf_node_address(const CnfNode *node) {
        return node->addresses ? node->addresses[0] : cnf_node_label(node);
}

/* Returns the folder in the settings, else the one from which a job of this host ran the installer last, else
 * DH_LOCAL_DIR of the installed cluster.cnf; or NULL. Installers of older versions are skipped. Caller frees. */
char *find_installer_dir(void);

/* Finds the job that was queued last among those that `matches` selects. Returns whether there is one. */
bool newest_job(bool (*matches)(const JobRecord *job, const void *what), const void *what, JobRecord *ret);
