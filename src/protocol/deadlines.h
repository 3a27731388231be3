/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How long the engine and the checks wait, in microseconds. The waits that a site may set are in basic/config.c. */

#include "basic/string-util.h"

#define CALL_TIMEOUT (30 * USEC_PER_SEC) /* a host's answer to a small question; ssh logins may be slow */
#define ETCD_TIMEOUT (10 * USEC_PER_SEC)
#define POLL_INTERVAL (100 * USEC_PER_MSEC)

/* Questions to etcd while a view is gathered. */
#define PROBE_TIMEOUT (4 * USEC_PER_SEC) /* somebody waits at a terminal, and endpoints are asked one after another */
#define LIVENESS_TIMEOUT (3 * USEC_PER_SEC)
