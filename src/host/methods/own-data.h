/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"

/* What OwnDataDirectory has given to etcd in the call's step belongs to its former owners again. 1 if any did. */
int owners_restore(const Call *c, char **reterr) _must_check_;
