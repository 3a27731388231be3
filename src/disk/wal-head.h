/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Each file of etcd's write-ahead log begins with the IDs of its member. They are readable while etcd is down. */

#include <stddef.h>

#include "protocol/member-identity.h"

/* Both return zeros if there is no such log, or if it cannot be read. */
MemberIdentity wal_parse_identity(const uint8_t *head, size_t size);
MemberIdentity wal_read_identity(const char *wal_directory);
