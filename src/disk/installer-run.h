/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The record of a run of the vendor's installer that a job of this host has begun, and that has not reached its end. */

#include "basic/record.h"

typedef struct InstallerRun {
        Pool *pool;
        const char *job;
        const char *dir;    /* the installer's folder */
        char *const *nodes; /* that the job was to add; NULL: it only ran the installer */
} InstallerRun;
DECLARE_RECORD(InstallerRun, installer_run);

/* Writes the record before a run, and again after one that has stopped short. */
int installer_run_note(const InstallerRun *run, Error **reterr) _must_check_;

/* Writes the record again if it is that job's, whose installer may have installed a cluster.cnf before it was ended. */
int installer_run_renew(const char *job, Error **reterr) _must_check_;

/* Removes the record after a complete run. */
int installer_run_forget(Error **reterr) _must_check_;

/* Returns whether there is a record, and nobody has installed a cluster.cnf on this host since it was written. */
bool installer_run_find(InstallerRun *ret);

/* Returns whether the file has changed later than the installed cluster.cnf, or this host has none. */
bool is_newer_than_installation(const char *path);
