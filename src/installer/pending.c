/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "pending.h"

#include "basic/advice.h"
#include "folder.h"
#include "state.h"

/* The etcd nodes of the file must be the members that a job leaves, which check_cnf_fits() verifies. Any change of them
 * is therefore the edit of this job or of an earlier one. */
static bool is_edit_of_job(const Work *w, const CnfChange *change) {
        if (!w->request->kind->adds)
                return false;
        return change->membership || (change->drops_etcd_node && w->request->options.all_roles);
}

static void log_change(Work *w, const CnfChange *change) {
        _cleanup_free_ char *text = cnf_change_describe(change);

        /* The changes are reported again before each run of the installer. */
        if (strv_contains(installer_state(w)->logged_changes, text))
                return;

        strv_append(&installer_state(w)->logged_changes, text);
        work_event(w, EVENT_JOB_NOTE, LOG_INFO, NULL, "Pending change in " CNF_FILE ": %s", text);
}

int pending_changes_report(Work *w, const ClusterCnf *cnf, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
        CnfChanges *pending = &installer_state(w)->pending_changes;
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = cluster_cnf_read(CNF_INSTALLED, &installed, &why);
        if (r == -ENOENT) /* Deephaven is not installed on this host. */
                return 0;
        if (r < 0) {
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "The pending changes are unknown, because " CNF_INSTALLED " cannot be read: %s",
                           CAUSE(why, r));
                return 0;
        }

        cnf_changes_done(pending);
        *pending = cnf_changes_between(installed, cnf);
        if (!w->transaction)
                return 0;

        /* A change that the first run has installed is no longer pending, but belongs in the summary. */
        if (NOTES(w, job_notes).installer_began_usec > 0)
                names = strv_copy(NOTES(w, job_notes).cnf_changes);

        FOREACH_ITEM (change, pending, items) {
                _cleanup_free_ char *name = cnf_change_name(change);

                log_change(w, change);
                if (!is_edit_of_job(w, change))
                        strv_append_once(&names, name);
        }

        if (strv_length(names) == 0 && !NOTES(w, job_notes).cnf_changes)
                return 0;
        return NOTE(w, job_notes, cnf_changes, names, reterr);
}

static bool is_pending(const Work *w, const CnfChange *change) {
        FOREACH_ITEM (other, &installer_state(w)->pending_changes, items)
                if (streq(other->node, change->node) && streq(other->setting, change->setting))
                        return true;
        return false;
}

/* A new schedule replaces a lost or damaged key, which leaves the earlier schedules without theirs. */
static int read_key_of_record(const char *record, char **ret, Error **reterr) {
        int r;

        r = cnf_record_key_read(ret, reterr);
        if (r < 0)
                return r;
        if (cnf_record_has_other_key(record, *ret))
                return fail(reterr, -ENOKEY, CNF_RECORD_KEY " has been replaced");
        return 0;
}

int pending_changes_check_approval(Work *w, Error **reterr) {
        _cleanup_(cnf_changes_done) CnfChanges changes = {};
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ char *key = NULL, *list = NULL, *path = NULL;
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!w->request->options.scheduled_cnf)
                return 0;

        r = read_key_of_record(w->request->options.scheduled_cnf, &key, &why);
        if (r < 0)
                return fail(reterr, r, CNF_FILE " cannot be compared with what was scheduled: %s", CAUSE(why, r),
                            advise_text("Check the file, and schedule the job again"));

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        changes = cnf_changes_since(w->request->options.scheduled_cnf, i.cnf, key);
        FOREACH_ITEM (change, &changes, items) {
                _cleanup_free_ char *name = cnf_change_name(change);
                bool was_replaced = change->drops_etcd_node && !is_pending(w, change); /* by a job with --all-roles */

                if (!is_edit_of_job(w, change) && !was_replaced)
                        strv_append(&names, name);
        }
        if (!names)
                return 0;

        list = cnf_change_names_join(names);
        path = format("%s/" CNF_FILE, i.dir);
        return fail(
                reterr, -EUCLEAN, "%s has changed since the job was scheduled: %s", path, list,
                advise("To compare it with the installed file, run", "diff " CNF_INSTALLED " %s", SHELL_QUOTED(path)),
                advise_text("Undo the edit, or accept it by scheduling the job again"));
}
