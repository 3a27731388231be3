/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a repair (dhetcd doctor --fix) share. Its plan has this host, the voters that answer, and the hosts
 * that are repaired; all others are "lost": they have no part in it. */

#include "engine/work.h"

/* The findings that it fixes, [{ "id", "host", "fix" }], borrowed; remembered by repair-probe. */
const json_t *repair_list(const Work *w);
/* Returns the first finding with that id, about that host (NULL: any); NULL where none. */
const json_t *repair_find(const Work *w, const char *id, const char *host);
