/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* The generator numbers all nodes by their order, whatever numbers the members have. */
unsigned place_in_package(Work *w, const Host *node);

/* Does the work of the step "unpack" now, unless it is done. That step then has nothing left to do. */
int unpack_early(Work *w, Error **reterr) _must_check_;
