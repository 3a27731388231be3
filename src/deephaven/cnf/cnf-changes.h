/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the settings of two versions of cluster.cnf. Comments, order, quotes and the generated part do not count,
 * except for settings that a person has appended to it. Nodes are identified by their names, not their numbers. */

#include "cluster-cnf.h"
#include "protocol/probe.h"

#define CNF_GENERAL ""
#define CNF_RECORD_KEY_SIZE 32U

typedef struct CnfChanges {
        Pool *pool;
        CnfChange *items;
        size_t n_items;
} CnfChanges;

void cnf_changes_done(CnfChanges *changes);

/* Lists the settings that differ. A value is masked unless it is known to be harmless. */
CnfChanges cnf_changes_between(const ClusterCnf *before, const ClusterCnf *after);

/* Returns whether a job that adds or replaces members makes such a change itself. Every job verifies that the etcd
 * nodes of the file are the members, so these changes need no approval. */
static inline bool cnf_change_is_routine(const CnfChange *change, bool all_roles) {
        return change->membership || (change->drops_etcd_node && all_roles);
}

/* Adds the keys that a person has probably appended to the generated part of `cnf`, because the generated part of
 * `reference` has nothing like them. `reference` may be NULL. */
void cnf_list_appended(const ClusterCnf *cnf, const ClusterCnf *reference, char ***keys);

/* Returns the settings as a JSON object with one section for each node, and the section CNF_GENERAL for the other keys.
 * A section maps names to values, which need not be UTF-8. With a `key`, every value except a role is replaced by its
 * digest. `reference` is as above. Caller frees. */
json_t *cnf_settings_list(const ClusterCnf *cnf, const ClusterCnf *reference, const char *key);
CnfChanges cnf_settings_compare(json_t *before, json_t *after);

/* Returns a keyed digest as a JSON string. */
json_t *cnf_digest(const char *text, const char *key);

/* Returns digests of the settings in the generated part, and of the settings from which the jar generates it. Caller
 * frees. */
json_t *cnf_generated_list(const ClusterCnf *cnf, const char *key);

/* Returns whether a setting has different values in two such lists, although the jar had the same input. A person has
 * then changed it, and has probably appended it earlier. */
bool cnf_generated_was_edited(const json_t *before, const json_t *after, const char *setting);

/* Returns the name of the setting, such as "DH_VERSION" or "ROLE_MERGE of node dh4". Caller frees. */
char *cnf_change_name(const CnfChange *change);

/* Returns "NAME: FROM -> TO", or for masked values a text such as "NAME is changed". Caller frees. */
char *cnf_change_describe(const CnfChange *change);
