/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The host that takes a job over. It needs nothing of the lost log: once every other host heeds it alone, it recovers
 * the job as its own host would, from the member list and the plan. */

#include "takeover.h"

#include "basic/advice.h"
#include "basic/failpoint.h"
#include "converge.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/work.h"
#include "job-recover.h"
#include "overtaken.h"
#include "takeover-follow.h"
#include "undo-job.h"
#include "whether-to-recover.h"

/* The answer can only refuse a takeover, so a host without a root client asks without verifying the member. */
static bool former_member_answers(Work *w, const Host *h) {
        _cleanup_(etcd_client_freep) EtcdClient *unverified = NULL;
        _cleanup_(etcd_status_done) EtcdStatus status = {};

        if (!h->client_url)
                return false;
        if (!w->etcd &&
            etcd_client_new(&(EtcdOptions){ .unverified = true, .cancel_fd = w->cancel_fd }, &unverified, NULL) < 0)
                return false;
        if (etcd_status(w->etcd ?: unverified, h->client_url, ETCD_TIMEOUT, &status, NULL) < 0)
                return false;
        return h->member_id == 0 || status.member_id == h->member_id;
}

/* Returns -EPERM if the job's former host is still alive. It is if its etcd answers, whatever ssh says. */
static int check_unreachable(Work *w, Host *former, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        int r;

        r = host_recall(former->client, w->job, CALL_TIMEOUT, &records, &why);
        if (r >= 0 && records.job)
                return fail(reterr, -EPERM, "%s answers and knows the job", former->address,
                            advise_on(former->address, "Run", "dhetcd recover %s", w->job));
        if (r < 0 && r != -EHOSTUNREACH && r != -ETIMEDOUT)
                return fail(reterr, -EPERM, "%s answers, but with an error (%s)", former->address, CAUSE(why, r),
                            advise_on(former->address, "Run", "dhetcd recover %s", w->job));
        if (r < 0 && former_member_answers(w, former))
                return fail(reterr, -EPERM, "%s is up and its etcd answers, but its dhetcdd is unreachable (%s)",
                            former->address, CAUSE(why, r),
                            advise_on(former->address, "To recover the job there, run", "dhetcd recover %s", w->job));
        return 0;
}

/* From here on no host heeds the former one, should it come back. Who knows nothing of the job was never changed by
 * it. */
static int take_locks(Work *w, Evidence *ret, Error **reterr) {
        const char *own = work_this_host(w)->address;
        _cleanup_strv_ char **lost = NULL; /* that one, and who has tried this before */
        bool any = false;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_lost(h))
                        strv_append(&lost, h->address);
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(take_lock_answer_done) TakeLockAnswer answer = {};
                int r = host_take_lock(h->client, w->job, lost, own, CALL_TIMEOUT, &answer, reterr);

                if (r == -ESTALE && !any)
                        return fail_prefix(reterr, -EPERM, "another host has already taken it over");
                if (r < 0)
                        return r;
                host_set_lost(h, !answer.known);
                if (host_is_lost(h))
                        work_progress(w, "%s has no record of this job, so nothing was changed there", h->address);
                h->hold = answer.locked ? HOLD_LOCKED : HOLD_NONE;
                evidence_add(ret, &answer);
                w->roster.decided = ret->decided;
                if (!any)
                        FAILPOINT("takeover", "fence", "first");
                any = true;
        }
        FAILPOINT("takeover", "fence", "done");
        return 0;
}

static size_t count_lost_members(const Work *w) {
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                n += host_is_member(h) && host_is_lost(h);
        return n;
}

/* The job had succeeded, perhaps without a member that is back by now. */
static int release_after_success(Work *w, Error **reterr) {
        if (w->plan->finish_host)
                FOREACH_HOST (h, w, HOSTS_PRESENT) {
                        int r = host_converge_forward(w, h, reterr);

                        if (r < 0)
                                return r;
                }
        return release_hosts(w, reterr);
}

/* 1: it has ended. */
static int take_over_once(Work *w, Error **reterr) {
        _cleanup_free_ char *why = format("its host %s is unreachable, and %s took it over", w->taken_over_from,
                                          work_this_host(w)->address);
        Host *former = work_find_host(w, w->taken_over_from);
        Evidence evidence = { .decided = w->roster.decided };
        Verdict verdict;
        size_t unread;
        int r;

        FAILPOINT("takeover", "fence", "before-intent");
        /* Once the former host is fenced it may come back: it waits for the outcome. */
        if (!NOTES(w, engine_notes).fencing) {
                r = check_unreachable(w, former, reterr);
                if (r < 0)
                        return r;

                r = NOTE(w, engine_notes, fencing, true, reterr);
                if (r < 0)
                        return r;
        }
        FAILPOINT("takeover", "fence", "after-intent");

        former->reach = REACH_LOST;
        unread = count_lost_members(w);
        r = take_locks(w, &evidence, reterr);
        if (r < 0)
                return r;

        verdict = choose_verdict(&evidence, w->plan->decides_without_etcd, unread, work_members(w));
        if (verdict == VERDICT_UNKNOWN)
                return fail(reterr, -EHOSTUNREACH,
                            "a majority of the members do not answer, and may be running on the restored data",
                            advise_text("Bring one of them back, or end this job with another restore"));
        if (verdict == VERDICT_SUCCEEDED) {
                r = release_after_success(w, reterr);
                if (r < 0)
                        return r;

                return 1;
        }

        w->revert = verdict == VERDICT_REVERT ? REVERT_GOES : REVERT_NONE;
        r = distribute_plan(w, reterr); /* for the next one, should this host be lost too */
        if (r < 0)
                return r;

        r = txn_adopt(w->transaction, verdict == VERDICT_REVERT, evidence.back, PLAIN(why), reterr);
        if (r < 0)
                return r;

        cluster_note_late(w);
        return NOTE(w, engine_notes, fenced, true, reterr);
}

/* The transaction adds the advice on a lost quorum, and the daemon adds the command that goes on from here. */
static int stuck(Work *w, const Error *why, Error **reterr) {
        _cleanup_free_ Error *text = error_new("not all hosts of the job are reachable: %s", why);

        return txn_end(w->transaction, TXN_STUCK, text, reterr);
}

/* Loses no time where it will not help: -EPERM. */
static int take_over(Work *w, const TxnLimits *limits, Error **reterr) {
        uint64_t deadline = now_boot() + limits->recover_usec;

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r = take_over_once(w, &why);

                if (r > 0)
                        return overtaken_end_succeeded(w, NULL, reterr);
                if (r == 0)
                        return 0;
                if (r == -EPERM)
                        return txn_end(w->transaction, TXN_REFUSED, CAUSE(why, r), reterr);
                if (now_boot() >= deadline)
                        return stuck(w, CAUSE(why, r), reterr);
                work_progress(w, "retrying: %s", error_text(why, r));
                r = work_sleep(w, limits->pause_usec);
                if (r < 0)
                        return r;
        }
}

int takeover_not_possible(Work *w, int error, const Error *why, Error **reterr) {
        const TakeoverNote *note = NOTES(w, job_notes).takeover;

        if (note && note->from && !NOTES(w, engine_notes).fencing)
                return txn_end(w->transaction, TXN_REFUSED, why, reterr);
        return fail(reterr, error, "%s", why);
}

int takeover_prepare(Work *w, const Recovery *how, Error **reterr) {
        const TakeoverNote *note = NOTES(w, job_notes).takeover;
        const char *from = note ? note->from : NULL;
        int r;

        if (!from)
                return takeover_follow(w, how, reterr);

        free(w->taken_over_from);
        w->taken_over_from = xstrdup(from);
        if (!work_find_host(w, w->taken_over_from))
                return fail(reterr, -EBADMSG, "%s is not a host of job %s", from, w->job);

        r = takeover_follow(w, how, reterr);
        if (r != 0 || NOTES(w, engine_notes).fenced)
                return r;
        return take_over(w, &how->limits, reterr);
}

#if DHETCD_FAILPOINTS
void takeover_failpoints(FILE *out) {
        static const char *const points[] = { "before-intent", "after-intent", "first", "done" };

        for (int promoted = 0; promoted < 2; promoted++)
                for (size_t i = 0; i < ELEMENTSOF(points); i++)
                        fprintf(out, "%stakeover.fence.%s\n", promoted ? "promoted:" : "", points[i]);
}
#endif
