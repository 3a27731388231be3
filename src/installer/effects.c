/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "effects.h"

#include "install.h"
#include "state.h"

InstallerEffects installer_effects(const Work *w) {
        if (!w->request->kind->runs_installer)
                return (InstallerEffects){};

        const InstallNotes notes = NOTES(w, install_notes);
        const JobNotes job = NOTES(w, job_notes);
        bool back = txn_is_back(w->transaction), step_began = work_was_begun(w, &step_install, 0);

        return (InstallerEffects){
                .installer_dir = installer_dir(w),
                .installer_ran = notes.complete && !back,
                .installer_awaits_nodes = install_expects_setup_check(w) && !notes.complete && !back,
                /* The log of an earlier release, or of a takeover, has no time of the first run. */
                .installer_began = job.installer_began_usec > 0 || (!notes.first_run_left_out && step_began),
                .edited_cnf = w->request->kind->adds &&
                              (job.edited_cnf || step_began || work_was_begun(w, &step_prepare_installer, 0)),
        };
}

bool job_has_run_installer(const Work *w) {
        return !txn_is_reverted(w->transaction) && installer_effects(w).installer_began;
}
