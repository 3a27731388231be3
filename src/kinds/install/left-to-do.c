/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a job leaves for the operator. It follows from etcd's member list and two files of this host: the cluster.cnf
 * in the installer's folder, which is to be edited, and the installed one, with which the installer ran last. */

#include "left-to-do.h"

#include "basic/fs.h"
#include "cnf-status.h"
#include "engine/steps/steps.h"
#include "install.h"
#include "kinds/plans.h"
#include "kinds/remove/remove.h"

#define UNKNOWN_DIR "INSTALLER-FOLDER"

typedef struct Site {
        char **members;
        char *dir;        /* the installer's folder; NULL if unknown */
        CnfStatus edited; /* its cluster.cnf; no nodes if that is not on this host */
        CnfStatus installed;
        json_t *left;
} Site;

static void site_done(Site *s) {
        strv_free(s->members);
        free(s->dir);
        cnf_status_done(&s->edited);
        cnf_status_done(&s->installed);
        json_decref(s->left);
}

/* Takes both strings. */
static void leave(Site *s, const char *id, char *text, char *command) {
        (void) json_array_append_new(s->left, json_pack("{ss ss ss?}", "id", id, "text", text, "command", command));
        free(text);
        free(command);
}

static void read_site(const Work *w, Site *s) {
        _cleanup_free_ char *path = NULL;

        (void) (cnf_status_read(w, CNF_INSTALLED, s->members, &s->installed) < 0);
        s->dir = copy_or_null(w->request->install.dir) ?: find_installer_dir();
        path = s->dir ? format("%s/" CNF_FILE, s->dir) : NULL;
        if (path)
                (void) (cnf_status_read(w, path, s->members, &s->edited) < 0);
}

/* A worker that recovers the rollback of a job that had succeeded knows that from the job's last step. */
static bool is_reverted(const Work *w) {
        if (!txn_is_back(w->transaction))
                return false;
        return w->revert == REVERT_GOES || (!w->taken_over_from && work_was_begun(w, &step_unlock, 0));
}

static bool changed_members(Work *w) {
        const Request *request = w->request;

        if (txn_is_back(w->transaction))
                return is_reverted(w) || replace_removed_dead(w);
        if (request->kind == &kind_rescue)
                return true;
        if (request->kind == &kind_restore)
                return work_old_member(w) != NULL;
        return !w->present && (job_adds_members(request->kind) || request->kind->removes);
}

static bool restored_backup(const Work *w) {
        return w->request->kind->leaves_out && w->request->rescue.snapshot && !txn_is_back(w->transaction);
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
                leave(s, "cnf-check",
                      format("Check that cluster.cnf has %s as etcd nodes%s; its names %s do not resolve here", hosts,
                             where(s), names),
                      cnf_command("show", s->dir, NULL));
        else
                leave(s, "cnf-add", format("Add %s to cluster.cnf%s", hosts, where(s)),
                      cnf_command("add", s->dir, cnf->missing));
}

static void leave_surplus(Site *s, char *const *surplus, const char *condition) {
        _cleanup_free_ char *hosts = strv_join(surplus, ", ");

        if (surplus && hosts)
                leave(s, "cnf-remove",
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
        if (is_reverted(w))
                STRV_FOREACH (address, w->request->nodes)
                        if (strv_contains(node->addresses, *address))
                                return true;
        return false;
}

static void leave_cnf(Work *w, Site *s, const CnfStatus *cnf) {
        _cleanup_strv_ char **removed = NULL, **others = NULL;
        _cleanup_free_ char *hosts = NULL;

        if (cnf->has_errors) {
                leave(s, "cnf-check", format("Correct the errors of cluster.cnf%s", where(s)),
                      cnf_command("check", s->dir, NULL));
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
        if (!others)
                return;

        hosts = strv_join(others, " ");
        if (hosts && w->request->install.expects)
                leave(s, "add",
                      strdup("Add the new nodes of cluster.cnf to the cluster, best after \"dhetcd rehearse\""),
                      format("dhetcd add %s", hosts));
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
                add = cnf_command("add", UNKNOWN_DIR, request->nodes);
        if (request->old && !work_replaces_in_place(w))
                remove = cnf_command("remove", UNKNOWN_DIR, (char *const[]){ (char *) request->old, NULL });
        return format("%s%s%s%sdhetcd install --installer-dir='" UNKNOWN_DIR "'", add ?: "", add ? "; " : "",
                      remove ?: "", remove ? "; " : "");
}

static void leave_unknown_cnf(const Work *w, Site *s) {
        leave(s, "cnf-check",
              format("%s. On the host that has the installer, make the members the etcd nodes of cluster.cnf, and run "
                     "the installer, which updates the clients of other hosts",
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

static void leave_installer(Site *s, const char *outside) {
        _cleanup_free_ char *why = NULL;

        if (outside)
                why = format(
                        "Until then the clients on %s, which this job has not updated, have the old list of members",
                        outside);
        if (s->dir)
                leave(s, "installer", format("Run the installer%s", where(s)),
                      format("dhetcd install --installer-dir='%s'", s->dir));
        else
                leave(s, "installer", strdup("Copy " CNF_INSTALLED " to the installer's folder, and run the installer"),
                      NULL);
        if (why)
                leave(s, "clients", TAKE_PTR(why), NULL);
}

static void find_left(Work *w, Site *s, bool changed) {
        const CnfStatus *cnf = s->edited.nodes ? &s->edited : &s->installed;
        _cleanup_free_ char *outside = NULL;
        bool installer_ran = install_is_complete(w) && !txn_is_back(w->transaction);

        if (changed && !installer_ran)
                outside = hosts_outside(w, s);

        if (!cnf->nodes && changed)
                leave_unknown_cnf(w, s);
        if (cnf->nodes && !installer_ran) {
                leave_cnf(w, s, cnf);
                /* After a rollback the installed file may still be right, and then nothing is to be installed. */
                if (outside || cnf_status_differs(&s->installed) || w->request->install.expects ||
                    (changed && !s->installed.nodes))
                        leave_installer(s, outside);
        }
        if (restored_backup(w))
                leave(s, "restart",
                      strdup("Deephaven's processes must be restarted on every host: their logins, watches and cached "
                             "data are from before the restore"),
                      NULL);
        else if (changed)
                leave(s, "restart",
                      strdup("Deephaven processes that are running may have to be restarted to see the new list of "
                             "members"),
                      NULL);
}

void left_to_do_report(Work *w) {
        bool changed = changed_members(w), back = txn_is_back(w->transaction);
        bool edited_cnf = w->request->kind == &kind_grow && work_was_begun(w, &step_install, 0);
        bool awaits_nodes = w->request->install.expects && !back && !install_is_complete(w);
        _cleanup_(site_done) Site s = {};
        EventContext context = { .job = w->job };
        json_t *item;
        size_t i;

        if (!changed && !edited_cnf && !awaits_nodes && !restored_backup(w))
                return;

        s.left = json_array();
        if (member_addresses(w, &s.members) >= 0)
                read_site(w, &s);
        find_left(w, &s, changed);

        (void) (txn_remember(w->transaction, "left", json_incref(s.left), NULL) < 0); /* the journal has it too */
        json_array_foreach (s.left, i, item) {
                const char *command = json_get_string(item, "command");

                log_event(EVENT_LEFT_TO_DO, LOG_NOTICE, &context, "Left to do: %s%s%s", json_get_string(item, "text"),
                          command ? ": " : "", command ?: "");
        }
}
