/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Extended attributes, ACLs among them, of anything that is open; O_PATH is enough. Those that are the kernel's own to
 * write are neither copied nor compared: IMA's, EVM's, and what else of security.* this process may not set. */

#include "digest.h"

/* Those of `to` become those of `from`. -EAGAIN where somebody changes them just now. */
int xattrs_copy(int from, int to) _must_check_;

/* Equal for equal attributes; "" where there are none. -EFBIG where their names are more than the kernel can list. */
int xattrs_digest(int fd, char ret[static DIGEST_HEX_SIZE]) _must_check_;
