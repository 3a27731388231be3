/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds the etcd binary that dh-etcd.service starts, directly or through a wrapper. */

#include "systemd/unit-state.h"

/* Returns the first absolute word of ExecStart= that is named "etcd". If there is none, returns a standard location,
 * which may not exist, and sets *ret_guessed. Caller frees. */
char *etcd_binary_find(const UnitState *unit, bool *ret_guessed);
