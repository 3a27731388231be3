/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "converge.h"

#include "basic/error.h"
#include "engine/steps/finish.h"
#include "engine/steps/steps.h"

int host_converge_forward(Work *w, Host *h, Error **reterr) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        const Plan *plan = w->plan;
        int r;

        r = host_recall(h->client, w->job, CALL_TIMEOUT, &records, reterr);
        if (r < 0)
                return r;
        if (!streq(records.lock.job, w->job))
                return 0;

        if (plan->finish_host)
                r = plan->finish_host(w, h, reterr);
        else if (work_step(w, &step_finish, 0))
                r = finish_host(w, h, /* trial= */ NULL, reterr);
        if (r < 0)
                return r;

        return 1;
}

int host_converge(Work *w, Host *h, bool forward, Error **reterr) {
        int r;

        if (forward)
                r = host_converge_forward(w, h, reterr);
        else
                r = host_undo(h->client, w->job, w->config->step_timeout_usec, &h->kept_files, reterr);
        if (r < 0)
                return r;
        return host_unlock(h->client, w->job, forward ? "succeeded" : "rolled-back", CALL_TIMEOUT, reterr);
}
