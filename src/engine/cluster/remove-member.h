/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Removes the member that this job added, or last requested, at the address of `h`. If another member has that address,
 * returns -EPERM with `insist`, else 0. */
int cluster_remove_member(Work *w, Host *h, bool insist, Error **reterr) _must_check_;
