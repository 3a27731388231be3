/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The steps that make the members, cluster.cnf and the installed Deephaven agree. The installer stops Deephaven and
 * then fails unless the etcd nodes of its cluster.cnf are the members, so it is always the last of these steps. */

#include "basic/advice.h"
#include "basic/string-util.h"
#include "job-command.h"
#include "next-steps-parts.h"

#define UNKNOWN_DIR "INSTALLER-FOLDER"
#define MAY_STOP ". This may stop Deephaven"

char *cnf_command(const char *verb, const char *dir, char *const *hosts) {
        _cleanup_free_ char *words = strv_join(hosts, " ");

        if (!words)
                return NULL;
        if (!dir)
                return format("dhetcd cnf %s%s%s", verb, *words ? " " : "", words);
        return format("dhetcd cnf %s --installer-dir=%s%s%s", verb, SHELL_QUOTED(dir), *words ? " " : "", words);
}

/* The installed file stands in for the installer's own, which may be on another host. */
static const CnfDifference *find_cnf(const SiteFacts *site) {
        return site->edited.known ? &site->edited : &site->installed;
}

static bool cnf_differs(const CnfDifference *cnf) {
        return cnf->has_errors || cnf->missing || cnf->removed || cnf->others;
}

static const char *installer_dir(const SiteFacts *site) {
        return site->dir ?: UNKNOWN_DIR;
}

/* Adds a task for the host that has the installer. Takes ownership of the command. */
static void add_for_installer(const SiteFacts *site, const char *id, const char *text, char *command, Tasks *tasks) {
        const char *where = "";

        if (!site->dir)
                where = ". Run this on the host that has the installer, with its directory in place of " UNKNOWN_DIR;
        else if (!site->edited.known && !site->dir_host)
                where = ". Run this on the host that has the installer";

        tasks_add_on(tasks, site->dir_host, id, text ? format("%s%s", text, where) : NULL, command);
}

/* ---- the installer ---- */

static char *command_with_installer(const SiteFacts *site, const char *verb, const char *expect, char *const *nodes) {
        JobCommand command = { verb, site->options, nodes };

        command.options.installer_dir = installer_dir(site);
        command.options.expect = expect;
        return job_command(&command);
}

char *steps_installer_command(const SiteFacts *site) {
        return command_with_installer(site, "install", /* expect= */ NULL, /* nodes= */ NULL);
}

static bool installer_is_needed(const SiteFacts *site) {
        return site->unfinished || site->awaits_nodes || site->outdated || cnf_differs(&site->installed) ||
               (site->members_changed && !site->installed.known);
}

static void run_installer(const SiteFacts *site, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(site->outdated);

        add_for_installer(site, "installer", "Run the installer" MAY_STOP, steps_installer_command(site), tasks);
        if (site->outdated)
                tasks_add(tasks, "clients",
                          format("Until the installer has run, the clients on %s use the old list of members",
                                 hosts ?: "?"),
                          NULL);
}

/* ---- editing cluster.cnf ---- */

static void add_members_to_cnf(const SiteFacts *site, Tasks *tasks) {
        char *const *missing = find_cnf(site)->missing;
        _cleanup_free_ char *hosts = strv_join_and(missing), *text = NULL;

        if (!missing)
                return;

        text = format("Add %s to the etcd nodes of cluster.cnf", hosts ?: "?");
        add_for_installer(site, "cnf-add", text, cnf_command("add", installer_dir(site), missing), tasks);
}

static void remove_present_nodes(const SiteFacts *site, char *const *nodes, const char *condition, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(nodes);
        _cleanup_free_ char *text = format("Remove %s from the etcd nodes of cluster.cnf%s", hosts ?: "?", condition);

        add_for_installer(site, "cnf-remove", text, cnf_command("remove", installer_dir(site), nodes), tasks);
}

/* The installer logs in to every node of the file, so a lost host must not keep any role. */
static void remove_lost_nodes(const SiteFacts *site, char *const *nodes, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(nodes);
        _cleanup_free_ char *text =
                format("Remove %s from cluster.cnf with all roles, because the installer cannot run while a node is "
                       "unreachable. If a host will come back, wait for it instead, and omit --all-roles",
                       hosts ?: "?");

        add_for_installer(site, "cnf-remove", text, cnf_command("remove --all-roles", installer_dir(site), nodes),
                          tasks);
}

static void remove_from_cnf(const SiteFacts *site, char *const *nodes, const char *condition, Tasks *tasks) {
        _cleanup_strv_ char **present = NULL, **lost = NULL;

        STRV_FOREACH (node, nodes)
                if (strv_append(strv_contains(site->gone, *node) ? &lost : &present, *node) < 0)
                        tasks->out_of_memory = true;

        if (present)
                remove_present_nodes(site, present, condition, tasks);
        if (lost)
                remove_lost_nodes(site, lost, tasks);
}

/* An edit invalidates the installer's scripts. "dhetcd install" regenerates them, but a manual run does not. */
static void regenerate_scripts(const SiteFacts *site, bool is_edited, Tasks *tasks) {
        _cleanup_free_ char *reset = NULL;

        if (!site->jar_command || (!is_edited && !site->scripts_outdated))
                return;

        /* Without hosts, "cnf add" only drops the generated part of the file. */
        reset = is_edited ? NULL : cnf_command("add", site->dir, /* hosts= */ NULL);
        add_for_installer(site, "cnf-check",
                          "Regenerate the installer's scripts; otherwise a manual run of the installer will fail",
                          format("%s%s%s", reset ?: "", reset ? " && " : "", site->jar_command), tasks);
}

/* Makes the file list exactly the members. `condition` applies to the nodes that no job has removed. */
static void follow_members(const SiteFacts *site, const char *condition, Tasks *tasks) {
        const CnfDifference *cnf = find_cnf(site);

        add_members_to_cnf(site, tasks);
        remove_from_cnf(site, cnf->removed, "", tasks);
        remove_from_cnf(site, cnf->others, condition, tasks);
        if (installer_is_needed(site))
                run_installer(site, tasks);
        else
                regenerate_scripts(site, cnf_differs(cnf), tasks);
}

/* ---- facts that are unknown ---- */

/* The installer's command is only mentioned, because it is not known to succeed. */
static void add_question(const SiteFacts *site, const char *question, char *command, Tasks *tasks) {
        _cleanup_free_ char *installer = steps_installer_command(site);

        tasks_add(tasks, "cnf-check", strdup(question ?: "Check cluster.cnf"), command);
        if (installer_is_needed(site))
                tasks_add(tasks, "installer",
                          format("Only when the etcd nodes of cluster.cnf are the members, run \"%s\" on the host that "
                                 "has the installer" MAY_STOP,
                                 installer ?: "dhetcd install"),
                          NULL);
}

static void ask_for_members(const SiteFacts *site, Tasks *tasks) {
        add_question(site,
                     "The member list could not be read. List the members on an etcd host, and compare them with the "
                     "etcd nodes of cluster.cnf. Add any new node there with \"dhetcd add\"",
                     strdup("dhetcd cluster"), tasks);
}

static void ask_for_cnf(const SiteFacts *site, Tasks *tasks) {
        _cleanup_free_ char *members = strv_join_and(site->members);
        _cleanup_free_ char *question =
                format("This host has no readable cluster.cnf. On the host that has the installer, check that its etcd "
                       "nodes are %s, and correct them with \"dhetcd cnf add\" and \"dhetcd cnf remove\"",
                       members ?: "the members");

        add_question(site, question, cnf_command("show", installer_dir(site), NULL), tasks);
}

static void ask_about_names(const SiteFacts *site, const CnfDifference *cnf, Tasks *tasks) {
        _cleanup_free_ char *missing = strv_join_and(cnf->missing), *question = NULL;
        _cleanup_free_ char *nodes = strv_join_and(cnf->unresolved ?: cnf->others);

        if (missing && nodes)
                question =
                        format("Check that cluster.cnf lists %s as etcd nodes. It lists %s, which %s", missing, nodes,
                               cnf->unresolved ? "cannot be resolved here" : "may be other addresses of those hosts");
        add_question(site, question, cnf_command("show", site->dir, NULL), tasks);
}

/* ---- new nodes ---- */

static bool replaces_dead_member(const SiteFacts *site, const CnfDifference *cnf) {
        return !cnf->removed && strv_length(cnf->missing) == 1 && strv_length(cnf->others) == 1 &&
               strv_contains(site->silent, cnf->missing[0]);
}

/* A host that is not a member cannot add nodes, and "grow" cannot replace one. So the first run is a step here. */
static void complete_first_run(const SiteFacts *site, Tasks *tasks) {
        const char *expect = site->options.expect;

        if (!site->awaits_nodes && streq(expect, "etcd-setup-check"))
                add_for_installer(site, "repeat", "Install Deephaven on the new nodes" MAY_STOP,
                                  command_with_installer(site, "install", expect, /* nodes= */ NULL), tasks);
}

/* There is no way to give this up: the installer cannot run while cluster.cnf lists the dead host. */
static void complete_replacement(const SiteFacts *site, const CnfDifference *cnf, Tasks *tasks) {
        const char *old = cnf->missing[0];
        JobCommand command = { "replace", { .old = old }, cnf->others };

        complete_first_run(site, tasks);
        tasks_add_on(tasks, site->member_host, "replace",
                     format("%s does not answer, and is no longer in cluster.cnf. To keep that member, bring it back "
                            "and run "
                            "\"dhetcd doctor\". Otherwise replace it, which cannot be rolled back",
                            old),
                     job_command(&command));
        run_installer(site, tasks);
}

static bool is_addition_without_installer(const JobOutcome *job) {
        return job && job->kind && job_adds_members(job->kind) && !job->kind->runs_installer;
}

static void grow(const SiteFacts *site, char *const *nodes, Tasks *tasks) {
        _cleanup_strv_ char **all = NULL;

        /* The command skips the nodes that are members already. */
        STRV_FOREACH (node, site->new_nodes)
                if ((!site->members || strv_contains(site->members, *node)) && strv_append(&all, *node) < 0)
                        tasks->out_of_memory = true;
        STRV_FOREACH (node, nodes)
                if (strv_append_once(&all, *node) < 0)
                        tasks->out_of_memory = true;

        tasks_add_on(tasks, site->dir_host, "repeat", strdup("Add the nodes and complete the installation" MAY_STOP),
                     command_with_installer(site, "grow", /* expect= */ NULL, all));
}

static void complete_addition(const SiteFacts *site, const JobOutcome *job, Tasks *tasks) {
        const CnfDifference *cnf = find_cnf(site);
        bool follows_add = is_addition_without_installer(job);
        JobCommand add = { "add", follows_add ? job->order->options : site->options, cnf->others };

        add_members_to_cnf(site, tasks);
        remove_from_cnf(site, cnf->removed, "", tasks);

        if (site->edited_by_job && !site->unfinished && job)
                return steps_repeat_job(job, "grow", tasks);
        if (!site->member_host && !site->awaits_nodes && !follows_add)
                return grow(site, cnf->others, tasks);

        complete_first_run(site, tasks);
        tasks_add_on(tasks, site->member_host, "add", strdup("Add the new nodes of cluster.cnf to the etcd cluster"),
                     job_command(&add));
        run_installer(site, tasks);
}

static void give_up_addition(const SiteFacts *site, Tasks *tasks) {
        STRV_FOREACH (node, site->schedules)
                tasks_add_on(tasks, site->dir_host, "unschedule",
                             strdup("Remove the schedule, which would add the nodes again"),
                             format("dhetcd unschedule %s", *node));

        follow_members(site, "", tasks);
}

void steps_complete_change(const SiteFacts *site, const JobOutcome *job, Tasks *next, Tasks *give_up) {
        const CnfDifference *cnf = find_cnf(site);

        /* "grow" checks the cluster before it runs the installer, so repeating it is no guess. */
        if (!site->members && site->unfinished && site->new_nodes && !(job && job->reverted))
                return grow(site, /* nodes= */ NULL, next);
        if (!site->members && site->edited_by_job && !site->unfinished && job)
                return steps_repeat_job(job, "grow", next);

        if (!site->members && installer_is_needed(site))
                return ask_for_members(site, next);
        if (!site->members)
                return;
        if (!cnf->known && installer_is_needed(site))
                return ask_for_cnf(site, next);
        if (cnf->has_errors)
                return add_question(site, "Correct the errors in cluster.cnf. To list them",
                                    cnf_command("check", site->dir, NULL), next);
        if (replaces_dead_member(site, cnf))
                return complete_replacement(site, cnf, next);
        if (cnf->missing && (cnf->unresolved || cnf->uncertain))
                return ask_about_names(site, cnf, next);

        /* A rollback may already have taken the job's nodes out of the file again. */
        if ((site->edited_by_job && !site->unfinished) || (cnf->others && (site->unfinished || site->awaits_nodes))) {
                complete_addition(site, job, next);
                return give_up_addition(site, give_up);
        }

        follow_members(site, ", unless you add them to the cluster first", next);
}
