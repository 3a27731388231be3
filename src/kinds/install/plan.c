/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer/install.h"
#include "installer/node-queries.h"

static const Step *const steps[] = { &step_install };

const Plan plan_install = {
        PLAN_STEPS(steps),
        .describe_aftermath = install_describe_aftermath,
        .run_on_node = install_run_on_node,
        .query_cluster = install_query_cluster,
        .query_addresses = install_query_addresses,
        .list_nodes = install_list_nodes,
};
