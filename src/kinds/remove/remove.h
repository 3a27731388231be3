/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Stops and disables the host's etcd, and moves its data aside. The job must have locked the host. */
int remove_stop_host(Work *w, Host *h, char **reterr) _must_check_;

/* Whether the job is a replacement that has removed its dead member. */
bool replace_removed_dead(Work *w);

/* Returns a sentence on the dead member that the rollback of a replacement did not restore; NULL if there is none or
 * the job is no replacement. Caller frees. */
char *replace_missing(Work *w);

/* Checks that enough healthy members remain for a quorum after the removal. */
int remove_check_quorum(Work *w, char **reterr) _must_check_;
