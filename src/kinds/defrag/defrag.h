/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd defrag. No file of a host's configuration changes, and a defragmented database has the data of the old one.
 * So going back only means that every member runs again, and the job's own log decides its recovery. */

#include "engine/work.h"
#include "inspect/view.h"

#define MIB ((uint64_t) 1 << 20)

/* Returns the size at which a member raises NOSPACE. `facts` count where the member serves no metrics. */
uint64_t defrag_quota(const ViewMember *m, const HostFacts *facts);

/* Returns whether a database of that size leaves clients room to write. */
static inline bool fits_quota(uint64_t size, uint64_t quota) {
        return size <= quota - quota / 20;
}

/* For Plan.missing. Each returns a sentence or NULL; the caller frees it. */
char *compact_missing(Work *w);
char *disarm_missing(Work *w);

extern const Step step_defrag_probe, step_defrag_check, step_compact, step_defrag, step_disarm;
