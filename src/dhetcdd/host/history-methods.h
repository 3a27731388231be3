/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host-operation.h"

/* The fence. Returns -ESTALE if this host's history has gone on without the caller's job. */
int history_check_caller(HostOperation *op) _must_check_;

/* Has this host exchange its history with the others, and bring itself in line. Nobody waits for that. */
void history_wake(sd_bus *bus);
