/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a script changes outside etcd's configuration: /etc/etcd, the paths of WritePaths=, and what the script that
 * enables dh-etcd may write. These paths have a snapshot of their own beside the step's, and are undone with it. A
 * script gets copies of the folders, unless systemd must see what it writes. Where it writes in place, the paths are
 * compared just before and after its run. A difference may be another program's, so the undo keeps each file that it
 * displaces. */

#include "basic/config.h"
#include "host/method.h"

/* Adds a path to the list, without links. Where a folder on the way is missing, that folder is added instead. */
int elsewhere_add(char ***paths, const char *path, const Config *config, Error **reterr) _must_check_;

/* Adds the files of dh-etcd's unit, and the other unit files that have etcd in their name. */
void elsewhere_add_units(char ***paths);

/* Lists the folders that must be writable so that these paths can be made, replaced or changed. */
void elsewhere_folders(char *const *paths, char ***folders);

/* Takes the snapshot before a script runs. With `units`, new unit files of that kind count as the script's, too. */
int elsewhere_begin(const Call *c, char *const *paths, bool units, Error **reterr) _must_check_;

/* Records what the script has made of the paths, also for an earlier one that was interrupted. The script's
 * unit must have ended. */
int elsewhere_end(const Call *c, Error **reterr) _must_check_;

/* The first takes a snapshot of the folders and copies it for a script. The second applies the script's changes. */
int elsewhere_copy(const Call *c, char *const *folders, const char *copies, char **ret_snapshot,
                   Error **reterr) _must_check_;
int elsewhere_replace(const Call *c, const char *snapshot, const char *copies, Error **reterr) _must_check_;
