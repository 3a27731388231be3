/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* "dhetcd rollback" deletes the client directories that the addition has brought. The installer may have started
 * Deephaven on that node since, which then depends on them. */

#include "engine/work.h"
#include "inspect/view.h"

/* Hooks.check_revert: fails if the rollback may leave a running Deephaven without its client files. */
int rollback_check_clients(Work *w, const View *v, Error **reterr) _must_check_;
