/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/install/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_install = {
        .name = "install",
        .action = "org.dhetcd1.install",
        .options = JOB_OPTIONS(INSTALLER_OPTION, { "expect", 's', { "etcd-setup-check", "success" } }),
        .doing = "running the Deephaven installer on node",
        .noun = "run of the Deephaven installer on node",
        .job_did = "the installer has run",
        .synopsis = "install",
        .help = "Run the installer in --installer-dir=",
};
