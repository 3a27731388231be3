/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The parts of next_steps_find(). Nothing else calls them. */

#include "situation.h"

/* Takes a text, and a command that must not be pasted during the day. */
#define ONLY_IN_WINDOW "%s. Wait for a maintenance window, unless Deephaven is down, and then run \"%s\""

/* next-steps-services.c */
void steps_restore_etcd(const EtcdTrouble *etcd, char *const *replaced, Tasks *tasks);
void steps_start_deephaven(const Situation *s, Tasks *tasks);

/* next-steps-site.c: completes the change of the members or of cluster.cnf, or gives it up. `job` may be NULL. */
void steps_complete_change(const SiteFacts *site, const JobOutcome *job, Tasks *next, Tasks *give_up);

/* Someone who only pastes the commands would skip a question or a decision. The commands that depend on its result are
 * therefore moved into the text of their steps. */
void steps_withhold_commands(Tasks *tasks);

/* Returns the command that runs the installer to completion. Caller frees. */
char *steps_installer_command(const SiteFacts *site);

/* next-steps-repeat.c */
bool steps_may_repeat(const JobOutcome *job);
void steps_repeat_job(const JobOutcome *job, const char *id, Tasks *tasks);
