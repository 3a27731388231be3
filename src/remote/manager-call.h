/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

#include "protocol/probe.h"

/* Calls a method of org.dhetcd1.Manager that takes no arguments, and reads its answer into a record with a pool. A
 * probe's failure is an error. Nobody is asked for a password. Returns -EBUSY if too many checks are running. */
int manager_call(sd_bus *bus, const char *method, uint64_t timeout, const RecordType *type, void *ret,
                 Error **reterr) _must_check_;

/* Calls Resolve in the same way, for the name of a node. */
int manager_resolve(sd_bus *bus, const char *name, uint64_t timeout, ResolveAnswer *ret, Error **reterr) _must_check_;
