/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Steps 1, 2 and 8 of the vendor's page: edit cluster.cnf, run the installer's jar if the generated part is missing,
 * and run master_install.sh. Their changes can neither be undone nor be repeated unattended, so a failure of any of
 * them fails the job. */

#include "install.h"

#include "basic/advice.h"
#include "basic/digest.h"
#include "basic/names.h"
#include "deephaven/vendor-scripts.h"
#include "disk/installer-run.h"
#include "engine/aftermath.h"
#include "engine/cnf-status.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "examination.h"
#include "folder.h"
#include "inspect/installation.h"
#include "installer-ssh.h"
#include "may-run.h"
#include "members.h"
#include "outcome.h"
#include "state.h"

#define CNF_TIMEOUT (60 * USEC_PER_SEC)

/* ---- cluster.cnf ---- */

static bool ended_at_question(const ProgramEnd *end) {
        STRV_FOREACH (line, end->lines)
                if (strncmp(*line, DIALOG_UNANSWERED, strlen(DIALOG_UNANSWERED)) == 0)
                        return true;
        return false;
}

static int fail_at_question(const Work *w, const Error *failure, Error **reterr) {
        return fail(reterr, -EREMOTEIO, "%s after an unanswered question", failure,
                    advise_text("Add the line \"Answer=QUESTION => ANSWER\" to the section [scripts] of "
                                "/etc/dhetcd/dhetcd.conf"),
                    advise("To see the question, run", "dhetcd show %s", w->job));
}

/* Runs a program that may change the folder, and so inspects that again. */
static int run_in_folder(Work *w, const Program *p, Installer *i, Error **reterr) {
        _cleanup_(program_end_done) ProgramEnd end = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = program_run(w, p, &end, &why);
        if (r < 0) {
                error_attach(&why, &(Quotation){ .source = p->argv[0], .lines = end.lines, .restricted = true });
                if (end.status > 0 && ended_at_question(&end))
                        return fail_at_question(w, CAUSE(why, r), reterr);
                return fail_with(reterr, r, why);
        }

        installer_done(i);
        return folder_inspect(installer_dir(w), /* need_jar= */ false, i, reterr);
}

/* Adds the missing nodes, and drops the generated part. "dhetcd cnf add" runs as the folder's owner, so that whoever
 * can change the folder gains no other account's rights. */
static int update_cnf(Work *w, Installer *i, char *const *missing, Error **reterr) {
        _cleanup_free_ char *option = format("--installer-dir=%s", i->dir);
        _cleanup_strv_ char **still_missing = NULL, **argv = NULL;
        int r;

        if (!missing && !i->outdated)
                return 0;

        argv = strv_copy((char *[]){ (char *) DHETCD_BIN_DIR "/dhetcd", (char *) "cnf", (char *) "add", option, NULL });
        if (!option || !argv)
                return -ENOMEM;
        STRV_FOREACH (node, missing) {
                r = strv_append(&argv, *node);
                if (r < 0)
                        return r;
        }

        _cleanup_free_ char *nodes = strv_join_and(missing);

        if (missing)
                work_progress(w, "adding %s to %s/" CNF_FILE, nodes ?: "the new nodes", i->dir);
        else
                work_progress(w, "updating %s/" CNF_FILE, i->dir);

        const Program edit = { PROGRAM_CNF, i, (const char *const *) argv, now_boot() + CNF_TIMEOUT };
        r = run_in_folder(w, &edit, i, reterr);
        if (r < 0)
                return r;

        r = NOTE(w, job_notes, edited_cnf, true, reterr);
        if (r < 0)
                return r;

        r = missing_in_cnf(w, i, &still_missing, reterr);
        if (r < 0)
                return r;
        if (still_missing)
                return fail(reterr, -EUCLEAN, "%s/" CNF_FILE " still lacks %s", i->dir, *still_missing,
                            advise("For details, run", "dhetcd cnf show --installer-dir=%s", SHELL_QUOTED(i->dir)));
        return 0;
}

/* ---- the installer ---- */

static int run_jar(Work *w, Installer *i, uint64_t deadline, Error **reterr) {
        const Program jar = { PROGRAM_JAR, i, (const char *const[]){ "java", "-jar", i->jar, NULL }, deadline };
        int r;

        r = run_in_folder(w, &jar, i, reterr);
        if (r < 0)
                return r;

        if (!i->has_script)
                return fail(reterr, -ENOENT, "the jar did not generate %s", i->script);
        return 0;
}

/* Neither a cancellation nor the end of the window fails an installer that has already exited. The next step notices
 * them, and rolls the job back. */
static bool is_left_to_next_step(Work *w, int error) {
        return error == -ECANCELED && !work_is_interrupted(w);
}

/* Tells dhetcdd and the doctor that master_install.sh is no longer running. */
static void note_script_ended(Work *w) {
        if (NOTES(w, job_notes).installer_running)
                (void) (NOTE(w, job_notes, installer_running, false, NULL) < 0);
        if (NOTES(w, job_notes).installer_overdue)
                (void) (NOTE(w, job_notes, installer_overdue, false, NULL) < 0);
}

/* A shell reports a signal as a status above 127, whereas 255 comes from ssh. */
static bool was_terminated(const ProgramEnd *end) {
        return end->status < 0 || (end->status > PROGRAM_NOT_FOUND && end->status != UINT8_MAX);
}

/* Returns 1 if the installation is complete. */
static int run_and_judge_script(Work *w, const Program *script, MembersBefore *members, bool expects, ProgramEnd *end,
                                Error **reterr) {
        _cleanup_free_ Error *failure = NULL;
        int r;

        r = program_run(w, script, end, &failure);
        note_script_ended(w);
        members_put_back(w, members, end);
        if (r < 0 && end->status <= 0)
                return fail_with(reterr, r, failure);

        /* If the nodes had Deephaven before, a failure at an unanswered question would look like the expected
         * failure. */
        if (r < 0 && ended_at_question(end))
                return fail_at_question(w, CAUSE(failure, r), reterr);

        /* The shell exits with 126 or 127 if it cannot run a program, and with a higher status if a signal has killed
         * one. Neither is the installer's check of etcd. */
        if (end->status >= PROGRAM_NOT_EXECUTABLE && end->status != UINT8_MAX)
                return fail(reterr, -EREMOTEIO, "%s, because a program that it runs %s", CAUSE(failure, r),
                            was_terminated(end) ? "was killed" : "was not found, or is not executable",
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

static int note_preparation(const Work *w, Error **reterr) {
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

static bool last_run_is_awaited(const Work *w) {
        const EngineNotes notes = NOTES(w, engine_notes);
        _cleanup_(installer_run_done) InstallerRun earlier = {};

        return deephaven_awaits_last_run(NOTES(w, job_notes).installer_began_usec > 0,
                                         installation_is_unfinished(&earlier), notes.deephaven_before,
                                         notes.n_deephaven_before);
}

/* Returns why master_install.sh must not start now, or NULL. A worker that recovers the job never starts it, since that
 * worker may run on another host, or as a part of stopping the first worker. */
static const char *find_run_obstacle(Work *w) {
        RunFacts facts = { .awaited = w->step == &step_install_again && last_run_is_awaited(w) };

        facts.interrupted = w->stop_fd < 0 || work_is_interrupted(w);
        facts.canceled_outright = work_is_stopped(w);
        facts.canceled = facts.canceled_outright || work_is_canceled(w);
        facts.window_ended = w->request->options.deadline > 0 && now_real() >= w->request->options.deadline;
        return installer_run_obstacle(&facts);
}

/* Returns STEP_RESULT_SKIPPED, with the reason in *reterr, if the script must not start. */
static int run_script(Work *w, const Installer *i, uint64_t deadline, bool expects, Error **reterr) {
        const Program script = { PROGRAM_SCRIPT, i, (const char *const[]){ i->script, NULL }, deadline,
                                 .on_overdue = install_report_overdue };
        _cleanup_free_ char *upgrade = installer_upgrade(i), *before = realpath(DH_LATEST, NULL), *after = NULL;
        _cleanup_(members_before_done) MembersBefore members = {};
        _cleanup_(program_end_done) ProgramEnd end = {};
        const char *obstacle;
        int r;

        r = members_inspect(w, &members);
        if (r < 0)
                return r;

        /* This is the last moment at which the job can end without stopping Deephaven. The note comes first, so that a
         * cancel request is either seen here, or finds the installer running. */
        r = NOTE(w, job_notes, installer_running, true, reterr);
        if (r < 0)
                return r;

        obstacle = find_run_obstacle(w);
        if (obstacle) {
                note_script_ended(w);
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

        r = run_and_judge_script(w, &script, &members, expects, &end, reterr);
        if (end.not_started || !was_terminated(&end))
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

/* The jar only appends. Whoever else has changed the file while it ran keeps that change. */
static bool has_only_own_edit(const ClusterCnf *own, const ClusterCnf *now) {
        size_t settings = 0;

        FOREACH_ITEM (entry, now, entries)
                settings += !entry->generated;
        return settings == own->n_entries && strncmp(now->text, own->text, strlen(own->text)) == 0;
}

/* For install_undo_cnf(). */
static int note_edit(Work *w, const char *original, const Installer *i, Error **reterr) {
        char edited[DIGEST_HEX_SIZE];
        int r;

        r = digest_bytes(i->cnf->text, strlen(i->cnf->text), edited);
        if (r < 0)
                return r;

        r = NOTE(w, install_notes, cnf_original, original, reterr);
        if (r < 0)
                return r;

        return NOTE(w, install_notes, cnf_edited, edited, reterr);
}

/* Edits cluster.cnf, and runs the jar, as far as either is needed. */
static int prepare_folder(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};
        _cleanup_strv_ char **missing = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *own = NULL;
        char original[DIGEST_HEX_SIZE];
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, i, reterr);
        if (r < 0)
                return r;

        r = digest_bytes(i->cnf->text, strlen(i->cnf->text), original);
        if (r < 0)
                return r;

        r = missing_in_cnf(w, i, &missing, reterr);
        if (r < 0)
                return r;

        if (missing && !installation_is_unfinished(&earlier)) { /* The record leads the doctor to this folder. */
                r = note_preparation(w, reterr);
                if (r < 0)
                        return r;
        }

        r = update_cnf(w, i, missing, reterr);
        if (r < 0 || !i->jar)
                return r;

        r = cluster_cnf_parse(i->cnf->text, strlen(i->cnf->text), &own, reterr);
        if (r < 0)
                return r;

        r = run_jar(w, i, deadline, reterr);
        if (r < 0 || !missing || !has_only_own_edit(own, i->cnf))
                return r;

        return note_edit(w, original, i, reterr);
}

/* Without the record, the generated cluster.cnf would look like a run of the installer that a person has begun. */
static int prepare_and_note(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};
        bool was_unfinished = installation_is_unfinished(&earlier);
        int r;

        r = prepare_folder(w, deadline, i, reterr);
        if (r < 0 || was_unfinished)
                return r;

        return note_preparation(w, reterr);
}

/* Returns whether this error comes from a cancellation that has terminated no program. */
static bool is_canceled_cleanly(Work *w, int error) {
        return error == -ECANCELED && work_is_canceled(w) && !work_is_stopped(w);
}

static int ask_members(Work *w, void *userdata, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_open(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_gather_cluster(w, &own, &v, reterr);
        if (r < 0)
                return r;
        if (v.cluster.source != LIST_OF_QUORUM)
                return fail_with(reterr, v.cluster.error_code, v.cluster.error);

        FOREACH_VIEW_MEMBER (m, &v)
                if (!member_works(m))
                        return fail(reterr, -EHOSTDOWN, "etcd on %s is not serving", m->address);
        return 0;
}

/* A failed installer run is never repeated, so it must not start during a fault that is about to pass. The installer
 * needs its logins, and checks the members. */
static int await_site(Work *w, const Installer *i, Error **reterr) {
        int r;

        r = installer_ssh_await(w, i, reterr);
        if (r < 0 || work_patience(w) == 0)
                return r;

        r = work_wait_out(w, ask_members, /* userdata= */ NULL, reterr);
        return etcd_error_is_transient(r) ? r : 0;
}

/* Returns as run_script() does. */
static int run_all(Work *w, bool expects, Error **reterr) {
        uint64_t deadline = now_boot() + w->config->install_timeout_usec;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = prepare_and_note(w, deadline, &i, &why);
        if (is_canceled_cleanly(w, r)) {
                (void) skip_step(reterr, "the job was canceled");
                return STEP_RESULT_SKIPPED;
        }
        if (r < 0)
                return fail_with(reterr, r, why);

        /* A lasting fault is no reason to stop Deephaven, or to withhold the run that would start it again. After a
         * cancellation, run_script() gives the reason. */
        r = await_site(w, &i, &why);
        if (r < 0 && !last_run_is_awaited(w) && !find_run_obstacle(w)) {
                r = fail_with(reterr, r, why);
                return w->step == &step_install_again ? STEP_RESULT_SKIPPED : r;
        }

        return run_script(w, &i, deadline, expects, reterr);
}

/* ---- the steps ---- */

static int abandon(void *world, Error **reterr) {
        Work *w = world;
        int r;

        r = program_stop_all(w, reterr);
        if (r < 0)
                return r;

        (void) (installer_run_renew(w->job, NULL) < 0);
        note_script_ended(w);
        return 0;
}

#define NODES_ARE_READY "every new node is ready, so the installer runs only after the addition"
#define INSTALLER_IS_NOT_COUNTED                                                                                       \
        "the installer's duration is unknown and not counted; a rollback does not undo its changes"
#define NOT_BY_TIMER "a timer does not run the installer for nodes that are already members"
#define RUNS_NEXT "cluster.cnf is edited in the next step"

static bool first_run_is_left_out(const Work *w) {
        return NOTES(w, engine_notes).first_run_left_out;
}

/* The hosts and the root client may change, so the preflight begins anew. */
static void forget_examination(Work *w) {
        roster_done(&w->roster);
        w->etcd = etcd_client_free(w->etcd);
}

static int prepare_check(void *world, Error **reterr) {
        return first_run_is_left_out(world) ? 1 : skip_step(reterr, RUNS_NEXT);
}

static int prepare_apply(void *world, Error **reterr) {
        Work *w = world;
        _cleanup_(installer_done) Installer i = {};
        int r;

        r = install_note_processes(w, reterr);
        if (work_is_canceled(w))
                return STEP_RESULT_SKIPPED;
        if (r < 0)
                return r;

        forget_examination(w);
        r = prepare_and_note(w, now_boot() + w->config->install_timeout_usec, &i, reterr);
        if (is_canceled_cleanly(w, r))
                return STEP_RESULT_SKIPPED;
        return r;
}

static void prepare_foresee(void *world, StepForecast *f) {
        f->skipped = !first_run_is_left_out(world);
        f->why = f->skipped ? RUNS_NEXT : "a rollback undoes this edit, unless the job is interrupted";
}

const Step step_prepare_installer = {
        .name = "prepare-installer",
        .title = "Adding the nodes to cluster.cnf and generating the installer",
        .foresee = prepare_foresee,
        .check = prepare_check,
        .apply = prepare_apply,
        .abandon = abandon,
};

static int install_check(void *world, Error **reterr) {
        Work *w = world;
        int r;

        if (NOTES(w, install_notes).complete)
                return skip_step(reterr, w->request->options.timer ? NOT_BY_TIMER : "the installation is complete");
        if (first_run_is_left_out(w))
                return skip_step(reterr, NODES_ARE_READY);

        if (w->request->kind->adds)
                r = install_examine_again(w, reterr);
        else
                r = install_examine(w, reterr);
        if (r < 0)
                return r;

        r = install_note_processes(w, reterr);
        if (r < 0)
                return r;

        return 1;
}

static int install_apply(void *world, Error **reterr) {
        Work *w = world;
        int r;

        forget_examination(w);
        w->after_installer = true;

        /* After a cancellation or the end of the window, the next step of an addition rolls the job back. */
        r = run_all(w, install_expects_setup_check(w) || w->request->kind->adds, reterr);
        if (r == STEP_RESULT_SKIPPED && (!w->request->kind->adds || work_is_interrupted(w)))
                return fail_prefix(reterr, -ECANCELED, "the installer was not started");
        if (r < 0 || r == STEP_RESULT_SKIPPED)
                return r;
        if (w->request->kind->adds) {
                w->etcd = etcd_client_free(w->etcd); /* The installer may have changed the root client. */
                return 0;
        }
        if (NOTES(w, install_notes).complete)
                return note_summary(w, reterr, "the installer has completed the installation");
        return note_summary(w, reterr, "the first installer run has ended, and the new nodes have Deephaven");
}

static void install_again_foresee(void *world, StepForecast *f) {
        f->skipped = ((Work *) world)->needless;
        f->why = f->skipped ? "the installation is complete by then" : INSTALLER_IS_NOT_COUNTED;
}

static void install_foresee(void *world, StepForecast *f) {
        f->skipped = NOTES(world, install_notes).complete;
        f->why = f->skipped ? "the installation is complete" : INSTALLER_IS_NOT_COUNTED;
        if (first_run_is_left_out(world))
                *f = (StepForecast){ .skipped = true, .why = NODES_ARE_READY };
}

const Step step_install = {
        .name = "install",
        .title = "Running the Deephaven installer",
        .foresee = install_foresee,
        .check = install_check,
        .apply = install_apply,
        .abandon = abandon,
};

static int left(const Work *w, int error, const Error *cause, Error **reterr) {
        return fail(reterr, error, "the nodes are members, but the installer did not %s, because %s",
                    first_run_is_left_out(w) && NOTES(w, job_notes).installer_began_usec == 0 ? "run" : "finish", cause,
                    advise_job(/* host= */ NULL, "Run the installer, which may stop Deephaven",
                               &(JobCommand){ "install", w->request->options }));
}

Error *install_again_missing(Work *w) {
        Error *why = NULL;

        if (!NOTES(w, install_notes).complete)
                (void) left(w, -EINTR, PLAIN("the job was interrupted"), &why);
        return why;
}

static int install_again_check(void *world, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        const char *obstacle;
        Work *w = world;
        int r;

        if (NOTES(w, install_notes).complete)
                return skip_step(reterr, w->request->options.timer ? NOT_BY_TIMER : "it has finished");

        /* run_script() asks again, because the checks below take time. */
        obstacle = find_run_obstacle(w);
        if (obstacle)
                return left(w, -ECANCELED, PLAIN(obstacle), reterr);
        if (last_run_is_awaited(w))
                return 1;

        r = install_examine_again(w, &why);
        if (r < 0)
                return left(w, r, CAUSE(why, r), reterr);
        return 1;
}

static int install_again_apply(void *world, Error **reterr) {
        Work *w = world;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_all(w, /* expects= */ false, &why);
        if (r == STEP_RESULT_SKIPPED)
                return left(w, -ECANCELED, CAUSE(why, -ECANCELED), reterr);
        if (r < 0)
                return fail(reterr, r, "the nodes are members, but the last installer run failed: %s", CAUSE(why, r),
                            advise_job(/* host= */ NULL,
                                       "Fix the cause, then run the installer again, which may stop Deephaven",
                                       &(JobCommand){ "install", w->request->options }));
        return 0;
}

const Step step_install_again = {
        .name = "install-again",
        .title = "Running the Deephaven installer to completion",
        .foresee = install_again_foresee,
        .check = install_again_check,
        .apply = install_again_apply,
        .abandon = abandon,
};

bool install_runs_have_exited(const Work *w) {
        return !NOTES(w, install_notes).exit_unconfirmed;
}

void install_describe_aftermath(Work *w, Aftermath *aftermath) {
        bool complete = NOTES(w, install_notes).complete, back = txn_is_back(w->transaction);

        aftermath->installer_dir = installer_dir(w);
        aftermath->installer_ran = complete && !back;
        aftermath->installer_awaits_nodes = install_expects_setup_check(w) && !complete && !back;

        /* The log of an earlier release, or of a takeover, has no time of the first run. */
        aftermath->installer_began = NOTES(w, job_notes).installer_began_usec > 0 ||
                                     (!first_run_is_left_out(w) && work_was_begun(w, &step_install, 0));
        aftermath->edited_cnf = w->request->kind->adds &&
                                (NOTES(w, job_notes).edited_cnf || work_was_begun(w, &step_prepare_installer, 0) ||
                                 work_was_begun(w, &step_install, 0));
}
