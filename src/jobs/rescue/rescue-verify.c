/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/steps/steps.h"
#include "jobs/steps/verify.h"
#include "rescue.h"

/* Where dh-etcd is not enabled no boot starts it, also not the one that goes on with this. */
static int rescue_verify_apply(void *world, char **reterr) {
        Work *w = world;
        Host *own = work_this_host(w);
        uint64_t timeout = w->config->step_timeout_usec;
        int r;

        r = host_manage_unit(own->client, w->job, step_rescue_verify.name, "start", timeout, reterr);
        if (r >= 0)
                r = rescue_wait_alone(w, timeout, reterr);
        if (r >= 0)
                r = cluster_prove_write(w, own, reterr);
        if (r < 0)
                return r;

        /* A rescue has no baseline, so what is found is a warning. */
        r = verify_outcome(w, MOMENT_SHRUNK, reterr);
        if (r < 0)
                return r;

        rescue_report_next(w);
        return 0;
}

const Step step_rescue_verify = {
        .name = "rescue-verify",
        .title = "Verifying that this member is a healthy cluster of its own",
        .apply = rescue_verify_apply,
};
