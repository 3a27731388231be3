/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The way back, the same for every kind of job. */

#include "engine/work.h"

/* Has one host undo what the job has changed there; the host stays locked. */
int undo_host(Work *w, Host *h, Error **reterr) _must_check_;

/* Undoes and unlocks each host that may have been locked: an unreachable one delays no other. May be repeated. */
int undo_hosts(Work *w, Error **reterr) _must_check_;

/* Unlocks every host that the job may have locked, and records there that the job has succeeded. */
int release_hosts(Work *w, Error **reterr) _must_check_;
