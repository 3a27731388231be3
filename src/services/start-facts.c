/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The installer cannot be undone, but the job can start the services that the installer has left
 * stopped. This file gathers the facts on which that depends. */

#include "start-facts.h"

#include <unistd.h>

#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/recover/takeover.h"
#include "engine/retry.h"
#include "hands-off.h"
#include "may-act.h"
#include "site/member-query.h"
#include "site/program.h"
#include "site/state.h"
#include "systemd/host-state.h"
#include "watch.h"

static bool members_are_same(const EtcdMembers *before, const EtcdMembers *now) {
        for (const EtcdMember *m = before->items; m < before->items + before->n; m++)
                if (!etcd_members_find_id(now, m->id))
                        return false;
        return now->n == before->n;
}

static int list_current_members(Work *w, void *ret, Error **reterr) {
        return cluster_list_members(w, ret);
}

/* Returns the ID of the examined cluster, or 0 if the job may be an upgrade or is of release 1.10.0 or earlier. */
static uint64_t install_reinstalls_for(const Work *w) {
        return etcd_id_from_text(NOTES(w, install_notes).reinstalls_for);
}

/* Returns whether nothing of master_install.sh can still be running. If a reinstallation was ended by its timeout, a
 * crash or a reboot, this waits a minute for the commands that it has left on the nodes. */
static bool install_await_end(Work *w) {
        if (!NOTES(w, install_notes).exit_unconfirmed)
                return true;
        if (install_reinstalls_for(w) == 0 || program_stop_all(w, /* reterr= */ NULL) < 0)
                return false;

        work_progress(w, "waiting a minute for commands that the installer may have left running on the nodes");
        for (uint64_t end = now_boot() + FAULT_PATIENCE; now_boot() < end; sleep(1))
                if (work_is_stopped(w) || host_goes_down())
                        return false;

        (void) (NOTE(w, install_notes, exit_unconfirmed, false, NULL) < 0);
        return true;
}

/* Gathers the facts that need no answer from etcd. With `foresees`, the step has yet to fail, and the installer may
 * have yet to be ended. */
static void gather_job_facts(Work *w, TxnState state, bool foresees, ActFacts *ret) {
        *ret = (ActFacts){
                .may_be_taken_over = installer_state(w)->may_be_taken_over,
                .forbidden = services_start_is_forbidden(w),
                .exiting = work_is_interrupted(w),
                .was_stuck = txn_stuck_since(w->transaction) > 0,
                .undecided = !foresees && !txn_is_decided(w->transaction),
                .keeps_version = fact_of(install_reinstalls_for(w) != 0),
                .is_recovery = !installer_state(w)->members_before || w->stop_fd < 0,
                .rolled_back = state == TXN_ROLLED_BACK,
                .all_serve = fact_of(!NOTES(w, job_notes).etcd_trouble),
        };
        if (!act_find_start_veto(ret))
                ret->installer_ended = foresees || install_await_end(w);
}

const char *start_find_obstacle_without_etcd(Work *w, TxnState state) {
        ActFacts facts;

        services_heed_stop(w);
        gather_job_facts(w, state, /* foresees= */ false, &facts);
        if (!facts.installer_ended)
                return act_find_start_veto(&facts) ?: INSTALLER_MAY_STILL_RUN;

        /* Somebody may have stopped the worker during the wait for the installer's commands. */
        services_heed_stop(w);
        return services_start_is_forbidden(w);
}

static void gather(Work *w, TxnState state, bool foresees, ActFacts *ret) {
        const Retry retry = { .timeout = ROLLBACK_VERIFY_TIMEOUT, .interval = VERIFY_INTERVAL };
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMembers *before = installer_state(w)->members_before;

        gather_job_facts(w, state, foresees, ret);
        if (!ret->installer_ended)
                return;

        /* An election at this moment must not keep Deephaven down. */
        if (work_retry(w, &retry, list_current_members, &members, /* reterr= */ NULL) < 0)
                return;

        /* Check again whether another host has taken the job over. This host may have been disconnected until a moment
         * ago, and would not have heard of it. */
        if (state == TXN_STUCK && others_were_asked(w) && takeover_was_lost(w) > 0)
                ret->may_be_taken_over = installer_state(w)->may_be_taken_over = true;

        ret->exiting = work_is_interrupted(w);
        ret->quorum = fact_of(members->cluster_id == (before ? before->cluster_id : install_reinstalls_for(w)));
        ret->same_members = fact_of(before && members_are_same(before, members));
}

void start_facts_gather(Work *w, TxnState state, ActFacts *ret) {
        gather(w, state, /* foresees= */ false, ret);
}

bool processes_may_start(const ActFacts *facts, const Comparison *hosts, char **ret_why) {
        const char *obstacle = act_find_start_obstacle(facts);

        if (obstacle) {
                *ret_why = xstrdup(obstacle);
                return false;
        }

        return versions_are_as_before(hosts, /* reinstalls= */ facts->keeps_version == FACT_YES, ret_why);
}

bool services_could_be_started(Work *w) {
        _cleanup_(service_watch_done) ServiceWatch s = {};
        _cleanup_free_ char *why = NULL;
        ActFacts facts;

        if (!job_starts_services(w))
                return false;

        gather(w, TXN_FAILED, /* foresees= */ true, &facts);
        if (act_find_start_veto(&facts))
                return false;

        service_watch_open(w, &s);
        if (service_watch_ask_first(&s, /* skip_silent= */ false) < 0)
                return false;
        return processes_may_start(&facts, &s.answers, &why);
}
