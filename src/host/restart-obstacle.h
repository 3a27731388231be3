/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "systemd/unit-state.h"

/* Returns the setting of dh-etcd.service that prevents a job from stopping and starting etcd, or NULL. */
const char *restart_obstacle_find(const UnitState *unit);
