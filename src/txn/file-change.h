/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How two snapshots of a host differ. GetChanges returns one list for each address. */

#include "basic/record.h"

typedef struct FileChange {
        const char *what;   /* "new", "removed", or what differs: "content", "mode", … */
        char *const *paths; /* all that differ in this way */
        const char *diff;   /* NULL: the content is not shown */
} FileChange;
DECLARE_RECORD_PART(FileChange, file_change);

/* An array; see record-array.h. */
typedef struct FileChanges {
        Pool *pool;
        const FileChange *items;
        size_t n_items;
} FileChanges;
DECLARE_RECORD(FileChanges, file_changes);
