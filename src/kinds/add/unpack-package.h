/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Does the work of the step "unpack" now, unless it is done. That step then has nothing left to do. */
int unpack_early(Work *w, Error **reterr) _must_check_;
