/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-folder.h"

#include "basic/advice.h"
#include "cnf-compare.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "disk/installer-run.h"

static int check_configured_dir(const char *dir, Error **reterr) {
        int r;

        r = installer_check_dir(dir, reterr);
        if (r < 0)
                return r;

        return downgrade_check_dir(dir, reterr);
}

static int inspect_setting(View *v) {
        _cleanup_free_ char *dir = installer_configured_dir();
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!dir)
                return 0;

        r = check_configured_dir(dir, &why);
        if (r >= 0)
                return 0;

        v->installer.denied = r == -EACCES;
        v->installer.unusable = pool_take(&v->pool, error_copy(CAUSE(why, r)));
        return v->installer.unusable ? 0 : -ENOMEM;
}

/* Returns the commands that edit the file and generate its scripts again, or NULL on OOM. */
static const char *commands_to_correct(const char *dir, char *const *members, const CnfStatus *cnf, View *v) {
        _cleanup_free_ char *jar = installer_jar_command(dir);
        _cleanup_(next_steps_done) NextSteps steps = {};
        const SiteFacts site = {
                .members = members,
                .gone = v->gone,
                .dir = dir,
                .jar_command = jar,
                .scripts_outdated = true,
                .edited = { .known = true, .missing = cnf->missing, .others = cnf->others },
        };

        if (next_steps_find(&(Situation){ .site = &site }, &steps) < 0)
                return NULL;

        /* There is no step if the directory has no jar. */
        return pool_take(&v->pool,
                         steps.next.n > 0 ? tasks_join_commands(&steps.next) : cnf_command("check", dir, NULL));
}

/* A job that has edited the file may have failed to run the jar afterwards. */
static int inspect_folder_cnf(const InspectedHosts *hosts, char *const *members, const char *dir, bool edited_by_job,
                              View *v) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir), *list = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *file = NULL;
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        const char *fault;
        int r;

        if (!path)
                return -ENOMEM;
        if (cluster_cnf_read(path, &file, NULL) < 0)
                return 0;
        if (!edited_by_job &&
            !cluster_cnf_has_generated(file)) /* A person is preparing a change, as the vendor says. */
                return 0;

        r = compare_cnf(hosts, file, members, /* was_removed= */ NULL, NULL, &cnf);
        if (r < 0 || cnf.has_errors || cnf.unresolved)
                return r;

        if (cnf.others)
                fault = "has etcd nodes that are not members: ";
        else if (cnf.missing)
                fault = "does not list these members as etcd nodes: ";
        else if (edited_by_job && cluster_cnf_generated_check(file) <= 0)
                fault = "was edited, and the installer's jar has not run since";
        else
                return 0;

        list = strv_join(cnf.others ?: cnf.missing, ", ");
        v->installer.cnf_fault = pool_format(&v->pool, "%s %s%s", path, fault, list ?: "?");
        v->installer.cnf_commands = commands_to_correct(dir, members, &cnf, v);
        v->installer.cnf_has_newcomers = cnf.others;
        return v->installer.cnf_fault && v->installer.cnf_commands ? 0 : -ENOMEM;
}

int inspect_installer_folder(const InspectedHosts *hosts, char *const *members, View *v) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        _cleanup_(cnf_status_done) CnfStatus installed = {};
        int r;

        r = inspect_setting(v);
        if (r < 0 || !members)
                return r;

        if (installer_run_load(INSTALLER_RUN_PATH, &run, NULL) >= 0 && run.only_prepared &&
            downgrade_check_dir(run.dir, NULL) >= 0) {
                r = inspect_folder_cnf(hosts, members, run.dir, /* edited_by_job= */ true, v);
                if (r < 0 || v->installer.cnf_fault)
                        return r;
        }

        /* The finding cnf-stale has the commands for an installation that is behind the members. */
        if (!v->installer_dir ||
            inspect_cnf(hosts, CNF_INSTALLED, members, /* was_removed= */ NULL, NULL, &installed) < 0 ||
            cnf_status_differs(&installed))
                return 0;

        return inspect_folder_cnf(hosts, members, v->installer_dir, /* edited_by_job= */ false, v);
}
