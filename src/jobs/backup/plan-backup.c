/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot of etcd's data alone, by any member's host. It needs a leader and no more, changes no host and locks none:
 * no plan is written, so that nothing is asked of any host where it fails, or its worker dies. */

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/preflight/preflight.h"
#include "jobs/steps/steps.h"

/* One that does not answer is left out, and so is waited for only once. */
static int plan_voter(Work *w, const EtcdMember *m) {
        _cleanup_free_ char *endpoint = NULL, *why = NULL;
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        char host[HOST_MAX];
        uint16_t port;
        Host *h;
        int r = etcd_member_endpoint(m, &endpoint);

        if (r < 0 || !endpoint || !m->peer_urls || host_from_url(m->peer_urls[0], host, &port) < 0)
                return r;
        r = etcd_status(w->etcd, endpoint, ETCD_TIMEOUT, &s, &why);
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                work_event(w, EVENT_WARNING, LOG_WARNING, NULL, "Member %s does not answer: %s", m->name,
                           error_text(why, r));
                return 0;
        }
        if (s.db_size > w->db_size)
                w->db_size = s.db_size;
        return work_add_host(w, host, m->name, 0, m->peer_urls[0], endpoint, m->id, &h);
}

static int plan_voters(Work *w, void *userdata, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r = preflight_members(w, &members, reterr);

        for (size_t i = 0; r >= 0 && i < members->n; i++)
                if (!members->items[i].learner)
                        r = plan_voter(w, members->items + i);
        return r;
}

static int save_apply(void *world, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        Work *w = world;
        int r = preflight_open_etcd(w, &facts, reterr);

        if (r >= 0)
                r = cluster_persist(w, plan_voters, NULL, reterr);
        if (r >= 0)
                r = work_set_voters(w);
        if (r >= 0)
                r = preflight_own_disk(&facts, w->db_size, reterr);
        return r < 0 ? r : step_backup.apply(w, reterr);
}

static const Step step_save = {
        .name = "save",
        .title = "Saving a snapshot of etcd's data",
        .refuses = true,
        .apply = save_apply,
};

static const Step *const steps[] = { &step_save };

const Plan plan_backup = { steps, ELEMENTSOF(steps), NULL };
