/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "effects.h"

#include "state.h"

static bool was_begun(const Work *w, const char *name) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (streq(w->steps.steps[i]->name, name))
                        return txn_was_begun(w->transaction, w->steps.steps[i]);
        return false;
}

InstallerEffects installer_effects(const Work *w) {
        if (!w->request->kind->runs_installer)
                return (InstallerEffects){};

        const InstallNotes notes = NOTES(w, install_notes);
        const JobNotes job = NOTES(w, job_notes);
        bool back = txn_is_back(w->transaction), step_began = was_begun(w, "install");

        return (InstallerEffects){
                .installer_dir = installer_dir(w),
                .installer_ran = notes.complete && !back,
                .installer_awaits_nodes = install_expects_setup_check(w) && !notes.complete && !back,
                /* The log of an earlier release, or of a takeover, has no time of the first run. */
                .installer_began = job.installer_began_usec > 0 || (!notes.first_run_left_out && step_began),
                .edited_cnf =
                        w->request->kind->adds && (job.edited_cnf || step_began || was_begun(w, "prepare-installer")),
        };
}

bool job_has_run_installer(const Work *w) {
        return !txn_is_reverted(w->transaction) && installer_effects(w).installer_began;
}
