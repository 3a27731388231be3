/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a job leaves for the operator. It follows from etcd's member list and two files of this host: the cluster.cnf
 * in the installer's folder, which is to be edited, and the installed one, with which the installer ran last. */

#include "left-to-do.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/advice.h"
#include "cnf-status.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "former-access.h"
#include "notes.h"
#include "outline.h"
#include "processes/restarts.h"

#define UNKNOWN_DIR "INSTALLER-FOLDER"

typedef struct Site {
        char **members;
        char *dir;        /* the installer's folder; NULL if unknown */
        CnfStatus edited; /* its cluster.cnf; no nodes if that is not on this host */
        CnfStatus installed;
        Aftermath job;
        Tasks left;
} Site;

static void site_done(Site *s) {
        strv_free(s->members);
        free(s->dir);
        cnf_status_done(&s->edited);
        cnf_status_done(&s->installed);
        tasks_done(&s->left);
}

static void read_site(const Work *w, Site *s) {
        _cleanup_free_ char *path = NULL;

        (void) (cnf_status_read(w, CNF_INSTALLED, s->members, &s->installed) < 0);
        s->dir = installer_dir_unless_older(copy_or_null(s->job.installer_dir)) ?: find_installer_dir();
        path = s->dir ? format("%s/" CNF_FILE, s->dir) : NULL;
        if (path)
                (void) (cnf_status_read(w, path, s->members, &s->edited) < 0);
}

static bool changed_members(const Work *w) {
        const JobKind *kind = w->request->kind;

        if (txn_is_back(w->transaction))
                return work_is_reverted(w);
        if (kind->leaves_out)
                return work_old_member(w);
        return !w->needless && (job_adds_members(kind) || kind->removes);
}

static Aftermath job_aftermath(Work *w) {
        Aftermath aftermath = { .changed_members = changed_members(w) };

        if (w->plan->describe_aftermath)
                w->plan->describe_aftermath(w, &aftermath);
        return aftermath;
}

bool job_has_changed_members(Work *w) {
        return job_aftermath(w).changed_members;
}

/* Returns the command that runs the installer to its end, with the job's options. With nodes, it also adds those. */
static char *installer_command(const Work *w, const Site *s, char *const *nodes) {
        JobCommand command = { nodes ? "grow" : "install", w->request->options, nodes };

        command.options.installer_dir = s->dir;
        command.options.expect = NULL;
        return job_command(&command);
}

/* ---- cluster.cnf ---- */

static const char *where(const Site *s) {
        return s->dir && !s->edited.nodes ? ", on the host that has the installer" : "";
}

static void leave_missing(Site *s, const CnfStatus *cnf) {
        _cleanup_free_ char *hosts = strv_join(cnf->missing, ", "), *names = strv_join(cnf->unresolved, ", ");

        if (!hosts || !names)
                return;
        if (cnf->unresolved)
                tasks_add(&s->left, "cnf-check",
                          format("Check that cluster.cnf has %s as etcd nodes%s; its names %s do not resolve here",
                                 hosts, where(s), names),
                          cnf_command("show", s->dir, NULL));
        else
                tasks_add(&s->left, "cnf-add", format("Add %s to cluster.cnf%s", hosts, where(s)),
                          cnf_command("add", s->dir, cnf->missing));
}

static void leave_surplus(Site *s, char *const *surplus, const char *condition) {
        _cleanup_free_ char *hosts = strv_join(surplus, ", ");

        if (surplus && hosts)
                tasks_add(&s->left, "cnf-remove",
                          format("Remove %s from the etcd nodes of cluster.cnf%s%s; use --all-roles for a host that is "
                                 "permanently gone",
                                 hosts, where(s), condition),
                          cnf_command("remove", s->dir, surplus));
}

/* The job's own record does not say "succeeded" yet, so what it has removed is among the others. */
static bool removed_by_job(Work *w, const CnfStatus *cnf, const char *label) {
        const CnfNode *node = cnf_nodes_find(cnf->nodes, label);

        if (!node)
                return false;
        if (w->request->old && strv_contains(node->addresses, w->request->old))
                return true;
        if (work_is_reverted(w))
                STRV_FOREACH (address, w->request->nodes)
                        if (strv_contains(node->addresses, *address))
                                return true;
        return false;
}

/* The member may also be missing by mistake. */
static void leave_replacement(Site *s, const CnfStatus *cnf) {
        _cleanup_free_ char *keep = cnf_command("add", s->dir, cnf->missing);
        const char *old = cnf->missing[0], *new = cnf->others[0];

        if (!keep)
                return;

        tasks_add(&s->left, "replace",
                  format("cluster.cnf lacks the member %s, which does not answer. If that is to stay, run \"%s\" and "
                         "\"dhetcd add %s\". If the new node is to take its place",
                         old, keep, new),
                  format("dhetcd replace %s %s", old, new));
}

/* The job has edited the file for nodes that have not become members. A rollback may have undone that edit. */
static void leave_edit(const Work *w, Site *s, char *const *others) {
        _cleanup_free_ char *remove = NULL, *jar = NULL;
        _cleanup_(installer_done) Installer i = {};

        tasks_add(&s->left, "grow", strdup("To add the nodes, start the job again; its installer may stop Deephaven"),
                  installer_command(w, s, others ?: w->request->named));

        jar = installer_jar_command(s->dir);
        remove = cnf_command("remove", s->dir, others);
        if (others && remove)
                tasks_add(&s->left, "cnf-remove",
                          strdup("A manual run of the installer will fail, because its cluster.cnf lists the new "
                                 "nodes. To remove them from the file"),
                          format("%s%s%s", remove, jar ? " && " : "", jar ?: ""));
        else if (installer_find(s->dir, &i, NULL) >= 0 && i.jar)
                tasks_add(&s->left, "cnf-check",
                          strdup("A manual run of the installer will fail until its scripts are regenerated"),
                          TAKE_PTR(jar));
}

static void leave_cnf(Work *w, Site *s, const CnfStatus *cnf) {
        _cleanup_strv_ char **removed = NULL, **others = NULL;
        _cleanup_free_ char *hosts = NULL;

        if (cnf->has_errors) {
                tasks_add(&s->left, "cnf-check", format("Correct the errors of cluster.cnf%s", where(s)),
                          cnf_command("check", s->dir, NULL));
                return;
        }
        if (s->job.installer_awaits_nodes && cnf_replaces_dead_member(w, cnf)) {
                leave_replacement(s, cnf);
                return;
        }
        if (cnf->missing)
                leave_missing(s, cnf);

        STRV_FOREACH (label, cnf->removed)
                if (strv_append(&removed, *label) < 0)
                        return;
        STRV_FOREACH (label, cnf->others)
                if (strv_append(removed_by_job(w, cnf, *label) ? &removed : &others, *label) < 0)
                        return;
        leave_surplus(s, removed, "");
        if (s->job.edited_cnf && !s->job.installer_began && s->dir && txn_is_back(w->transaction) &&
            !work_is_reverted(w)) {
                leave_edit(w, s, others);
                return;
        }
        if (!others)
                return;

        hosts = strv_join(others, " ");
        if (hosts && s->job.installer_awaits_nodes)
                tasks_add(&s->left, "add", strdup("Rehearse, then add the new nodes of cluster.cnf to the cluster"),
                          format("dhetcd add %s", hosts));
        else if (s->job.edited_cnf)
                leave_surplus(s, others, ", but only if you no longer want to add them");
        else
                leave_surplus(s, others, ", unless you add them to the cluster first");
}

/* Without the file, the commands follow from the job's request. Returns NULL if they do not. */
static char *commands_of_request(const Work *w) {
        const Request *request = w->request;
        _cleanup_free_ char *add = NULL, *remove = NULL;

        if (txn_is_back(w->transaction) || request->kind->leaves_out)
                return NULL;

        if (job_adds_members(request->kind) && !work_replaces_in_place(w))
                add = cnf_command("add", UNKNOWN_DIR, request->named);
        if (request->old && !work_replaces_in_place(w))
                remove = cnf_command("remove", UNKNOWN_DIR, (char *const[]){ (char *) request->old, NULL });
        return format("%s%s%s%sdhetcd install --installer-dir='" UNKNOWN_DIR "'", add ?: "", add ? "; " : "",
                      remove ?: "", remove ? "; " : "");
}

static void leave_unknown_cnf(const Work *w, Site *s) {
        tasks_add(&s->left, "cnf-check",
                  format("%s. On the host that has the installer, list the current members as the etcd nodes in "
                         "cluster.cnf. Then run the installer, which updates the clients of other hosts and may stop "
                         "Deephaven",
                         s->members ? "This host has no readable " CNF_INSTALLED : "The member list could not be read"),
                  commands_of_request(w));
}

/* ---- the installer and the clients ---- */

/* Hosts of the installation that the job has not updated; the installer's run does. NULL if there are none. */
static char *hosts_outside(Work *w, const Site *s) {
        _cleanup_strv_ char **outside = NULL;

        for (size_t i = 0; s->installed.nodes && i < s->installed.nodes->n; i++) {
                const CnfNode *node = s->installed.nodes->items + i;

                if (!cnf_node_is_in_job(w, node) && cnf_node_label(node) &&
                    strv_append(&outside, cnf_node_label(node)) < 0)
                        return NULL;
        }
        return outside ? strv_join(outside, ", ") : NULL;
}

static void leave_installer(const Work *w, Site *s, const char *outside) {
        _cleanup_free_ char *why = NULL;

        if (outside)
                why = format("Until then, the clients on %s use the old list of members, because this job did not "
                             "update them",
                             outside);
        if (s->dir)
                tasks_add(&s->left, "installer", format("Run the installer%s; this may stop Deephaven", where(s)),
                          installer_command(w, s, /* nodes= */ NULL));
        else
                tasks_add(&s->left, "installer",
                          strdup("Copy " CNF_INSTALLED
                                 " to the installer directory, and run the installer; this may stop Deephaven"),
                          NULL);
        if (why)
                tasks_add(&s->left, "clients", TAKE_PTR(why), NULL);
}

static void leave_differences(Work *w, Site *s) {
        _cleanup_free_ char *missing = outline_list_missing(w), *extra = outline_list_extra(w);

        if (missing)
                tasks_add(&s->left, "nodes-lack",
                          format("A new node lacks files or config.yaml settings that all existing members have. Copy "
                                 "those that it needs: %s",
                                 missing),
                          NULL);
        if (extra)
                tasks_add(&s->left, "members-lack",
                          format("A new node has files or config.yaml settings that the existing members lack. Copy "
                                 "those that they need: %s",
                                 extra),
                          NULL);
}

static void find_left(Work *w, Site *s, bool changed) {
        const CnfStatus *cnf = s->edited.nodes ? &s->edited : &s->installed;
        _cleanup_free_ char *outside = NULL;
        bool installer_ran = s->job.installer_ran;

        if (changed && !installer_ran)
                outside = hosts_outside(w, s);

        if (!cnf->nodes && changed)
                leave_unknown_cnf(w, s);
        if (cnf->nodes && !installer_ran) {
                leave_cnf(w, s, cnf);
                /* After a rollback the installed file may still be right, and then nothing is to be installed. */
                if (outside || cnf_status_differs(&s->installed) || s->job.installer_awaits_nodes ||
                    (changed && !s->installed.nodes))
                        leave_installer(w, s, outside);
        }
        if (changed && job_adds_members(w->request->kind) && !txn_is_back(w->transaction))
                leave_differences(w, s);
}

bool job_has_run_installer(Work *w) {
        Aftermath aftermath = {};

        if (!w->plan->describe_aftermath || txn_is_reverted(w->transaction))
                return false;

        w->plan->describe_aftermath(w, &aftermath);
        return aftermath.installer_began;
}

void left_to_do_report(Work *w) {
        _cleanup_(site_done) Site s = { .job = job_aftermath(w) };
        bool concerns_site =
                s.job.changed_members || s.job.edited_cnf || s.job.installer_awaits_nodes || s.job.restored_backup;

        if (concerns_site) {
                if (member_addresses(w, &s.members) >= 0)
                        read_site(w, &s);
                find_left(w, &s, s.job.changed_members);
        }

        if (w->plan->list_tasks && !txn_is_back(w->transaction))
                w->plan->list_tasks(w, &s.left);
        else
                restarts_add_tasks(w, &s.left);

        if (s.job.changed_members)
                former_access_end(w, s.members, &s.left);
        if (concerns_site || s.left.n > 0)
                (void) (tasks_report(w, &s.left, NULL) < 0); /* the journal has them in any case */
}
