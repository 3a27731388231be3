/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "exchange.h"

/* Brings a host in line with the last entry of its history, which is all that happens after a job has ended. Each host
 * does that for itself; only one whose release keeps no history is served by another. May be repeated after a crash.
 * Returns -EBUSY while a job that is still at work has locked the host. */
int peer_catch_up(Exchange *x, const Peer *p, char **reterr) _must_check_;
