/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"
#include "systemd/unit-state.h"

/* Finds the directories that keep etcd's user from its data. The configuration and the data directories must be in
 * `facts` already. */
void barriers_add_facts(const UnitState *unit, HostFacts *facts);
