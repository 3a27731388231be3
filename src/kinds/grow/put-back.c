/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The installer has no undo. After a rollback the job can only put the service back: it starts the processes that its
 * installer has stopped. Only the first worker does so, after a failure or a cancellation of the addition. */

#include "basic/error.h"
#include "engine/cnf-status.h"
#include "engine/notes.h"
#include "grow.h"

static bool refuse_start(char **ret_why, const char *why) {
        *ret_why = strdup(why);
        return false;
}

static bool are_same_members(const EtcdMembers *before, const EtcdMembers *now) {
        for (const EtcdMember *m = before->items; m < before->items + before->n; m++)
                if (!etcd_members_find_id(now, m->id))
                        return false;
        return now->n == before->n && now->cluster_id == before->cluster_id;
}

bool grow_may_start_processes(Work *w, TxnState state, char **ret_why) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMembers *before = w->state;

        if (!before || w->stop_fd < 0 || work_is_interrupted(w))
                return refuse_start(ret_why, "the job was interrupted");
        if (state != TXN_ROLLED_BACK)
                return refuse_start(ret_why, work_is_stopped(w) ? "the job was canceled" : "the installer has failed");
        if (NOTES(w, engine_notes).given_up)
                return refuse_start(ret_why, "its rollback is incomplete");

        if (NOTES(w, job_notes).etcd_trouble || cluster_list_members(w, &members) < 0)
                return refuse_start(ret_why, "not every etcd member is serving");
        if (!are_same_members(before, members))
                return refuse_start(ret_why, "the etcd member list differs from before the job");
        return true;
}
