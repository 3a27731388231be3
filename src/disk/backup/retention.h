/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which nightly backups a host keeps. The other backups go with the records of their jobs. */

#include "backup-store.h"

typedef struct Retention {
        unsigned days, weeks;
        const char *cluster_id; /* the backups of other installations are never pruned */
        const char *tonight;    /* this backup is kept whatever its date */
        char *const *held;      /* these are marked as held first */
} Retention;

/* Sets expired[i] for each item. Of the verified backups these stay: the newest `days`, the last of each of `days`
 * days, and the last of each of `weeks` weeks. Only days and weeks that have a backup count, so neither a pause nor a
 * wrong clock expires any. The others displace no verified one. Backups that are dated after tonight's are
 * counted apart, since either their clock or the present one is wrong. A backup with damaged files or a damaged date
 * stays for as long as it would have without the damage. */
void retention_choose(const StoredBackups *all, const Retention *keep, bool expired[]);

/* Returns the number of backups that were removed. */
int retention_apply(const BackupStore *s, const Retention *keep, Error **reterr) _must_check_;
