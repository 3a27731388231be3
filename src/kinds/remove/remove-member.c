/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The member leaves the member list, by its ID, and hands over what it leads before. What is removed does not come
 * back, so this is the point of no return. Then its etcd is stopped, and its data moved aside: it would not start with
 * them again. */

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/remove-member.h"
#include "engine/forecast.h"
#include "engine/hosts.h"
#include "engine/member-stop.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "engine/steps/finish.h"
#include "engine/steps/verify.h"
#include "remove.h"

/* From now on it is no member for any other step, nor for a worker that goes on. */
static int forget_member(Work *w, Error **reterr) {
        work_old_member(w)->role = ROLE_LEFT;
        return work_save_plan(w, reterr);
}

static int remove_member_apply(Work *w, Error **reterr) {
        int r;

        r = remove_check_quorum(w, reterr);
        if (r < 0)
                return r;

        if (host_is_member(work_old_member(w)))
                forecast_warn_of_removal(w);

        r = cluster_remove_member(w, work_old_member(w), /* insist= */ true, reterr);
        if (r < 0)
                return r;

        return forget_member(w, reterr);
}

static int remove_member_happened(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        cluster_note_late(w);
        r = cluster_wait_late(w, reterr);
        if (r >= 0)
                r = cluster_members(w, &members, reterr);
        if (r < 0 || etcd_members_find_id(members, work_old_member(w)->member_id))
                return r < 0 ? r : 0;
        r = forget_member(w, reterr);
        return r < 0 ? r : 1;
}

/* With a new node in its place, what was dead has left before that one came. */
static int remove_member_check(Work *w, Error **reterr) {
        if (!w->request->kind->adds || host_is_member(work_old_member(w)))
                return 1;

        return skip_step(reterr, "the member was already removed");
}

static void remove_member_foresee(Work *w, StepForecast *f) {
        f->skipped = w->request->kind->adds && !host_is_member(work_old_member(w));
        f->why = f->skipped ? "the dead member is removed before the new node is added" : NULL;
}

const Step step_remove_member = {
        .name = "remove-member",
        .title = "Removing the member from the cluster",
        .point_of_no_return = true,
        .foresee = remove_member_foresee,
        .check = remove_member_check,
        .apply = remove_member_apply,
        .happened = remove_member_happened,
};

/* ---- its host ---- */

static bool is_target(const Work *w, const Host *h) {
        return host_leaves(h);
}

static int retire_and_update(Work *w, Host *h, Error **reterr) {
        int r;

        r = member_retire(w, h, reterr);
        if (r < 0)
                return r;

        return finish_clients(w, h, reterr);
}

static int lock_and_retire(Work *w, Host *h, Error **reterr) {
        int r;

        r = lock_for_job(w, h, (LockRequest){}, reterr);
        if (r < 0)
                return r;

        r = retire_and_update(w, h, reterr);
        RET_GATHER(r, host_unlock(h->client, w->job, /* outcome= */ NULL, CALL_TIMEOUT, NULL));
        return r;
}

/* The job has not locked or checked this host, because whatever has killed its etcd must not block the replacement.
 * For the same reason, a failure here is only a warning. */
static int retire_dead_member(Work *w, Host *h) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = lock_and_retire(w, h, &why);
        if (r < 0)
                work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h, "The job continues without %s: %s", h->address,
                           CAUSE(why, r));
        return 0;
}

static int remove_stop_apply(Work *w, Error **reterr) {
        Host *target = work_old_member(w);

        if (host_is_lost(target) && NOTES(w, engine_notes).dead_host_answers)
                return retire_dead_member(w, target);

        return host_is_lost(target) ? lost_host_leave_out(w, target, NULL, reterr)
                                    : on_hosts(w, is_target, member_retire, reterr);
}

static int remove_stop_check(Work *w, Error **reterr) {
        if (work_replaces_in_place(w))
                return skip_step(reterr, "the new node is on the same host");
        if (!w->request->kind->adds || !host_is_lost(work_old_member(w)) || NOTES(w, engine_notes).dead_host_answers)
                return 1;

        return skip_step(reterr, "the member is dead");
}

static void remove_stop_foresee(Work *w, StepForecast *f) {
        f->skipped = remove_stop_check(w, NULL) == 0;
}

const Step step_remove_stop = {
        .name = "remove-stop", /* MEMBER_RETIRE_STEP */
        .title = "Stopping the removed member's etcd, and moving its data aside",
        .foresee = remove_stop_foresee,
        .check = remove_stop_check,
        .apply = remove_stop_apply,
};

/* ---- the others ---- */

/* No more than what was asked of them before: one that was not healthy then holds up nothing now. */
static int check_is_gone(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        if (etcd_members_find_id(members, work_old_member(w)->member_id))
                return fail(reterr, -EUCLEAN, "%s is a member again", w->request->old);

        return 0;
}

const Verification remove_verification = { .moment = MOMENT_SHRUNK, .before = check_is_gone };
