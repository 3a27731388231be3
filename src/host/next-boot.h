/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What works on this host now, and would not work after its next boot. */

#include <systemd/sd-bus.h>

#include "protocol/host-facts.h"

/* Fills in other_etcd and next_boot. The data directory must be in `facts` already. */
void next_boot_add_facts(sd_bus *bus, HostFacts *facts);
