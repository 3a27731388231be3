/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Brings a host that has missed a part of a job to that job's end. */

#include "engine/work.h"

/* Finishes or undoes the job on the host, and unlocks it. May be repeated. */
int host_converge(Work *w, Host *h, bool forward, Error **reterr) _must_check_;

/* Does what the steps after the point of no return do to a host, and leaves it locked. Returns 0 without doing anything
 * if the job has not locked the host, else 1. */
int host_converge_forward(Work *w, Host *h, Error **reterr) _must_check_;
