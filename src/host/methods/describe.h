/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"
#include "protocol/host-facts.h"

/* Finds the facts that Describe and Examine share. */
int describe_this_host(const Call *c, HostFacts *ret, Error **reterr) _must_check_;
