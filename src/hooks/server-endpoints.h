/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Checks whether the client directories of a server without dhetcd list every member. Deephaven does not document that
 * the installer updates them. This file builds the script for that server, and judges its output. */

#include "deephaven/cnf/cnf-nodes.h"
#include "deephaven/port-test.h"

/* Returns a script for sh that prints the endpoints with the rights of `admin`, which may be NULL. Caller frees. */
char *server_endpoints_script(const char *admin);

/* Adds the result to that of the connection test in `server`. The output is untrusted, so its host names are not looked
 * up, but only compared with those of `nodes`. */
int server_endpoints_judge(const PortTarget *members, size_t n_members, const CnfNodes *nodes, const char *output,
                           Pool **pool, ClientServer *server) _must_check_;
