/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds a backup, and proves it in the unit dhetcd-proof-ID.service. */

#include "disk/backup/backup-file.h"
#include "engine/work.h"
#include "inspect/view.h"
#include "protocol/proof.h"

/* Opens a file, or the backup of a job. That is fetched from another host if this one has no copy. */
int proof_open_backup(Work *w, const char *name, Backup **ret, Error **reterr) _must_check_;

/* Proves the backup, and fills in what was found. Fails unless the root client of the backup or of this host can read
 * it. `own` are this host's facts. With `mending`, as for a restore, a recorded proof that still holds is enough. */
int proof_run(Work *w, Backup *b, const char *name, const HostFacts *own, const Mending *mending,
              Error **reterr) _must_check_;

/* Returns { FOLDER: ClientLogin } of this host's client folders. */
json_t *client_logins_read(void);

/* Formats the time of a backup. */
const char *backup_time(uint64_t usec, char ret[static 64]);

/* Returns a sentence that compares the keys of a proved backup with the present ones. Caller frees. */
char *backup_compare_keys(Work *w, const Backup *b, const View *v);
