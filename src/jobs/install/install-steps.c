/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Steps 1, 2 and 8 of the vendor's page: cluster.cnf, the installer's jar where cluster.cnf lacks what it generates,
 * and master_install.sh. What they change can neither be undone nor be repeated unattended: where one of
 * them fails, the job has failed. */

#include "install.h"

#include "basic/error.h"
#include "basic/files/fs.h"
#include "bus/names.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "deephaven/cluster-cnf.h"
#include "deephaven/installer.h"

#define COMPLETE "installer-complete" /* a note in the log: it has run to its end */
#define CNF_TIMEOUT (60 * USEC_PER_SEC)

/* ---- cluster.cnf ---- */

/* Finds the job's nodes that cluster.cnf does not name as etcd nodes yet; none if that cannot be determined. */
static int missing_in_cnf(Work *w, char ***ret, char **reterr) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, w->request->install.dir), *text = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_strv_ char **missing = NULL;
        size_t size;
        int r = path ? read_file(path, CNF_SIZE_MAX, /* follow= */ false, &text, &size) : -ENOMEM;

        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", path ?: CNF_FILE, strerror(-r));
        r = cluster_cnf_parse(text, size, &cnf, reterr);
        if (r < 0)
                return r;
        if (!cluster_cnf_has_addresses(cnf)) {
                work_event(w, EVENT_WARNING, LOG_WARNING, NULL,
                           "%s does not name its nodes by address: it is taken as edited by hand, with the new ones",
                           path);
                return 0;
        }
        STRV_FOREACH (node, w->request->nodes) {
                unsigned n = cluster_cnf_node_of_host(cnf, *node);

                if ((n == 0 || !cluster_cnf_is_etcd(cnf, n)) && strv_append(&missing, *node) < 0)
                        return -ENOMEM;
        }
        *ret = TAKE_PTR(missing);
        return 0;
}

/* "dhetcd cnf add", as the owner of the folder: nobody's rights are lent to who can change what is in it. */
static int extend_cnf(Work *w, char **reterr) {
        _cleanup_free_ char *option = format("--installer-dir=%s", w->request->install.dir);
        const char *const words[] = { DHETCD_BIN_DIR "/dhetcd", "cnf", "add", option };
        _cleanup_strv_ char **missing = NULL, **argv = NULL;
        _cleanup_(installer_done) Installer i = {};
        InstallerOutput output = {};
        int r = option ? missing_in_cnf(w, &missing, reterr) : -ENOMEM;

        if (r < 0 || !missing)
                return r;
        r = installer_find(w->request->install.dir, &i, reterr);
        if (r < 0)
                return r;
        for (size_t k = 0; k < ELEMENTSOF(words) && r >= 0; k++)
                r = strv_append(&argv, words[k]);
        STRV_FOREACH (node, missing)
                r = r < 0 ? r : strv_append(&argv, *node);
        if (r < 0)
                return r;
        return program_run(w,
                           &(Program){ .name = PROGRAM_CNF,
                                       .user = i.user,
                                       .dir = i.dir,
                                       .argv = (const char *const *) argv,
                                       .deadline = now_boot() + CNF_TIMEOUT },
                           &output, reterr);
}

/* ---- the installer ---- */

/* The folder is checked again after the jar, which may have written both cluster.cnf and the script. */
static int run_jar(Work *w, Installer *i, uint64_t deadline, char **reterr) {
        InstallerOutput output = {};
        int r = program_run(w,
                            &(Program){ .name = PROGRAM_JAR,
                                        .user = i->user,
                                        .dir = i->dir,
                                        .argv = (const char *const[]){ i->java, "-jar", i->jar, NULL },
                                        .deadline = deadline },
                            &output, reterr);

        if (r < 0)
                return r;
        installer_done(i);
        r = installer_find(w->request->install.dir, i, reterr);
        if (r >= 0 && path_exists(i->script) <= 0)
                return fail(reterr, -ENOENT, "the jar did not make %s", i->script);
        return r;
}

static int run_script(Work *w, const Installer *i, uint64_t deadline, bool expects, char **reterr) {
        _cleanup_free_ char *why = NULL;
        InstallerOutput output = {};
        int r = program_run(w,
                            &(Program){ .name = PROGRAM_SCRIPT,
                                        .user = i->user,
                                        .dir = i->dir,
                                        .argv = (const char *const[]){ i->script, NULL },
                                        .deadline = deadline },
                            &output, &why);

        if (r < 0 && r != -EREMOTEIO)
                return fail(reterr, r, "%s", error_text(why, r));
        switch (installer_output_verdict(&output, r >= 0)) {
        case INSTALLER_SUCCEEDED:
                return txn_remember(w->transaction, COMPLETE, json_true(), reterr);
        case INSTALLER_FAILED_AS_EXPECTED:
                if (!expects)
                        return fail(reterr, -EREMOTEIO,
                                    "it failed in " INSTALLER_EXPECTED
                                    ", as the new nodes are no members yet. Add them, "
                                    "then run it again: dhetcd add NODE...");
                work_progress(w, "it failed in " INSTALLER_EXPECTED
                                 ", as the vendor's page expects while the new nodes are no members");
                return 0;
        default:
                return fail(reterr, -EREMOTEIO, "%s. What it reported: journalctl -p warning DHETCD_JOB=%s",
                            why ?: INSTALLER_SCRIPT " ended with exit status 0, but reported errors", w->job);
        }
}

static int run_all(Work *w, bool expects, char **reterr) {
        uint64_t deadline = now_boot() + w->config->install_timeout_usec;
        _cleanup_(installer_done) Installer i = {};
        int r = installer_find(w->request->install.dir, &i, reterr);

        if (r >= 0 && i.jar)
                r = run_jar(w, &i, deadline, reterr);
        return r < 0 ? r : run_script(w, &i, deadline, expects, reterr);
}

/* ---- the steps ---- */

static int abandon(void *world, char **reterr) {
        return program_stop_all(world, reterr);
}

static int install_check(void *world, char **reterr) {
        const Work *w = world;
        _cleanup_(installer_done) Installer i = {};
        int r = installer_find(w->request->install.dir, &i, reterr);

        return r < 0 ? r : 1;
}

static int install_apply(void *world, char **reterr) {
        Work *w = world;
        int r = job_traits(w->request->kind)->adds ? extend_cnf(w, reterr) : 0;

        return r < 0 ? r : run_all(w, w->request->install.expects || w->request->kind == JOB_GROW, reterr);
}

const Step step_install = {
        .name = "install",
        .title = "Running the Deephaven installer",
        .check = install_check,
        .apply = install_apply,
        .abandon = abandon,
};

static int left(const Work *w, int error, char **reterr) {
        return fail(reterr, error,
                    "the nodes are members, but the installer was not run to its end, as the job was interrupted. Run "
                    "it: dhetcd install --installer-dir='%s'",
                    w->request->install.dir);
}

int install_end_elsewhere(Work *w, const char *text, char **reterr) {
        _cleanup_free_ char *why = NULL;

        if (w->request->kind != JOB_GROW || txn_recall(w->transaction, COMPLETE))
                return txn_end(w->transaction, TXN_SUCCEEDED, text, reterr);
        (void) left(w, -EINTR, &why);
        return txn_end(w->transaction, TXN_FAILED, why, reterr);
}

/* Only the worker that was asked to begins it: neither one that recovers the job, perhaps on another host or as a part
 * of stopping the first one, nor one that is being stopped. */
static int install_again_check(void *world, char **reterr) {
        const Work *w = world;

        if (txn_recall(w->transaction, COMPLETE))
                return skip_step(reterr, "it has run to its end");
        return w->installer_cancel_fd >= 0 && !program_is_canceled(w) ? 1 : left(w, -ECANCELED, reterr);
}

static int install_again_apply(void *world, char **reterr) {
        Work *w = world;
        int r = run_all(w, /* expects= */ false, reterr);

        return r < 0 ? fail_prefix(
                               reterr, r,
                               "the nodes are members, and the installer's last run failed. When that is fixed, run "
                               "\"dhetcd install --installer-dir='%s'\"",
                               w->request->install.dir)
                     : r;
}

const Step step_install_again = {
        .name = "install-again",
        .title = "Running the Deephaven installer to its end",
        .check = install_again_check,
        .apply = install_again_apply,
        .abandon = abandon,
};
