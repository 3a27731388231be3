/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides which node of cluster.cnf is which member, for refusals, next steps and the doctor alike. A host may have a
 * second address, or a translated one that it does not know itself. A node is therefore a member, certainly not a
 * member, or undecided. */

#include "deephaven/cnf/cnf-nodes.h"
#include "view.h"

typedef struct CnfEvidence {
        const SiteFacts *site; /* its members, former members and new nodes */
        const json_t *answers; /* { ADDRESS: [ADDRESS] }: the addresses that the host at an address has reported */
} CnfEvidence;

/* Returns CnfEvidence.answers for the hosts of a view. Caller frees. */
json_t *view_host_addresses(const View *v);

/* Returns the one of `hosts` that the node is known to be, or NULL. */
const char *cnf_node_among(const CnfNode *node, char *const *hosts, const json_t *answers);

/* A pure function. The result lies in the pool. */
void cnf_match(const CnfNodes *nodes, const CnfEvidence *evidence, Pool **pool, CnfDifference *ret);

/* Resolves the nodes of the file, and matches them. */
int cnf_match_file(const ClusterCnf *cnf, const CnfEvidence *evidence, Pool **pool, CnfDifference *ret) _must_check_;

/* Returns the node's first address, or else its name if that is valid, or else NULL. */
const char *cnf_node_label(const CnfNode *node);
