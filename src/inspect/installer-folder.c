/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-folder.h"

#include "basic/advice.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "disk/add-timer.h"
#include "disk/installer-run.h"
#include "disk/schedule-dates.h"
#include "installation.h"
#include "site-facts.h"

static int check_configured_dir(const char *dir, Error **reterr) {
        int r;

        r = installer_check_dir(dir, reterr);
        if (r < 0)
                return r;

        return downgrade_check_dir(dir, reterr);
}

static void inspect_setting(View *v) {
        _cleanup_free_ char *dir = installer_configured_dir(), *other = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!dir)
                return;

        r = check_configured_dir(dir, &why);
        if (r >= 0)
                return;

        other = find_installer_dir();
        if (other && check_configured_dir(other, NULL) >= 0)
                v->installer.instead = pool_take(&v->pool, TAKE_PTR(other));
        v->installer.denied = r == -EACCES;
        v->installer.unusable = pool_take(&v->pool, error_copy(CAUSE(why, r)));
}

static void find_temporary_folder(View *v) {
        _cleanup_(schedule_list_done) ScheduleList schedules = {};
        _cleanup_free_ char *configured = installer_configured_dir();

        add_timers_read(ADD_TIMERS_DIR, &schedules);

        FOREACH_ITEM (entry, &schedules, items) {
                const char *dir = entry->schedule.options.installer_dir;

                if (entry->unreadable || !dir || schedule_is_spent(entry) || !installer_dir_is_temporary(dir))
                        continue;

                v->installer.temporary = pool_text(&v->pool, dir);
                v->installer.temporary_is_scheduled = true;
                return;
        }

        if (configured && !v->installer.unusable && installer_dir_is_temporary(configured))
                v->installer.temporary = pool_text(&v->pool, configured);
}

/* A job that has edited the file may have failed to run the jar afterwards. */
static void inspect_folder_cnf(const char *dir, bool edited_by_job, View *v) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir), *list = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *file = NULL;
        const CnfDifference *cnf = &v->installer.site.edited;
        const char *fault;

        if (cluster_cnf_read(path, &file, NULL) < 0)
                return;
        if (!edited_by_job &&
            !cluster_cnf_has_generated(file)) /* A person is preparing a change, as the vendor says. */
                return;

        site_gather_from_view(v, dir, /* run= */ NULL, &v->installer.site);
        if (cnf->has_errors || (cnf->uncertain && !cnf->others))
                return;

        if (cnf->others)
                fault = "has etcd nodes that are not members: ";
        else if (cnf->missing)
                fault = "does not list these members as etcd nodes: ";
        else if (edited_by_job && cluster_cnf_generated_check(file) <= 0)
                fault = "was edited, and the installer's jar has not run since";
        else
                return;

        list = strv_join(cnf->others ?: cnf->missing, ", ");
        v->installer.cnf_fault = pool_format(&v->pool, "%s %s%s", path, fault, list);
        v->installer.site.scripts_outdated = true;
}

void inspect_installer_folder(View *v) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        inspect_setting(v);
        find_temporary_folder(v);
        if (!v->site.members)
                return;

        if (installer_run_load(INSTALLER_RUN_PATH, &run, NULL) >= 0 && run.only_prepared &&
            downgrade_check_dir(run.dir, NULL) >= 0) {
                inspect_folder_cnf(run.dir, /* edited_by_job= */ true, v);
                if (v->installer.cnf_fault)
                        return;
        }

        /* The finding cnf-stale has the commands for an installation that is behind the members. */
        if (!v->installer_dir || !v->site.installed.known || cnf_may_differ(&v->site.installed))
                return;

        inspect_folder_cnf(v->installer_dir, /* edited_by_job= */ false, v);
}
