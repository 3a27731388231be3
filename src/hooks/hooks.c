/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What every job does about Deephaven, whether or not it runs the installer. */

#include "hooks.h"

#include "client-servers.h"
#include "deephaven/installation-host.h"
#include "engine/notes.h"
#include "engine/steps/examine.h"
#include "etcd-trouble.h"
#include "installer/members.h"
#include "installer/pending.h"
#include "installer/repetition.h"
#include "left-to-do.h"
#include "protocol/probe.h"
#include "rollback-clients.h"
#include "services/ask.h"
#include "services/conclude.h"
#include "services/hands-off.h"
#include "site/effects.h"
#include "site/job-site.h"
#include "site/state.h"
#include "verify-again.h"

static void describe_job(const Work *w, View *v) {
        const InstallerState *state = installer_state(w);

        v->job.unit_runs_installer = w->config->install_directory && *w->config->install_directory;
        v->job.before_installer = state->before_installer;
        v->job.after_installer = state->after_installer;
        v->job.installer_output = state->installer_output;
        v->job.may_upgrade = state->may_upgrade;
}

static int explain_refusal(Work *w, const View *v, int error, Error **reterr) {
        job_site_advise_replacement(w, v, reterr);

        /* A rescue and a restore work without the root client, so they miss the hint that other jobs get for its
         * absence. */
        if (!reterr || error == -ECANCELED || !(w->plan->examination->flags & EXAMINE_MENDS) || !on_installation_host())
                return error;
        return fail(reterr, error, "%s", CAUSE(*reterr, error), advise_separate_installer());
}

static int note_baseline(Work *w, Error **reterr) {
        int r;

        /* The processes that the job has left stopped stay in its summary after "dhetcd rollback". */
        if (w->revert == REVERT_CHECKING)
                return job_has_lost_processes(w) ? 0 : processes_note_roster(w, reterr);

        /* A job with the installer has queried the hosts in an earlier step. */
        if (w->request->kind->rehearses || NOTES(w, install_notes).deephaven_before)
                return 0;

        r = processes_note_roster(w, reterr);
        if (r < 0)
                return r;

        return repetition_check(w, NOTES(w, install_notes).deephaven_before, NOTES(w, install_notes).n_deephaven_before,
                                reterr);
}

static void describe_plan(const Work *w, PlanAnswer *answer) {
        answer->installs = NOTES(w, install_notes).installs;
        answer->pending_changes = installer_state(w)->pending_changes.items;
        answer->n_pending_changes = installer_state(w)->pending_changes.n_items;
        answer->lost_roles = NOTES(w, install_notes).lost_roles;
}

static void heed_takeover(Work *w, bool is_possible) {
        installer_state(w)->may_be_taken_over = is_possible;
}

/* While the rollback waits for an unreachable host, Deephaven's services can be started on the others. */
static bool start_services_early(Work *w, uint64_t waited) {
        if (now_boot() < installer_state(w)->next_early_start || (!w->waited_in_vain && waited < FAULT_PATIENCE))
                return false;

        if (processes_start_early(w) && NOTES(w, install_notes).n_handled_services > 0) {
                installer_state(w)->next_early_start = UINT64_MAX;
                return true;
        }

        /* Try again later, because whatever prevents the start, such as a lost quorum, may be temporary. */
        installer_state(w)->next_early_start = now_boot() + FAULT_PATIENCE;
        return false;
}

static int conclude(Work *w, TxnState state, Error **reterr) {
        int r;

        members_recover(w, state);
        if (state == TXN_ROLLED_BACK || (state != TXN_STUCK && job_has_run_installer(w)))
                etcd_note_trouble(w);

        r = processes_conclude(w, state, reterr);
        if (r < 0)
                return r;

        /* The job has stopped waiting for Deephaven by now, so these checks do not count as downtime. */
        if (state == TXN_SUCCEEDED) {
                verify_after_installer(w);
                client_servers_check_after(w);
        }
        return 0;
}

static void ending(Work *w, TxnState state, const Error *why, bool complete) {
        left_to_do_report(w, state, why, complete);
        repetition_note_recovery(w, state);
}

const Hooks installer_hooks = {
        .state_new = installer_state_new,
        .state_free = installer_state_free,
        .takeover_notes = (const char *const[]){ "deephaven-before", "first-run-left-out", NULL },
        .describe_job = describe_job,
        .examine = members_check_restartable,
        .explain_refusal = explain_refusal,
        .check_revert = rollback_check_clients,
        .note_baseline = note_baseline,
        .check_approval = pending_changes_check_approval,
        .check_plan = client_servers_check_before,
        .describe_plan = describe_plan,
        .heed_stop = services_heed_stop,
        .heed_takeover = heed_takeover,
        .heed_interruption = services_heed_interruption,
        .while_waiting = start_services_early,
        .conclude = conclude,
        .ending = ending,
};
