/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "file-change.h"

DEFINE_RECORD(FileChange, file_change,
        FIELD(what),
        FIELD(paths),
        FIELD(diff, .empty = EMPTY_NULL));

DEFINE_RECORD(FileChanges, file_changes,
        FIELD_LIST(items, file_change));
