/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A durable lock on every host names the job, so that two jobs never change one host, wherever they were requested. */

#include "lock.h"

#include "basic/advice.h"
#include "engine/cluster/cluster.h"
#include "engine/history/job-entry.h"
#include "engine/history/view-history.h"
#include "engine/hosts.h"
#include "engine/other-job.h"
#include "engine/recover/overtaken.h"
#include "engine/retry.h"
#include "engine/roster-file.h"
#include "examine.h"

#define EXAMINATIONS_MAX 3U /* dhetcd's other jobs wait for this one by then */
#define MEMBERS_CHANGED "the members have changed since they were checked"

static int check_holder(Work *w, Host *h, Error **reterr) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};

        if (host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL) < 0)
                return 0;
        return other_job_can_end(h->address, records.lock.job, records.lock.coordinator, reterr);
}

static const char *lock_to_take_over(const Work *w, const Host *h) {
        if (w->plan->stale_lock)
                return w->plan->stale_lock(w, h);
        return other_job_yields(w, &h->facts) ? h->facts.lock.job : w->request->options.ends_job;
}

typedef struct Locking {
        Host *host;
        LockRequest request;
        bool yields; /* Such a lock is busy only while the host itself tries to end the lock's job. */
} Locking;

static int try_lock(Work *w, void *userdata, Error **reterr) {
        const Locking *l = userdata;
        int r;

        r = lock_for_job(w, l->host, l->request, reterr);
        if (r >= 0)
                return 1;
        if (r != -EBUSY)
                return r;
        return l->yields ? 0 : check_holder(w, l->host, reterr);
}

static int lock_host(Work *w, Host *h, const json_t *plan, uint64_t deadline, Error **reterr) {
        Locking locking = {
                .host = h,
                .request = { .plan = plan, .instead_of = lock_to_take_over(w, h), .reopen = w->revert != REVERT_NONE },
                .yields = other_job_yields(w, &h->facts),
        };
        uint64_t until = locking.yields ? now_boot() + w->config->step_timeout_usec : deadline;
        const Poll poll = { w->request->options.no_wait ? 0 : until, USEC_PER_SEC, .reports = true };
        int r;

        h->hold = HOLD_LOCKED;
        r = work_poll(w, &poll, try_lock, &locking, reterr);
        if (r < 0)
                return r;
        return r > 0 ? 0 : -EBUSY;
}

/* A side without entries of its own would take the other side's history, and the split would be forgotten. */
static int check_one_side(const Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                STRV_FOREACH (address, h->facts.history.state.rivals) {
                        const Host *rival = work_find_host(w, *address);

                        if (rival && !host_is_lost(rival))
                                return fail(reterr, -EUCLEAN,
                                            "the cluster is split, and the job would change hosts of both sides",
                                            advise_doctor());
                }
        return 0;
}

int lock_hosts(Work *w, uint64_t timeout, Error **reterr) {
        uint64_t deadline = now_boot() + timeout;
        _cleanup_json_ json_t *plan = NULL;
        int r;

        r = work_set_coordinator(w, reterr);
        if (r < 0)
                return r;

        r = check_one_side(w, reterr);
        if (r < 0)
                return r;

        /* No other host could take over a job that locks this host alone. */
        if (!(w->plan->examination->flags & EXAMINE_THIS_HOST)) {
                r = work_portable_plan(w, &plan, reterr);
                if (r < 0)
                        return r;
        }

        /* All jobs lock the hosts in the order of the node numbers, so that two never wait for each other. */
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                r = lock_host(w, h, plan, deadline, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the examination may be out of date ---- */

static bool is_same_member(const EtcdMember *a, const EtcdMember *b) {
        if (!b || a->learner != b->learner || strv_length(a->peer_urls) != strv_length(b->peer_urls))
                return false;

        STRV_FOREACH (url, a->peer_urls)
                if (!strv_contains(b->peer_urls, *url))
                        return false;
        return true;
}

/* Returns 1 if the member list is still the one that was examined, else 0. */
static int is_as_examined(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMembers *examined = w->roster.examined;
        int r;

        if (!examined)
                return 1;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;

        for (const EtcdMember *m = members->items; m < members->items + members->n; m++)
                if (!is_same_member(m, etcd_members_find_id(examined, m->id)))
                        return 0;
        return members->n == examined->n;
}

static int make_new_roster(Work *w, const Roster *old, Error **reterr) {
        int r;

        r = examine_run(w, reterr);
        if (r < 0)
                return r;

        if (w->needless) {
                const char *why = TAKE_PTR(w->needless);

                return fail(reterr, -EEXIST, "another job has done the same in the meantime: %s", why);
        }

        for (size_t i = 0; i < old->n_hosts; i++) {
                Host *h = work_find_host(w, old->hosts[i].address);

                if (!h)
                        return fail(reterr, -EUCLEAN, "%s was removed from the cluster in the meantime",
                                    old->hosts[i].address);
                if (host_is_lost(h) && old->hosts[i].hold != HOLD_NONE && !work_replaces_in_place(w))
                        return fail(reterr, -EHOSTUNREACH, "%s stopped answering after the job had locked it",
                                    h->address);
                h->hold = old->hosts[i].hold;
        }
        return work_save_plan(w, reterr);
}

/* The hosts of the old roster stay locked. If the examination fails that roster is kept, for their release. */
static int examine_again(Work *w, Error **reterr) {
        Roster old = w->roster;
        int r;

        w->roster = (Roster){};
        r = make_new_roster(w, &old, reterr);
        if (r < 0) {
                roster_done(&w->roster);
                w->roster = old;
                return r;
        }

        roster_done(&old);
        return 0;
}

static int begin_with_locks(Work *w, Error **reterr) {
        int r;

        r = history_join(w, reterr);
        if (r < 0)
                return r;

        r = history_respect_unfinished(w, /* warn= */ false,
                                       reterr); /* a job that this one has waited for may have left it */
        if (r < 0)
                return r;

        r = overtaken_note_boot(w, reterr);
        if (r < 0)
                return r;

        if (w->plan->examination->flags & EXAMINE_THIS_HOST)
                r = work_save_plan(w, reterr);
        else
                r = distribute_plan(w, reterr);
        if (r < 0)
                return r;
        return on_hosts(w, NULL, snapshot_host, reterr);
}

int lock_apply(Work *w, Error **reterr) {
        bool repeatable = w->plan->examination->flags & EXAMINE_REPEATABLE;
        uint64_t timeout = repeatable ? w->request->wait_timeout : 0;

        for (unsigned examinations = 1;; examinations++) {
                int r;

                r = lock_hosts(w, timeout, reterr);
                if (r < 0)
                        return r;

                r = cluster_persist(w, is_as_examined, NULL, reterr);
                if (r < 0)
                        return r;
                if (r > 0)
                        return begin_with_locks(w, reterr);

                if (!repeatable || examinations == EXAMINATIONS_MAX)
                        return fail(reterr, -EAGAIN, MEMBERS_CHANGED, advise_members());

                work_progress(w, MEMBERS_CHANGED ". The cluster is examined again");
                r = examine_again(w, reterr);
                if (r < 0)
                        return r;

                timeout = RELOCK_TIMEOUT;
        }
}
