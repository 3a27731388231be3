/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "inspect/gather.h"

/* Where the hosts of the view disagree about the history, or about etcd's cluster: finds the sides of a split, and asks
 * each for its data. */
int view_gather_sides(Work *w, View *v, Error **reterr) _must_check_;

/* Before a job judges its hosts: brings those in line that have missed something, and asks them again. A probe only
 * looks. */
int view_align_hosts(Work *w, HostDetail detail, View *v, Error **reterr) _must_check_;

/* Refuses a job, or warns, because of what an earlier job has left unfinished. */
int history_respect_unfinished(Work *w, bool warn, Error **reterr) _must_check_;
