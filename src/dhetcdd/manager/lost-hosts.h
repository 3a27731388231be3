/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "store.h"

/* For each job that ended without a host, starts a worker that finds out whether the host is back. */
void follow_lost_hosts(JobStore *s);
