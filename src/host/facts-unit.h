/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "method.h"
#include "protocol/host-facts.h"
#include "systemd/unit-state.h"

/* Reads the state of dh-etcd.service. */
int unit_read_etcd(const Call *c, UnitState *ret, Error **reterr) _must_check_;

/* These describe that unit, and the user that it runs as. The first needs the fact `time_usec`. */
void unit_add_facts(HostFacts *facts, const UnitState *u);
void unit_add_account(HostFacts *facts, const UnitState *u);
