/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/event.h"

/* Logs the mode, owner, size and name of each entry in a package, for "dhetcd report". Unlike package_archive_read(),
 * it accepts any tar archive. It logs nothing if the file does not exist. */
void package_log_listing(const char *path, const EventContext *context);
