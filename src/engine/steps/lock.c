/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A durable lock on every host, naming the job, so that two jobs never change one host, wherever they were requested.
 * Right after, the first snapshot of each host: what the undo restores. */

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "kinds/add/preflight.h"
#include "steps.h"

#define PLANS_MAX 3U                    /* dhetcd's other jobs wait for us by then */
#define RELOCK_WAIT (60 * USEC_PER_SEC) /* for one that is being released; who waits longer for us may be waited for */

static int lock_host(Work *w, Host *h, json_t *plan, uint64_t deadline, char **reterr) {
        for (;;) {
                _cleanup_(recall_answer_done) RecallAnswer records = {};
                _cleanup_free_ char *why = NULL;
                int r;

                h->hold = HOLD_LOCKED;
                r = lock_for_job(w, h, (LockRequest){ .plan = plan, .reopen = w->revert != REVERT_NONE }, &why);
                if (r >= 0)
                        return 0;
                if (r == -EBUSY && host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL) >= 0 &&
                    preflight_check_lock(h->address, records.lock.job, records.lock.coordinator, reterr) < 0)
                        return -EBUSY;
                if (r != -EBUSY || !w->request->wait || now_boot() >= deadline)
                        return fail(reterr, r, "%s", error_text(why, r));
                work_waits(w, deadline, why);
                r = work_sleep(w, USEC_PER_SEC);
                if (r < 0)
                        return r;
        }
}

int lock_hosts(Work *w, uint64_t timeout, char **reterr) {
        uint64_t deadline = now_boot() + timeout;
        _cleanup_json_ json_t *plan = NULL;
        int r;

        r = work_set_coordinator(w, reterr);
        if (r >= 0)
                r = work_portable_plan(w, &plan, reterr);
        if (r < 0)
                return r;
        /* All jobs lock the hosts in the order of the node numbers, so that two never wait for each other. */
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                r = lock_host(w, h, plan, deadline, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the plan may be out of date ---- */

static int ask_members(Work *w, void *userdata, char **reterr) {
        EtcdMembers **ret = userdata;

        return cluster_members(w, ret, reterr);
}

/* A job that locked the hosts before this one may have changed the cluster. Returns 1 if it is as planned, else 0 with
 * the reason. */
static int is_as_planned(Work *w, char **ret_why, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r = cluster_persist(w, ask_members, &members, reterr);

        return r < 0 ? r : cluster_check_members(w, members, /* with_new= */ false, ret_why) >= 0;
}

static int plan_again_beside(Work *w, const Roster *old, char **reterr) {
        int r;

        r = preflight_probe(w, reterr);
        if (r < 0)
                return r;
        if (w->present) {
                w->present = 0;
                return fail(reterr, -EEXIST, "another job added the nodes in the meantime");
        }

        for (size_t i = 0; i < old->n_hosts; i++) {
                Host *new = work_find_host(w, old->hosts[i].address);

                if (!new)
                        return fail(reterr, -EUCLEAN, "%s was removed from the cluster in the meantime",
                                    old->hosts[i].address);
                new->hold = old->hosts[i].hold;
        }
        return work_save_plan(w, reterr);
}

/* Makes a new roster while the hosts of the old one are locked. If that fails the old one stays, for their release. */
static int plan_again(Work *w, char **reterr) {
        Roster old = w->roster;
        int r;

        w->roster = (Roster){};
        r = plan_again_beside(w, &old, reterr);
        if (r < 0) {
                roster_done(&w->roster);
                w->roster = old;
                return r;
        }

        roster_done(&old);
        return 0;
}

static int lock_what_is(Work *w, char **reterr) {
        for (unsigned plans = 1;; plans++) {
                _cleanup_free_ char *why = NULL;
                int r = lock_hosts(w, plans == 1 ? w->request->wait_timeout : RELOCK_WAIT, reterr);

                if (r >= 0)
                        r = is_as_planned(w, &why, reterr);
                if (r != 0)
                        return r;
                if (plans == PLANS_MAX)
                        return fail(reterr, -EAGAIN, "the cluster changed while it was being examined: %s", why);
                work_progress(w, "%s. The cluster is examined again", why);
                r = plan_again(w, reterr);
                if (r < 0)
                        return r;
        }
}

static int lock_apply(void *world, char **reterr) {
        Work *w = world;
        int r = lock_what_is(w, reterr);

        if (r < 0)
                return r;
        return on_hosts(w, NULL, snapshot_host, reterr);
}

const Step step_lock = {
        .name = "lock",
        .title = "Locking every host for this job, and saving its configuration",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .undoes = "every host is restored to its first snapshot, and unlocked",
        .refuses = true,
        .locks_all = true,
        .apply = lock_apply,
};
