/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_repair = {
        .name = "repair",
        .action = "org.dhetcd1.repair",
        .ignores_stuck = true,
        .doing = "repairing the cluster from node",
        .noun = "repair from node",
        .job_did = "fixed what the doctor found",
};
