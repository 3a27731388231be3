/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"

/* Sets the facts `listening` and `listeners` from this host's open TCP ports. */
void listeners_add_facts(HostFacts *facts);
