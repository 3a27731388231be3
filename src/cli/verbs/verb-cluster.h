/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "cli/cli.h"

/* Prints the "cluster" member of the answer to Probe. Returns an exit code. */
int cluster_print(const json_t *cluster);
bool cluster_is_healthy(const json_t *cluster);
