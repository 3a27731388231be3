/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds the address of a node that somebody has named: by its host's name or, with `member`, also by its name or ID in
 * the member list. A name that fits more than one address is refused. */

#include "work.h"

int resolve_node(Work *w, const char *name, bool member, char ret[static ADDRESS_MAX], Error **reterr) _must_check_;
