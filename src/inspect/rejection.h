/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whoever etcd rejects learns only that the connection was closed. The reason is in the journal of that etcd. */

#include "view.h"

/* Fetches the newest lines of a host's etcd. *ret stays NULL if the host does not answer. */
int rejection_read_journal(HostClient *host, char ***ret) _must_check_;

/* Returns a sentence on why the etcd of `to` has last rejected a connection of the host `from`, which has these facts;
 * or NULL. With a view, a connection from an address that none of its hosts has counts too, as behind a NAT. */
Error *rejection_describe(const char *to, char *const *journal, const char *from, const HostFacts *facts,
                          const View *v);

/* The same for a try of a host's survey. Caller frees. */
Error *view_rejection(const View *v, const ViewHost *from, const char *url);
