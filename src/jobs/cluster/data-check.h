/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Proof that the cluster still has the data it had before the job, and room for more. */

#include "jobs/work.h"

/* Remembers one existing key in the transaction's log: its name and the data's revision, never its value. */
int data_remember(Work *w, char **reterr) _must_check_;
/* Every voter still has it. -EUCLEAN names the one that has not. 0 too where nothing was remembered. */
int data_check(Work *w, char **reterr) _must_check_;

/* The database of every voter is below nine tenths of its quota: -ENOSPC, and what to do. */
int data_check_quota(Work *w, char **reterr) _must_check_;
