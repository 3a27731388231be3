/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The backups on a former member. They contain the data, keys and passwords of the cluster. */

#include "engine/work.h"
#include "inspect/view.h"

typedef struct FormerBackups {
        char **chosen; /* the IDs of the backups to delete */
        unsigned kept;
        uint64_t bytes; /* of the chosen ones */
} FormerBackups;

void former_backups_done(FormerBackups *f);

/* Chooses the nightly backups of which a member has a good copy, and reports each backup. A job has the member read its
 * copy first, while a plan relies on the last check. */
int former_backups_choose(Work *w, const View *v, Host *former, FormerBackups *ret, Error **reterr) _must_check_;
int former_backups_remove(Host *former, char *const *ids, Error **reterr) _must_check_;
