/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tests whether the cacert files of a host's client directories verify the members' certificates. */

#include "protocol/deephaven-facts.h"
#include "protocol/host-requests.h"

/* Sets `serving_ca` and `coming_ca` of the facts from the client directories in `dir`. Only the names of directories
 * are reported, because their files belong to another user. */
void client_trust_check(const char *dir, const DescribeDeephavenRequest *request, DeephavenFacts *facts);
