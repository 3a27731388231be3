/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* How often the installer runs. The vendor's first run only brings Deephaven and etcd to the new nodes, and it is the
 * one step that can leave Deephaven stopped after a rollback. So it is left out where every new node is ready. */

#include "basic/advice.h"
#include "deephaven/downgrade.h"
#include "examination.h"
#include "inspect/installation.h"
#include "install.h"
#include "site/state.h"

/* The vendor names the folder of a version after it. Returns NULL if the version is unknown. Caller frees. */
static char *find_installed_version(const char *wanted) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_free_ char *latest = realpath(DH_LATEST, NULL);
        const char *name = latest ? strrchr(latest, '/') + 1 : "";
        size_t n = strlen(name), size = strlen(wanted);

        if (n >= size && streq(name + n - size, wanted) && (n == size || name[n - size - 1] == '-'))
                return xstrdup(wanted);
        if (cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return NULL;
        return copy_or_null(installer_version(&(Installer){ .cnf = cnf }));
}

/* Returns whether the installer is known to bring the installed version, and says so. */
static bool keeps_version(const Installer *i, char **ret_text) {
        const char *wanted = installer_version(i);
        _cleanup_free_ char *installed = wanted ? find_installed_version(wanted) : NULL,
                            *upgrade = installer_upgrade(i);

        if (!wanted)
                *ret_text =
                        xstrdup("It is unknown whether the installer changes the Deephaven version, because " CNF_FILE
                                " has no literal DH_VERSION");
        else if (!installed)
                *ret_text =
                        format("The installer installs version %s; the currently installed version is unknown", wanted);
        else if (!streq(wanted, installed))
                *ret_text = format("The installer installs version %s in place of %s, so Deephaven is not started "
                                   "automatically after a rollback",
                                   wanted, installed);
        else
                *ret_text = format(upgrade ? "The installer completes the upgrade to %s"
                                           : "The installer reinstalls the current version, %s",
                                   wanted);
        return installed && streq(wanted, installed) && !upgrade;
}

char *installer_upgrade(const Installer *i) {
        const char *wanted = installer_version(i);
        _cleanup_free_ char *installed = wanted ? find_installed_version(wanted) : NULL;
        _cleanup_(installer_run_done) InstallerRun earlier = {};

        if (installed && !streq(wanted, installed))
                return xstrdup(wanted);
        return installation_is_unfinished(&earlier) ? copy_or_null(earlier.upgrade) : NULL;
}

/* Without the option, only a request that names the directory for an immediate run may downgrade. */
static bool may_downgrade(const Work *w) {
        const json_t *allowed = w->request->options.downgrade;

        if (allowed)
                return json_is_true(allowed);
        return !w->request->options.announced_version && !w->request->options.scheduled_for;
}

int installer_check_downgrade(Work *w, const Installer *i, Error **reterr) {
        bool was_known = NOTES(w, job_notes).older_installer; /* The examination is repeated before each run. */
        _cleanup_free_ Error *why = NULL;
        int r;

        if (downgrade_check_version(i->dir, installer_version(i), &why) >= 0)
                return 0;

        r = NOTE(w, job_notes, older_installer, true, reterr);
        if (r < 0)
                return r;

        if (!may_downgrade(w))
                return fail(reterr, -EUCLEAN, "%s", CAUSE(why, -EUCLEAN),
                            advise("To use the installer of the current version from now on",
                                   "dhetcd setup --installer-dir=DIR"));
        if (!was_known)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL, "Warning: %s", CAUSE(why, -EUCLEAN));
        return 0;
}

int installer_refuse_upgrade(const Work *w, const Installer *i, const char *announced, Error **reterr) {
        const char *wanted = installer_version(i);
        _cleanup_free_ char *installed = wanted ? find_installed_version(wanted) : NULL;

        if (!announced || !installed || streq(wanted, installed) || streq(wanted, announced))
                return 0;

        int r = downgrade_check_version(i->dir, wanted, reterr);
        if (r < 0)
                return r;

        return fail(reterr, -EUCLEAN,
                    "the installer would change Deephaven from %s to %s, but no upgrade was requested", installed,
                    wanted,
                    advise_job(/* host= */ NULL, "To upgrade Deephaven while adding the nodes, run",
                               &(JobCommand){ w->request->old ? KIND_REPLACE_INSTALL : "grow", w->request->options,
                                              w->request->named }));
}

/* Returns why the first run is made, or NULL. Caller frees. */
static char *explain_first_run(const Work *w) {
        _cleanup_strv_ char **reasons = NULL;

        FOREACH_HOST (h, w, HOSTS_NEW)
                if (h->unready)
                        strv_appendf(&reasons, "%s %s", h->address, h->unready ?: "");
        if (reasons)
                return strv_join(reasons, ", and ");
        return installer_state(w)->may_upgrade ? xstrdup("it may install another version of Deephaven") : NULL;
}

static bool has_deephaven_of_members(const Work *w, const Host *node) {
        if (!host_has_deephaven(&node->facts) || !node->facts.deephaven_version)
                return false;

        FOREACH_HOST (member, w, HOSTS_MEMBERS)
                if (!streq(member->facts.deephaven_version, node->facts.deephaven_version))
                        return false;
        return true;
}

/* In a plan, the operator still has time to save the first run if it would only provide etcd. */
static void suggest_installing_etcd(Work *w) {
        _cleanup_strv_ char **nodes = NULL;
        _cleanup_free_ char *list = NULL;

        if (installer_state(w)->may_upgrade || !w->shows_plan)
                return;

        FOREACH_HOST (h, w, HOSTS_NEW) {
                if (!has_deephaven_of_members(w, h))
                        return;
                if (h->unready)
                        strv_append(&nodes, h->address);
        }
        if (!nodes)
                return;

        list = strv_join_and(nodes);

        work_explain(w,
                     "To avoid the first installer run and shorten Deephaven's downtime, install etcd on %s beforehand",
                     list, advise_text("Copy etcd, etcdctl and etcdutl from a member to the same paths"),
                     advise("On each node that lacks the etcd user, run", "useradd --system --user-group etcd"));
}

/* cluster.cnf would already match the member list, so a first run would not end at the installer's check of etcd. */
static int refuse_first_run_in_place(const Work *w, const char *reason, Error **reterr) {
        return fail(reterr, -EINVAL, "the installer would have to run while %s is still a member, because %s",
                    w->request->old, reason,
                    advise_removal_then_growth(w->request->old, &w->request->options, w->request->named));
}

/* A schedule approves the installer's version, so it shows the version even if that stays the same. */
static void announce_version(Work *w, const char *text) {
        if (installer_state(w)->may_upgrade)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "%s", text);
        else if (w->shows_plan)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "%s", text);
        else
                work_explain(w, "%s", text);
}

int runs_decide(Work *w, const Installer *i, Error **reterr) {
        _cleanup_free_ char *runs = NULL, *version = NULL, *reason = NULL;
        bool adds = roster_next(&w->roster, HOSTS_NEW, NULL);
        int r;

        r = installer_refuse_upgrade(w, i, w->request->options.announced_version, reterr);
        if (r < 0)
                return r;

        installer_state(w)->may_upgrade = !keeps_version(i, &version);
        reason = explain_first_run(w);
        if (reason && work_replaces_in_place(w))
                return refuse_first_run_in_place(w, reason, reterr);

        if (!adds)
                runs = xstrdup("The installer runs once, because the nodes are already members");
        else if (reason)
                runs = format("The installer runs twice, before and after the %s, because %s",
                              w->request->old ? "replacement" : "addition", reason);
        else
                runs = xstrdup("The installer runs once, after the nodes have joined, because every new node is ready");

        work_explain(w,
                     "%s. Deephaven may be down on every node from the installer's first start until its last run has "
                     "finished",
                     runs);
        announce_version(w, version);
        suggest_installing_etcd(w);

        r = NOTE(w, install_notes, installs, installer_version(i), reterr);
        if (r < 0)
                return r;

        r = NOTE(w, install_notes, runs, runs, reterr);
        if (r < 0)
                return r;

        return NOTE(w, install_notes, first_run_left_out, adds && !reason, reterr);
}

const char *install_describe_runs(const Work *w) {
        return NOTES(w, install_notes).runs;
}

bool install_skips_first_run(const Work *w) {
        return NOTES(w, install_notes).first_run_left_out;
}

bool install_may_upgrade(const Work *w) {
        return installer_state(w)->may_upgrade;
}
