/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add.h"

DEFINE_RECORD(AddNotes, add_notes,
        FIELD(unpacked_early, .key = "unpacked-early"));
