/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Every step, one file each; the plans (plan-*.c) list them in order. */

#include <stdint.h>

#include "engine/plan.h"

extern const Step step_preflight, step_lock, step_backup, step_generate, step_unpack, step_trust_new_ca, step_add_early,
        step_add_learner, step_start, step_sync, step_promote, step_finish, step_restart, step_verify, step_unlock;

/* lock's own: the durable lock of every host; where the job is to wait, for so many microseconds. */
struct Work;
int lock_hosts(struct Work *w, uint64_t timeout, char **reterr);

/* Returns the step of the job that makes its node (from 1) a learner; NULL if the job has none. */
const Step *step_that_adds(const struct Work *w, unsigned node);

extern const Step step_rescue_probe, step_rescue_lock, step_rescue_stop, step_rescue_data, step_rescue_config,
        step_rescue_start, step_rescue_release, step_rescue_verify;

extern const Step step_repair_probe, step_repair_lock, step_repair_config, step_repair_owner, step_repair_verify,
        step_repair_learner;

extern const Step step_install, step_install_again;

extern const Step step_remove_probe, step_remove_lock, step_remove_member, step_remove_stop, step_remove_verify,
        step_remove_dead, step_remove_dead_early;
