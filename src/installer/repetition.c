/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "repetition.h"

#include "basic/digest.h"
#include "disk/history/history.h"
#include "engine/aftermath.h"
#include "engine/window.h"
#include "site/folder.h"
#include "inspect/installation.h"
#include "install.h"
#include "start-rules.h"
#include "services/first-job.h"
#include "services/hands-off.h"
#include "services/may-act.h"
#include "site/state.h"

/* Returns the SHA-256 of the installer's cluster.cnf, or NULL if the job has no such file or cannot read it. */
static const char *digest_edited_cnf(const Work *w, char buffer[static DIGEST_HEX_SIZE]) {
        _cleanup_(installer_done) Installer i = {};

        if (!installer_dir(w) || folder_inspect(installer_dir(w), /* need_jar= */ false, &i, NULL) < 0)
                return NULL;

        digest_bytes(i.cnf->text, strlen(i.cnf->text), buffer);
        return buffer;
}

/* ---- the first job ---- */

void repetition_note_recovery(Work *w, TxnState state) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_(history_done) History history = {};
        _cleanup_free_ char *installed = NULL;
        char edited[DIGEST_HEX_SIZE];
        bool changed_members, installer_is_due;

        if (!NOTES(w, job_notes).interrupted || state == TXN_STUCK || txn_is_reverted(w->transaction))
                return;

        changed_members = state != TXN_REFUSED && job_has_changed_members(w);
        installer_is_due = installer_dir(w) && (!notes.complete || txn_is_open(w->transaction, &step_install_again));
        installed = installed_cnf_stamp();

        const RecoveryNote note = {
                .complete = changed_members && !w->request->old && !installer_is_due,
                .removed_member = changed_members && w->request->old,
                .worker_stopped = worker_is_being_stopped(w),
                .was_stuck = txn_stuck_since(w->transaction) > 0,
                .left_out = strv_length(NOTES(w, engine_notes).lost) > 0,
                .upgrade = installer_dir(w) && !notes.reinstalls_for && state != TXN_REFUSED,
                .may_not_start = installer_state(w)->start_refused || services_start_is_forbidden(w),
                .repeat_until = txn_began_at(w->transaction) / 2 + w->request->options.deadline / 2,
                .entry = history_load(HISTORY_PATH, &history, NULL) >= 0 ? history_last_id(&history) : NULL,
                .installed_cnf = installed,
                .edited_cnf = digest_edited_cnf(w, edited),
        };

        /* Without the note, the job is not repeated. */
        (void) (NOTE(w, job_notes, recovery, &note, NULL) < 0);
}

/* ---- the second job ---- */

/* A host accepts the entry of this job only on top of the history that the job has examined. */
static bool history_has_changed(const Work *w, const RecoveryNote *recovery) {
        _cleanup_(history_done) History history = {};

        if (history_load(HISTORY_PATH, &history, NULL) < 0)
                return true;
        return !streq(history_last_id(&history), recovery->entry) && !streq(history.last.job, w->job);
}

static const char *expected_edited_cnf(const Work *w) {
        const RecoveryNote *recovery = first_job_load(w)->job.recovery;

        if (installer_state(w)->own_cnf)
                return installer_state(w)->own_cnf;
        return recovery ? recovery->edited_cnf : NULL;
}

void repetition_accept_edit(Work *w, const char *before, const char *after) {
        char digest[DIGEST_HEX_SIZE];

        digest_bytes(before, strlen(before), digest);
        if (!w->request->options.repeats || !streq(digest, expected_edited_cnf(w)))
                return;

        digest_bytes(after, strlen(after), digest);
        installer_state(w)->own_cnf = pool_strdup(&installer_state(w)->cnf_pool, digest);
}

static const char *find_obstacle(const Work *w, const DeephavenFacts *hosts, size_t n) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        _cleanup_free_ char *installed = installed_cnf_stamp();
        const FirstJob *first = first_job_load(w);
        const RecoveryNote *recovery = first->job.recovery;
        char buffer[DIGEST_HEX_SIZE];
        const char *edited = digest_edited_cnf(w, buffer);

        if (!recovery)
                return act_find_reason_to_give_up(&(ActFacts){ .recovery_unknown = true });

        ActFacts facts = {
                .unattended_usec = act_time_since(first->job.interrupted_usec, now_real()),
                .history_changed = history_has_changed(w, recovery),
                .installed_cnf_changed = !streq(installed, recovery->installed_cnf),
                .edited_cnf_changed = installer_dir(w) && (!edited || !streq(edited, expected_edited_cnf(w))),
                .window_used = now_real() > recovery->repeat_until,
                .run_is_awaited = deephaven_awaits_last_run(/* first_run_started= */ false,
                                                            installation_is_unfinished(&run), hosts, n),
                .keeps_version = fact_of(!installer_state(w)->may_upgrade),
        };

        for (size_t i = 0; i < n; i++) {
                facts.foreign_installer = facts.foreign_installer || hosts[i].runs_installer;
                facts.server_stopped = facts.server_stopped || first_job_server_was_stopped(first, hosts + i);
        }
        return act_find_reason_to_give_up(&facts);
}

const char *repetition_find_obstacle(Work *w, const DeephavenFacts *hosts, size_t n) {
        if (!w->request->options.repeats || !w->transaction || NOTES(w, job_notes).installer_began_usec > 0)
                return NULL;

        w->given_up = w->given_up ?: find_obstacle(w, hosts, n);
        return w->given_up;
}

int repetition_check(Work *w, const DeephavenFacts *hosts, size_t n, Error **reterr) {
        return repetition_find_obstacle(w, hosts, n) ? work_fail_given_up(w, reterr) : 0;
}
