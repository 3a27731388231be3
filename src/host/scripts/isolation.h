/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A script that is meant for a new node may restart etcd, or clear its place. When a rehearsal runs it on a member, it
 * reaches neither systemd, nor the network, nor any other process. This guards against accidents, not against malice:
 * the script is root. */

#include "basic/error.h"

/* Tells the main process of the script's unit to isolate it. */
#define ISOLATION_VARIABLE "DHETCD_ISOLATED"

/* Returns 0 in an isolated child. The calling process only returns an error; otherwise it exits as the child does. */
int isolation_enter(Error **reterr) _must_check_;
