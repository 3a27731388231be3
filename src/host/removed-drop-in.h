/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The drop-in that keeps a removed member's etcd from starting without its data. Disabling the unit is not enough,
 * because a supervisor such as monit starts it all the same, and etcd then initializes a new data directory. The
 * drop-in has no effect once the unit is enabled or the data is back, so the host can still be used again by hand. */

#include "method.h"

/* The caller reloads systemd afterwards. */
int removed_drop_in_write(const Call *c, Error **reterr) _must_check_;

/* Removes the drop-in if it exists. Undo restores it. */
int removed_drop_in_remove(const Call *c, Error **reterr) _must_check_;
