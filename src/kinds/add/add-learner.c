/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: member add --learner. A learner has no vote, so it is always safe to remove it again. */

#include <inttypes.h>

#include "add.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"

#define UNHEALTHY_TIMEOUT (60 * USEC_PER_SEC) /* etcd wants every voter connected for 5 s first */
#define ADD_INTERVAL (50 * USEC_PER_MSEC)     /* after promote_wait() those 5 s are all but over */
#define QUIET_REQUESTS 4U                     /* a shorter wait is not worth a message */
#define EARLY_VOTERS_MIN 3U
#define TOO_FEW_VOTERS "the cluster has fewer than three members"

/* The node of the present step. The early step is for the job's first node. */
static Host *learner_host(Work *w) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (h->joins == (w->step->node ?: 1))
                        return h;
        return NULL;
}

/* The new node in the member list, by its peer URL: 1 found, 0 not there. */
static int find_added_member(Work *w, void *userdata, Error **reterr) {
        EtcdMember *ret = userdata;
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMember *found;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        found = etcd_members_find_peer(members, learner_host(w)->peer_url);
        if (!found)
                return 0;
        *ret = (EtcdMember){ .id = found->id, .learner = found->learner };
        return 1;
}

static int add_learner_check(Work *w, Error **reterr) {
        EtcdMember m;
        int r = work_wait_out(w, find_added_member, &m, reterr);

        if (r > 0 && m.learner && m.id == learner_host(w)->member_id)
                return skip_step(reterr, "the learner was added before the members were restarted");
        if (r == 0 && learner_host(w)->member_id != 0)
                return fail(reterr, -ENOENT, "somebody else removed the learner %s during the job",
                            learner_host(w)->address);
        if (r > 0)
                return fail(reterr, -EEXIST, "%s was added to the cluster by somebody else during the job",
                            learner_host(w)->address);
        return r < 0 ? r : 1;
}

static int ask_to_add(Work *w, const Host *voter, void *userdata, Error **reterr) {
        uint64_t *ret_id = userdata;

        return etcd_member_add_learner(w->etcd, voter->client_url, learner_host(w)->peer_url, ETCD_TIMEOUT, ret_id,
                                       reterr);
}

typedef struct Addition {
        EtcdMember learner;
        unsigned requests;
} Addition;

/* A request may have taken effect although it failed, so the member list is read before the request is repeated. If
 * an earlier request takes effect even later, etcd rejects the new one for its duplicate peer URL. */
static int try_add_learner(Work *w, void *userdata, Error **reterr) {
        Addition *a = userdata;
        int r, found;

        if (a->requests > 0) {
                found = find_added_member(w, &a->learner, reterr);
                if (found != 0)
                        return found;
        }

        a->requests++;
        r = cluster_change(w, learner_host(w), ask_to_add, &a->learner.id, reterr);
        if (r == -ECANCELED || r == -ETIMEDOUT || r == -ECONNRESET)
                cluster_note_late(w);
        if (r == -EHOSTDOWN && a->requests == QUIET_REQUESTS) {
                work_progress(w,
                              "waiting: etcd accepts a new member only after all voters have been connected for 5 s");
                relay_scripts(w);
        }
        if (r >= 0 || r == -ECANCELED || r == -EACCES || etcd_error_is_transient(r))
                return r;

        return find_added_member(w, &a->learner, reterr) ?: r;
}

static int add_learner_apply(Work *w, Error **reterr) {
        const Retry retry = { UNHEALTHY_TIMEOUT, ADD_INTERVAL, etcd_error_is_transient };
        Host *new = learner_host(w);
        Addition addition = {};
        int r;

        r = work_retry(w, &retry, try_add_learner, &addition, reterr);
        if (r < 0)
                return r;

        work_progress_of(w, new, &(Progress){}, "%s is learner %" PRIx64, new->address, addition.learner.id);
        new->member_id = addition.learner.id;
        return distribute_plan(w, reterr);
}

static int add_learner_prove(Work *w, Error **reterr) {
        EtcdMember m;
        int r = work_wait_out(w, find_added_member, &m, reterr);

        if (r < 0)
                return r;
        if (r == 0 || !m.learner || m.id != learner_host(w)->member_id)
                return fail(reterr, -EUCLEAN, "%s is not the learner that was added", learner_host(w)->address);
        return 0;
}

static void add_learner_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "a learner has no vote, so the quorum does not change. etcd waits 5 s after any member's restart";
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

/* ---- before the restarts ---- */

/* etcd adds no member for 5 s after any member's restart, so the first node is added before them. Not with fewer than
 * three voters: if one of those did not come back, the undo would have no quorum to remove the learner with. */
static int add_early_check(Work *w, Error **reterr) {
        int r;

        if (work_members(w) < EARLY_VOTERS_MIN)
                return skip_step(reterr, TOO_FEW_VOTERS);
        r = step_trust_new_ca.check(w, reterr);
        return r <= 0 ? r : add_learner_check(w, reterr);
}

static void add_early_foresee(Work *w, StepForecast *f) {
        f->skipped = work_members(w) < EARLY_VOTERS_MIN;
        f->why = f->skipped ? TOO_FEW_VOTERS
                            : "only if the CA is new; adding the learner after the restarts would take 5 s longer";
}

const Step step_add_early = {
        .name = "add-early",
        .title = "Adding the first node as a learner before the restarts",
        .asks = CHANGES_MEMBERS,
        .undoes = "the learner is removed from the member list",
        .foresee = add_early_foresee,
        .check = add_early_check,
        .apply = add_learner_apply,
        .prove = add_learner_prove,
};

const Step *step_that_adds(const Work *w, unsigned node) {
        return node == 1 && work_was_begun(w, &step_add_early, 0) ? &step_add_early
                                                                  : work_step(w, &step_add_learner, node);
}
