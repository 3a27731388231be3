/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Each change of a host outside a job is a warning in the journal, and a notification. */

#include "disk/history/history.h"
#include "protocol/host-facts.h"

#define STOP_FOR_GOOD "systemctl disable --now " DH_ETCD_UNIT

/* Returns the shell command that starts a stopped member again. `aside` is where its data was moved to, or NULL. */
char *stop_undo_command(const char *aside);

/* `facts` are those of the host afterwards; nothing is told unless they show the stop. `step` has changed the host's
 * files, and is NULL if it is not known. */
void tell_of_stop(const History *h, const EntryHost *host, const HostFacts *facts, const char *step);

/* A member's files have got the members that the job left. */
void tell_of_update(const History *h, const char *job, const char *address, const char *step);

/* `deed` says what the host does about the job that had locked it, and `undo` is a sentence or NULL. */
void tell_of_job_end(const History *h, const char *job, const char *address, const char *deed, const char *undo);

/* Nothing was changed, and a person has to stop the member. */
void tell_of_unproven_order(const History *h, const EntryHost *host);
