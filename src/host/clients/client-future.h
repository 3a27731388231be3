/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Deephaven may run on a new node already, so a rehearsal replaces no client folder there. What the packager has made
 * of the folders is kept aside, for the checks. */

#include "host/stage.h"

/* Discards what a script has changed of the client folders in the stage. */
int clients_reset(const Stage *s, Error **reterr) _must_check_;

/* Keeps a copy of all that was made in the stage, then gives the stage the host's own client folders and package
 * back. */
int clients_future_keep(const Call *c, const Stage *s, Error **reterr) _must_check_;

/* Describes what was kept as a stage without a snapshot. Returns 0 if this job has kept nothing here, else 1. */
int clients_future_open(const Call *c, Stage *ret, Error **reterr) _must_check_;
