/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the settings of two versions of cluster.cnf. Comments, order, quotes and the generated part do not count,
 * and nodes are identified by their names rather than their numbers. */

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

/* Lists the settings that differ. The values of those that look like secrets are masked. */
CnfChanges cnf_changes_between(const ClusterCnf *before, const ClusterCnf *after);

/* Returns a record of the settings that reveals their names and the roles, but no other value. Caller frees. */
char *cnf_record_settings(const ClusterCnf *cnf, const char key[static CNF_RECORD_KEY_SIZE]);

/* Returns whether the record was made with another key, so that its digests cannot be compared. */
bool cnf_record_has_other_key(const char *record, const char key[static CNF_RECORD_KEY_SIZE]);

/* Lists the settings that differ from such a record. Their values are digests. A damaged record counts as empty. */
CnfChanges cnf_changes_since(const char *record, const ClusterCnf *now, const char key[static CNF_RECORD_KEY_SIZE]);

/* Reads CNF_RECORD_KEY. Caller frees. */
int cnf_record_key_read(char **ret, Error **reterr) _must_check_;

/* Returns the record for a new schedule. If the installer directory has no readable cluster.cnf yet, nobody can have
 * approved a change, so the installed file is recorded instead. Caller frees. */
int cnf_record_directory(const char *dir, char **ret, Error **reterr) _must_check_;

/* Returns the name of the setting, such as "DH_VERSION" or "ROLE_MERGE of node dh4". Caller frees. */
char *cnf_change_name(const CnfChange *change);

/* Returns "NAME: FROM -> TO". Caller frees. */
char *cnf_change_describe(const CnfChange *change);

/* Joins the first few of such names, and counts the others. Caller frees. */
char *cnf_change_names_join(char *const *names);
