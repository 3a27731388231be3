/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/host-facts.h"

/* Describes this host's copy of the history, and its own place in it. The configuration must be in `facts` already. */
void history_add_facts(HostFacts *facts);
