/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Does the work of step_backup, for one of the reasons of protocol/backup-catalog.h. */
int backup_save(Work *w, const char *reason, Error **reterr) _must_check_;
