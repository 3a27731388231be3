/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <jansson.h>

/* Returns HostFacts.outline of this host, without what cannot be read. */
json_t *host_outline(void);
