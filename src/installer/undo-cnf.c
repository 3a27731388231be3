/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* After a rollback the installer's cluster.cnf has etcd nodes that are no members, so the next installation by hand
 * would stop Deephaven and fail. As long as master_install.sh has not begun, the job can undo its own edit. */

#include "basic/digest.h"
#include "deephaven/secrets.h"
#include "disk/installer-run.h"
#include "site/folder.h"
#include "install.h"
#include "site/program.h"
#include "site/state.h"
#include "systemd/host-state.h"

#define UNDO_TIMEOUT (5 * 60 * USEC_PER_SEC)

/* These programs also run after a cancellation. */
static int run_as_owner(Work *w, Program p, Error **reterr) {
        _cleanup_(program_end_done) ProgramEnd end = {};
        int r;

        p.is_query = true;
        r = program_run(w, &p, &end, reterr);
        if (r < 0 && !p.name && end.lines)
                return fail(reterr, r, "%s", end.lines[strv_length(end.lines) - 1]);
        return r;
}

void install_log_cnf_change(const Work *w, const Installer *i, const ClusterCnf *before, bool undo) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, i->dir);
        char old[DIGEST_HEX_SIZE], new[DIGEST_HEX_SIZE];
        EventContext context = work_context(w, /* h= */ NULL);

        digest_bytes(before->text, strlen(before->text), old);
        digest_bytes(i->cnf->text, strlen(i->cnf->text), new);
        if (streq(old, new))
                return;

        if (!text_has_secret(before->text) && !text_has_secret(i->cnf->text)) {
                context.before = old;
                context.after = new;
        }
        log_file_change(context, path, old, new, undo);
}

static int undo_edit(Work *w, const InstallNotes *notes, Error **reterr) {
        static const char worker[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        const char *const undo[] = { worker, "undo-cnf", installer_dir(w), NULL };
        _cleanup_free_ char *digests = format("%s %s\n", notes->cnf_edited, notes->cnf_original);
        uint64_t deadline = now_boot() + UNDO_TIMEOUT;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_(cluster_cnf_freep) ClusterCnf *edited = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r;

        r = folder_inspect(installer_dir(w), /* need_jar= */ true, &i, reterr);
        if (r < 0)
                return r;

        digest_bytes(i.cnf->text, strlen(i.cnf->text), digest);
        if (!streq(digest, notes->cnf_edited))
                return fail(reterr, -EBUSY, "somebody has changed the file meanwhile");

        /* Any user can read a unit's arguments, and could test a guessed password of the file against its digest. */
        r = run_as_owner(w, (Program){ NULL, &i, undo, deadline, .input = digests }, reterr);
        if (r < 0)
                return r;

        /* The generated scripts name the nodes too. */
        r = run_as_owner(w,
                         (Program){ PROGRAM_JAR, &i, (const char *const[]){ "java", "-jar", i.jar, NULL }, deadline },
                         reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the file was restored, but the installer's scripts were not");

        edited = TAKE_PTR(i.cnf);
        installer_done(&i);
        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        install_log_cnf_change(w, &i, edited, /* undo= */ true);
        if (i.jar)
                return fail(reterr, -EUCLEAN, "the jar did not regenerate the scripts");
        return 0;
}

bool install_restore_cnf(Work *w) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_free_ Error *why = NULL;
        int r;

        r = undo_edit(w, &notes, &why);
        if (r < 0) {
                work_event(w, EVENT_CALL_FAILED, LOG_WARNING, NULL,
                           "The job's edit of %s/" CNF_FILE " could not be undone: %s", installer_dir(w),
                           CAUSE(why, r));
                return false;
        }

        work_progress(w, "restored %s/" CNF_FILE " to its content before the job", installer_dir(w));
        return true;
}

void install_undo_cnf(Work *w) {
        const InstallNotes notes = NOTES(w, install_notes);

        if (!notes.cnf_edited || NOTES(w, job_notes).installer_began_usec > 0 || txn_is_reverted(w->transaction))
                return;
        if (NOTES(w, job_notes).undone_step) /* The step that failed has already restored the file. */
                return;

        if (w->stop_fd < 0) { /* A recovery only ends the programs that the first worker has left. */
                (void) (program_stop_all(w, NULL) < 0);
                return;
        }
        if (NOTES(w, engine_notes).given_up || host_goes_down())
                return;

        if (install_restore_cnf(w))
                (void) (NOTE(w, job_notes, undone_step, step_prepare_installer.name, NULL) < 0);

        /* A file that is newer than the record would look like a run of the installer that a person has begun. */
        (void) (installer_run_renew(w->job, NULL) < 0);
}
