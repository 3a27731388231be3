/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds out whether this host's etcd is ready, whatever the Type= of dh-etcd.service. etcd is ready once it has its
 * data and has reached a quorum. At that moment it notifies systemd, and starts to accept connections on its client
 * port. Unless the unit waits for the notification, the port is tested. */

#include "method.h"
#include "systemd/unit-state.h"

/* Waits until the etcd that has been started is ready. Returns -ETIMEDOUT at the deadline, and fails at once if etcd
 * exits, even if systemd restarts it. The call must run in its own unit. */
int member_wait_ready(const Call *c, uint64_t deadline, Error **reterr) _must_check_;

/* Returns true if etcd is running and is known not to be ready yet. May take a few seconds. */
bool member_is_starting(const Call *c, const UnitState *unit);
