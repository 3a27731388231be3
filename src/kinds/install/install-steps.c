/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Steps 1, 2 and 8 of the vendor's page: cluster.cnf, the installer's jar where cluster.cnf lacks what it generates,
 * and master_install.sh. What they change can neither be undone nor be repeated unattended: where one of
 * them fails, the job has failed. */

#include "install.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/installer.h"
#include "engine/cnf-status.h"
#include "engine/hosts.h"
#include "engine/left-to-do.h"
#include "engine/notes.h"
#include "run-installer.h"

#define CNF_TIMEOUT (60 * USEC_PER_SEC)

typedef struct InstallOptions {
        const char *dir; /* the installer's folder */
        const char *expect;
} InstallOptions;
DECLARE_RECORD_PART(InstallOptions, install_options);

typedef struct InstallNotes {
        bool complete; /* the installer has run to its end */
} InstallNotes;
DECLARE_RECORD_PART(InstallNotes, install_notes);

/* clang-format off */
DEFINE_RECORD(InstallOptions, install_options,
        FIELD(dir, .key = "installer-dir"),
        FIELD(expect));

DEFINE_RECORD(InstallNotes, install_notes,
        FIELD(complete, .key = "installer-complete"));
/* clang-format on */

static const char *installer_dir(const Work *w) {
        return OPTIONS(w, install_options).dir;
}

/* Returns whether the installer is to run up to the failure that the vendor's page expects. */
static bool expects_setup_check(const Work *w) {
        return streq(OPTIONS(w, install_options).expect, "etcd-setup-check");
}

/* ---- cluster.cnf ---- */

/* The installer may know a host by another of its addresses than etcd will use. Stores the address by which cluster.cnf
 * knows the host, or else the given one. A host that does not answer may not have dhetcd yet. */
static int address_in_cnf(Work *w, const CnfNodes *nodes, const char *address, char ret[static ADDRESS_MAX]) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        SshOptions ssh = work_ssh_options(w);
        int r;

        (void) snprintf(ret, ADDRESS_MAX, "%s", address);
        if (cnf_nodes_find(nodes, address))
                return 0;

        r = host_client_new(address, /* local= */ false, &ssh, w->cancel_fd, &client);
        if (r < 0)
                return r;

        r = host_describe(client, CALL_TIMEOUT, &facts, NULL);
        if (r < 0)
                return r == -ECANCELED ? r : 0;

        for (size_t i = 0; i < strv_length(facts.addresses); i++) {
                const char *other = facts.addresses[i];

                /* Many hosts have the same address on a bridge for containers. */
                if (address_check(other) >= 0 && address_is_local(other) == 0 && cnf_nodes_find(nodes, other)) {
                        strcpy(ret, other);
                        break;
                }
        }
        return 0;
}

/* Finds the job's nodes that are not etcd nodes of cluster.cnf yet. Fails if "dhetcd cnf add" would refuse them. */
static int missing_in_cnf(Work *w, char ***ret, char **reterr) {
        const char *dir = installer_dir(w);
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir);
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_strv_ char **missing = NULL;
        int r;

        if (!path)
                return -ENOMEM;
        r = cluster_cnf_read(path, &cnf, reterr);
        if (r < 0)
                return r;
        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        STRV_FOREACH (named, w->request->nodes) {
                char address[ADDRESS_MAX];
                const CnfAddition addition = { .hosts = (char *[]){ address, NULL }, .resolver = &cnf_system_resolver };
                _cleanup_free_ char *edited = NULL, *why = NULL;
                const CnfNode *node;

                r = address_in_cnf(w, nodes, *named, address);
                if (r < 0)
                        return r;

                node = cnf_nodes_find(nodes, address);
                if (node && node->etcd)
                        continue;
                r = cluster_cnf_add(cnf, &addition, &edited, &why);
                if (r == -ENXIO)
                        return fail(reterr, r, "%s: %s: dhetcd cnf add --installer-dir='%s' NAME=%s", path,
                                    error_text(why, r), dir, address);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be added to %s: %s", address, path, error_text(why, r));
                r = strv_append(&missing, address);
                if (r < 0)
                        return r;
        }
        *ret = TAKE_PTR(missing);
        return 0;
}

/* "dhetcd cnf add", as the owner of the folder: nobody's rights are lent to who can change what is in it. */
static int extend_cnf(Work *w, char **reterr) {
        _cleanup_free_ char *option = format("--installer-dir=%s", installer_dir(w));
        _cleanup_strv_ char **missing = NULL, **still_missing = NULL, **argv = NULL;
        _cleanup_(installer_done) Installer i = {};
        InstallerOutput output = {};
        int r;

        r = missing_in_cnf(w, &missing, reterr);
        if (r < 0 || !missing)
                return r;
        r = installer_find(installer_dir(w), &i, reterr);
        if (r < 0)
                return r;

        argv = strv_copy((char *[]){ (char *) DHETCD_BIN_DIR "/dhetcd", (char *) "cnf", (char *) "add", option, NULL });
        if (!option || !argv)
                return -ENOMEM;
        STRV_FOREACH (node, missing) {
                r = strv_append(&argv, *node);
                if (r < 0)
                        return r;
        }
        r = program_run(w,
                        &(Program){ .name = PROGRAM_CNF,
                                    .user = i.user,
                                    .uid = i.uid,
                                    .dir = i.dir,
                                    .argv = (const char *const *) argv,
                                    .deadline = now_boot() + CNF_TIMEOUT },
                        &output, reterr);
        if (r < 0)
                return r;

        r = missing_in_cnf(w, &still_missing, reterr);
        if (r < 0)
                return r;
        if (still_missing)
                return fail(reterr, -EUCLEAN,
                            "%s/" CNF_FILE " still lacks %s; see: dhetcd cnf show --installer-dir='%s'", i.dir,
                            *still_missing, i.dir);
        return 0;
}

/* Compares the installer's cluster.cnf with the member list. Fails on a host that cannot ask etcd. */
static int read_cnf_status(Work *w, CnfStatus *ret) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, installer_dir(w));
        _cleanup_strv_ char **members = NULL;
        int r;

        if (!path)
                return -ENOMEM;
        r = member_addresses(w, &members);
        if (r < 0)
                return r;
        return cnf_status_read(w, path, members, ret);
}

/* Why the installer's check of etcd has failed, and the command that helps. */
static int explain_setup_check(Work *w, char **reterr) {
        const char *dir = installer_dir(w);
        _cleanup_free_ char *hosts = NULL, *command = NULL;
        _cleanup_(cnf_status_done) CnfStatus s = {};

        if (read_cnf_status(w, &s) < 0 || s.unresolved || (!s.removed && !s.missing && !s.others))
                return fail(reterr, -EREMOTEIO,
                            "it failed in " INSTALLER_EXPECTED
                            ", which compares the etcd nodes of cluster.cnf with the "
                            "cluster. Its errors: journalctl -p warning DHETCD_JOB=%s. See: dhetcd cnf show "
                            "--installer-dir='%s'",
                            w->job, dir);

        hosts = strv_join(s.missing ?: s.removed ?: s.others, " ");
        command = cnf_command(s.missing ? "add" : "remove", dir, s.missing ?: s.removed ?: s.others);
        if (!hosts || !command)
                return -ENOMEM;
        if (cnf_replaces_dead_member(w, &s))
                return fail(reterr, -EREMOTEIO,
                            "it failed in " INSTALLER_EXPECTED
                            ", because cluster.cnf lacks the member %s, which does not answer. If the new node is to "
                            "take its place, replace it, then run the installer again: dhetcd replace %s %s",
                            hosts, hosts, s.others[0]);
        if (s.missing)
                return fail(
                        reterr, -EREMOTEIO,
                        "it failed in " INSTALLER_EXPECTED
                        ", because cluster.cnf lacks the members %s. Add them to it, then run the installer again: %s",
                        hosts, command);
        if (s.removed)
                return fail(reterr, -EREMOTEIO,
                            "it failed in " INSTALLER_EXPECTED
                            ", because cluster.cnf still has the removed members %s. Remove them from it, then run the "
                            "installer again: %s",
                            hosts, command);
        return fail(reterr, -EREMOTEIO,
                    "it failed in " INSTALLER_EXPECTED
                    ", because these etcd nodes of cluster.cnf are not members: %s. If they have left the cluster, run "
                    "\"%s\". If they are new, add them, then run the installer again: dhetcd add %s",
                    hosts, command, hosts);
}

/* ---- the installer ---- */

/* The folder is checked again after the jar, which may have written both cluster.cnf and the script. */
static int run_jar(Work *w, Installer *i, uint64_t deadline, char **reterr) {
        InstallerOutput output = {};
        int r = program_run(w,
                            &(Program){ .name = PROGRAM_JAR,
                                        .user = i->user,
                                        .uid = i->uid,
                                        .dir = i->dir,
                                        .argv = (const char *const[]){ "java", "-jar", i->jar, NULL },
                                        .deadline = deadline },
                            &output, reterr);

        if (r < 0)
                return r;
        installer_done(i);
        r = installer_find(installer_dir(w), i, reterr);
        if (r >= 0 && path_exists(i->script) <= 0)
                return fail(reterr, -ENOENT, "the jar did not generate %s", i->script);
        return r;
}

static int run_script(Work *w, const Installer *i, uint64_t deadline, bool expects, char **reterr) {
        _cleanup_free_ char *why = NULL;
        InstallerOutput output = {};
        int r = program_run(w,
                            &(Program){ .name = PROGRAM_SCRIPT,
                                        .user = i->user,
                                        .uid = i->uid,
                                        .dir = i->dir,
                                        .argv = (const char *const[]){ i->script, NULL },
                                        .deadline = deadline },
                            &output, &why);

        if (r < 0 && r != -EREMOTEIO)
                return fail(reterr, r, "%s", error_text(why, r));
        switch (installer_output_verdict(&output, r >= 0)) {
        case INSTALLER_SUCCEEDED:
                return NOTE(w, install_notes, complete, true, reterr);
        case INSTALLER_FAILED_AS_EXPECTED:
                if (!expects)
                        return explain_setup_check(w, reterr);
                work_progress(w, "it failed in " INSTALLER_EXPECTED
                                 ", as the vendor's page expects while the new nodes are not yet members");
                return 0;
        default:
                return fail(reterr, -EREMOTEIO,
                            "%s. Its errors: journalctl -p warning DHETCD_JOB=%s. If they are about etcd, see: dhetcd "
                            "doctor",
                            why ?: INSTALLER_SCRIPT " ended with exit status 0, but reported errors", w->job);
        }
}

static int run_all(Work *w, bool expects, char **reterr) {
        uint64_t deadline = now_boot() + w->config->install_timeout_usec;
        _cleanup_(installer_done) Installer i = {};
        int r = installer_find(installer_dir(w), &i, reterr);

        if (r >= 0 && i.jar)
                r = run_jar(w, &i, deadline, reterr);
        if (r < 0)
                return r;

        if (expects)
                work_progress(w, "the installer is expected to fail in " INSTALLER_EXPECTED
                                 " while the new nodes are not yet members");
        return run_script(w, &i, deadline, expects, reterr);
}

/* ---- the versions of dhetcd ---- */

/* A host that does not answer is left to the preflight. */
static int check_version_of(Work *w, const char *address, char **reterr) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        SshOptions ssh = work_ssh_options(w);
        int r;

        if (address_is_local(address) > 0)
                return 0;
        r = host_client_new(address, /* local= */ false, &ssh, w->cancel_fd, &client);
        if (r < 0)
                return r;
        r = host_describe(client, CALL_TIMEOUT, &facts, NULL);
        if (r == -ECANCELED)
                return r;
        if (r < 0 || streq(facts.version, DHETCD_VERSION))
                return 0;
        return fail(reterr, -EUCLEAN, "%s has dhetcd %s, this host has %s. Install the same version on both", address,
                    facts.version ?: "of an unknown version", DHETCD_VERSION);
}

/* The preflight refuses another version, but only after the installer has made its changes. So the new nodes, and the
 * members that this host's config.yaml names, are asked first. */
static int check_versions(Work *w, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        _cleanup_free_ char *members = NULL;
        char *rest = NULL;
        int r;

        STRV_FOREACH (node, w->request->nodes) {
                r = check_version_of(w, *node, reterr);
                if (r < 0)
                        return r;
        }

        r = describe_this_host(w, &facts, reterr);
        if (r < 0)
                return r;
        members = strdup(facts.config.initial_cluster ?: "");
        if (!members)
                return -ENOMEM;
        for (char *member = strtok_r(members, ",", &rest); member; member = strtok_r(NULL, ",", &rest)) {
                const char *url = strchr(member, '=');
                char address[ADDRESS_MAX];
                uint16_t port;

                if (!url || address_from_url(url + 1, address, &port) < 0)
                        continue;
                r = check_version_of(w, address, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- the steps ---- */

static int abandon(void *world, char **reterr) {
        return program_stop_all(world, reterr);
}

static int install_check(void *world, char **reterr) {
        Work *w = world;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_strv_ char **missing = NULL;
        int r;

        r = installer_find(installer_dir(w), &i, reterr);
        if (r < 0)
                return r;
        if (w->request->kind->adds) {
                r = missing_in_cnf(w, &missing, reterr);
                if (r < 0)
                        return r;
                r = check_versions(w, reterr);
                if (r < 0)
                        return r;
        }
        return 1;
}

static int install_apply(void *world, char **reterr) {
        Work *w = world;
        int r;

        if (w->request->kind->adds) {
                r = extend_cnf(w, reterr);
                if (r < 0)
                        return r;
        }
        r = run_all(w, expects_setup_check(w) || w->request->kind->adds, reterr);
        if (r < 0)
                return r;
        if (w->steps.n == 1) /* this step is the whole job */
                left_to_do_report(w);
        return 0;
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
                    "the nodes are members, but the installer did not finish, because the job was interrupted. Run it: "
                    "dhetcd install --installer-dir='%s'",
                    installer_dir(w));
}

char *install_again_missing(Work *w) {
        char *why = NULL;

        if (!NOTES(w, install_notes).complete)
                (void) left(w, -EINTR, &why);
        return why;
}

/* Only the worker that was asked to begins it: neither one that recovers the job, perhaps on another host or as a part
 * of stopping the first one, nor one that is being stopped. */
static int install_again_check(void *world, char **reterr) {
        const Work *w = world;

        if (NOTES(w, install_notes).complete)
                return skip_step(reterr, "it has finished");
        return w->stop_fd >= 0 && !program_is_canceled(w) ? 1 : left(w, -ECANCELED, reterr);
}

static int install_again_apply(void *world, char **reterr) {
        Work *w = world;
        int r = run_all(w, /* expects= */ false, reterr);

        return r < 0 ? fail_prefix(
                               reterr, r,
                               "the nodes are members, and the installer's last run failed. When that is fixed, run "
                               "\"dhetcd install --installer-dir='%s'\"",
                               installer_dir(w))
                     : r;
}

const Step step_install_again = {
        .name = "install-again",
        .title = "Running the Deephaven installer to completion",
        .check = install_again_check,
        .apply = install_again_apply,
        .abandon = abandon,
};

void install_describe_aftermath(Work *w, Aftermath *aftermath) {
        bool complete = NOTES(w, install_notes).complete, back = txn_is_back(w->transaction);

        aftermath->installer_dir = installer_dir(w);
        aftermath->installer_ran = complete && !back;
        aftermath->installer_awaits_nodes = expects_setup_check(w) && !complete && !back;
        aftermath->edited_cnf = w->request->kind->adds && work_was_begun(w, &step_install, 0);
}
