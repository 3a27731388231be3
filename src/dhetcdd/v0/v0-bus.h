/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "dhetcdd/manager/context.h"

/* Adds the methods of release 0.1.0 to org.dhetcd1.Manager. */
int v0_bus_register(Manager *m) _must_check_;
