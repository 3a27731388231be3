/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Puts the files and folders that a verb names into its request. These return an exit code; a failure has been said. */

#include "protocol/job-kind.h"

/* Sets the option to a resolved path. A link or the working directory may have added text that is not UTF-8. */
int request_set_path(const char *name, const char *path);

/* What the daemon is to open: an absolute path without symlinks. */
int request_path(const char *name, const char *path);

/* The installer's folder, and the caller's ssh agent, for a kind that takes them. */
int request_installer(const JobKind *kind);

/* Tells the user if this command does not run the installer, although dhetcd-add@ would. */
void note_unused_installer(void);

/* Replaces *kind with its variant that runs the installer, if there is one and --installer-dir= was given. Directory=
 * never has that effect. Returns an exit code. */
int request_select_kind(const JobKind **kind);
