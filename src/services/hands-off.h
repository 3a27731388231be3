/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Recognizes that a person has taken charge of the site, or may have. From then on, neither this worker nor a recovery
 * starts any of Deephaven's services. */

#include "engine/work.h"

/* Records the reason, a static clause that follows "because". Only the first reason is kept. Does nothing unless the
 * job has run the installer and is of a kind that starts services. */
void services_forbid_start(Work *w, const char *reason);

/* Returns that reason, or NULL. */
const char *services_start_is_forbidden(const Work *w);

/* Returns whether somebody is stopping the worker's unit. */
bool worker_is_being_stopped(Work *w);

/* Forbids the start if somebody has stopped the worker's unit. A shutdown does not count. */
void services_heed_stop(Work *w);

/* Forbids the start if a recovery comes too late, or if systemd had to kill a worker that somebody had stopped.
 * `records` is the job log as the interrupted worker has left it. */
void services_heed_interruption(Work *w, const TxnRecords *records);
