/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Steps 1, 2 and 8 of the vendor's page: edit cluster.cnf, run the installer's jar if the generated part is missing,
 * and run master_install.sh. Their changes cannot be undone, and a recovery does not repeat them, so a failure of any
 * of them fails the job. */

#include "install.h"

#include "basic/advice.h"
#include "basic/digest.h"
#include "disk/installer-run.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "services/hands-off.h"
#include "examination.h"
#include "site/folder.h"
#include "inspect/installation.h"
#include "site/old-node.h"
#include "program-watch.h"
#include "pending.h"
#include "repetition.h"
#include "master-install.h"
#include "site/state.h"

#define CNF_TIMEOUT (60 * USEC_PER_SEC)

/* ---- cluster.cnf ---- */

static void log_edit(Work *w, const ClusterCnf *before, const Installer *i) {
        _cleanup_(cnf_changes_done) CnfChanges changes = cnf_changes_between(before, i->cnf);
        EventContext context = work_context(w, /* h= */ NULL);

        FOREACH_ITEM (change, &changes, items) {
                _cleanup_free_ char *text = cnf_change_describe(change);

                log_event(EVENT_FILE_DIFF, LOG_INFO, &context, "Edited in %s/" CNF_FILE ": %s", i->dir, text);
        }
        install_log_cnf_change(w, i, before, /* undo= */ false);
}

/* Runs a program that may change the folder, and so inspects that again. */
static int run_in_folder(Work *w, const Program *p, Installer *i, Error **reterr) {
        _cleanup_(program_end_done) ProgramEnd end = {};
        _cleanup_(cluster_cnf_freep) ClusterCnf *before = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = program_run_watched(w, p, &end, &why);
        if (r < 0) {
                error_attach(&why, &(Quotation){ .source = p->argv[0], .lines = end.lines, .restricted = true });
                if (end.status > 0 && program_ended_at_question(&end))
                        return program_fail_at_question(w->job, CAUSE(why, r), reterr);
                return fail_with(reterr, r, why);
        }

        before = TAKE_PTR(i->cnf);
        installer_done(i);
        r = folder_inspect(installer_dir(w), /* need_jar= */ false, i, reterr);
        if (r < 0)
                return r;

        repetition_accept_edit(w, before->text, i->cnf->text);
        log_edit(w, before, i);
        return 0;
}

/* Adds the missing nodes, and drops the generated part. "dhetcd cnf add" runs as the folder's owner, so that whoever
 * can change the folder gains no other account's rights. It must not print its diff, in which a comment or a context
 * line may contain a password. */
static int update_cnf(Work *w, Installer *i, char *const *missing, Error **reterr) {
        _cleanup_free_ char *option = format("--installer-dir=%s", i->dir);
        _cleanup_strv_ char **still_missing = NULL, **argv = NULL;
        int r;

        if (!missing && !i->outdated)
                return 0;

        argv = strv_copy((char *[]){ (char *) DHETCD_BIN_DIR "/dhetcd", (char *) "cnf", (char *) "add", option, NULL });
        strv_append(&argv, "--quiet");
        STRV_FOREACH (node, missing)
                strv_append(&argv, *node);

        _cleanup_free_ char *nodes = strv_join_and(missing);

        if (missing)
                work_progress(w, "adding %s to %s/" CNF_FILE, nodes, i->dir);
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

/* "dhetcd cnf remove" also runs as the owner of the directory. */
static int remove_old_node(Work *w, Installer *i, const OldNodeEdit *edit, Error **reterr) {
        static const char program[] = DHETCD_BIN_DIR "/dhetcd";
        _cleanup_free_ char *option = format("--installer-dir=%s", i->dir);
        const char *all_roles = edit->all_roles ? "--all-roles" : NULL;
        const char *const argv[] = { program, "cnf", "remove", option, "--quiet", edit->node, all_roles, NULL };
        int r;

        work_progress(w, "removing %s from the etcd nodes of %s/" CNF_FILE, edit->node, i->dir);
        r = run_in_folder(w, &(Program){ PROGRAM_CNF, i, argv, now_boot() + CNF_TIMEOUT }, i, reterr);
        if (r < 0)
                return r;

        return NOTE(w, job_notes, edited_cnf, true, reterr);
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

        digest_bytes(i->cnf->text, strlen(i->cnf->text), edited);

        r = NOTE(w, install_notes, cnf_original, original, reterr);
        if (r < 0)
                return r;

        return NOTE(w, install_notes, cnf_edited, edited, reterr);
}

/* Edits cluster.cnf, and runs the jar, as far as either is needed. */
static int edit_and_generate(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};
        _cleanup_strv_ char **missing = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *own = NULL;
        char original[DIGEST_HEX_SIZE];
        OldNodeEdit old;
        bool edits;
        int r;

        digest_bytes(i->cnf->text, strlen(i->cnf->text), original);

        r = missing_in_cnf(w, i, &missing, reterr);
        if (r < 0)
                return r;

        r = old_node_find_edit(w, i, /* for_last_run= */ w->step == &step_install_again, &old);
        if (r < 0)
                return r;

        edits = missing || old.node;
        /* The doctor finds the edited directory through this record. */
        if (edits && !installation_is_unfinished(&earlier)) {
                r = install_note_preparation(w, reterr);
                if (r < 0)
                        return r;
        }

        r = update_cnf(w, i, missing, reterr);
        if (r < 0)
                return r;

        if (old.node) {
                r = remove_old_node(w, i, &old, reterr);
                if (r < 0)
                        return r;

                /* Record the edit now, so that the removed node can be restored in cluster.cnf if the installer's jar
                 * fails. */
                r = note_edit(w, original, i, reterr);
                if (r < 0)
                        return r;
        }
        if (!i->jar)
                return 0;

        r = cluster_cnf_parse(i->cnf->text, strlen(i->cnf->text), &own, reterr);
        if (r < 0)
                return r;

        r = run_jar(w, i, deadline, reterr);
        if (r < 0 || !edits || !has_only_own_edit(own, i->cnf))
                return r;

        return note_edit(w, original, i, reterr);
}

static int prepare_folder(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *before = NULL;
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, i, reterr);
        if (r < 0)
                return r;

        r = cluster_cnf_parse(i->cnf->text, strlen(i->cnf->text), &before, reterr);
        if (r < 0)
                return r;

        r = edit_and_generate(w, deadline, i, reterr);
        if (i->cnf)
                RET_GATHER(r, pending_changes_note_deleted(w, before, i->cnf, r < 0 ? NULL : reterr));
        return r;
}

/* Without the record, the generated cluster.cnf would look like a run of the installer that a person has begun. */
static int prepare_and_note(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun earlier = {};
        bool was_unfinished = installation_is_unfinished(&earlier);
        int r;

        r = prepare_folder(w, deadline, i, reterr);
        if (r < 0 || was_unfinished)
                return r;

        return install_note_preparation(w, reterr);
}

/* The restored cluster.cnf has the node of the replaced member again. From now on, it loses only the role ETCD. */
static int keep_old_node(Work *w, bool is_alive, Error **reterr) {
        int r;

        r = NOTE(w, install_notes, lost_roles, NULL, reterr);
        if (r < 0)
                return r;

        /* A live member has to stay an etcd node during the first run. */
        r = NOTE(w, install_notes, old_is_alive, is_alive, reterr);
        if (r < 0)
                return r;

        work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "%s answers again, and keeps its other roles in " CNF_FILE,
                   w->request->old);
        return install_note_processes_of(w, NOTES(w, install_notes).old_node, reterr);
}

/* The host of a replaced member may have returned since the job deleted it from cluster.cnf. This is checked last,
 * because the jar takes time. */
static int prepare_run(Work *w, uint64_t deadline, Installer *i, Error **reterr) {
        bool is_alive;
        int r;

        r = prepare_and_note(w, deadline, i, reterr);
        if (r < 0)
                return r;

        r = old_node_has_returned(w, &is_alive);
        if (r <= 0)
                return r;

        if (install_restore_cnf(w)) {
                r = keep_old_node(w, is_alive, reterr);
                if (r < 0)
                        return r;
        }

        installer_done(i);
        return prepare_and_note(w, deadline, i, reterr);
}

/* Returns whether this error comes from a cancellation that has terminated no program. */
static bool is_canceled_cleanly(Work *w, int error) {
        return error == -ECANCELED && work_is_canceled(w) && !work_is_stopped(w);
}

/* Returns as install_run_script() does. */
static int run_all(Work *w, bool expects, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = prepare_run(w, now_boot() + w->config->install_timeout_usec, &i, &why);
        if (is_canceled_cleanly(w, r)) {
                skip_step(reterr, "the job was canceled");
                return STEP_RESULT_SKIPPED;
        }
        if (r == -ECANCELED && w->step == &step_install_again) {
                (void) fail_with(reterr, r, why);
                return STEP_RESULT_SKIPPED;
        }
        if (r < 0)
                return fail_with(reterr, r, why);

        r = pending_changes_report(w, i.cnf, reterr);
        if (r < 0)
                return r;

        return install_run_script(w, &i, expects, reterr);
}

/* ---- the steps ---- */

static int abandon(Work *w, Error **reterr) {
        int r;

        r = program_stop_all(w, reterr);
        if (r < 0)
                return r;

        (void) (installer_run_renew(w->job, NULL) < 0);
        install_note_script_ended(w);
        program_watch_forget(w);
        return 0;
}

#define INSTALLER_IS_NOT_COUNTED                                                                                       \
        "Deephaven may be down for an unknown time, and a rollback does not undo the installer's changes"
#define NOT_BY_TIMER "a timer does not run the installer for nodes that are already members"
#define RUNS_NEXT "cluster.cnf is edited in the next step"

static const char *explain_single_run(const Work *w) {
        if (w->request->old)
                return "the new node is ready, so the installer runs only after the replacement";
        return "every new node is ready, so the installer runs only after the addition";
}

/* A failure of one of these steps leads to no rollback. A replacement still restores cluster.cnf if master_install.sh
 * has not started, because the edit may have deleted a node with all of its roles. Returns `result`. */
static int restore_old_node_after(Work *w, int result) {
        if (result < 0 && NOTES(w, install_notes).old_node)
                install_undo_cnf(w);
        return result;
}

/* The hosts and the root client may change, so the preflight begins anew. */
static void forget_examination(Work *w) {
        roster_done(&w->roster);
        w->etcd = etcd_client_free(w->etcd);
}

static int prepare_check(Work *w, Error **reterr) {
        if (install_skips_first_run(w))
                return 1;

        return skip_step(reterr, RUNS_NEXT);
}

static int prepare_apply(Work *w, Error **reterr) {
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
        return restore_old_node_after(w, r);
}

static void prepare_foresee(Work *w, StepForecast *f) {
        f->skipped = !install_skips_first_run(w);
        f->why = f->skipped ? RUNS_NEXT : "a rollback undoes this edit, unless the job is interrupted";
}

const Step step_prepare_installer = {
        .name = "prepare-installer",
        .title = "Editing cluster.cnf and generating the installer",
        .foresee = prepare_foresee,
        .check = prepare_check,
        .apply = prepare_apply,
        .abandon = abandon,
};

static int install_check(Work *w, Error **reterr) {
        int r;

        if (NOTES(w, install_notes).complete)
                return skip_step(reterr, w->request->options.timer ? NOT_BY_TIMER : "the installation is complete");
        if (install_skips_first_run(w))
                return skip_step(reterr, explain_single_run(w));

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

static int install_apply(Work *w, Error **reterr) {
        int r;

        forget_examination(w);
        installer_state(w)->after_installer = true;

        /* After a cancellation or the end of the window, the next step of an addition rolls the job back. */
        r = run_all(w, install_expects_setup_check(w) || w->request->kind->adds, reterr);
        if (r == STEP_RESULT_SKIPPED && (!w->request->kind->adds || work_is_interrupted(w)))
                return fail_prefix(reterr, -ECANCELED, "the installer was not started");
        if (r < 0 || r == STEP_RESULT_SKIPPED)
                return restore_old_node_after(w, r);
        if (w->request->kind->adds) {
                w->etcd = etcd_client_free(w->etcd); /* The installer may have changed the root client. */
                return 0;
        }
        if (NOTES(w, install_notes).complete)
                return note_summary(w, reterr, "the installer has completed the installation");
        return note_summary(w, reterr, "the first installer run has ended, and the new nodes have Deephaven");
}

static void install_again_foresee(Work *w, StepForecast *f) {
        f->skipped = w->needless;
        f->runs_installer = !f->skipped;
        f->why = f->skipped ? "the installation is complete by then" : INSTALLER_IS_NOT_COUNTED;
}

static void install_foresee(Work *w, StepForecast *f) {
        f->skipped = NOTES(w, install_notes).complete;
        f->runs_installer = !f->skipped;
        f->why = f->skipped ? "the installation is complete" : INSTALLER_IS_NOT_COUNTED;
        if (install_skips_first_run(w))
                *f = (StepForecast){ .skipped = true, .why = explain_single_run(w) };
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
                    install_skips_first_run(w) && NOTES(w, job_notes).installer_began_usec == 0 ? "run" : "finish",
                    cause,
                    advise_job(/* host= */ NULL, "Run the installer, which may stop Deephaven",
                               &(JobCommand){ "install", w->request->options }));
}

/* Explains why the last run does not start. Whoever has canceled the job outright wants it to do nothing more. */
static int not_started(Work *w, const Error *cause, Error **reterr) {
        if (work_is_stopped(w) && work_is_canceled(w) && !work_is_interrupted(w))
                services_forbid_start(w, "a cancellation has prevented the last installer run");
        return left(w, -ECANCELED, cause, reterr);
}

Error *install_again_missing(Work *w) {
        Error *why = NULL;

        if (!NOTES(w, install_notes).complete)
                (void) left(w, -EINTR, PLAIN("the job was interrupted"), &why);
        return why;
}

static int install_again_check(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        const char *obstacle;
        int r;

        if (NOTES(w, install_notes).complete)
                return skip_step(reterr, w->request->options.timer ? NOT_BY_TIMER : "it has finished");

        /* install_run_script() repeats this check just before the run, because the checks below take time. */
        obstacle = install_find_run_obstacle(w);
        if (obstacle)
                return not_started(w, PLAIN(obstacle), reterr);
        if (install_last_run_is_awaited(w))
                return 1;

        r = install_examine_again(w, &why);
        if (r < 0)
                return left(w, r, CAUSE(why, r), reterr);
        return 1;
}

static int install_again_apply(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_all(w, /* expects= */ false, &why);
        if (r == STEP_RESULT_SKIPPED)
                return not_started(w, CAUSE(why, -ECANCELED), reterr);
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
