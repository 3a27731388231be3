/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How long the engine and the checks wait, in microseconds. The waits that a site may set are in basic/config.c. */

#include "basic/string-util.h"

#define CALL_TIMEOUT (30 * USEC_PER_SEC) /* a host's answer to a small question; ssh logins may be slow */
#define ETCD_TIMEOUT (10 * USEC_PER_SEC)
#define POLL_INTERVAL (100 * USEC_PER_MSEC)

/* An addition waits this long for a fault to pass, which leaves time to notice a fault of 30 s and recover from it. */
#define FAULT_PATIENCE (60 * USEC_PER_SEC)

/* Questions to etcd while a view is gathered. */
#define PROBE_TIMEOUT (4 * USEC_PER_SEC) /* somebody waits at a terminal, and endpoints are asked one after another */
#define LIVENESS_TIMEOUT (3 * USEC_PER_SEC)

/* ---- the skeleton ---- */

#define RELOCK_TIMEOUT (60 * USEC_PER_SEC) /* after a new examination; the other job may be waiting for this one */
#define GATE_TIMEOUT (10 * USEC_PER_SEC)   /* a member that is restarted is back by then */
#define TRIAL_TIMEOUT (120 * USEC_PER_SEC) /* with empty data; etcd gets half of it for its start */
#define VERIFY_INTERVAL (2 * USEC_PER_SEC)
#define ROLLBACK_VERIFY_TIMEOUT (30 * USEC_PER_SEC) /* for the members that remain to answer */

/* ---- changes of the cluster ---- */

#define REMOVE_TIMEOUT (30 * USEC_PER_SEC) /* etcd wants a quorum of the others connected for 5 s first */
#define LEADER_TIMEOUT (15 * USEC_PER_SEC) /* an election takes some seconds on a busy machine */
/* etcd gives a request up after five seconds and two election timeouts. The sixth second is a margin. */
#define LATE_REQUEST (6 * USEC_PER_SEC)

/* ---- hosts that a job went on without ---- */

#define WATCH_INTERVAL (2 * USEC_PER_SEC)
#define WATCH_RETRY (20 * USEC_PER_SEC)      /* for a host that is up, and at which the login fails */
#define WATCH_PAUSE_MAX (200 * USEC_PER_SEC) /* ssh may reach a host in a way that a plain connection does not */
#define RETURN_GRACE (30 * USEC_PER_SEC)     /* a side that has had its quorum for longer may be in use */
#define VERDICT_LIFETIME (30 * USEC_PER_SEC) /* for so long a host acts on what another host has found of its order */
#define LEADER_LOSS_TIMEOUT (5 * USEC_PER_SEC)
#define CATCH_UP_TIMEOUT (60 * USEC_PER_SEC) /* a job waits so long for hosts that have missed something */
#define CATCH_UP_INTERVAL (300 * USEC_PER_MSEC)
#define WATCH_TIMEOUT (86400 * USEC_PER_SEC) /* dhetcd-recover.timer starts the next worker */

/* ---- Deephaven's processes ---- */

#define MONIT_ASK_TIMEOUT (15 * USEC_PER_SEC)    /* for one run of "dh_monit status" */
#define PROCESSES_TIMEOUT (150 * USEC_PER_SEC)   /* for a service that fails, which monit tries again */
#define PROCESSES_STALL (300 * USEC_PER_SEC)     /* for a service that is starting, since the last progress of any */
#define PROCESSES_LIMIT (1200 * USEC_PER_SEC)    /* for all: monit starts a dozen JVMs one after another */
#define PROCESSES_GRACE (10 * USEC_PER_SEC)      /* for stopped ones: dh_monit starts them one after another */
#define MONIT_RETURN_TIMEOUT (30 * USEC_PER_SEC) /* for a monit that does not answer, as just after a boot */
