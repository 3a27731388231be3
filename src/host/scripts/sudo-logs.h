/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The vendor's scripts call sudo, which runs no command whose session it cannot record. Its logs are an audit trail, so
 * a script writes them on the host itself, and no rollback touches them. */

#include "basic/cleanup.h"

#define SUDOERS "/etc/sudoers"

/* Lists the usual place of these logs, and the files and folders that a file of sudoers(5) names. A log that the file
 * asks for may not exist yet. Caller frees. */
char **sudo_logs_find(const char *sudoers) _must_check_;
