/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The installer cannot be undone. If the addition is rolled back, or the last run fails, the job can only start the
 * services that the installer has stopped. This file gathers the facts on which that depends. */

#include "engine/cnf-status.h"
#include "engine/notes.h"
#include "engine/processes/may-start.h"
#include "grow.h"
#include "kinds/install/install.h"

/* Returns whether the members are exactly those from before the job, and the `added` nodes as voters. */
static bool members_are_expected(const EtcdMembers *before, char *const *added, const EtcdMembers *now) {
        size_t expected = before->n;

        for (const EtcdMember *m = before->items; m < before->items + before->n; m++)
                if (!etcd_members_find_id(now, m->id))
                        return false;

        STRV_FOREACH (node, added) {
                const EtcdMember *m = etcd_members_find_address(now, *node);

                if (!m || m->learner)
                        return false;
                if (!etcd_members_find_id(before, m->id))
                        expected++;
        }
        return now->n == expected && now->cluster_id == before->cluster_id;
}

void grow_gather_start_facts(Work *w, TxnState state, StartFacts *ret) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMembers *before = w->state; /* Only the first worker has this list, and Work.may_upgrade. */

        *ret = (StartFacts){
                .interrupted = !before || w->stop_fd < 0 || work_is_interrupted(w),
                .rolled_back = state == TXN_ROLLED_BACK,
                .rollback_incomplete = NOTES(w, engine_notes).given_up,
                .all_serve = fact_of(!NOTES(w, job_notes).etcd_trouble),
                .canceled = work_is_stopped(w),
                .installer_failed = install_has_failed_by_itself(w),
                .keeps_version = fact_of(!w->may_upgrade),
        };
        if (!before || ret->interrupted || cluster_list_members(w, &members) < 0)
                return;

        ret->quorum = FACT_YES;
        ret->expected_members =
                fact_of(members_are_expected(before, ret->rolled_back ? NULL : w->request->named, members));
}
