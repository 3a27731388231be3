/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Makes data that comes from a backup or from a lost cluster fit to serve. The member must be its cluster's only
 * one. */

#include "etcd-client.h"

/* Returns whether etcd has answered the newest login by saying that authentication is off. */
bool etcd_auth_is_off(const EtcdClient *c);
/* Needs the user root with the role root. */
int etcd_enable_auth(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) _must_check_;

/* Returns whether a database of that size leaves clients room to write. */
static inline bool fits_quota(uint64_t size, uint64_t quota) {
        return size <= quota - quota / 20;
}

/* Clears all alarms. With `shrink`, also discards the history of all keys, and defragments the database. Returns 1 if
 * there were alarms, else 0; -EDQUOT if the database is still full. */
int etcd_make_writable(EtcdClient *c, const char *endpoint, bool shrink, uint64_t timeout, Error **reterr) _must_check_;
