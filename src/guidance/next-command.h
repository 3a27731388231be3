/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reads the commands from the text of a job that a release up to 1.2.0 has ended, which stored nothing else. Newer jobs
 * store a problem; see basic/error.h. Those releases wrote these forms:
 *
 *      ...; recover it first: dhetcd recover 0123abcd                  after a colon, to the end of the clause
 *      Stop it with "systemctl stop dh-etcd"                           in quotes or parentheses
 *      If it is permanently lost, run on 10.0.0.2: dhetcd rescue       with a condition, and on another host
 *      10.0.0.3: ...; on that host, see: journalctl -u dhetcdd         on the host that was named last */

#include "basic/problem.h"

int next_commands_parse(NextCommands *next, Pool **pool, const char *message) _must_check_;
