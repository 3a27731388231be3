/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "engine/gather.h"
#include "engine/other-job.h"
#include "preflight.h"

static bool has_learner(const EtcdMembers *m) {
        for (size_t i = 0; i < m->n; i++)
                if (m->items[i].learner)
                        return true;
        return false;
}

/* A host that does not answer counts as free here. The preflight reports it later. */
static int voter_is_free(Work *w, const EtcdMember *m, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        char address[ADDRESS_MAX];
        uint16_t port;
        Host *h;
        int r;

        if (m->learner || strv_length(m->peer_urls) != 1 || address_from_url(m->peer_urls[0], address, &port) < 0)
                return 1;
        h = work_add_host(w, address, NULL, 0, NULL, NULL, 0);
        r = host_describe(h->client, CALL_TIMEOUT, &facts, NULL);
        work_drop_last_host(w);
        if (r < 0)
                return r == -ECANCELED ? r : 1;

        return other_job_leaves_free(w, address, &facts, reterr);
}

typedef struct Listing {
        const HostFacts *own;
        View *view;
        bool outdated;
} Listing;

static int no_job_has_learner(Work *w, void *userdata, Error **reterr) {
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
                r = voter_is_free(w, members->items + i, reterr);
                if (r <= 0)
                        return r;
        }
        return 1;
}

int preflight_wait_for_learner(Work *w, const HostFacts *own, View *v, Error **reterr) {
        return other_job_wait(w, no_job_has_learner, &(Listing){ own, v }, reterr);
}
