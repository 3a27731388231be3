/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/add/traits.h"
#include "kinds/install/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_grow = {
        .name = "grow",
        .action = "org.dhetcd1.install",
        .nodes_max = JOB_NODES_MAX,
        .adds = true,
        .previews = true,
        .runs_installer = true,
        .local = true,
        .options = JOB_OPTIONS(INSTALLER_OPTIONS(/* is_required= */ true), ADDITION_OPTIONS, UNATTENDED_OPTIONS,
                               { "announced-version", 's' }),
        .lasting_steps = (const char *const[]){ "examine", "first-backup", "prepare-installer", "install",
                                                "install-again", NULL },
        ADDITION_STEP_TRAITS,
        .doing = "installing and adding etcd node",
        .noun = "installation and addition of etcd node",
        .job_did = "installed, and added to the etcd cluster",
        .already = "installed; already in the etcd cluster, so no member was added",
        .synopsis = "grow NODE...",
        .help = "Add nodes and run the Deephaven installer",
        .examples = { { "Install and add two hosts", "dhetcd grow --installer-dir=/opt/installer dh2 dh3" },
                      { "The same, with a time limit",
                        "dhetcd grow --installer-dir=/opt/installer --until=05:00 dh2 dh3" } },
};
