/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "defrag.h"

DEFINE_RECORD(DefragNotes, defrag_notes,
        FIELD(compacted),
        FIELD(alarm_stays, .key = "alarm-stays"));
