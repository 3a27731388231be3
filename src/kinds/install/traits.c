/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/install/traits.h"
#include "protocol/job-kind.h"

static const JobOption options[] = {
        INSTALLER_OPTIONS(/* is_required= */ true),
        JOB_VALUE("expect", "etcd-setup-check", "Treat the installer's expected failure as a success",
                  .values = { "etcd-setup-check", "success" }),
        {},
};

const JobKind kind_install = {
        .name = "install",
        .action = "org.dhetcd1.install",
        .ignores_stuck = true,
        .runs_installer = true,
        .local = true,
        .options = options,
        .doing = "running the Deephaven installer on node",
        .noun = "run of the Deephaven installer on node",
        .job_did = "the installer has run",
        .synopsis = "install",
        .help = "Run the Deephaven installer, which may stop Deephaven",
        .examples = { { "Run the installer before an addition",
                        "dhetcd install --installer-dir=/opt/installer --expect=etcd-setup-check" },
                      { "After it", "dhetcd install --installer-dir=/opt/installer" } },
};
