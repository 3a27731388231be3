/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/stage.h"

/* Empties the copy of a member's own configuration, runs the packager as on a new node, and checks what it has
 * unpacked. The packager's runs have to end by `deadline`, in CLOCK_BOOTTIME. */
int unpack_try_packager(const Call *c, const Stage *stage, const char *number, uint64_t deadline,
                        Error **reterr) _must_check_;
