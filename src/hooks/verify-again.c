/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "verify-again.h"

#include "engine/notes.h"
#include "engine/steps/verify.h"
#include "site/effects.h"

/* All logins are tested again, because the installer may also have changed the users in etcd. */
static int find_lasting_after_installer(Work *w, Error **ret_found, Error **reterr) {
        int r;

        if (work_is_stopped(w))
                return fail(reterr, -ECANCELED, "the job was stopped");

        work_progress(w, "verifying members and clients after the installer");
        r = work_open_etcd(w, reterr);
        if (r < 0)
                return r;

        return verify_find_lasting(w, &(Verification){ .moment = MOMENT_VERIFY }, ret_found, reterr);
}

void verify_after_installer(Work *w) {
        _cleanup_free_ Error *found = NULL, *why = NULL;
        _cleanup_strv_ char **problems = NULL;
        ToleranceNote note;
        int r;

        if (!NOTES(w, job_notes).tolerance || !installer_effects(w).installer_ran)
                return;

        r = find_lasting_after_installer(w, &found, &why);
        if (r >= 0 && !found)
                return;

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "The checks after the installer did not pass: %s",
                   found ?: CAUSE(why, r));
        for (size_t i = 0; found && i < found->n_reasons; i++)
                strv_append(&problems, found->reasons[i].text);

        note = *NOTES(w, job_notes).tolerance;
        note.problems = problems;
        note.not_checked = r < 0 ? error_first_cause(why, r) : NULL;
        (void) (NOTE(w, job_notes, tolerance, &note, NULL) < 0);
}
