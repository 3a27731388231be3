/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "pending.h"

#include "basic/advice.h"
#include "deephaven/cnf/cnf-approval.h"
#include "site/folder.h"
#include "site/state.h"

static void log_change(Work *w, const CnfChange *change) {
        _cleanup_free_ char *text = cnf_change_describe(change);

        /* The changes are reported again before each run of the installer. */
        if (strv_contains(installer_state(w)->logged_changes, text))
                return;

        strv_append(&installer_state(w)->logged_changes, text);
        work_event(w, EVENT_JOB_NOTE, LOG_INFO, NULL, "Pending change in " CNF_FILE ": %s", text);
}

void pending_changes_foresee_deletion(Work *w, const ClusterCnf *cnf) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
        _cleanup_strv_ char **keys = NULL;
        _cleanup_free_ char *list = NULL;

        if (installer_state(w)->regenerates_cnf) /* The examination is repeated before each run. */
                return;

        installer_state(w)->regenerates_cnf = true;
        if (cluster_cnf_read(CNF_INSTALLED, &installed, NULL) >= 0)
                cnf_list_appended(cnf, installed, &keys);
        if (!keys)
                return;

        list = strv_join_first(keys);
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "The job replaces everything from DH_NODE_COUNT= to the end of %s/" CNF_FILE ", which includes %s",
                   installer_dir(w), list, advise_text("To keep a setting, move it above that line"));
}

int pending_changes_note_deleted(Work *w, const ClusterCnf *before, const ClusterCnf *after, Error **reterr) {
        _cleanup_strv_ char **keys = strv_copy(NOTES(w, job_notes).cnf_deleted);
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
        size_t known = strv_length(keys);

        /* If the jar has failed, only the installed file shows what it would have generated. */
        if (cluster_cnf_has_generated(after))
                cnf_list_appended(before, after, &keys);
        else if (cluster_cnf_read(CNF_INSTALLED, &installed, NULL) >= 0)
                cnf_list_appended(before, installed, &keys);

        return strv_length(keys) > known ? NOTE(w, job_notes, cnf_deleted, keys, reterr) : 0;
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
                if (!cnf_change_is_routine(change, w->request->options.all_roles) &&
                    !strv_contains(NOTES(w, job_notes).cnf_deleted, name))
                        strv_append_once(&names, name);
        }

        if (strv_length(names) == 0 && !NOTES(w, job_notes).cnf_changes)
                return 0;
        return NOTE(w, job_notes, cnf_changes, names, reterr);
}

static int refuse_changes(const char *dir, char *const *edited, char *const *reverted, Error **reterr) {
        _cleanup_free_ char *list = strv_join_first(edited ?: reverted), *path = format("%s/" CNF_FILE, dir);
        Advice *compare = advise("To compare the installer's file with the installed one, run",
                                 "diff " CNF_INSTALLED " %s", SHELL_QUOTED(path));

        if (edited)
                return fail(reterr, -EUCLEAN, "%s has changed since the job was scheduled: %s", path, list, compare,
                            advise_text("Undo the edit, or accept it by scheduling the job again"));
        return fail(reterr, -EUCLEAN, "%s would overwrite what has been installed since the job was scheduled: %s",
                    path, list, compare,
                    advise_text("Copy the installed values to that file, or accept it by scheduling the job again"));
}

static int find_unapproved(Work *w, const Installer *i, char ***ret_edited, char ***ret_reverted, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
        _cleanup_free_ char *key = NULL;
        int r;

        r = cnf_record_key_read(&key, reterr);
        if (r < 0)
                return r;

        r = cnf_read_if_present(CNF_INSTALLED, &installed, reterr);
        if (r < 0)
                return r;

        const CnfRun run = { i->cnf, installed, w->request->options.all_roles, installer_state(w)->regenerates_cnf };
        return cnf_find_unapproved(&run, w->request->options.scheduled_cnf, key, ret_edited, ret_reverted, reterr);
}

int pending_changes_check_approval(Work *w, Error **reterr) {
        _cleanup_strv_ char **edited = NULL, **reverted = NULL;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!w->request->options.scheduled_cnf)
                return 0;

        r = folder_inspect(installer_dir(w), /* need_jar= */ false, &i, reterr);
        if (r < 0)
                return r;

        r = find_unapproved(w, &i, &edited, &reverted, &why);
        if (r < 0)
                return fail(reterr, r, CNF_FILE " cannot be compared with what was scheduled: %s", CAUSE(why, r),
                            advise_text("Check the file, and schedule the job again"));

        return edited || reverted ? refuse_changes(i.dir, edited, reverted, reterr) : 0;
}
