/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Runs the doctor again: its findings must be fixed. The learner is removed only then; the locks are ours now. */

#include "basic/error.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "inspect/checks/check.h"
#include "repair.h"

static bool is_later(const char *id) {
        return streq(id, "dead-learner");
}

static bool should_be_fixed(const Work *w, const Finding *f) {
        /* The job keeps the endpoints that no job has removed. */
        if (streq(f->check->id, "client-left-over") && !f->fix)
                return false;
        return !is_later(f->check->id) && repair_find(w, f->check->id, f->host ?: "");
}

static int fail_unchecked(const ViewHost *host, const char *id, const Error *why, Error **reterr) {
        return fail(reterr, -EHOSTDOWN, "%s: could not check whether \"%s\" is fixed: %s", host->address, id, why);
}

/* What cannot be examined does not count as fixed. */
static int check_seen(const Work *w, const View *v, Error **reterr) {
        const RepairNotes notes = NOTES(w, repair_notes);

        if (v->cluster.source != LIST_OF_QUORUM)
                return fail(reterr, -EHOSTDOWN, "the cluster no longer returns its member list (%s)",
                            v->cluster.error ?: PLAIN("no quorum"));

        FOREACH_ITEM (repair, &notes, repairs) {
                const char *id = repair->id;
                const ViewHost *host = view_host(v, repair->host);

                if (!host || is_later(id))
                        continue;
                if (host->error)
                        return fail_unchecked(host, id, host->error, reterr);

                if (!streq(id, "client-left-over"))
                        continue;
                if (host->survey_error)
                        return fail_unchecked(host, id, host->survey_error, reterr);
                if (strv_length(host->survey.failures) > 0)
                        return fail_unchecked(host, id, PLAIN(host->survey.failures[0]), reterr);
        }
        return 0;
}

static int repair_verify_apply(Work *w, Error **reterr) {
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_gather_installation(w, &v, reterr);
        if (r < 0)
                return r;

        if (repair_find(w, "client-left-over", NULL)) {
                r = repair_gather_clients(w, &v, reterr);
                if (r < 0)
                        return r;
        }

        r = check_seen(w, &v, reterr);
        if (r < 0)
                return r;

        checks_run(&v, MOMENT_DOCTOR, /* baseline= */ NULL, &findings);

        for (const Finding *f = findings.first; f; f = f->next)
                if (should_be_fixed(w, f))
                        return fail(reterr, -EUCLEAN, "%s: \"%s\" is not fixed: %s", f->host ?: "the cluster",
                                    f->check->id, f->evidence);
        return 0;
}

const Step step_repair_verify = {
        .name = "repair-verify",
        .title = "Checking everything again",
        .apply = repair_verify_apply,
};
