/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "state.h"

/* clang-format off */
DEFINE_RECORD(InstallNotes, install_notes,
        FIELD(complete, .key = "installer-complete"),
        FIELD(cnf_original, .key = "cnf-original"),
        FIELD(cnf_edited, .key = "cnf-edited"),
        FIELD(cluster_unknown, .key = "cluster-unknown"),
        FIELD(exit_unconfirmed, .key = "installer-exit-unconfirmed"),
        FIELD(reinstalls_for, .key = "reinstalls-for"),
        FIELD(old_node, .key = "old-node"),
        FIELD(old_is_alive, .key = "old-is-alive"),
        FIELD(runs, .key = "installer-runs"));
/* clang-format on */
