/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* At its first start, etcd fetches the member list from its peers, and exits if none of them answers. It has written
 * no WAL at that point, so another start joins the cluster in the usual way. */

#include "transfer-watch.h"

/* Returns whether the last run of etcd since that time (CLOCK_REALTIME) has exited for this reason. */
bool learner_has_missed_peers(uint64_t since);

/* Waits until etcd is ready, and starts the unit whenever systemd does not restart it. Fails if etcd exits for another
 * reason, or still cannot reach its peers after the timeout. */
int learner_wait_for_peers(TransferWatch *watch, uint64_t since, uint64_t timeout, Error **reterr) _must_check_;
