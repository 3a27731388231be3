/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd hashes the password of every login, and a burst of logins delays its other requests. The client directories of
 * each owner are tested in a separate process, so these processes take turns. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/cleanup.h"

/* Call this before the processes are forked. `deadline` is that of the whole survey, in CLOCK_BOOTTIME. */
int login_turn_prepare(uint64_t deadline) _must_check_;

/* Waits for the turn, which then lasts until the process exits. */
void login_turn_take(void);

/* Returns true if another login could delay the answer beyond the deadline. */
bool login_turn_is_over(void);
