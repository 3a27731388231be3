/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Extended attributes, ACLs among them, of anything that is open; O_PATH is enough. Those that are the kernel's own to
 * write are neither copied nor compared: IMA's, EVM's, and what else of security.* this process may not set. */

#include "digest.h"

/* Replaces the extended attributes of `to` with those of `from`. Returns -EAGAIN if they change meanwhile. */
int xattrs_copy(int from, int to) _must_check_;

/* Computes a digest of the extended attributes; "" if there are none. Returns -EFBIG if the kernel cannot list all
 * their names. */
int xattrs_digest(int fd, char ret[static DIGEST_HEX_SIZE]) _must_check_;
