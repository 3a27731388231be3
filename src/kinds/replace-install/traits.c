/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/add/traits.h"
#include "kinds/install/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_replace_install = {
        .name = KIND_REPLACE_INSTALL,
        .variant_of = "replace",
        .action = "org.dhetcd1.replace-node", /* dhetcdd also requires the action for the installer. */
        .nodes_max = 1,
        .adds = true,
        .removes = true,
        .previews = true,
        .runs_installer = true,
        .options = JOB_OPTIONS(INSTALLER_OPTIONS(/* is_required= */ true), ADDITION_OPTIONS, REPLACEMENT_OPTIONS,
                               { "all-roles", 'b' }, { "announced-version", 's' }),
        .lasting_steps = (const char *const[]){ "examine", "first-backup", "prepare-installer", "install",
                                                "install-again", NULL },
        ADDITION_STEP_TRAITS,
        .doing = "running the installer and replacing a member with etcd node",
        .noun = "installation and replacement of a member with etcd node",
        .job_did = "installed, and added to the etcd cluster in place of another member",
        .already = "installed; already in the etcd cluster, so no member was replaced",
};
