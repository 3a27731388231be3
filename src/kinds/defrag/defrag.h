/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd defrag. No file of a host's configuration changes, and a defragmented database has the data of the old one.
 * So going back only means that every member runs again, and the job's own log decides its recovery. */

#include "engine/steps/skeleton.h"
#include "engine/work.h"
#include "etcd/etcd-mend.h"
#include "inspect/view.h"

#define MIB ((uint64_t) 1 << 20)

typedef struct DefragNotes {
        int64_t compacted;       /* the revision, noted before etcd is asked */
        const char *alarm_stays; /* the reason */
} DefragNotes;
DECLARE_RECORD_PART(DefragNotes, defrag_notes);

/* For Plan.missing. Each returns a sentence or NULL; the caller frees it. */
Error *compact_missing(Work *w);
Error *disarm_missing(Work *w);

extern const Examination defrag_examination;
extern const Step step_defrag_check, step_compact, step_defrag, step_disarm;
