/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tests whether a server accepts connections, as opposed to only listening. The probe connects, closes its own side,
 * and waits for the server to react. It sends no data, so it needs neither a certificate nor a login. */

#include <systemd/sd-bus.h>

#include "basic/error.h"

typedef enum AcceptState {
        ACCEPT_CLOSED, /* no connection was made, or the listener closed meanwhile */
        ACCEPT_QUEUED, /* the kernel made the connection, but the server has not taken it */
        ACCEPT_SERVED,
} AcceptState;

/* Waits until one of these comma-separated URLs is served, a listener closes, or the timeout expires. Host methods have
 * no network, so the probe runs in a unit, which stops with the unit `binds_to` unless that is NULL. */
int accept_probe_run(sd_bus *bus, const char *urls, uint64_t timeout, const char *binds_to, AcceptState *ret,
                     Error **reterr) _must_check_;

/* The main function of that unit. Returns its exit code. */
int accept_probe_main(const char *urls, const char *timeout_usec);
