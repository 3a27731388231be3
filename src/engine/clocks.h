/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/probe.h"
#include "work.h"

/* Compares this host's clock with those of the probe's nodes and of the members in config.yaml. It needs no etcd, and
 * ignores the hosts that do not answer within a few seconds. */
int clocks_compare(Work *w, ClockAnswer *ret, Error **reterr) _must_check_;
