/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The ssh connections that another host has opened with its key. `from` has its addresses, separated by commas. */

#include "basic/cleanup.h"

int connections_count(const char *account, const char *from) _must_check_;

/* Returns once none is left. */
int connections_end(const char *account, const char *from) _must_check_;
