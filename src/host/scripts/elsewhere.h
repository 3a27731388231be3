/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a script changes on the host itself instead of on copies: the paths of WritePaths=, and what the script that
 * enables dh-etcd may write. These paths have a snapshot of their own beside the step's, and are undone with it. */

#include "host/method.h"

/* Adds a path to the list, without links. Where a folder on the way is missing, that folder is added instead. */
int elsewhere_add(char ***paths, const char *path, char **reterr) _must_check_;

/* Lists the folders that must be writable so that these paths can be made, replaced or changed. */
int elsewhere_folders(char *const *paths, char ***folders) _must_check_;

/* Takes the snapshot before a script runs, and records what the script has made of the paths after it. */
int elsewhere_begin(const Call *c, char *const *paths, char **reterr) _must_check_;
int elsewhere_end(const Call *c, char **reterr) _must_check_;

/* The same for every step whose script was interrupted. */
int elsewhere_end_all(const Call *c, char **reterr) _must_check_;
