/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/cleanup.h"
#include "engine/recover/undo-job.h"
#include "engine/steps/steps.h"

/* clang-format off */
#define ADDITION                                                                                                       \
        &step_preflight,    /* nothing is changed */                                                                   \
        &step_lock,         /* on every host, with a first snapshot of it */                                           \
        &step_backup,       /* etcd's data, kept */                                                                    \
        &step_generate,     /* the vendor's package for all nodes of the job, on copies */                             \
        &step_add_early,    /* the first learner, only where members are restarted next */                             \
        &step_trust_new_ca, /* only where the CA is new */                                                             \
        &step_unpack,       /* on the new node; a member keeps its configuration */                                    \
        &step_add_learner,  /* no vote yet */                                                                          \
        &step_start,                                                                                                   \
        &step_sync,                                                                                                    \
        &step_promote,      /* the point of no return */                                                               \
        &step_finish,       /* initial-cluster, clients and the package, on every host */                              \
        &step_restart,      /* only on request */                                                           \
        &step_verify,                                                                                                  \
        &step_unlock
/* clang-format on */

static const Step *const add[] = { ADDITION };

/* The vendor's page from its first step to its last: the installer up to the failure that the page expects, and once
 * the nodes are members to its end. */
static const Step *const grow[] = { &step_install, ADDITION, &step_install_again };

const Plan plan_add = { add, ELEMENTSOF(add), undo_members }, plan_grow = { grow, ELEMENTSOF(grow), undo_members };
