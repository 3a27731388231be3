/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Sends the job's package to a host. */
int deliver_package(Work *w, Host *h, char **reterr) _must_check_;

/* Does the work of the step "unpack" now, unless it is done. That step then has nothing left to do. */
int unpack_early(Work *w, char **reterr) _must_check_;

bool unpack_was_begun(const Work *w);

/* ---- the parts of that step, in their order ---- */

/* Gathers the arguments of Unpack once: a host takes a call for a repetition only if its request is the same. */
int unpack_gather_arguments(Work *w, char **reterr) _must_check_;

/* A new node unpacks the delivered package. Every other host tries on copies what the step "finish" will change. */
int unpack_use_package(Work *w, Host *h, char **reterr) _must_check_;

/* Gives a new node an empty data directory, without which etcd does not join. */
int unpack_prepare_data(Work *w, Host *h, char **reterr) _must_check_;
