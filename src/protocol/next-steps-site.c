/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The steps that make the members, cluster.cnf and the installed Deephaven agree. The installer stops Deephaven and
 * then fails unless the etcd nodes of its cluster.cnf are the members, so it is always the last of these steps. */

#include "basic/advice.h"
#include "basic/string-util.h"
#include "job-command.h"
#include "next-steps-parts.h"

#define UNKNOWN_DIR "INSTALLER-FOLDER"
#define UNLESS_ADDED ", unless you add them to the cluster first"
#define AFTER_MANUAL_STEP "that is done, and every node of cluster.cnf is reachable"
#define MAY_STOP ". This may stop Deephaven"

char *cnf_command(const char *verb, const char *dir, char *const *hosts) {
        _cleanup_free_ char *words = strv_join(hosts, " ");

        if (!words)
                return NULL;
        if (!dir)
                return format("dhetcd cnf %s%s%s", verb, *words ? " " : "", words);
        return format("dhetcd cnf %s --installer-dir=%s%s%s", verb, SHELL_QUOTED(dir), *words ? " " : "", words);
}

CnfHost cnf_host(const CnfDifference *cnf, const char *name) {
        FOREACH_ITEM (host, cnf, hosts)
                if (streq(host->label, name) || streq(host->address, name))
                        return *host;
        return (CnfHost){ name, name };
}

static char **cnf_addresses(const CnfDifference *cnf, char *const *nodes) {
        _cleanup_strv_ char **addresses = NULL;

        STRV_FOREACH (node, nodes)
                if (strv_append(&addresses, cnf_host(cnf, *node).address) < 0)
                        return NULL;
        return TAKE_PTR(addresses);
}

char **cnf_new_addresses(const CnfDifference *cnf) {
        return cnf_addresses(cnf, cnf->others);
}

const char *cnf_replacement(const CnfDifference *cnf) {
        if (cnf->removed || strv_length(cnf->missing) != 1 ||
            strv_length(cnf->others) + strv_length(cnf->undecided) != 1)
                return NULL;
        if (cnf->others)
                return cnf_host(cnf, cnf->others[0]).address;

        /* The doctor cannot ask a new node. "dhetcd replace" does so before it changes anything. */
        return cnf->indirect || address_check(cnf->undecided[0]) < 0 ? NULL : cnf->undecided[0];
}

/* The installed file stands in for the installer's own, which may be on another host. */
static const CnfDifference *find_cnf(const SiteFacts *site) {
        return site->edited.known ? &site->edited : &site->installed;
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
        return site->unfinished || site->awaits_nodes || site->outdated || cnf_may_differ(&site->installed) ||
               (site->members_changed && !site->installed.known);
}

/* Only mentions a command that runs the installer, because it is not known to succeed. Takes ownership of it. */
static void mention_installer(const char *id, const char *condition, char *command, Tasks *tasks) {
        char *text = NULL;

        if (command)
                text = format("Only when %s, run \"%s\" on the host that has the installer" MAY_STOP, condition,
                              command);
        tasks_add(tasks, id, text, NULL);
        free(command);
}

/* Someone who only pastes the commands would skip such a step, so no later command may run the installer. */
static bool has_manual_step(const Tasks *tasks) {
        FOREACH_TASK (task, tasks)
                if (!task->command)
                        return true;
        return false;
}

static void run_installer(const SiteFacts *site, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(site->outdated), *text = NULL;

        if (has_manual_step(tasks))
                return mention_installer("installer", AFTER_MANUAL_STEP, steps_installer_command(site), tasks);

        if (site->outdated)
                text = format("Run the installer; until then, the clients on %s use the old list of members" MAY_STOP,
                              hosts ?: "?");
        add_for_installer(site, "installer", text ?: "Run the installer" MAY_STOP, steps_installer_command(site),
                          tasks);
}

/* ---- editing cluster.cnf ---- */

/* A member that already has another role is named as in the file, because it would otherwise get a second entry. */
static void add_members_to_cnf(const SiteFacts *site, Tasks *tasks) {
        const CnfDifference *cnf = find_cnf(site);
        _cleanup_free_ char *hosts = strv_join_and(cnf->missing);
        _cleanup_free_ char *text = format("Add %s to the etcd nodes of cluster.cnf", hosts ?: "?");
        _cleanup_strv_ char **labels = NULL;

        STRV_FOREACH (member, cnf->missing)
                if (strv_append(&labels, cnf_host(cnf, *member).label) < 0)
                        tasks->out_of_memory = true;
        if (labels)
                add_for_installer(site, "cnf-add", text, cnf_command("add", installer_dir(site), labels), tasks);
}

/* The installer logs in to every node of the file, so it cannot run while a lost host has any role. */
static void remove_lost_node(const SiteFacts *site, const CnfHost *host, Tasks *tasks) {
        char *const nodes[] = { (char *) host->label, NULL };
        _cleanup_free_ char *keep = cnf_command("remove", installer_dir(site), nodes);
        _cleanup_free_ char *drop = cnf_command("remove --all-roles", installer_dir(site), nodes);
        _cleanup_free_ char *roles = strv_join(host->other_roles, ", "), *text = NULL;

        if (site->after_job && !strv_contains(host->other_roles, "INFRA")) {
                text = format(
                        "Delete %s from cluster.cnf, because the installer cannot run while a node is unreachable. "
                        "The site loses its other roles too (%s). If the host will come back, wait for it instead, "
                        "and omit --all-roles",
                        host->label, roles ?: "?");
                return add_for_installer(site, "cnf-remove", text, TAKE_PTR(drop), tasks);
        }

        text = format(
                "%s was unreachable when it left the cluster, and has other roles (%s). If it is back or will come "
                "back, remove only its etcd role with \"%s\". If it is permanently gone, give the roles that the "
                "site needs to another node, and delete it with \"%s\"",
                host->label, roles ?: "?", keep ?: "?", drop ?: "?");
        add_for_installer(site, "cnf-remove", text, /* command= */ NULL, tasks);
}

static void remove_from_cnf(const SiteFacts *site, char *const *nodes, const char *condition, Tasks *tasks) {
        _cleanup_free_ char *hosts = NULL, *text = NULL;
        _cleanup_strv_ char **plain = NULL;

        STRV_FOREACH (node, nodes) {
                const CnfHost host = cnf_host(find_cnf(site), *node);

                if (strv_contains(site->gone, host.address) && strv_length(host.other_roles) > 0)
                        remove_lost_node(site, &host, tasks);
                else if (strv_append(&plain, *node) < 0)
                        tasks->out_of_memory = true;
        }
        if (!plain)
                return;

        hosts = strv_join_and(plain);
        text = format("Remove %s from the etcd nodes of cluster.cnf%s", hosts ?: "?", condition);
        add_for_installer(site, "cnf-remove", text, cnf_command("remove", installer_dir(site), plain), tasks);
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
                regenerate_scripts(site, cnf_may_differ(cnf), tasks);
}

/* ---- facts that are unknown ---- */

static void add_question(const SiteFacts *site, const char *question, char *command, Tasks *tasks) {
        tasks_add(tasks, "cnf-check", strdup(question ?: "Check cluster.cnf"), command);
        if (installer_is_needed(site))
                mention_installer("installer", "the etcd nodes of cluster.cnf are the members",
                                  steps_installer_command(site), tasks);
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
        _cleanup_free_ char *missing = strv_join_and(cnf->missing), *nodes = strv_join_and(cnf->undecided);
        _cleanup_free_ char *question =
                format("Check that the etcd nodes of cluster.cnf include %s. It is unknown whether the "
                       "file means the same hosts by %s",
                       cnf->missing && missing ? missing : "the new nodes",
                       cnf->undecided && nodes ? nodes : "other addresses");

        add_question(site, question, cnf_command("show", site->dir, NULL), tasks);
}

/* ---- new nodes ---- */

/* An installation host cannot add nodes, and "grow" cannot replace one. So the first run is a step here. */
static void complete_first_run(const SiteFacts *site, Tasks *tasks) {
        const char *expect = site->options.expect;
        char *command;

        if (site->awaits_nodes || !streq(expect, "etcd-setup-check"))
                return;

        command = command_with_installer(site, "install", expect, /* nodes= */ NULL);
        if (has_manual_step(tasks))
                return mention_installer("repeat", AFTER_MANUAL_STEP, command, tasks);
        add_for_installer(site, "repeat", "Install Deephaven on the new nodes" MAY_STOP, command, tasks);
}

/* There is no way to give this up: the installer cannot run while cluster.cnf lists the dead host. */
static void complete_replacement(const SiteFacts *site, const CnfDifference *cnf, Tasks *tasks) {
        const char *old = cnf->missing[0];
        JobCommand command = { "replace", { .old = old }, (char *[]){ (char *) cnf_replacement(cnf), NULL } };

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
        char *command;

        /* The command skips the nodes that are members already. */
        STRV_FOREACH (node, site->new_nodes)
                if ((!site->members || strv_contains(site->members, *node)) && strv_append(&all, *node) < 0)
                        tasks->out_of_memory = true;
        STRV_FOREACH (node, nodes)
                if (strv_append_once(&all, *node) < 0)
                        tasks->out_of_memory = true;

        command = command_with_installer(site, "grow", /* expect= */ NULL, all);
        if (has_manual_step(tasks))
                return mention_installer("repeat", AFTER_MANUAL_STEP, command, tasks);
        tasks_add_on(tasks, site->dir_host, "repeat", strdup("Add the nodes and complete the installation" MAY_STOP),
                     command);
}

/* Adds the `added` nodes of cluster.cnf to the cluster. The `dropped` ones leave the file first. */
static void complete_addition(const SiteFacts *site, const JobOutcome *job, char *const *added, char *const *dropped,
                              Tasks *tasks) {
        const CnfDifference *cnf = find_cnf(site);
        bool follows_add = is_addition_without_installer(job);
        _cleanup_strv_ char **nodes = cnf_addresses(cnf, added);
        JobCommand add = { "add", follows_add ? job->order->options : site->options, nodes };

        add_members_to_cnf(site, tasks);
        remove_from_cnf(site, cnf->removed, "", tasks);
        remove_from_cnf(site, dropped, UNLESS_ADDED, tasks);

        if (site->edited_by_job && !site->unfinished && job) {
                if (has_manual_step(tasks))
                        return grow(site, job->order->nodes, tasks);
                return steps_repeat_job(job, "grow", tasks);
        }
        if (!site->member_host && !site->awaits_nodes && !follows_add)
                return grow(site, nodes, tasks);

        complete_first_run(site, tasks);
        tasks_add_on(tasks, site->member_host, "add",
                     format("Add the new nodes of cluster.cnf to the etcd cluster%s",
                            cnf->indirect ? ". Check first that these are the addresses that etcd should use" : ""),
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

/* A host that a rescue or restore has left out is not a new node, unless the installation is to add it again. */
static bool is_left_out(const SiteFacts *site, const char *address) {
        if (!strv_contains(site->gone, address))
                return false;
        if (site->after_job || site->members_changed)
                return site->members_changed;
        return !strv_contains(site->new_nodes, address) && !streq(site->options.expect, "etcd-setup-check");
}

/* The hosts that were left out leave the file. The nodes that an unfinished "grow" was to add are still added. */
static void continue_without_lost_hosts(const SiteFacts *site, const JobOutcome *job, Tasks *next, Tasks *give_up) {
        _cleanup_strv_ char **added = NULL, **dropped = NULL;
        const CnfDifference *cnf = find_cnf(site);

        STRV_FOREACH (node, cnf->others) {
                const char *address = cnf_host(cnf, *node).address;
                bool is_new = strv_contains(site->new_nodes, address) && !strv_contains(site->former, address) &&
                              !is_left_out(site, address);

                if (strv_append(is_new ? &added : &dropped, *node) < 0)
                        next->out_of_memory = true;
        }
        if (!added || !site->unfinished)
                return follow_members(site, UNLESS_ADDED, next);

        complete_addition(site, job, added, dropped, next);
        give_up_addition(site, give_up);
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
        if (cnf_replacement(cnf) && strv_contains(site->silent, cnf->missing[0]))
                return complete_replacement(site, cnf, next);
        if (cnf->undecided || (cnf->missing && cnf->uncertain))
                return ask_about_names(site, cnf, next);

        STRV_FOREACH (node, cnf->others)
                if (is_left_out(site, cnf_host(cnf, *node).address))
                        return continue_without_lost_hosts(site, job, next, give_up);

        /* A rollback may already have taken the job's nodes out of the file again. */
        if ((site->edited_by_job && !site->unfinished) || (cnf->others && (site->unfinished || site->awaits_nodes))) {
                complete_addition(site, job, cnf->others, /* dropped= */ NULL, next);
                return give_up_addition(site, give_up);
        }

        follow_members(site, UNLESS_ADDED, next);
}
