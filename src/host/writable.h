/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the unit of a call may write. */

#include "method.h"

/* Returns the paths for ReadWritePaths=; one that may be missing begins with "-". Caller frees. */
int call_find_writable(const Call *c, char ***ret, Error **reterr) _must_check_;
