/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Proof that the cluster still has the data it had before the job. */

#include "engine/work.h"

/* Remembers one existing key in the transaction's log: its name and the data's revision, never its value. */
int data_remember(Work *w, Error **reterr) _must_check_;
/* Checks that every voter still has the remembered key, if any. Returns -EUCLEAN, naming the voter that lacks it. */
int data_check(Work *w, Error **reterr) _must_check_;
