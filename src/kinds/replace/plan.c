/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A new node in the place of a member. One that is alive leaves last, so that the cluster never has fewer members than
 * before. One that is dead leaves first: beside it etcd refuses additions, and without it no more is lost than was.
 * It is never added again, so it leaves as late as possible: before the restarts for a new CA only where that saves
 * the quorum, and in any case after the vendor's scripts have made the new node's files. */

#include "basic/advice.h"
#include "engine/aftermath.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/quorum.h"
#include "engine/cluster/remove-member.h"
#include "engine/hosts.h"
#include "engine/recover/lost-host.h"
#include "guidance/job-command.h"
#include "kinds/add/add.h"
#include "kinds/remove/remove.h"

static const Step step_remove_dead_early;

/* It may only have been off for a while: up to here nothing has left the cluster. */
static int remove_dead_check(void *world, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        Work *w = world;
        const Host *old = work_old_member(w);
        bool runs;
        int r;

        if (host_is_member(old))
                return skip_step(reterr, "the old member is alive, and is removed once the new node votes");
        if (w->step != &step_remove_dead_early && work_was_begun(w, &step_remove_dead_early, 0))
                return skip_step(reterr, "the old member was removed before the restarts");
        r = old->client_url ? etcd_status(w->etcd, old->client_url, ETCD_TIMEOUT, &s, NULL) : -ENOENT;
        if (r == -ECANCELED)
                return r;
        runs = (r >= 0 && s.member_id == old->member_id && s.leader != 0) ||
               (!work_replaces_in_place(w) && quorum_peer_answers(w, old->peer_url));
        if (runs && !old_member_has_expired(w))
                return fail(reterr, -EEXIST, "%s was dead, but is running again", old->address,
                            advise_option(w->request, /* host= */ NULL, /* extra= */ NULL, "To replace it anyway"));
        return 1;
}

static void remove_dead_foresee(void *world, StepForecast *f) {
        f->skipped = host_is_member(work_old_member(world));
        f->why = f->skipped ? "the old member is alive, and is removed once the new node votes" : NULL;
}

static int try_removing_dead(Work *w, void *old, Error **reterr) {
        int r;

        r = remove_check_quorum(w, reterr);
        if (r < 0)
                return r;

        return cluster_remove_member(w, old, /* insist= */ true, reterr);
}

static int remove_dead_apply(void *world, Error **reterr) {
        Work *w = world;
        Host *old = work_old_member(w);
        int r;

        r = work_wait_out(w, try_removing_dead, old, reterr);
        if (r < 0 || work_replaces_in_place(w))
                return r;

        return lost_host_leave_out(w, old, NULL, reterr);
}

static const Step step_remove_dead = {
        .name = "remove-dead",
        .title = "Removing the dead member from the cluster",
        .asks = CHANGES_MEMBERS,
        .undoes = "a dead member is not added again",
        .foresee = remove_dead_foresee,
        .check = remove_dead_check,
        .apply = remove_dead_apply,
};

/* ---- before the restarts ---- */

#define NO_QUORUM_SAVED "removing the member before the restarts would not avoid an outage"

/* Returns whether a restart costs the quorum only as long as the dead member counts. */
static bool saves_quorum(const Work *w) {
        size_t alive = work_members(w);

        if (host_is_member(work_old_member(w)))
                return false;
        return restart_stops_writes(alive + 1, alive) && !restart_stops_writes(alive, alive);
}

static int remove_dead_early_check(void *world, Error **reterr) {
        int r;

        if (!saves_quorum(world))
                return skip_step(reterr, NO_QUORUM_SAVED);
        r = step_trust_new_ca.check(world, reterr);
        if (r <= 0)
                return r;
        return remove_dead_check(world, reterr);
}

static void remove_dead_early_foresee(void *world, StepForecast *f) {
        f->removes_dead = saves_quorum(world);
        f->skipped = !f->removes_dead;
        f->why = f->skipped ? NO_QUORUM_SAVED
                            : "only with a new CA: while the dead member counts, each restart would cost the quorum";
}

static const Step step_remove_dead_early = {
        .name = "remove-dead-early",
        .title = "Removing the dead member before the restarts",
        .asks = CHANGES_MEMBERS,
        .undoes = "a dead member is not added again",
        .foresee = remove_dead_early_foresee,
        .check = remove_dead_early_check,
        .apply = remove_dead_apply,
};

/* ---- after a rollback ---- */

static bool replace_removed_dead(Work *w) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;

        if (!txn_is_back(w->transaction))
                return false;
        if (!work_was_begun(w, &step_remove_dead_early, 0) && !work_was_begun(w, &step_remove_dead, 0))
                return false;
        return cluster_members(w, &members, NULL) < 0 || !etcd_members_find_id(members, work_old_member(w)->member_id);
}

static Error *replace_missing(Work *w) {
        const JobCommand add = { "add", w->request->options, w->request->nodes };

        if (!replace_removed_dead(w))
                return NULL;
        return error_new("the dead member %s was removed from the cluster, but no new one was added",
                         work_old_member(w)->address, advise_job(/* host= */ NULL, "To add the new node, run", &add));
}

static void describe_aftermath(Work *w, Aftermath *aftermath) {
        if (replace_removed_dead(w))
                aftermath->changed_members = true;
}

/* clang-format off */
static const Step *const steps[] = {
        STEP_PREFLIGHT,
        STEP_LOCK(.name = "lock"),
        &step_backup,
        &step_generate,
        &step_unpack,
        &step_remove_dead_early,
        &step_trust_new_ca,
        &step_remove_dead,   /* never undone */
        &step_add_learner,
        &step_start,
        &step_sync,
        &step_promote,       /* the point of no return */
        &step_remove_member, /* one that is alive */
        &step_remove_stop,
        &step_finish,
        &step_restart,
        STEP_VERIFY_ADDITION,
        &step_unlock,
};
/* clang-format on */

const Plan plan_replace = {
        PLAN_STEPS(steps),
        ADDITION_PLAN,
        .missing = replace_missing,
        .describe_aftermath = describe_aftermath,
};
