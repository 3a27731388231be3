/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one way to bring a host that has missed a part of a job to that job's end: a host that was lost and has returned,
 * a member that was left out, or the job's own host after a takeover. */

#include "decide.h"
#include "engine/work.h"

typedef enum Converged {
        CONVERGED_NOTHING, /* nothing of the job is there: the host was installed anew, or is a member again */
        CONVERGED_SAME,    /* it is as the others */
        CONVERGED_STOPPED, /* it had left the cluster; its etcd is stopped, and its data moved aside */
} Converged;

/* Finishes or undoes the job on the host, and unlocks it. May be repeated. */
int host_converge(Work *w, Host *h, JobEnd end, Converged *ret, char **reterr) _must_check_;

/* Does what the steps after the point of no return do to a host, and leaves it locked. Returns 0 without doing anything
 * if the job has not locked the host, else 1. */
int host_converge_forward(Work *w, Host *h, char **reterr) _must_check_;
