/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot of etcd's data alone, by any member's host. It needs a leader and no more, changes no host and locks none:
 * no plan is written, so that nothing is asked of any host where it fails, or its worker dies. */

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/steps/steps.h"

typedef struct Listing {
        HostFacts own;
        View view;
} Listing;

static void listing_done(Listing *listing) {
        host_facts_done(&listing->own);
        view_done(&listing->view);
}

static int list_members(Work *w, void *userdata, char **reterr) {
        Listing *listing = userdata;

        return view_list_members(w, &listing->own, /* need_quorum= */ true, &listing->view, reterr);
}

/* A voter that does not answer becomes a lost host, and so is waited for only once. */
static int plan_voters(Work *w, const View *v) {
        unsigned number = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                char host[HOST_MAX];
                uint16_t port;
                Host *h;
                int r;

                if (m->learner || !m->endpoint || !m->peer_url || host_from_url(m->peer_url, host, &port) < 0)
                        continue;

                r = work_add_host(w, host, m->name, ++number, m->peer_url, m->endpoint, m->id, &h);
                if (r < 0)
                        return r;

                h->member_down = m->health <= MEMBER_OTHER;
                host_set_lost(h, h->member_down);
                if (!member_answers(m))
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "Member %s does not answer: %s", m->name,
                                   m->error);
        }
        return work_set_voters(w);
}

static int save_apply(void *world, char **reterr) {
        _cleanup_(listing_done) Listing listing = {};
        View *v = &listing.view;
        Work *w = world;
        int r;

        r = view_open(w, &listing.own, reterr);
        if (r < 0)
                return r;

        r = cluster_persist(w, list_members, &listing, reterr);
        if (r < 0)
                return r;

        r = view_query_members(w, v);
        if (r < 0)
                return r;

        r = plan_voters(w, v);
        if (r < 0)
                return r;

        r = view_compare_data(w, v);
        if (r < 0)
                return r;

        r = view_add_own_facts(v, &listing.own);
        if (r < 0)
                return r;

        r = judge(w, v, MOMENT_BACKUP, reterr);
        if (r < 0)
                return r;

        w->db_size = view_db_size(v);
        return step_backup.apply(w, reterr);
}

static const Step step_save = {
        .name = "save",
        .title = "Saving a backup of etcd's data",
        .refuses = true,
        .apply = save_apply,
};

static const Step *const steps[] = { &step_save };

const Plan plan_backup = { steps, ELEMENTSOF(steps), NULL };
