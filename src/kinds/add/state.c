/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add.h"

/* clang-format off */
DEFINE_RECORD(AddNotes, add_notes,
        FIELD(unpacked_early, .key = "unpacked-early"));
/* clang-format on */
