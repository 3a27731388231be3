/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "other-job.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"

int other_job_wait(Work *w, Attempt is_free, void *userdata, Error **reterr) {
        bool waits = w->transaction && !w->request->options.no_wait; /* A probe never waits. */
        const Poll poll = { waits ? now_boot() + w->request->wait_timeout : 0, USEC_PER_SEC, .reports = true };
        int r;

        r = work_poll(w, &poll, is_free, userdata, reterr);
        if (r < 0)
                return r;
        return r > 0 ? 0 : -EBUSY;
}

int other_job_can_end(const char *host, const char *job, const char *coordinator, Error **reterr) {
        _cleanup_free_ char *open = NULL;

        if (!job_id_is_valid(job) || !coordinator || address_is_local(coordinator) <= 0)
                return 0;
        open = format("%s/%s/open", DHETCD_JOBS_DIR, job);
        if (path_exists(open) == 0)
                return fail(reterr, -EBUSY, "%s is still locked by job %s of this host, which has ended", host, job,
                            advise("Unlock it", "dhetcd doctor --fix"));
        return fail(reterr, -EBUSY, "%s is locked by job %s of this host, which is stuck", host, job,
                    advise("Recover it first", "dhetcd recover %s", job));
}

static bool is_unreachable(const Work *w, const char *address) {
        _cleanup_(host_client_freep) HostClient *client = work_new_client(w, address, /* local= */ false);
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_describe(client, CALL_TIMEOUT, &facts, NULL);
        return r == -EHOSTUNREACH || r == -ETIMEDOUT;
}

bool other_job_yields(const Work *w, const HostFacts *facts) {
        if (!history_state_keeps_lock(&facts->history.state, facts->lock.job))
                return false;
        return w->request->kind->leaves_out || (w->request->old && strv_contains(facts->addresses, w->request->old));
}

int other_job_leaves_free(const Work *w, const char *host, const HostFacts *facts, Error **reterr) {
        const char *job = facts->lock.job, *coordinator = facts->lock.coordinator;
        int r;

        if (!job || streq(job, w->job) || other_job_yields(w, facts))
                return 1;
        r = w->transaction ? other_job_can_end(host, job, coordinator, reterr) : 0; /* a job may run during a probe */
        if (r < 0)
                return r;

        /* Whoever removes a dead host does not expect it to finish its job. */
        if (coordinator && streq(coordinator, w->request->old) && is_unreachable(w, coordinator))
                return fail(reterr, -EBUSY, "%s is locked by job %s of %s, which does not answer", host, job,
                            coordinator, advise("Take it over first", "dhetcd recover --takeover %s", job));

        (void) fail(reterr, -EBUSY, "%s is locked by job %s of %s", host, job, coordinator ?: "?",
                    advise_on(coordinator, "For details, run", "dhetcd show %s", job),
                    advise("If that host is permanently lost", "dhetcd recover --takeover %s", job));
        return 0;
}
