/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: member promote; of the job's last node the point of no return. etcd promotes a learner that is dead,
 * and a cluster of one voter has then lost its quorum; so the learner is asked itself right before. With
 * authentication on, only the leader promotes. */

#include "add.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/steps/gate.h"
#include "learner-speed.h"
#include "learner.h"
#include "promote-wait.h"

#define PROMOTE_TIMEOUT (30 * USEC_PER_SEC)

/* Returns 1 if the new node is in the member list, and updates its `promoted`; 0 if it is not. */
static int find_new_member(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r = cluster_members(w, &members, reterr);

        return r < 0 ? r : etcd_members_find_id(members, work_node(w)->member_id) != NULL;
}

static int has_vote(Work *w, Error **reterr) {
        int r = find_new_member(w, reterr);

        return r < 0 ? r : work_node(w)->role == ROLE_JOINED;
}

/* The job has happened where all of its nodes vote. */
static int promote_happened(void *world, Error **reterr) {
        Work *w = world;
        int r = cluster_wait_late(w, reterr);

        if (r >= 0)
                r = has_vote(w, reterr);
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (r > 0 && h->role != ROLE_JOINED)
                        r = 0;
        return r;
}

static int promote_check(void *world, Error **reterr) {
        int r;

        r = learner_warn_if_slow(world);
        if (r < 0)
                return r;

        r = gate_pass(world, MOMENT_GATE, SURVEY_FUTURE_FILES | SURVEY_WAITING_NODES, reterr);
        if (r < 0)
                return r;

        r = promote_wait(world, reterr);
        if (r < 0)
                return r;

        return 1;
}

static int promote_once(Work *w, Error **reterr) {
        Host *leader;
        int r;

        r = learner_is_steady(w, reterr);
        if (r <= 0)
                return r < 0 ? r : -EAGAIN;
        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;
        r = etcd_member_promote(w->etcd, leader->client_url, work_node(w)->member_id, ETCD_TIMEOUT, reterr);
        if (r == -ECANCELED || r == -ETIMEDOUT || r == -ECONNRESET)
                cluster_note_late(w);
        return r;
}

static int promote_apply(void *world, Error **reterr) {
        Work *w = world;
        uint64_t deadline = now_boot() + PROMOTE_TIMEOUT;

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r = promote_once(w, &why);

                if (r >= 0)
                        return 0;
                if (r == -ECANCELED)
                        return r;
                if (r != -EAGAIN && has_vote(w, NULL) > 0)
                        return 0; /* only the reply was lost */
                if (r != -EAGAIN || now_boot() >= deadline)
                        return fail_with(reterr, r, why);
                r = work_sleep(w, POLL_INTERVAL);
                if (r < 0)
                        return r;
        }
}

static int promote_prove(void *world, Error **reterr) {
        Work *w = world;
        Host *new = work_node(w);
        int r;

        r = has_vote(w, reterr);
        if (r <= 0)
                return r < 0 ? r : fail(reterr, -EUCLEAN, "%s is still not a voter after its promotion", new->address);
        r = cluster_wait_caught_up(w, new, w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;
        r = etcd_is_learner(w->etcd, new->client_url, ETCD_TIMEOUT, reterr);
        if (r != 0)
                return r < 0 ? r : fail(reterr, -EUCLEAN, "%s still reports that it is a learner", new->client_url);

        return cluster_prove_write(w, new, reterr);
}

static void promote_foresee(void *world, StepForecast *f) {
        const Work *w = world;

        if (w->request->nodes[1]) /* the nodes of such a job wait for etcd in turns */
                f->seconds = 3;
        f->why = "promoting the last node is the point of no return: later steps are retried, not rolled back";
}

const Step step_promote = {
        .name = "promote",
        .title = "Promoting the learner to a voting member",
        .asks = CHANGES_MEMBERS | CHANGES_NEW,
        .undoes = "the voter is removed from the member list; once all nodes vote, that needs \"dhetcd rollback\"",
        .foresee = promote_foresee,
        .each_node = true,
        .point_of_no_return = true,
        .check = promote_check,
        .apply = promote_apply,
        .prove = promote_prove,
        .happened = promote_happened,
};
