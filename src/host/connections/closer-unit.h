/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Runs the closer (closer.h) as a unit of its own, so that no method needs CAP_NET_ADMIN or the host's network. */

#include "host/method.h"

/* Returns whether the unit was started, and has to be stopped. A failure is one line in the journal. */
bool closer_unit_start(const Call *c);
void closer_unit_stop(const Call *c);
