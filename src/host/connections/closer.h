/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A stopping etcd closes its client listeners one after another. At each it waits 7 s for open watches, and then closes
 * their connections. The closer resets those connections early, and etcd goes on with its orderly shutdown. */

#include "basic/event.h"

#define CLOSER_FAILED "etcd may wait for open watches when it stops, because its client connections cannot be closed"

/* "dhetcd-host close UID URLS JOB STEP HOST", the main process of dhetcd-close-connections.service. It reports
 * readiness once it knows that account's listeners at those URLs, and exits once their connections are gone. */
int closer_main(const char *uid, const char *urls, const EventContext *context);
