/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A replacement, also for the job type that runs the installer around it. */

#include "engine/aftermath.h"
#include "kinds/add/add.h"
#include "kinds/remove/remove.h"

extern const Step step_remove_dead_early, step_remove_dead;

/* Returns whether the job was rolled back after it had removed the dead member. */
bool replace_removed_dead(Work *w);

/* For Plan.recall, Plan.undo_commit, Plan.missing and Plan.describe_aftermath. */
void replace_recall(Work *w);
int replace_undo_members(Work *w, Error **reterr) _must_check_;
Error *replace_missing(Work *w);
void replace_describe_aftermath(Work *w, Aftermath *aftermath);

/* clang-format off */
#define REPLACEMENT_STEPS                                       \
        STEP_PREFLIGHT,                                         \
        STEP_LOCK(.name = "lock"),                              \
        &step_backup,                                           \
        &step_generate,                                         \
        &step_unpack,                                           \
        &step_remove_dead_early,                                \
        &step_trust_new_ca,                                     \
        &step_remove_dead,   /* never undone */                 \
        &step_add_learner,                                      \
        &step_start,                                            \
        &step_sync,                                             \
        &step_promote,       /* the point of no return */       \
        &step_remove_member, /* one that is alive */            \
        &step_remove_stop,                                      \
        &step_finish,                                           \
        &step_restart,                                          \
        STEP_VERIFY_ADDITION,                                   \
        &step_unlock

/* The members of Plan that go with these steps. */
#define REPLACEMENT_PLAN                        \
        .examination = &add_examination,        \
        .verification = &add_verification,      \
        .recall = replace_recall,               \
        .undo_commit = replace_undo_members,    \
        .undo_late = remove_late_nodes,         \
        .missing = replace_missing
/* clang-format on */
