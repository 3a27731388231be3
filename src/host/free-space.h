/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"

/* Returns the free space of the file system that the path is on, or would be; -1 if that cannot be found out. */
int64_t free_bytes(const char *path);

/* Sets the fact `without_inodes`. The data directory and the backup directory must be in `facts` already. */
void free_space_add_inodes(HostFacts *facts);
