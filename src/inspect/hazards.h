/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/json-util.h"

/* Appends to `list` what is known to go wrong with this version of etcd, as sentences. Those that dhetcd avoids by
 * itself go to `avoided` too, unless that is NULL. */
void version_hazards(const char *version, json_t *list, json_t *avoided);
