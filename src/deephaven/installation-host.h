/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Deephaven's installer may be on a separate installation host, which runs neither Deephaven nor etcd. That host must
 * never need etcd's root password or accept the members' ssh keys, so it coordinates no etcd job. */

#include "basic/advice.h"

/* Returns whether this host is known to have no dh_monit, no etcd client and no etcd configuration. */
bool on_installation_host(void);

/* Returns a pointer to the guide, for a host that cannot run an etcd job. */
Advice *advise_separate_installer(void) _must_check_;
