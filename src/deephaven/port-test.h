/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tests whether a Deephaven server without dhetcd can open TCP connections to etcd's client ports. This file builds the
 * command for that server, and judges its output. */

#include "protocol/job-notes.h"

#define PORT_TEST_SECONDS 5U

typedef struct PortTarget {
        const char *address; /* has passed address_check() */
        uint16_t port;
        bool serving; /* etcd is running there; false for a new node before the addition */
} PortTarget;

/* Returns a command for any login shell, which tries all targets at the same time. Caller frees. */
char *port_test_command(const PortTarget *targets, size_t n);

/* Sets the result in `server` from the command's output, which is untrusted and is never quoted. */
void port_test_judge(const PortTarget *targets, size_t n, const char *output, Pool **pool, ClientServer *server);
