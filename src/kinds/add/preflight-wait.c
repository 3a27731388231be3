/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "basic/fs.h"
#include "engine/gather.h"
#include "engine/recover/lost-host.h"
#include "preflight.h"

/* Whether a job other than ours is at work: 1, and which; 0. */
typedef int (*LockQuery)(Work *w, void *userdata, char **ret_by, char **reterr);

static int wait_while(Work *w, LockQuery ask, void *userdata, char **reterr) {
        uint64_t deadline = now_boot() + w->request->wait_timeout;

        for (;;) {
                _cleanup_free_ char *by = NULL;
                int r = ask(w, userdata, &by, reterr);

                if (r <= 0)
                        return r;
                if (!w->transaction || !w->request->wait || now_boot() >= deadline) /* a probe never waits */
                        return fail(reterr, -EBUSY, "%s", by);
                work_waits(w, deadline, by);
                r = work_sleep(w, USEC_PER_SEC);
                if (r < 0)
                        return r;
        }
}

int preflight_check_lock(const char *host, const char *job, const char *coordinator, char **reterr) {
        _cleanup_free_ char *open = NULL;

        if (!job_id_is_valid(job) || !coordinator || address_is_local(coordinator) <= 0 || lost_host_is_expected(job))
                return 0;
        open = format("%s/%s/open", DHETCD_JOBS_DIR, job);
        if (open && path_exists(open) == 0) /* a rescue has ended it, which reaches no other host */
                return fail(
                        reterr, -EBUSY,
                        "%s is still locked by job %s of this host, which has ended. Unlock it: dhetcd doctor --fix",
                        host, job);
        return fail(reterr, -EBUSY,
                    "%s is locked by job %s of this host, which is stuck; recover it first: dhetcd recover %s", host,
                    job, job);
}

static int locked_by_other(const Work *w, const char *host, const HostFacts *facts, char **ret_by, char **reterr) {
        const char *job = facts->lock.job, *coordinator = facts->lock.coordinator;
        int r;

        if (!job || streq(job, w->job))
                return 0;
        r = w->transaction ? preflight_check_lock(host, job, coordinator, reterr)
                           : 0; /* a job may run during a probe */
        if (r < 0)
                return r;
        *ret_by = format("%s is locked by job %s of %s; on that host, see: dhetcd show %s", host, job,
                         coordinator ?: "?", job);
        return *ret_by ? 1 : -ENOMEM;
}

/* ---- this host ---- */

typedef struct Own {
        HostClient *client;
        HostFacts *facts;
} Own;

static int own_is_locked(Work *w, void *userdata, char **ret_by, char **reterr) {
        const Own *own = userdata;
        int r;

        host_facts_done(own->facts);
        r = host_describe(own->client, CALL_TIMEOUT, own->facts, reterr);
        return r >= 0 && w->transaction ? locked_by_other(w, "this host", own->facts, ret_by, reterr) : r;
}

int preflight_open(Work *w, HostFacts *ret_own, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        int r;

        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r < 0)
                return r;

        r = wait_while(w, own_is_locked, &(Own){ own, ret_own }, reterr);
        if (r < 0)
                return r;

        r = work_seed_trust(w, ret_own, reterr);
        if (r < 0)
                return r;

        return w->etcd ? 0 : work_open_etcd(w, reterr); /* the preflight is repeated after waiting for a lock */
}

/* ---- a learner ---- */

static bool has_learner(const EtcdMembers *m) {
        for (size_t i = 0; i < m->n; i++)
                if (m->items[i].learner)
                        return true;
        return false;
}

/* What cannot be asked is no coordinator: the preflight then says what is wrong with it. */
static int voter_is_locked(Work *w, const EtcdMember *m, char **ret_by, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        char address[ADDRESS_MAX];
        uint16_t port;
        Host *h;
        int r;

        if (m->learner || strv_length(m->peer_urls) != 1 || address_from_url(m->peer_urls[0], address, &port) < 0)
                return 0;
        r = work_add_host(w, address, NULL, 0, NULL, NULL, 0, &h);
        if (r < 0)
                return r;
        r = host_describe(h->client, CALL_TIMEOUT, &facts, NULL);
        work_drop_last_host(w);
        return r >= 0 ? locked_by_other(w, address, &facts, ret_by, reterr) : r == -ECANCELED ? r : 0;
}

typedef struct Listing {
        const HostFacts *own;
        View *view;
        bool outdated;
} Listing;

static int learner_is_of_job(Work *w, void *userdata, char **ret_by, char **reterr) {
        Listing *listing = userdata;
        const EtcdMembers *members;
        int r;

        if (listing->outdated) {
                r = view_list_members(w, listing->own, /* need_quorum= */ true, listing->view, reterr);
                if (r < 0)
                        return r;
        }
        listing->outdated = true;

        members = listing->view->cluster.list;
        for (size_t i = 0; has_learner(members) && i < members->n; i++) {
                r = voter_is_locked(w, members->items + i, ret_by, reterr);
                if (r != 0)
                        return r;
        }
        return 0;
}

int preflight_wait_for_learner(Work *w, const HostFacts *own, View *v, char **reterr) {
        return wait_while(w, learner_is_of_job, &(Listing){ own, v }, reterr);
}
