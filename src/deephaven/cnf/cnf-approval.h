/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A schedule approves the changes of cluster.cnf that are pending when it is created. It stores a record of the
 * installer's file and the installed one, with which its run is compared. */

#include "basic/names.h"
#include "cnf-changes.h"

/* The random key of the digests that a schedule stores in place of values. dhetcdd creates it, and only root can read
 * it, so nobody else can test a guessed password against a digest. */
#define CNF_RECORD_KEY DHETCD_STATE_DIR "/schedule.key"

/* Reads CNF_RECORD_KEY. Caller frees. */
int cnf_record_key_read(char **ret, Error **reterr) _must_check_;

/* Returns a record of the settings of both files that reveals their names and the roles, but no other value.
 * `installed` may be NULL. Caller frees. */
char *cnf_record_settings(const ClusterCnf *cnf, const ClusterCnf *installed,
                          const char key[static CNF_RECORD_KEY_SIZE]);

/* Returns the record for a new schedule, and fails if a file exists but cannot be read. If the installer directory has
 * no cluster.cnf yet, nobody can have approved a change, so the installed file is recorded instead. Caller frees. */
int cnf_record_directory(const char *dir, char **ret, Error **reterr) _must_check_;

typedef struct CnfRun {
        const ClusterCnf *cnf;       /* in the installer directory */
        const ClusterCnf *installed; /* NULL if it does not exist */
        bool all_roles;              /* the job may delete a node with all its roles */
        bool regenerates;            /* the job replaces the generated part, or has done so */
} CnfRun;

/* Names the changes that a run would deploy, although they were not pending when the record was made. `ret_edited` gets
 * the settings that were edited since, and `ret_reverted` those that were installed from elsewhere, and that the run
 * would overwrite. Fails if the record is damaged, or was made with another key. */
int cnf_find_unapproved(const CnfRun *run, const char *record, const char key[static CNF_RECORD_KEY_SIZE],
                        char ***ret_edited, char ***ret_reverted, Error **reterr) _must_check_;

/* Reads a cluster.cnf for a record or a comparison. *ret stays NULL if the file does not exist. */
int cnf_read_if_present(const char *path, ClusterCnf **ret, Error **reterr) _must_check_;
