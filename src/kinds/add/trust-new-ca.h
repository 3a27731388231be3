/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/certificates.h"
#include "engine/steps/generate.h"
#include "engine/work.h"

/* Finds what any member lacks to accept the new nodes. Where the package does not show a node's certificate, the
 * node's own facts are used, which must then be those after "unpack". */
int members_find_lacking(Work *w, Lacking *ret, Error **reterr) _must_check_;
