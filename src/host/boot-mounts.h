/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the file systems that hold etcd's data now with those that the next boot will mount. */

#include <systemd/sd-bus.h>

#include "protocol/host-facts.h"

/* Fills in the facts about mounts. The configuration and the data directories must be in `facts` already. */
void boot_mounts_add_facts(sd_bus *bus, HostFacts *facts);
