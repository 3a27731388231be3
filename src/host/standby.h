/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* systemd takes longer to set up the sandbox of a call's unit than most calls take. So a job that is waiting anyway has
 * the unit started early. Its process then stands by on a socket in the job's folder, which only root can enter, until
 * the call has stored its request and wakes it. Otherwise it ends, and the call starts a unit as usual. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/digest.h"

/* Returns the digest of what a unit is set up with: its timeout, its ReadWritePaths=, and the files at those paths. */
int standby_fingerprint(char *const *writable, uint64_t timeout, char ret[static DIGEST_HEX_SIZE]) _must_check_;

/* In the unit. Returns true once a call with the same fingerprint wakes it; false at another one, or after 15 s. */
bool standby_wait(const char *path, const char *fingerprint);

/* In the call. Returns whether a unit has confirmed that it executes the request. */
bool standby_wake(const char *path, const char *fingerprint);
