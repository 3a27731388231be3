/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Detects an installer that is older than the installed Deephaven. Each upgrade may use a directory of its own, so
 * Directory= or a schedule can still point to an earlier one. A version that is unknown never counts as older. */

#include <stdbool.h>

#include "basic/error.h"

/* Compares the leading dot-separated numbers of two versions. Either may be NULL. */
bool deephaven_version_is_older(const char *version, const char *other);

/* Fails with -EUCLEAN, naming both versions, if `version` is older than the installed one. `dir` is for the message. */
int downgrade_check_version(const char *dir, const char *version, Error **reterr) _must_check_;

/* The same for DH_VERSION in the cluster.cnf of an installer directory. */
int downgrade_check_dir(const char *dir, Error **reterr) _must_check_;

/* Takes an allocated directory name, or NULL. Frees it and returns NULL if its installer is older. */
char *installer_dir_unless_older(char *dir);
