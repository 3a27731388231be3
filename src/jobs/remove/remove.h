/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "jobs/work.h"

/* Its etcd is stopped and disabled, and its data moved aside. The job has locked the host. */
int remove_stop_host(Work *w, Host *h, char **reterr) _must_check_;

/* What the way back of a replacement has not brought back: a member that was dead, as a sentence that the caller frees.
 * NULL: nothing, or the job is no replacement. */
char *replace_missing(Work *w);

/* Whether the others have a quorum without it, and those that are healthy are enough for it. */
int remove_check_quorum(Work *w, char **reterr) _must_check_;
