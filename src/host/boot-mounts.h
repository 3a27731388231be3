/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the file systems that hold etcd's data now with those that the next boot will mount. */

#include <systemd/sd-bus.h>

#include "protocol/host-facts.h"

/* Fills in the facts about mounts. The configuration and the data directories must be in `facts` already. */
void boot_mounts_add_facts(sd_bus *bus, HostFacts *facts);

/* Lists the mount points that etcd passes on the way to its data, except "/". `wal_dir` may be NULL. */
int data_mounts_list(sd_bus *bus, const char *data_dir, const char *wal_dir, char ***ret, Error **reterr) _must_check_;
