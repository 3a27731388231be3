/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Finds out why a unit's job stays in the queue of systemd. */

#include <systemd/sd-bus.h>

#include "basic/error.h"

/* Lists the units whose jobs have to finish before the job of `unit` can run. The direct ones come first, followed by
 * those that they are waiting for, up to a small limit. The list is NULL if the unit has no job, or is not waiting. */
int unit_list_awaited(sd_bus *bus, const char *unit, char ***ret) _must_check_;
