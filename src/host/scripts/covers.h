/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Places where a script may write, but whose changes are discarded when it exits. The mounts are made by the main
 * process of the script's unit, before it starts the script. */

#include "basic/error.h"

/* Lists the files and missing paths of WritePaths= that are to be covered, separated by colons. */
#define COVERED_VARIABLE "DHETCD_COVERED"

/* Gives this process writable copies of the paths in COVERED_VARIABLE. */
int covers_mount_write_paths(Error **reterr) _must_check_;

/* Gives this process an empty, writable DH_CONFIG_BACKUPS, where Deephaven's scripts save the files that they replace.
 * The job has its own snapshots of those. Does nothing if a setting has already made that path writable. */
int covers_mount_backups(Error **reterr) _must_check_;

/* Copies the upper levels of a directory tree to the same path below `copies`, without any file. */
int covers_copy_folders(const char *folder, const char *copies, Error **reterr) _must_check_;
