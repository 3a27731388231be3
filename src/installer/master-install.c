/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "master-install.h"

#include "basic/advice.h"
#include "disk/installer-run.h"
#include "engine/hosts.h"
#include "engine/retry.h"
#include "engine/window.h"
#include "examination.h"
#include "inspect/installation.h"
#include "install.h"
#include "leftovers.h"
#include "members.h"
#include "outcome.h"
#include "program-watch.h"
#include "repetition.h"
#include "services/conclude.h"
#include "services/hands-off.h"
#include "services/start-facts.h"
#include "site/installer-ssh.h"
#include "site/state.h"
#include "start-rules.h"
#include "systemd/host-state.h"

/* One run of master_install.sh. */
typedef struct ScriptRun {
        const Installer *installer;
        bool expects; /* as for install_run_script() */
        MembersBefore members;
        const struct ScriptRun *repeats; /* the failed run before this one; NULL in a step's first run */

        /* These are set when the script has ended. */
        ProgramEnd end;
        uint64_t began, ended; /* CLOCK_BOOTTIME */
        unsigned login_waits;  /* Work.login_waits at that moment */
        bool etcd_missing;     /* as in OutageFacts */
        const char *evidence;  /* see installer_outage_evidence() */
        char *leftover;        /* see leftovers_await() */
} ScriptRun;

static void script_run_done(ScriptRun *run) {
        members_before_done(&run->members);
        program_end_done(&run->end);
        free(run->leftover);
}

/* ---- one run ---- */

/* "install" never repeats a run, and so does not look for an outage. */
static bool may_have_met_outage(const Work *w, const ScriptRun *run) {
        return w->request->kind->adds && program_has_given_up(&run->end);
}

/* `result` is that of program_run(). */
static bool was_ended_by_person(const ProgramEnd *end, int result) {
        if (!program_was_killed(end) || host_goes_down())
                return false;
        return result == -ECANCELED || result == -EREMOTEIO;
}

/* Neither a cancellation nor the end of the window fails an installer that has already exited. The next step notices
 * them, and rolls the job back. */
static bool is_left_to_next_step(Work *w, int error) {
        return error == -ECANCELED && !work_is_interrupted(w);
}

void install_note_script_ended(Work *w) {
        if (NOTES(w, job_notes).installer_running)
                (void) (NOTE(w, job_notes, installer_running, false, NULL) < 0);
}

/* Returns 1 if the installation is complete. */
static int run_and_judge_script(Work *w, ScriptRun *run, Error **reterr) {
        const Installer *i = run->installer;
        const Program script = { PROGRAM_SCRIPT, i, (const char *const[]){ i->script, NULL },
                                 now_boot() + w->config->install_timeout_usec };
        _cleanup_free_ Error *failure = NULL;
        const ProgramEnd *end = &run->end;
        int r;

        run->began = now_boot();
        r = program_run_watched(w, &script, &run->end, &failure);
        run->ended = now_boot();
        run->login_waits = w->login_waits;
        if (was_ended_by_person(end, r))
                services_forbid_start(w, "the installer was canceled or killed");
        install_note_script_ended(w);

        /* etcd is asked first, because an election is over within seconds. A member that the installer itself has
         * stopped is no sign of an outage. */
        run->etcd_missing = may_have_met_outage(w, run) && members_are_missing(w);
        if (members_put_back(w, &run->members.hosts,
                             work_is_stopped(w) && end->status < 0 ? "the job was canceled" : NULL))
                run->etcd_missing = false;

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

        r = installer_judge(w, i, failure, run->expects, reterr);
        if (is_left_to_next_step(w, r))
                r = installer_judge(w, i, failure, run->expects, reterr);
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
static int note_run(const Work *w, const ScriptRun *script, const char *upgrade, bool failed_as_expected,
                    Error **reterr) {
        InstallerRun run = describe_run(w);
        _cleanup_(job_options_done) JobOptions options = job_options_copy(&run.options);

        if (failed_as_expected)
                job_options_remove(&options, "expect");

        run.options = options;
        run.upgrade = upgrade;
        run.awaits_nodes = failed_as_expected && install_expects_setup_check(w);

        if (script->ended == 0)
                run.began_usec = now_real();
        else if (!failed_as_expected || !script->end.names_check) {
                run.began_usec = now_real() - (now_boot() - script->began);
                run.ended_usec = run.began_usec + (script->ended - script->began);
        }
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
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_(installer_run_done) InstallerRun earlier = {};

        return deephaven_awaits_last_run(NOTES(w, job_notes).installer_began_usec > 0,
                                         installation_is_unfinished(&earlier), notes.deephaven_before,
                                         notes.n_deephaven_before);
}

static RunFacts gather_run_facts(Work *w) {
        RunFacts facts = {};

        facts.interrupted = w->stop_fd < 0 || work_is_interrupted(w);
        facts.canceled_outright = work_is_stopped(w);
        facts.canceled = facts.canceled_outright || work_is_canceled(w);
        facts.window_ended = w->request->options.deadline > 0 && now_real() >= w->request->options.deadline;
        return facts;
}

static const char *find_run_obstacle(Work *w, bool is_repetition) {
        const InstallNotes notes = NOTES(w, install_notes);
        const char *given_up = repetition_find_obstacle(w, notes.deephaven_before, notes.n_deephaven_before);
        RunFacts facts = gather_run_facts(w);

        facts.awaited = !is_repetition && w->step == &step_install_again && install_last_run_is_awaited(w);
        return installer_run_obstacle(&facts) ?: given_up;
}

const char *install_find_run_obstacle(Work *w) {
        return find_run_obstacle(w, /* is_repetition= */ false);
}

/* Writes the evidence of an outage to the journal and the summary. `obstacle` is NULL if the run is repeated. */
static void report_outage(Work *w, const ScriptRun *run, const char *obstacle) {
        const InstallerOutage outage = { w->step->name, run->evidence, obstacle, run->end.ssh_outage };

        if (obstacle)
                work_event(w, EVENT_INSTALLER_OUTAGE, LOG_WARNING, NULL,
                           "The installer failed, and %s. The run is not repeated, because %s", run->evidence,
                           obstacle);
        else
                work_event(w, EVENT_INSTALLER_OUTAGE, LOG_WARNING, NULL,
                           "The installer failed, and %s. The site answers now, so the run is repeated", run->evidence);
        (void) (NOTE_APPEND(w, job_notes, installer_outages, &outage, /* error= */ NULL, NULL) < 0);
}

/* Returns STEP_RESULT_SKIPPED, with the reason in *reterr, if the script must not start. */
static int run_script(Work *w, ScriptRun *run, Error **reterr) {
        _cleanup_free_ char *upgrade = installer_upgrade(run->installer), *before = realpath(DH_LATEST, NULL),
                            *after = NULL;
        const ProgramEnd *end = &run->end;
        const char *obstacle;
        int r;

        /* This is the last moment at which the job can end without stopping Deephaven. The run is recorded before the
         * check, so a cancel request is either seen here or finds the installer marked as running. */
        r = NOTE(w, job_notes, installer_running, true, reterr);
        if (r < 0)
                return r;

        obstacle = find_run_obstacle(w, /* is_repetition= */ run->repeats);
        if (run->repeats)
                report_outage(w, run->repeats, obstacle);
        if (obstacle) {
                install_note_script_ended(w);
                skip_step(reterr, obstacle);
                return STEP_RESULT_SKIPPED;
        }

        if (run->expects)
                work_progress(w, "the installer is expected to fail in " INSTALLER_EXPECTED
                                 " while the new nodes are not yet members");
        if (w->step == &step_install_again && work_is_canceled(w))
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "The last installer run starts although the job was canceled, because Deephaven is waiting "
                           "for that run");

        r = note_run(w, run, upgrade, /* failed_as_expected= */ false, reterr);
        if (r < 0)
                return r;

        r = NOTE(w, install_notes, exit_unconfirmed, true, reterr);
        if (r < 0)
                return r;

        r = members_note_running(w, &run->members, reterr);
        if (r < 0)
                return r;

        /* This note comes last, because cluster.cnf is no longer restored afterwards. */
        r = NOTE(w, job_notes, installer_began_usec, NOTES(w, job_notes).installer_began_usec ?: now_real(), reterr);
        if (r < 0)
                return r;

        r = run_and_judge_script(w, run, reterr);
        if (end->not_started || !program_was_terminated(end))
                (void) (NOTE(w, install_notes, exit_unconfirmed, false, NULL) < 0);
        if (r > 0)
                return note_complete(w, reterr);

        /* Update the record of the unfinished installation, because the failed run may have installed a new cluster.cnf
         * or another Deephaven version. */
        after = realpath(DH_LATEST, NULL);
        (void) (note_run(w, run, before && after && !streq(before, after) ? basename(after) : upgrade,
                         /* failed_as_expected= */ r == 0, NULL) < 0);
        if (r < 0)
                error_attach(reterr,
                             &(Quotation){ .source = INSTALLER_SCRIPT, .lines = end->lines, .restricted = true });
        return r;
}

/* ---- waiting, and repeating ---- */

/* Waits until the nodes accept the installer's login and the members serve, because the installer fails without them.
 * This is the last check before the run. */
static int await_site(Work *w, const Installer *i, MembersBefore *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        const bool had_given_up = w->waited_in_vain;
        int logins, r;

        logins = installer_ssh_await(w, i, reterr);
        r = members_await(w, ret, &why);
        if (logins < 0)
                return logins;
        if (r < 0)
                return fail_with(reterr, r, why);

        if (job_starts_services(w) && NOTES(w, job_notes).installer_began_usec == 0) {
                r = processes_renew_baseline(w, reterr);
                if (r < 0)
                        return r;
        }

        /* A host that is not a member has stopped answering since its login was tested. */
        if (w->waited_in_vain && !had_given_up)
                return fail(reterr, -EHOSTUNREACH, "a host of the job has not answered for a minute",
                            advise("To see which host that is, run", "journalctl -e DHETCD_JOB=%s", w->job));
        return 0;
}

static const char *find_repeat_obstacle(Work *w, const ScriptRun *failed, bool site_is_back) {
        const RepeatFacts facts = {
                .turned_off = !w->config->install_repeats,
                .site_is_back = site_is_back,
                .leftover = failed->leftover,
                .run = gather_run_facts(w),
                .duration = failed->ended - failed->began,
                .time_left = w->request->options.deadline > 0 ? window_left(w) : UINT64_MAX,
        };

        return installer_repeat_obstacle(&facts);
}

/* `result` is what run_script() has returned for the run. */
static bool has_failed_elsewhere(const Work *w, const ScriptRun *run, int result) {
        return result == 0 && !NOTES(w, install_notes).complete && run->end.status != 0 && !run->end.names_check;
}

/* Decides whether a run is repeated, and waits for the site if it may be. If the result is true, `next` is ready to be
 * run. `next` is NULL if the run was a repetition. */
static bool prepare_repetition(Work *w, ScriptRun *run, int result, ScriptRun *next) {
        const bool may_go_on = has_failed_elsewhere(w, run, result);
        const char *obstacle;
        bool site_is_back = true;

        if (!may_have_met_outage(w, run))
                return false;
        if (result == 0 && !may_go_on && installer_has_prepared_nodes(w, &run->members) == FACT_YES)
                return false;

        /* The wait prolongs the downtime, so it is left out if the run could not be repeated anyway. */
        obstacle = find_repeat_obstacle(w, run, site_is_back);
        if (next && !obstacle) {
                site_is_back = await_site(w, run->installer, &next->members, NULL) >= 0 && work_patience(w) > 0;
                obstacle = find_repeat_obstacle(w, run, site_is_back);
        }

        run->evidence = installer_outage_evidence(&(OutageFacts){
                .ssh_status = run->end.status == PROGRAM_SSH_FAILED,
                .ssh_message = run->end.ssh_outage,
                .node_missing = w->login_waits > run->login_waits,
                .etcd_missing = run->etcd_missing,
        });
        if (!run->evidence)
                return false;

        /* The next run must not overlap this one, whether that is a repetition or the last run. */
        if ((next && !obstacle) || may_go_on) {
                run->leftover = leftovers_await(
                        w, &(FailedRun){ now_boot() - run->began, now_boot() - run->ended, site_is_back });
                obstacle = find_repeat_obstacle(w, run, site_is_back && work_patience(w) > 0);
        }
        if (!next)
                return false;
        if (obstacle) {
                report_outage(w, run, obstacle);
                return false;
        }

        next->repeats = run;
        return true;
}

/* The Deephaven procedure allows a first run to fail only in its check of etcd. Returns 0 if the job goes on anyway. */
static int judge_other_failure(Work *w, const ScriptRun *run, Error **reterr) {
        if (run->leftover)
                return fail(reterr, -EBUSY, INSTALLER_SCRIPT " failed (exit status %d), and %s", run->end.status,
                            run->leftover, advise_text("Wait for that command to finish, or end it"));

        Fact prepared = installer_has_prepared_nodes(w, &run->members);

        /* An outage excuses the failure, unless the preflight would refuse a node anyway. */
        if ((!run->evidence || prepared == FACT_NO) && (!w->request->kind->adds || services_could_be_started(w)))
                return installer_fail_unexpectedly(w, &run->end, prepared, reterr);

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "The first installer run failed (exit status %d), but not in " INSTALLER_EXPECTED ". The job "
                   "continues, because %s",
                   run->end.status,
                   run->evidence ? "an outage may have caused that" : "it could not start Deephaven if it stopped now");
        return 0;
}

/* Returns what the step is to return for its last run. */
static int finish_run(Work *w, ScriptRun *run, int result, const Error *why, Error **reterr) {
        if (result < 0)
                return fail_with(reterr, result, why);
        if (NOTES(w, install_notes).complete)
                return 0;

        /* The preflight may still find that the run has not prepared a node. */
        strv_free(installer_state(w)->installer_output);
        installer_state(w)->installer_output = run->end.lines ? strv_copy(run->end.lines) : NULL;
        if (has_failed_elsewhere(w, run, result))
                return judge_other_failure(w, run, reterr);

        work_progress(w, "the first installer run exited with status %d, and the new nodes have Deephaven",
                      run->end.status);
        return 0;
}

static int run_and_repeat(Work *w, ScriptRun *first, Error **reterr) {
        _cleanup_(script_run_done) ScriptRun second = { first->installer, first->expects };
        _cleanup_free_ Error *why = NULL, *why_again = NULL;
        int r, again;

        r = run_script(w, first, &why);
        if (r == STEP_RESULT_SKIPPED) {
                (void) fail_with(reterr, -ECANCELED, why);
                return r;
        }
        if (!prepare_repetition(w, first, r, &second))
                return finish_run(w, first, r, why, reterr);

        again = run_script(w, &second, &why_again);
        if (again == STEP_RESULT_SKIPPED)
                return finish_run(w, first, r, why, reterr);

        if (has_failed_elsewhere(w, &second, again))
                (void) prepare_repetition(w, &second, again, /* next= */ NULL);
        return finish_run(w, &second, again, why_again, reterr);
}

int install_run_script(Work *w, const Installer *i, bool expects, Error **reterr) {
        _cleanup_(script_run_done) ScriptRun run = { i, expects };
        _cleanup_free_ Error *why = NULL;
        int r;

        r = await_site(w, i, &run.members, &why);

        /* While the fault lasts, the installer must not stop Deephaven. It runs all the same if Deephaven is already
         * down and waiting for this run. If the job was canceled, run_script() reports that instead. */
        if (r < 0 && !install_last_run_is_awaited(w) && !install_find_run_obstacle(w)) {
                r = fail_with(reterr, r, why);
                return w->step == &step_install_again ? STEP_RESULT_SKIPPED : r;
        }

        return run_and_repeat(w, &run, reterr);
}
