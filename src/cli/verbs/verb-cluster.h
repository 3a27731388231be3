/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "cli/cli.h"
#include "protocol/probe.h"

/* Prints the table of members, and a summary. `brief` omits the table if all is well. */
void cluster_print(const ClusterStatus *cluster, bool brief);
