/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "old-node.h"

#include "basic/advice.h"
#include "engine/hosts.h"
#include "folder.h"
#include "guidance/job-command.h"
#include "inspect/cnf-match.h"
#include "state.h"

static const CnfNode *find_old_node(const Work *w, const CnfNodes *nodes) {
        char *const old[] = { (char *) w->request->old, NULL };

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (node->etcd && cnf_node_among(node, old, installer_state(w)->host_addresses))
                        return node;
        return cnf_nodes_find(nodes, w->request->old);
}

int old_node_refuse_infrastructure(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        const CnfNode *node;
        int r;

        r = cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        node = find_old_node(w, nodes);
        if (!node || !strv_contains(node->other_roles, "INFRA"))
                return 0;

        return fail(
                reterr, -EINVAL, "%s is the infrastructure node, which is not replaced together with the installer",
                w->request->old,
                advise_text("If the host is lost, first give the role INFRA to another node in %s/" CNF_FILE, i->dir),
                advise_job(/* host= */ NULL, "If the new node has Deephaven and etcd, replace only the member",
                           &(JobCommand){ "replace", w->request->options, w->request->named }),
                advise_text("Otherwise see \"Replacing a member step by step\" in runbook.md"));
}

/* Returns 1 if the member's host does not answer, and 0 if it does. Without --all-roles, the test of the installer's
 * logins finds an unreachable host, so this query is only made if that test is turned off. */
static int old_host_is_lost(Work *w) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        if (NOTES(w, install_notes).old_is_alive)
                return 0;
        if (!w->request->options.all_roles && !w->request->options.no_ssh_check)
                return 0;

        r = describe_address(w, w->request->old, &facts);
        if (r < 0)
                return r;
        return r == 0;
}

static int decide_on_other_roles(Work *w, const CnfNode *node, Error **reterr) {
        _cleanup_free_ char *roles = strv_join(node->other_roles, ", ");
        const char *old = w->request->old;
        bool all_roles = w->request->options.all_roles;
        int r;

        r = old_host_is_lost(w);
        if (r < 0)
                return r;
        if (r == 0) {
                work_event(w, EVENT_JOB_NOTE, all_roles ? LOG_WARNING : LOG_NOTICE, NULL,
                           "%s stays in " CNF_FILE " with its other roles (%s)%s", old, roles,
                           all_roles ? ", because --all-roles applies only to an unreachable host" : "");
                return 0;
        }
        if (!all_roles)
                return fail(reterr, -EHOSTUNREACH, "%s does not answer, and has other roles in " CNF_FILE, old,
                            old_node_advise_all_roles(w, node));

        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                   "This job deletes %s from " CNF_FILE ", and the site loses its other roles (%s)", old, roles);

        r = NOTE(w, install_notes, old_name, node->name, reterr);
        if (r < 0)
                return r;

        return NOTE(w, install_notes, lost_roles, node->other_roles, reterr);
}

Advice *old_node_advise_all_roles(const Work *w, const CnfNode *node) {
        _cleanup_free_ char *roles = strv_join(node->other_roles, ", ");

        return advise_option(w->request, /* host= */ NULL, "all-roles",
                             PURPOSE("The installer cannot run while a node is unreachable. If %s is permanently "
                                     "lost, and the site can do without its other roles (%s), run",
                                     w->request->old, roles));
}

int old_node_decide(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        const Host *old = work_old_member(w);
        const CnfNode *node;
        int r;

        /* The roster has no old member if an earlier job has completed the replacement, but not the installation. */
        r = NOTE(w, install_notes, old_is_alive, old && host_is_member(old), reterr);
        if (r < 0)
                return r;

        if (old && !host_is_member(old)) {
                r = NOTE(w, engine_notes, dead_member, ID_TEXT(old->member_id), reterr);
                if (r < 0)
                        return r;
        }
        if (streq(w->request->old, w->request->named[0]))
                return 0;

        r = cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        node = find_old_node(w, nodes);
        if (!node)
                return 0;

        r = NOTE(w, install_notes, old_node, cnf_node_label(node), reterr);
        if (r < 0 || !node->other_roles)
                return r;

        return decide_on_other_roles(w, node, reterr);
}

int old_node_find_edit(const Work *w, const Installer *i, bool for_last_run, OldNodeEdit *ret) {
        const OldNodeEdit edit = { NOTES(w, install_notes).old_node, NOTES(w, install_notes).lost_roles };
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        const CnfNode *node;
        int r;

        *ret = (OldNodeEdit){};
        if (!edit.node || (!for_last_run && NOTES(w, install_notes).old_is_alive))
                return 0;

        r = cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        node = cnf_nodes_find(nodes, edit.node);
        if (node && (node->etcd || edit.all_roles))
                *ret = edit;
        return 0;
}

int old_node_has_returned(Work *w, bool *ret_is_alive) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        if (!NOTES(w, install_notes).lost_roles || NOTES(w, job_notes).installer_began_usec > 0)
                return 0;

        r = describe_address(w, w->request->old, &facts);
        *ret_is_alive = r > 0 && streq(facts.unit.active_state, "active");
        return r;
}

/* "dhetcd cnf add" always gives the role ETCD, which a former member must not keep. */
static char *command_to_restore_roles(const Work *w, bool is_member) {
        const InstallNotes notes = NOTES(w, install_notes);
        const char *old = w->request->old;
        _cleanup_free_ char *roles = strv_join(notes.lost_roles, ","),
                            *host = notes.old_name ? format("%s=%s", notes.old_name, old) : xstrdup(old), *add = NULL;

        add = format("dhetcd cnf add --installer-dir=%s --role=%s %s", SHELL_QUOTED(installer_dir(w)),
                     SHELL_QUOTED(roles), SHELL_QUOTED(host));
        if (is_member)
                return TAKE_PTR(add);
        return format("%s && dhetcd cnf remove --installer-dir=%s %s", add, SHELL_QUOTED(installer_dir(w)), old);
}

static bool cnf_lists_node(Work *w, const char *name) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(installer_done) Installer i = {};

        return folder_inspect(installer_dir(w), /* need_jar= */ false, &i, NULL) >= 0 &&
               cluster_cnf_nodes(i.cnf, &cnf_system_resolver, &nodes) >= 0 && cnf_nodes_find(nodes, name);
}

int old_node_note_lost_roles(Work *w, char *const *members) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_free_ char *roles = NULL, *text = NULL, *command = NULL;

        if (!notes.lost_roles || !NOTES(w, job_notes).edited_cnf)
                return 0;

        /* The job may have restored the file. */
        if (cnf_lists_node(w, notes.old_node))
                return 0;

        roles = strv_join(notes.lost_roles, ", ");
        text = format("%s was deleted from " CNF_FILE " with its other roles (%s). To give them back once the host is "
                      "up, run this and then the installer",
                      w->request->old, roles);
        command = command_to_restore_roles(w, strv_contains(members, w->request->old));

        const Hint hint = { .text = text, .command = command, .id = "lost-roles" };

        return NOTE(w, job_notes, lost_roles, &hint, /* reterr= */ NULL);
}

bool old_node_is_dead(const Work *w, const CnfNode *node) {
        const InstallNotes notes = NOTES(w, install_notes);

        if (!w->request->old || streq(w->request->old, w->request->named[0]) || notes.old_is_alive)
                return false;
        return strv_contains(node->addresses, notes.old_node ?: w->request->old);
}
