/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "engine/notes.h"
#include "repair.h"

DEFINE_RECORD(Repair, repair,
        FIELD(id),
        FIELD(host),
        FIELD_RECORD(fix, finding_fix));

DEFINE_RECORD(RepairNotes, repair_notes,
        FIELD_LIST(repairs, repair));

const FindingFix *repair_find(const Work *w, const char *id, const char *host) {
        const RepairNotes notes = NOTES(w, repair_notes);

        FOREACH_ITEM (repair, &notes, repairs)
                if (streq(repair->id, id) && (!host || streq(repair->host, host)))
                        return &repair->fix;
        return NULL;
}
