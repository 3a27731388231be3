/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether the vendor's installer has begun an installation, and has not completed it. By the vendor's page, Deephaven
 * is not consistent until then. */

#include "cnf-match.h"
#include "disk/installer-run.h"

/* A complete run leaves its cluster.cnf on every node. Returns true only if this host is one of these nodes, and its
 * installed file has other etcd nodes. */
bool installed_cnf_is_stale(const CnfNodes *nodes);

/* Finds an unfinished run on this host: that of a job, or one by hand, which has no `job`. */
bool installation_is_unfinished(InstallerRun *ret);

/* Returns the folder in the settings, else the one from which a job of this host ran the installer last, else
 * DH_LOCAL_DIR of the installed cluster.cnf; or NULL. Installers of older versions are skipped. Caller frees. */
char *find_installer_dir(void);

/* Finds the job that was queued last among those that `matches` selects. Returns whether there is one. */
bool newest_job(bool (*matches)(const JobRecord *job, const void *what), const void *what, JobRecord *ret);

/* Reads the installed cluster.cnf, and resolves its nodes. */
int installed_cnf_nodes(CnfNodes **ret, Error **reterr) _must_check_;
