/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "aftermath.h"

static bool changed_members(const Work *w) {
        const JobKind *kind = w->request->kind;

        if (txn_is_back(w->transaction))
                return work_is_reverted(w);
        if (kind->leaves_out)
                return work_old_member(w);
        return !w->needless && (job_adds_members(kind) || kind->removes);
}

Aftermath job_aftermath(Work *w) {
        Aftermath aftermath = { .changed_members = changed_members(w) };

        if (w->plan->describe_aftermath)
                w->plan->describe_aftermath(w, &aftermath);
        return aftermath;
}

bool job_has_changed_members(Work *w) {
        return job_aftermath(w).changed_members;
}
