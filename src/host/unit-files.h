/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* systemd enables and disables dh-etcd in place. The second call records the step's changes since the first; if the
 * step was killed in between, the undo does that. */

#include "method.h"

int unit_files_begin(const Call *c, Error **reterr) _must_check_;
int unit_files_end(const Call *c, Error **reterr) _must_check_;

/* The same pair for a change of the drop-ins. A step can use only one of the two pairs. */
int unit_drop_ins_begin(const Call *c, Error **reterr) _must_check_;
int unit_drop_ins_end(const Call *c, Error **reterr) _must_check_;

/* Does the same, before an undo, for all steps that were killed. */
int unit_files_end_all(const Call *c, Error **reterr) _must_check_;
