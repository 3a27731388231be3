/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"
#include "systemd/unit-state.h"

/* Sets the fact `proxy` from the environment that dh-etcd.service would get at its next start. */
void unit_proxy_add_facts(sd_bus *bus, const UnitState *unit, HostFacts *facts);
