/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The record of a run of the vendor's installer that a job of this host has begun, and that has not reached its end. */

#include "protocol/job-options.h"

#define INSTALLER_RUN_PATH DHETCD_STATE_DIR "/installer-run.json"

typedef struct InstallerRun {
        Pool *pool;
        const char *job;
        const char *dir;       /* the installer's folder */
        char *const *nodes;    /* that the job was to add; NULL: it only ran the installer */
        JobOptions options;    /* that a command needs to finish the installation; empty up to 1.7.0 */
        const char *upgrade;   /* the other version of Deephaven that the installer brings, or NULL */
        bool only_prepared;    /* the job has edited cluster.cnf and run the jar, but not master_install.sh */
        bool awaits_nodes;     /* "dhetcd install" has made the first run, and has prepared the new nodes */
        const char *entry;     /* the last entry of the history at the time of the run; NULL up to 1.9.0 */
        const char *installed; /* a stamp of the installed cluster.cnf when the record was written; NULL up to 1.4.0 */

        /* The times of a run that may have left commands on the nodes, in CLOCK_REALTIME; otherwise 0. */
        uint64_t began_usec, ended_usec;
} InstallerRun;
DECLARE_RECORD(InstallerRun, installer_run);

/* Writes the record before a run, and again after one that has stopped short. */
int installer_run_note(const InstallerRun *run, Error **reterr) _must_check_;

/* Writes the record again if it is that job's, whose installer may have installed a cluster.cnf before it was ended.
 * If the end of the run is unknown, the current time is recorded for it. */
int installer_run_renew(const char *job, Error **reterr) _must_check_;

/* Removes the record after a complete run. */
int installer_run_forget(Error **reterr) _must_check_;

/* Returns whether there is a record of a begun run, and nobody has written the installed cluster.cnf since. A change of
 * its owner or mode is no write. Any record is returned, and the caller frees it. */
bool installer_run_find(InstallerRun *ret);

/* Returns a text that changes whenever the installed cluster.cnf is written. Caller frees. */
char *installed_cnf_stamp(void);

/* Returns whether the first file was modified no earlier than the second, or only the first exists. */
bool file_is_newer(const char *path, const char *other);
