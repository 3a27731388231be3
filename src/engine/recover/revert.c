/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Rolling back an addition that has succeeded: its undo does it, once this has made sure that they would undo
 * nothing but what the addition itself did. */

#include "revert.h"

#include "basic/error.h"
#include "basic/failpoint.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/steps/lock.h"
#include "engine/steps/steps.h"
#include "undo-job.h"

static int check_host_revertible(Work *w, const Host *h, bool force, char **reterr) {
        _cleanup_strv_ char **differences = NULL;
        _cleanup_free_ char *list = NULL;
        int r = host_compare(h->client, w->job, step_unlock.name, CALL_TIMEOUT, &differences, reterr);

        if (r < 0 || !differences || !*differences || force)
                return r;
        list = strv_join(differences, "; ");
        return fail(reterr, -EUCLEAN,
                    "%s was changed after the node was added: %s. Roll back later jobs first, or run \"dhetcd rollback "
                    "--force %s\", which leaves the changed files as they are",
                    h->address, list ?: "", w->job);
}

/* A later job may have brought a CA that the addition did not know. */
static int trust_present_authorities(Work *w, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r = host_describe(work_this_host(w)->client, CALL_TIMEOUT, &facts, reterr);

        return r < 0 ? r : work_seed_trust(w, &facts, reterr);
}

static int check_revertible(Work *w, bool force, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        r = trust_present_authorities(w, reterr);
        if (r >= 0)
                r = cluster_members(w, &members, reterr);
        if (r >= 0 && cluster_check_members(w, members, /* with_new= */ true, &why) < 0)
                r = fail(reterr, -EUCLEAN, "%s. Later jobs have to be rolled back first; see: dhetcd list",
                         error_text(why, -EUCLEAN));
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (r >= 0)
                        r = cluster_wait_caught_up(w, h, CALL_TIMEOUT, reterr);
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (r >= 0)
                        r = check_host_revertible(w, h, force, reterr);
        return r;
}

static int insist_on_release(Work *w, const TxnLimits *limits, char **reterr) {
        uint64_t deadline = now_boot() + limits->recover_usec;

        work_no_cancel(w);
        for (;;) {
                _cleanup_free_ char *why = NULL;
                int r = release_hosts(w, &why);

                if (r >= 0)
                        return 0;
                if (r == -ESTALE || now_boot() >= deadline)
                        return fail(reterr, r, "nothing was rolled back, but a host is still locked: %s",
                                    error_text(why, r));
                work_waits(w, deadline, error_text(why, r));
                r = work_sleep(w, limits->pause_usec);
                if (r < 0)
                        return fail(reterr, r, "%s", error_text(why, r));
        }
}

int work_end_revert_check(Work *w, const TxnLimits *limits, const char *why, char **reterr) {
        _cleanup_free_ char *release_error = NULL;
        int r = insist_on_release(w, limits, &release_error);

        if (r == -ESHUTDOWN || r == -ESTALE)
                return fail(reterr, r, "%s", error_text(release_error, r));
        if (r < 0)
                return txn_end(w->transaction, TXN_STUCK, error_text(release_error, r), reterr);
        return txn_refuse_revert(w->transaction, why, reterr);
}

int work_recover_revert_check(Work *w, const TxnLimits *limits, char **reterr) {
        int r = work_end_revert_check(
                w, limits, "the worker exited while it was checking whether the job can be rolled back", reterr);

        return r != 0 ? r : TXN_SUCCEEDED;
}

int work_check_revert(Work *w, bool force, char **reterr) {
        int r = txn_begin_revert_check(w->transaction, reterr);

        if (r < 0)
                return r;
        FAILPOINT("revert", "probe", "begun");
        w->revert = REVERT_CHECKING;
        r = lock_hosts(w, w->request->wait_timeout, reterr);
        FAILPOINT("revert", "probe", "locked");
        if (r >= 0)
                r = check_revertible(w, force, reterr);
        FAILPOINT("revert", "probe", "done");
        if (r < 0)
                return r;
        w->revert = REVERT_GOES; /* whoever takes the job over from here on rolls it back as well */
        return distribute_plan(w, reterr);
}

#if DHETCD_FAILPOINTS
void revert_failpoints(FILE *out) {
        fprintf(out, "revert.probe.begun\nrevert.probe.locked\nrevert.probe.done\n");
}
#endif
