/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An addition, also for the kinds that are made of its steps. */

#include "engine/steps/generate.h"
#include "engine/steps/skeleton.h"
#include "preflight.h"
#include "shared-settings.h"

typedef struct AddNotes {
        bool unpacked_early; /* "trust-new-ca" has done the work of "unpack" */
} AddNotes;
DECLARE_RECORD_PART(AddNotes, add_notes);

extern const Step step_add_early, step_trust_new_ca, step_unpack, step_add_learner, step_start, step_sync, step_promote,
        step_restart;
extern const Verification add_verification;
extern const Plan plan_add;

/* Returns the step of the job that makes its node (from 1) a learner; NULL if the job has none. */
const Step *step_that_adds(const Work *w, unsigned node);

/* undo.c */
void recall_nodes(Work *w);
int undo_members(Work *w, Error **reterr) _must_check_;
int remove_late_nodes(Work *w, Error **reterr) _must_check_;

/* clang-format off */
#define STEP_PREFLIGHT \
        STEP_EXAMINE(.name = "preflight", .title = "Checking the cluster and hosts", .foresee = preflight_foresee)
#define STEP_VERIFY_ADDITION STEP_VERIFY(.name = "verify", .title = "Verifying members and data")

#define ADDITION_STEPS                                                                  \
        STEP_PREFLIGHT,                                                                 \
        STEP_LOCK(.name = "lock"),                                                      \
        &step_backup,       /* etcd's data, kept */                                     \
        &step_generate,     /* the package */                                           \
        &step_add_early,    /* the first learner, if members are restarted next */      \
        &step_trust_new_ca, /* only where the CA is new */                              \
        &step_unpack,       /* on the new node; a member keeps its configuration */     \
        &step_add_learner,  /* no vote yet */                                           \
        &step_start,                                                                    \
        &step_sync,                                                                     \
        &step_promote,      /* the gate, and the point of no return */                  \
        &step_finish,       /* initial-cluster, clients and package, on every host */   \
        &step_restart,      /* only on request */                                       \
        STEP_VERIFY_ADDITION,                                                           \
        &step_unlock

/* The members of Plan that go with these steps. */
#define ADDITION_PLAN                           \
        .examination = &add_examination,        \
        .verification = &add_verification,      \
        .recall = recall_nodes,                 \
        .undo_commit = undo_members,            \
        .undo_late = remove_late_nodes
/* clang-format on */

/* Asks the host of the member that the job replaces, unless that is this host. */
bool old_member_has_expired(Work *w);

/* Runs the vendor's script that enables and starts etcd on a new node, for the present step. */
int start_node(Work *w, Host *node, Error **reterr) _must_check_;

/* Checks once that dh-etcd is active and enabled there. -EHOSTDOWN may pass, -EUCLEAN does not. */
int start_check_unit(Work *w, Host *node, Error **reterr) _must_check_;

/* Finds what any member lacks to accept the new nodes. Where the package does not show a node's certificate, the
 * node's own facts are used, which must then be those after "unpack". */
int members_find_lacking(Work *w, Lacking *ret, Error **reterr) _must_check_;

/* Does the work of the step "unpack" now, unless it is done. That step then has nothing left to do. */
int unpack_early(Work *w, Error **reterr) _must_check_;
