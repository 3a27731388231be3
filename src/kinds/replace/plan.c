/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A new node in the place of a member. One that is alive leaves last, so that the cluster never has fewer members than
 * before. One that is dead leaves first: beside it etcd refuses additions, and without it no more is lost than was.
 * It is never added again, so it leaves as late as possible: before the restarts for a new CA only where that saves
 * the quorum, and in any case after the vendor's scripts have made the new node's files. */

#include "replace.h"

#include "engine/cluster/cluster.h"
#include "site/member-query.h"
#include "engine/cluster/quorum.h"
#include "engine/cluster/remove-member.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "guidance/job-command.h"

/* The check of the maintenance window asks for a forecast before the preflight has found the old member. */
static bool old_member_is_dead(const Work *w) {
        return work_old_member(w) && !host_is_member(work_old_member(w));
}

/* It may only have been off for a while: up to here nothing has left the cluster. */
static int remove_dead_check(Work *w, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        const Host *old = work_old_member(w);
        bool runs, has_peer_test_only;
        int r;

        if (host_is_member(old))
                return skip_step(reterr, "the old member is alive, and is removed once the new node votes");
        if (w->step != &step_remove_dead_early && work_was_begun(w, &step_remove_dead_early, 0))
                return skip_step(reterr, "the old member was removed before the restarts");

        /* A job with the installer has already found the member dead, and Deephaven may be down by now. It only repeats
         * the quick test of the peer port, and does not wait for a status request to time out. */
        has_peer_test_only = NOTES(w, engine_notes).dead_member && !work_replaces_in_place(w);
        r = old->client_url && !has_peer_test_only ? etcd_status(w->etcd, old->client_url, ETCD_TIMEOUT, &s, NULL)
                                                   : -ENOENT;
        if (r == -ECANCELED)
                return r;
        runs = (r >= 0 && s.member_id == old->member_id && s.leader != 0) ||
               (!work_replaces_in_place(w) && quorum_peer_keeps_answering(w, old->peer_url));
        if (runs && !old_member_has_expired(w))
                return fail(reterr, -EEXIST, "%s was dead, but is running again", old->address,
                            advise_option(w->request, /* host= */ NULL, /* extra= */ NULL, "To replace it anyway"));
        return 1;
}

static void remove_dead_foresee(Work *w, StepForecast *f) {
        f->skipped = !old_member_is_dead(w);
        f->why = f->skipped ? "the old member is alive, and is removed once the new node votes" : NULL;
}

static int try_removing_dead(Work *w, void *old, Error **reterr) {
        int r;

        r = remove_check_quorum(w, reterr);
        if (r < 0)
                return r;

        return cluster_remove_member(w, old, /* insist= */ true, reterr);
}

static int remove_dead_apply(Work *w, Error **reterr) {
        Host *old = work_old_member(w);
        int r;

        r = work_wait_out(w, try_removing_dead, old, reterr);
        if (r < 0) {
                cluster_note_late(w); /* An unanswered request may still remove the member during the rollback. */
                return r;
        }
        if (work_replaces_in_place(w))
                return 0;
        if (NOTES(w, engine_notes).dead_host_answers)
                return lost_host_set_listed(w, old, true, reterr);

        return lost_host_leave_out(w, old, NULL, reterr);
}

const Step step_remove_dead = {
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

        if (!old_member_is_dead(w))
                return false;
        return restart_stops_writes(alive + 1, alive) && !restart_stops_writes(alive, alive);
}

static int remove_dead_early_check(Work *w, Error **reterr) {
        int r;

        if (!saves_quorum(w))
                return skip_step(reterr, NO_QUORUM_SAVED);
        r = step_trust_new_ca.check(w, reterr);
        if (r <= 0)
                return r;
        return remove_dead_check(w, reterr);
}

static void remove_dead_early_foresee(Work *w, StepForecast *f) {
        f->removes_dead = saves_quorum(w);
        f->skipped = !f->removes_dead;
        f->why = f->skipped ? NO_QUORUM_SAVED
                            : "only with a new CA: while the dead member counts, each restart would cost the quorum";
}

const Step step_remove_dead_early = {
        .name = "remove-dead-early",
        .title = "Removing the dead member before the restarts",
        .asks = CHANGES_MEMBERS,
        .undoes = "a dead member is not added again",
        .foresee = remove_dead_early_foresee,
        .check = remove_dead_early_check,
        .apply = remove_dead_apply,
};

/* ---- after a rollback ---- */

/* The outcome of the job depends on whether the dead member is gone, so the rollback waits for a pending removal. */
void replace_recall(Work *w) {
        recall_nodes(w);
        if (txn_is_open(w->transaction, &step_remove_dead_early) || txn_is_open(w->transaction, &step_remove_dead))
                cluster_note_late(w);
}

/* Returns whether the job has ended in a step that removes the dead member. */
static bool has_ended_at_removal(const Work *w) {
        if (work_was_begun(w, &step_remove_dead_early, 0))
                return !work_was_begun(w, &step_trust_new_ca, 0);
        return work_was_begun(w, &step_remove_dead, 0) && !work_was_begun(w, &step_add_learner, 1);
}

/* Only a quorum can tell whether such a job has removed the member. Without one, the job is stuck until it returns. */
int replace_undo_members(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = undo_members(w, reterr);
        if (r < 0 || !has_ended_at_removal(w))
                return r;

        return cluster_members(w, &members, reterr);
}

bool replace_removed_dead(Work *w) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;

        if (!txn_is_back(w->transaction))
                return false;
        if (!work_was_begun(w, &step_remove_dead_early, 0) && !work_was_begun(w, &step_remove_dead, 0))
                return false;
        return cluster_list_members(w, &members) < 0 || !etcd_members_find_id(members, work_old_member(w)->member_id);
}

Error *replace_missing(Work *w) {
        const JobCommand add = { w->request->kind->runs_installer ? "grow" : "add", w->request->options,
                                 w->request->nodes };
        /* Only the next steps know whether Deephaven is running, and so whether the installer has to wait. */
        bool left_to_steps = w->request->kind->runs_installer && job_is_unattended(&w->request->options);

        if (!replace_removed_dead(w))
                return NULL;
        return error_new("the dead member %s was removed from the cluster, but no new one was added",
                         work_old_member(w)->address,
                         left_to_steps ? NULL : advise_job(/* host= */ NULL, "To add the new node, run", &add));
}

void replace_describe_aftermath(Work *w, Aftermath *aftermath) {
        if (replace_removed_dead(w))
                aftermath->changed_members = true;
}

static const Step *const steps[] = { REPLACEMENT_STEPS };

const Plan plan_replace = {
        PLAN_STEPS(steps),
        REPLACEMENT_PLAN,
        .describe_aftermath = replace_describe_aftermath,
};
