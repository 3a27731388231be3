/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "installer/install.h"

/* examine.c. The step leaves the member list from before the installer in Work.state, as EtcdMembers. */
extern const Step step_examine;
void grow_free_state(void *state);

/* put-back.c; for Plan.gather_start_facts. */
void grow_gather_start_facts(Work *w, TxnState state, struct StartFacts *ret);

/* The members of Plan that are the same in all jobs that change the members between two installer runs. */
/* clang-format off */
#define INSTALLER_PLAN                                          \
        .state_free = grow_free_state,                          \
        .missing_after_takeover = install_again_missing,        \
        .run_on_node = install_run_on_node,                     \
        .query_addresses = install_query_addresses,             \
        .list_nodes = install_list_nodes,                       \
        .gather_start_facts = grow_gather_start_facts
/* clang-format on */
