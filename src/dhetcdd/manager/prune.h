/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "store.h"

/* Removes the records of a few old jobs. Returns whether more are due. */
bool prune_jobs(JobStore *s);
