/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_renew = {
        .name = "renew",
        .action = "org.dhetcd1.renew",
        .previews = true,
        .options = JOB_OPTIONS({ "first-phase", 'b' }, { "continue", 'b' }, { "force", 'b' }),
        .doing = "renewing the certificates, from node",
        .noun = "renewal of the certificates from node",
        .job_did = "renewed the certificates",
        .confirm = "The certificates are replaced as this plan shows.",
        .synopsis = "renew",
        .help = "Give all members new certificates from the generator",
};
