/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The installer cannot be undone. If the job does not succeed, it can only start the services that the installer has
 * stopped. This file gathers the facts on which that depends. */

#include "engine/cluster/member-query.h"
#include "engine/notes.h"
#include "engine/processes/may-start.h"
#include "engine/retry.h"
#include "grow.h"
#include "kinds/install/install.h"

static bool members_are_same(const EtcdMembers *before, const EtcdMembers *now) {
        for (const EtcdMember *m = before->items; m < before->items + before->n; m++)
                if (!etcd_members_find_id(now, m->id))
                        return false;
        return now->n == before->n;
}

static int list_current_members(Work *w, void *ret, Error **reterr) {
        return cluster_list_members(w, ret);
}

void grow_gather_start_facts(Work *w, TxnState state, StartFacts *ret) {
        const Retry retry = { .timeout = ROLLBACK_VERIFY_TIMEOUT, .interval = VERIFY_INTERVAL };
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMembers *before = w->state; /* Only the first worker has this list, and Work.may_upgrade. */

        *ret = (StartFacts){
                .interrupted = !before || w->stop_fd < 0 || work_is_interrupted(w),
                .rolled_back = state == TXN_ROLLED_BACK,
                .stuck = state == TXN_STUCK || txn_stuck_since(w->transaction) > 0,
                .all_serve = fact_of(!NOTES(w, job_notes).etcd_trouble),
                .canceled = work_is_stopped(w),
                .installer_exited = install_runs_have_exited(w),
                .keeps_version = fact_of(!w->may_upgrade),
        };
        if (!before || ret->stuck || ret->interrupted)
                return;

        /* An election at this moment must not keep Deephaven down. */
        if (work_retry(w, &retry, list_current_members, &members, /* reterr= */ NULL) < 0)
                return;

        ret->interrupted = work_is_interrupted(w);
        ret->quorum = fact_of(members->cluster_id == before->cluster_id);
        ret->same_members = fact_of(members_are_same(before, members));
}
