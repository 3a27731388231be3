/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds a backup, and proves it in the unit dhetcd-proof-ID.service, with which the worker exchanges two files:
 *
 *   request  { "name", "sha256", "etcd": the program, "scratch": a directory,
 *              "logins": [ { "user", "password", "reads": b } ] }
 *   result   { "sha256", "logins": [b], "revision", "version", "alarms" }, or { "error", "why" }
 *
 * The data is read with the first login that works and has "reads"; without one there is no revision. */

#include "disk/backup/backup-file.h"
#include "engine/work.h"

#define PROOF_REQUEST "proof.request"
#define PROOF_RESULT "proof.result"

/* Opens the backup of one of this host's jobs, or a file, as w->backup. */
int proof_open_backup(Work *w, const char *name, char **reterr) _must_check_;

/* Proves w->backup, and fills in what was found. Fails unless the root client of the backup or of this host can read
 * it. `own` are this host's facts. */
int proof_run(Work *w, const char *name, const HostFacts *own, char **reterr) _must_check_;

/* Returns { FOLDER: { "user", "password" } } of this host's client folders; NULL on OOM. */
json_t *client_logins_read(void);

/* Formats the time of a backup. */
const char *backup_time(uint64_t usec, char ret[static 64]);
