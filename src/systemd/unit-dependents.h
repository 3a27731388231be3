/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <systemd/sd-bus.h>

#include "basic/error.h"

/* Lists the running units that systemd stops together with `unit`, directly or through others: those with Requires=,
 * Requisite=, BindsTo=, PartOf= or StopPropagatedFrom=. The list is sorted, and NULL if it is empty. */
int unit_list_dependents(sd_bus *bus, const char *unit, char ***ret, Error **reterr) _must_check_;
