/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* cluster.cnf, the installer's configuration: lines KEY=value, which the installer's jar reads as Java properties and
 * its scripts source. What is not understood is kept byte for byte, and nothing is ever expanded or run.
 *
 * From the first DH_NODE_COUNT= on the file is what the installer's jar generated ("the generated part"); above it is
 * what an operator wrote, and nodes are read only from there. A node has a NAME, and may have a HOST and an
 * INSTALLER_ROUTE: see cnf-nodes.h. In a file without names a node's host is in the one key, besides roles, that
 * every node has with a value of its own (DH_NODE_1_ADDRESS=, …_2_ADDRESS=): the "host key". */

#include <stdbool.h>
#include <stddef.h>

#include "basic/error.h"

#define CNF_FILE "cluster.cnf"
#define CNF_INSTALLED "/etc/sysconfig/deephaven/" CNF_FILE
#define CNF_SIZE_MAX (1024U * 1024U)
#define CNF_NODES_MAX 999U

typedef struct CnfEntry {
        size_t line; /* from 1 */
        /* Offsets in the text: of the line, the key, the value without its quote, and the next line. */
        size_t line_start, key_start, start, next_line;
        bool generated;
        unsigned node;      /* DH_NODE_n_…; 0: another key */
        char *key;          /* whole */
        const char *suffix; /* of a node's: what follows DH_NODE_n_; else NULL. Borrowed from key */
        char *value;        /* without its quotes */
        char *literal;      /* the value as a shell reads it; NULL if that takes an expansion */
        char quote;         /* '"', '\'' or '\0' */
} CnfEntry;

typedef struct CnfFinding {
        bool error;  /* else a warning */
        size_t line; /* from 1; 0: the whole file */
        char *text;
        const char *sed; /* a script for "sed -i" that corrects it, or NULL */
} CnfFinding;

typedef struct ClusterCnf {
        char *text;
        CnfEntry *entries;
        size_t n_entries;
        CnfFinding *findings;
        size_t n_findings;
        unsigned n_nodes; /* the highest n above the generated part */
        size_t generated; /* where that begins in the text, or the end */
        size_t generated_line;
        const char *host_key; /* suffix; NULL if unknown. Borrowed */
} ClusterCnf;

/* Parses cluster.cnf. Returns -EINVAL only if it contains NUL or is too large; other problems become findings. */
int cluster_cnf_parse(const char *data, size_t size, ClusterCnf **ret, Error **reterr) _must_check_;

/* Reads and parses a cluster.cnf that another account may own. */
int cluster_cnf_read(const char *path, ClusterCnf **ret, Error **reterr) _must_check_;
ClusterCnf *cluster_cnf_free(ClusterCnf *c);
DEFINE_CLEANUP(ClusterCnf *, cluster_cnf_free)

/* The first finding that is an error, or NULL. */
const CnfFinding *cluster_cnf_error(const ClusterCnf *c);

/* "line 3: TEXT", and the command that corrects the file at `path`, if there is one. */
Error *cnf_finding_describe(const CnfFinding *finding, const char *path);

static inline bool cluster_cnf_has_generated(const ClusterCnf *c) {
        return c->text[c->generated] != '\0';
}

/* Entry DH_NODE_node_SUFFIX above the generated part, or NULL. */
const CnfEntry *cluster_cnf_find(const ClusterCnf *c, unsigned node, const char *suffix);
const char *cluster_cnf_value(const ClusterCnf *c, unsigned node, const char *suffix); /* NULL if absent or empty */
const char *cluster_cnf_local_dir(const ClusterCnf *cnf); /* DH_LOCAL_DIR; NULL unless it is a plain path */
const char *cluster_cnf_domain(const ClusterCnf *c);      /* DH_DOMAIN_ROOT, or NULL */
/* The value of the host key, else HOST, NAME or ADDRESS; or NULL. */
const char *cluster_cnf_host(const ClusterCnf *c, unsigned node);
bool cluster_cnf_is_etcd(const ClusterCnf *c, unsigned node);

/* Returns 1 if the generated part matches the nodes above it, 0 if there is none, -EDOM if it is for other nodes. */
int cluster_cnf_generated_check(const ClusterCnf *c) _must_check_;

/* ---- cluster-cnf-edit.c ---- */

typedef struct CnfResolver CnfResolver;

typedef struct CnfAddition {
        char *const *hosts;          /* NAME, ADDRESS or NAME=ADDRESS; none: only the generated part is dropped */
        char *const *roles;          /* "QUERY=true"; of each host, besides ETCD=true */
        const char *host_key;        /* a key that gets the host too; NULL: as the nodes that are there */
        const CnfResolver *resolver; /* NULL: nothing is looked up */
} CnfAddition;

typedef struct CnfRemoval {
        char *const *hosts;
        bool all_roles; /* a node goes whole, also if it has other roles */
        const CnfResolver *resolver;
        char ***ret_unlisted; /* receives the hosts for which there was nothing to remove; may be NULL */
} CnfRemoval;

/* "QUERY" (true) or "QUERY=false" as it is written; -EINVAL with what is wrong. ETCD=false is refused. */
int cluster_cnf_role(const char *text, char **ret, Error **reterr) _must_check_;

/* The text without the generated part, and with each host as an etcd node: DH_NODE_n_… with the next n, or
 * ROLE_ETCD=true for one that is there in other roles. Refused (-EINVAL) where the file has errors, or a host is an
 * etcd node in it already; -ENXIO for an address that needs a name. Caller frees. */
int cluster_cnf_add(const ClusterCnf *c, const CnfAddition *a, char **ret, Error **reterr) _must_check_;

/* The text without the generated part, and with no host as an etcd node: a node with other roles gets ROLE_ETCD=false,
 * any other loses its lines, and the nodes after it move up. Refused (-EINVAL) where the file has errors, or no etcd
 * node would be left. If there is nothing to remove, the text is unchanged. Caller frees. */
int cluster_cnf_remove(const ClusterCnf *c, const CnfRemoval *removal, char **ret, Error **reterr) _must_check_;
