/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: member promote; of the job's last node the point of no return. etcd promotes a learner that is dead,
 * and a cluster of one voter has then lost its quorum; so the learner is asked itself right before. With
 * authentication on, only the leader promotes. */

#include "add.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/gate.h"
#include "engine/work.h"
#include "inspect/hazards.h"
#include "learner.h"

#define PROMOTE_TIMEOUT (30 * USEC_PER_SEC)

/* ---- waiting for a promotion ---- */

#define HEALTH_INTERVAL (5 * USEC_PER_SEC) /* etcd's constant of that name */
#define CONNECT_USEC USEC_PER_SEC          /* from the start of etcd's process until it has connected to its peers */

/* etcd connects a little before it is ready, and the promotion comes before the next addition. If the wait ends too
 * early, that addition is retried. */
#define WAIT_USEC (HEALTH_INTERVAL - 120 * USEC_PER_MSEC)

/* From etcd 3.5.30 and 3.6.11 on a connected majority is enough, which the old voters are. */
static bool old_voters_suffice(Work *w, size_t voters) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        Host *leader;

        if (voters <= 2)
                return false;
        if (cluster_leader(w, &leader, NULL) < 0 ||
            etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &status, NULL) < 0)
                return false;
        return strverscmp(status.version, version_same_minor(status.version, "3.5.0") ? "3.5.30" : "3.6.11") >= 0;
}

/* An etcd that is ready has connected to the leader. One that gets a snapshot is connected long before it is ready. */
static uint64_t time_connected(const HostFacts *facts) {
        int64_t since = facts->unit.started_usec + (int64_t) CONNECT_USEC;

        if (facts->unit.ready_usec < since)
                since = facts->unit.ready_usec;
        return facts->time_usec > since ? (uint64_t) (facts->time_usec - since) : 0;
}

/* Returns the voter that has connected last of those that etcd asks for; NULL if the job has started none of them. */
static Host *last_needed(Work *w, size_t voters) {
        const JobNotes notes = NOTES(w, job_notes);

        if (!old_voters_suffice(w, voters))
                return work_node(w);
        if (notes.n_restarts == 0)
                return NULL;
        if (work_node(w)->joins > 1) /* The majority may need an earlier node of this job. */
                return work_node(w);
        return work_find_host(w, notes.restarts[notes.n_restarts - 1].host);
}

/* etcd adds no member until every voter has been connected for 5 s, and counts from the connection, not from the
 * promotion. If the promotion of the present step's node makes the number of voters even, and another node follows,
 * this waits those seconds while the node is a learner. The time is an estimate: "add-learner" still retries. */
static int promote_wait(Work *w, Error **reterr) {
        Host *node = work_node(w), *last;
        size_t voters = work_members(w) + node->joins;
        uint64_t connected;
        int r;

        if (!w->request->nodes[node->joins] || voters % 2 == 1)
                return 0;

        last = last_needed(w, voters);
        if (!last)
                return 0;

        relay_scripts(w);
        r = describe_host(w, last, reterr);
        if (r < 0)
                return r;

        connected = time_connected(&last->facts);
        if (connected >= WAIT_USEC)
                return 0;

        work_progress(w, "waiting before promoting %s: etcd accepts the next node only 5 s after %s has connected",
                      node->address, last == node ? "this one" : last->address);
        return work_sleep(w, WAIT_USEC - connected);
}

/* ---- the step ---- */

/* Returns 1 if the new node votes, and 0 if not. Reading the member list updates the node's role. */
static int has_vote(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r = cluster_members(w, &members, reterr);

        return r < 0 ? r : work_node(w)->role == ROLE_JOINED;
}

/* The job has happened where all of its nodes vote. */
static int promote_happened(Work *w, Error **reterr) {
        int r = cluster_wait_late(w, reterr);

        if (r >= 0)
                r = has_vote(w, reterr);
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (r > 0 && h->role != ROLE_JOINED)
                        r = 0;
        return r;
}

static int promote_check(Work *w, Error **reterr) {
        int r;

        r = learner_warn_if_slow(w);
        if (r < 0)
                return r;

        r = gate_pass(w, MOMENT_GATE, SURVEY_FUTURE_FILES | SURVEY_WAITING_NODES, reterr);
        if (r < 0)
                return r;

        r = promote_wait(w, reterr);
        if (r < 0)
                return r;

        return 1;
}

/* A request may have taken effect although it failed, so the member list is read before the request is repeated. If
 * an earlier request takes effect even later, etcd rejects the new one because the node is no longer a learner. */
static int promote_once(Work *w, void *userdata, Error **reterr) {
        bool *requested = userdata;
        Host *leader;
        int r;

        if (*requested) {
                r = has_vote(w, reterr);
                if (r != 0)
                        return r;
        }

        r = learner_is_steady(w, reterr);
        if (r < 0)
                return r;
        if (r == 0)
                return -EHOSTDOWN;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        *requested = true;
        r = etcd_member_promote(w->etcd, leader->client_url, work_node(w)->member_id, ETCD_TIMEOUT, reterr);
        if (r == -ECANCELED || r == -ETIMEDOUT || r == -ECONNRESET)
                cluster_note_late(w);
        if (r == -EAGAIN) /* The leader does not consider the learner to be in sync. */
                return -EHOSTDOWN;
        if (r >= 0 || r == -ECANCELED || etcd_error_is_transient(r))
                return r;

        return has_vote(w, reterr) ?: r;
}

static int promote_apply(Work *w, Error **reterr) {
        const Retry retry = { .timeout = PROMOTE_TIMEOUT, .is_transient = etcd_error_is_transient };
        bool requested = false;
        int r;

        r = work_retry(w, &retry, promote_once, &requested, reterr);
        if (r < 0)
                return r;

        return 0;
}

static int prove_vote(Work *w, void *userdata, Error **reterr) {
        int r;

        r = has_vote(w, reterr);
        if (r == 0)
                return fail(reterr, -EUCLEAN, "%s is still not a voter after its promotion", work_node(w)->address);
        return r;
}

/* A node counts as caught up although it may lack the last few entries, which include its own promotion. */
static int prove_write(Work *w, void *userdata, Error **reterr) {
        const Host *new = work_node(w);
        int r;

        r = etcd_is_learner(w->etcd, new->client_url, ETCD_TIMEOUT, reterr);
        if (r < 0)
                return r;
        if (r > 0)
                return fail(reterr, -EHOSTDOWN, "%s still reports that it is a learner", new->client_url);

        return cluster_prove_write(w, new, reterr);
}

static int promote_prove(Work *w, Error **reterr) {
        const Retry retry = { .timeout = ETCD_TIMEOUT, .is_transient = etcd_error_is_transient };
        int r;

        r = work_wait_out(w, prove_vote, /* userdata= */ NULL, reterr);
        if (r < 0)
                return r;

        r = cluster_wait_caught_up(w, work_node(w), w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;

        return work_retry(w, &retry, prove_write, /* userdata= */ NULL, reterr);
}

static void promote_foresee(Work *w, StepForecast *f) {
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
