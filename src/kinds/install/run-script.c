/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "run-script.h"

#include "basic/advice.h"
#include "disk/installer-run.h"
#include "engine/hosts.h"
#include "engine/retry.h"
#include "examination.h"
#include "inspect/installation.h"
#include "install.h"
#include "installer-ssh.h"
#include "may-run.h"
#include "members.h"
#include "outcome.h"
#include "state.h"

/* Neither a cancellation nor the end of the window fails an installer that has already exited. The next step notices
 * them, and rolls the job back. */
static bool is_left_to_next_step(Work *w, int error) {
        return error == -ECANCELED && !work_is_interrupted(w);
}

void install_note_script_ended(Work *w) {
        if (NOTES(w, job_notes).installer_running)
                (void) (NOTE(w, job_notes, installer_running, false, NULL) < 0);
        if (NOTES(w, job_notes).installer_overdue)
                (void) (NOTE(w, job_notes, installer_overdue, false, NULL) < 0);
}

/* Returns 1 if the installation is complete. */
static int run_and_judge_script(Work *w, const Program *script, MembersBefore *members, bool expects, ProgramEnd *end,
                                Error **reterr) {
        _cleanup_free_ Error *failure = NULL;
        int r;

        r = program_run(w, script, end, &failure);
        install_note_script_ended(w);
        members_put_back(w, members, end);
        if (r < 0 && end->status <= 0)
                return fail_with(reterr, r, failure);

        /* If the nodes had Deephaven before, a failure at an unanswered question would look like the expected
         * failure. */
        if (r < 0 && program_ended_at_question(end))
                return program_fail_at_question(w->job, CAUSE(failure, r), reterr);

        /* The shell exits with 126 or 127 if it cannot run a program, and with a higher status if a signal has killed
         * one. Neither is the installer's check of etcd. */
        if (end->status >= PROGRAM_NOT_EXECUTABLE && end->status != PROGRAM_SSH_FAILED)
                return fail(reterr, -EREMOTEIO, "%s, because a program that it runs %s", CAUSE(failure, r),
                            program_was_terminated(end) ? "was killed" : "was not found, or is not executable",
                            advise("To read the installer's output, run", "journalctl -e DHETCD_JOB=%s", w->job));

        r = installer_judge(w, script->installer, failure, expects, reterr);
        if (is_left_to_next_step(w, r))
                r = installer_judge(w, script->installer, failure, expects, reterr);
        return r;
}

static InstallerRun describe_run(const Work *w) {
        return (InstallerRun){
                .job = w->job,
                .dir = installer_dir(w),
                .nodes = w->request->kind->adds ? w->request->named : NULL,
                .options = w->request->options,
        };
}

int install_note_preparation(const Work *w, Error **reterr) {
        InstallerRun run = describe_run(w);

        run.only_prepared = true;
        return installer_run_note(&run, reterr);
}

/* Once the expected failure has occurred, the next run is the last one, and must not expect it again. */
static int note_run(const Work *w, const char *upgrade, bool failed_as_expected, Error **reterr) {
        _cleanup_(job_options_done) JobOptions options = {};
        InstallerRun run = describe_run(w);
        int r;

        r = job_options_copy(&run.options, &options);
        if (r < 0)
                return r;
        if (failed_as_expected)
                job_options_remove(&options, "expect");

        run.options = options;
        run.upgrade = upgrade;
        run.awaits_nodes = failed_as_expected && install_expects_setup_check(w);
        return installer_run_note(&run, reterr);
}

static int note_complete(Work *w, Error **reterr) {
        int r;

        r = installer_run_forget(reterr);
        if (r < 0)
                return r;

        return NOTE(w, install_notes, complete, true, reterr);
}

bool install_last_run_is_awaited(const Work *w) {
        const EngineNotes notes = NOTES(w, engine_notes);
        _cleanup_(installer_run_done) InstallerRun earlier = {};

        return deephaven_awaits_last_run(NOTES(w, job_notes).installer_began_usec > 0,
                                         installation_is_unfinished(&earlier), notes.deephaven_before,
                                         notes.n_deephaven_before);
}

const char *install_find_run_obstacle(Work *w) {
        RunFacts facts = { .awaited = w->step == &step_install_again && install_last_run_is_awaited(w) };

        facts.interrupted = w->stop_fd < 0 || work_is_interrupted(w);
        facts.canceled_outright = work_is_stopped(w);
        facts.canceled = facts.canceled_outright || work_is_canceled(w);
        facts.window_ended = w->request->options.deadline > 0 && now_real() >= w->request->options.deadline;
        return installer_run_obstacle(&facts);
}

/* Returns STEP_RESULT_SKIPPED, with the reason in *reterr, if the script must not start. */
static int run_script(Work *w, const Installer *i, MembersBefore *members, bool expects, Error **reterr) {
        const Program script = { PROGRAM_SCRIPT, i, (const char *const[]){ i->script, NULL },
                                 now_boot() + w->config->install_timeout_usec, .on_overdue = install_report_overdue };
        _cleanup_free_ char *upgrade = installer_upgrade(i), *before = realpath(DH_LATEST, NULL), *after = NULL;
        _cleanup_(program_end_done) ProgramEnd end = {};
        const char *obstacle;
        int r;

        /* This is the last moment at which the job can end without stopping Deephaven. The note comes first, so that a
         * cancel request is either seen here, or finds the installer running. */
        r = NOTE(w, job_notes, installer_running, true, reterr);
        if (r < 0)
                return r;

        obstacle = install_find_run_obstacle(w);
        if (obstacle) {
                install_note_script_ended(w);
                (void) skip_step(reterr, obstacle);
                return STEP_RESULT_SKIPPED;
        }

        if (expects)
                work_progress(w, "the installer is expected to fail in " INSTALLER_EXPECTED
                                 " while the new nodes are not yet members");
        if (w->step == &step_install_again && work_is_canceled(w))
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "The last installer run starts although the job was canceled, because Deephaven is waiting "
                           "for that run");

        r = note_run(w, upgrade, /* failed_as_expected= */ false, reterr);
        if (r < 0)
                return r;

        r = NOTE(w, job_notes, installer_began_usec, NOTES(w, job_notes).installer_began_usec ?: now_real(), reterr);
        if (r < 0)
                return r;

        r = NOTE(w, install_notes, exit_unconfirmed, true, reterr);
        if (r < 0)
                return r;

        r = run_and_judge_script(w, &script, members, expects, &end, reterr);
        if (end.not_started || !program_was_terminated(&end))
                (void) (NOTE(w, install_notes, exit_unconfirmed, false, NULL) < 0);
        if (r > 0)
                return note_complete(w, reterr);

        /* The record has to know a cluster.cnf that this run has installed, and a version that it has brought. */
        after = realpath(DH_LATEST, NULL);
        (void) (note_run(w, before && after && !streq(before, after) ? basename(after) : upgrade,
                         /* failed_as_expected= */ r == 0, NULL) < 0);
        if (r < 0) {
                error_attach(reterr,
                             &(Quotation){ .source = INSTALLER_SCRIPT, .lines = end.lines, .restricted = true });
                return r;
        }

        /* The preflight may still find that the run has not prepared a node. */
        strv_free(w->installer_output);
        w->installer_output = TAKE_PTR(end.lines);
        work_progress(w, "the first installer run exited with status %d, and the new nodes have Deephaven", end.status);
        return 0;
}

/* The installer must not start during a fault that is about to pass, since it needs its logins and checks the members.
 * Nothing else is asked between this wait and the run, so the job cannot have seen an outage that it has ignored. */
static int await_site(Work *w, const Installer *i, MembersBefore *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int logins, r;

        logins = installer_ssh_await(w, i, reterr);
        r = members_await(w, ret, &why);
        if (r == -ENOMEM)
                return r;
        if (logins < 0)
                return logins;
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}

int install_run_script(Work *w, const Installer *i, bool expects, Error **reterr) {
        _cleanup_(members_before_done) MembersBefore members = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = await_site(w, i, &members, &why);
        if (r == -ENOMEM)
                return r;

        /* A lasting fault is no reason to stop Deephaven, or to withhold the run that would start it again. After a
         * cancellation, run_script() gives the reason. */
        if (r < 0 && !install_last_run_is_awaited(w) && !install_find_run_obstacle(w)) {
                r = fail_with(reterr, r, why);
                return w->step == &step_install_again ? STEP_RESULT_SKIPPED : r;
        }

        return run_script(w, i, &members, expects, reterr);
}
