/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* dhetcd can predict a failed start only if dh-etcd.service does nothing but run etcd with config.yaml. Anything else
 * in the unit may provide what seems to be missing. */

#include <sys/stat.h>

#include "systemd/unit-state.h"

bool unit_starts_etcd_plainly(const UnitState *unit);

/* Returns true if the unit would fail like its trial. `config` is the text of config.yaml. */
bool trial_represents_unit(const UnitState *unit, const char *config, size_t size, const char *failure);

/* Returns true if etcd needs this entry of its data directory, and the owner and mode certainly deny that to `uid`. */
bool data_entry_is_denied(const char *path, const struct stat *st, uid_t uid);
