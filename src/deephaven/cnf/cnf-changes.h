/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the settings of two versions of cluster.cnf. Comments, order, quotes and the generated part do not count,
 * except for settings that a person has appended to it. Nodes are identified by their names, not their numbers. */

#include "basic/names.h"
#include "cluster-cnf.h"
#include "protocol/probe.h"

/* The random key of the digests that a schedule stores in place of values. dhetcdd creates it, and only root can read
 * it, so nobody else can test a guessed password against a digest. */
#define CNF_RECORD_KEY DHETCD_STATE_DIR "/schedule.key"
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

/* Returns a record of the settings of both files that reveals their names and the roles, but no other value.
 * `installed` may be NULL. Caller frees. */
char *cnf_record_settings(const ClusterCnf *cnf, const ClusterCnf *installed,
                          const char key[static CNF_RECORD_KEY_SIZE]);

/* Returns whether the record was made with another key, so that its digests cannot be compared. */
bool cnf_record_has_other_key(const char *record, const char key[static CNF_RECORD_KEY_SIZE]);

typedef struct CnfRun {
        const ClusterCnf *cnf;       /* in the installer directory */
        const ClusterCnf *installed; /* NULL if it cannot be read */
        bool all_roles;              /* the job may delete a node with all its roles */
        bool regenerates;            /* the job replaces the generated part, or has done so */
} CnfRun;

/* Names the changes that a run would deploy, although they were not pending when the record was made. `ret_edited` gets
 * the settings that were edited since, and `ret_reverted` those that were installed from elsewhere, and that the run
 * would overwrite. A damaged record approves nothing. */
void cnf_find_unapproved(const CnfRun *run, const char *record, const char key[static CNF_RECORD_KEY_SIZE],
                         char ***ret_edited, char ***ret_reverted);

/* Reads CNF_RECORD_KEY. Caller frees. */
int cnf_record_key_read(char **ret, Error **reterr) _must_check_;

/* Returns the record for a new schedule. If the installer directory has no readable cluster.cnf yet, nobody can have
 * approved a change, so the installed file is recorded instead. Caller frees. */
int cnf_record_directory(const char *dir, char **ret, Error **reterr) _must_check_;

/* Returns the name of the setting, such as "DH_VERSION" or "ROLE_MERGE of node dh4". Caller frees. */
char *cnf_change_name(const CnfChange *change);

/* Returns "NAME: FROM -> TO", or for masked values a text such as "NAME is changed". Caller frees. */
char *cnf_change_describe(const CnfChange *change);
