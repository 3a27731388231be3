/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* TakeOver: a job of another host, which never comes back, becomes a job of this one, made from this host's copy of its
 * plan. Whether the other host is really unreachable the worker finds out, before it does anything. */

#include "protocol/roster.h"
#include "store.h"

/* Reads this host's copy of the job's plan. Returns -ENOENT if there is none. The caller frees *ret in any case. */
int takeover_read_plan(const char *job, PortablePlan *ret, Error **reterr) _must_check_;

int takeover_request(JobStore *s, const char *id, const Requester *by, Error **reterr) _must_check_;
