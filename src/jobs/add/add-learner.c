/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: member add --learner. A learner has no vote, so it is always safe to remove it again. */

#include <inttypes.h>

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/hosts.h"
#include "jobs/steps.h"

#define UNHEALTHY_TIMEOUT (60 * USEC_PER_SEC) /* etcd wants every voter connected for 5 s first */

/* The new node in the member list, by its peer URL: 1 found, 0 not there. */
static int find_added_member(Work *w, EtcdMember *ret, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMember *found;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        found = etcd_members_find_peer(members, work_node(w)->peer_url);
        if (!found)
                return 0;
        *ret = (EtcdMember){ .id = found->id, .learner = found->learner };
        return 1;
}

static int add_learner_check(void *world, char **reterr) {
        Work *w = world;
        EtcdMember m;
        int r = find_added_member(w, &m, reterr);

        if (r > 0)
                return fail(reterr, -EEXIST, "%s became a member meanwhile, and not by this job",
                            work_node(w)->address);
        return r < 0 ? r : 1;
}

static int ask_to_add(Work *w, const Host *voter, void *userdata, char **reterr) {
        uint64_t *ret_id = userdata;

        return etcd_member_add_learner(w->etcd, voter->client_url, work_node(w)->peer_url, ETCD_TIMEOUT, ret_id,
                                       reterr);
}

/* One try. A reply may be lost: the member list shows what happened. */
static int try_add_learner(Work *w, uint64_t *ret_id, char **reterr) {
        EtcdMember m;
        int r, k;

        r = cluster_change(w, work_node(w), ask_to_add, ret_id, reterr);
        if (r == -ECANCELED || r == -ETIMEDOUT || r == -ECONNRESET)
                cluster_note_late(w);
        if (r >= 0 || r == -ECANCELED || r == -EACCES)
                return r;

        k = find_added_member(w, &m, NULL);
        if (k <= 0)
                return r;
        *ret_id = m.id;
        return 0;
}

static int add_learner_apply(void *world, char **reterr) {
        Work *w = world;
        Host *new = work_node(w);
        uint64_t deadline = now_boot() + UNHEALTHY_TIMEOUT, id = 0;

        for (;;) {
                _cleanup_free_ char *why = NULL;
                int r = try_add_learner(w, &id, &why);

                if (r >= 0)
                        break;
                if (!cluster_may_pass(r) || now_boot() >= deadline)
                        return fail(reterr, r, "%s", error_text(why, r));
                work_progress(w, "waiting: etcd adds no member until all voters have been connected for 5 s");
                relay_scripts(w);
                r = work_sleep(w, POLL_INTERVAL);
                if (r < 0)
                        return r;
        }

        work_progress_of(w, new, &(Progress){}, "%s is learner %" PRIx64, new->address, id);
        new->member_id = id;
        return distribute_plan(w, reterr);
}

static int add_learner_prove(void *world, char **reterr) {
        Work *w = world;
        EtcdMember m;
        int r = find_added_member(w, &m, reterr);

        if (r < 0)
                return r;
        if (r == 0 || !m.learner || m.id != work_node(w)->member_id)
                return fail(reterr, -EUCLEAN, "%s is not the learner that was added", work_node(w)->address);
        return 0;
}

static void add_learner_foresee(void *world, StepForecast *f) {
        f->seconds = 3;
        f->why = "a learner has no vote: the quorum stays as it is. etcd waits 5 s after any member's restart";
}

const Step step_add_learner = {
        .name = "add-learner",
        .title = "Adding the new node to the cluster as a learner",
        .asks = CHANGES_MEMBERS,
        .undoes = "the learner is removed from the member list",
        .foresee = add_learner_foresee,
        .each_node = true,
        .check = add_learner_check,
        .apply = add_learner_apply,
        .prove = add_learner_prove,
};
