/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The machines that the nodes of a cluster.cnf stand for. The file names them; etcd knows them by address. */

#include "cluster-cnf.h"

/* The name service. Each function returns -ENOENT for an unknown name or address, -EAGAIN if the service failed. */
typedef struct CnfResolver {
        int (*addresses_of)(const char *name, char ***ret);
        int (*name_of)(const char *address, char **ret);
} CnfResolver;

/* The resolver of this host. It needs the network. A name for a loopback address yields this host's addresses. The
 * addresses of a name are cached for up to a minute. */
extern const CnfResolver cnf_system_resolver;

typedef struct CnfNode {
        unsigned number;    /* the n of DH_NODE_n_… */
        bool etcd;          /* ROLE_ETCD=true */
        char **other_roles; /* the other roles that are true, such as "QUERY"; or NULL */
        char *name;         /* NAME, or NULL */
        char *host;         /* HOST, else NAME, else the key that a file without names has (ADDRESS); or NULL */
        char *route;        /* INSTALLER_ROUTE, or NULL */
        char **spellings;   /* every name and address that the file has for the node */
        char **addresses;   /* what the spellings resolve to, in canonical form; NULL if none does */
        char *unresolved;   /* the reason, where there are no addresses */
        bool host_resolves; /* `host` is an address, or resolves with or without the domain; a route does not count */
} CnfNode;

typedef struct CnfNodes {
        CnfNode *items; /* items[n - 1] is node n */
        size_t n;
} CnfNodes;

CnfNodes *cnf_nodes_free(CnfNodes *nodes);
DEFINE_CLEANUP(CnfNodes *, cnf_nodes_free)

/* Lists all nodes, also of a file with errors. Without a resolver only literal addresses count. No lookup begins later
 * than 20 s after the first. A name that does not resolve is no error: see CnfNode.unresolved. */
int cluster_cnf_nodes(const ClusterCnf *c, const CnfResolver *resolver, CnfNodes **ret) _must_check_;

/* The node that has this address, in any valid spelling, or this name; NULL if none has. Where several have it, an etcd
 * node is preferred. Looks nothing up. */
const CnfNode *cnf_nodes_find(const CnfNodes *nodes, const char *host);

bool cnf_node_is_this_host(const CnfNode *node);

/* The canonical spelling of an IP address, or NULL if the text is none. Points into `buffer`. */
const char *cnf_address(const char *text, char buffer[static 46]);

/* Whether the text has the form of a host name or an address. */
bool cnf_host_is_valid(const char *text);
