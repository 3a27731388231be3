/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The steps that make the members, cluster.cnf and the installed Deephaven agree. The installer stops Deephaven and
 * then fails unless they do. The order is therefore always the same: repair the files, edit cluster.cnf, prepare the
 * new nodes, join them, and run the installer. */

#include "basic/advice.h"
#include "basic/string-util.h"
#include "job-command.h"
#include "next-steps-parts.h"

#define UNKNOWN_DIR "INSTALLER-FOLDER"
#define UNLESS_ADDED ", unless you add them to the cluster first"
#define UNLESS_NAMED ". To add a former member again instead, keep it in the file, and name it with the new nodes"
#define MAY_STOP ". This may stop Deephaven"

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

static JobCommand command_with_installer(const SiteFacts *site, const char *verb, char *const *nodes) {
        JobCommand command = { verb, site->options, nodes };

        command.options.installer_dir = installer_dir(site);
        command.options.expect = NULL;
        return command;
}

char *steps_installer_command(const SiteFacts *site) {
        const JobCommand command = command_with_installer(site, "install", /* nodes= */ NULL);

        return job_command(&command);
}

/* "dhetcd install" cannot be scheduled. An addition of members does the same, if their installation is incomplete. */
static char *const *find_nodes_to_finish(const SiteFacts *site) {
        char *const *nodes = site->unfinished ? site->new_nodes : site->installed.missing;

        STRV_FOREACH (node, nodes)
                if (!strv_contains(site->members, *node))
                        return NULL;
        return site->member_host ? NULL : nodes;
}

/* Adds a step that runs the installer. The advice of an unattended job is read during the day, so its command runs at
 * once only if Deephaven is down anyway. */
static void add_installer_run(const SiteFacts *site, const char *id, const char *what, JobCommand command,
                              Tasks *tasks) {
        _cleanup_free_ char *on = same_time_next_week(&site->options), *now = job_command(&command);
        _cleanup_free_ char *warning = format("%s" MAY_STOP, what), *text = NULL;

        if (!job_is_unattended(&site->options) || site->deephaven == DEEPHAVEN_IS_DOWN)
                return add_for_installer(site, id, warning, TAKE_PTR(now), tasks);

        if (!command.nodes && !command.options.expect)
                command.nodes = find_nodes_to_finish(site);

        if (!on || !command.nodes || site->deephaven != DEEPHAVEN_RUNS) {
                text = format(ONLY_IN_WINDOW, warning, now);
                return add_for_installer(site, id, text, /* command= */ NULL, tasks);
        }
        if (site->installer_schedule) {
                text = format("%s. The schedule of %s does that at its next time, and may stop Deephaven then", what,
                              site->installer_schedule);
                return add_for_installer(site, id, text, /* command= */ NULL, tasks);
        }

        text = format("%s. This may stop Deephaven, so schedule it", what);
        add_for_installer(site, id, text, job_command_scheduled(&command, on), tasks);
}

static bool installer_is_needed(const SiteFacts *site) {
        return site->unfinished || site->outdated || cnf_may_differ(&site->installed) ||
               (site->members_changed && !site->installed.known);
}

static void run_installer(const SiteFacts *site, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(site->outdated), *text = NULL;

        if (site->outdated)
                text = format("Run the installer; until then, the clients on %s use the old list of members", hosts);
        add_installer_run(site, "installer", text ?: "Run the installer",
                          command_with_installer(site, "install", /* nodes= */ NULL), tasks);
}

/* ---- editing cluster.cnf ---- */

/* A host that already has another role is named as in the file, because it would otherwise get a second entry. */
static void add_to_cnf(const SiteFacts *site, char *const *addresses, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(addresses);
        _cleanup_free_ char *text = format("Add %s to the etcd nodes of cluster.cnf", hosts);
        _cleanup_strv_ char **labels = NULL;

        STRV_FOREACH (address, addresses)
                strv_append_once(&labels, cnf_host(find_cnf(site), *address).label);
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
                        host->label, roles);
                return add_for_installer(site, "cnf-remove", text, TAKE_PTR(drop), tasks);
        }

        text = format(
                "%s was unreachable when it left the cluster, and has other roles (%s). If it is back or will come "
                "back, remove only its etcd role with \"%s\". If it is permanently gone, give the roles that the "
                "site needs to another node, and delete it with \"%s\"",
                host->label, roles, keep, drop);
        add_for_installer(site, "cnf-remove", text, /* command= */ NULL, tasks);
}

static void remove_from_cnf(const SiteFacts *site, char *const *nodes, const char *condition, Tasks *tasks) {
        _cleanup_free_ char *hosts = NULL, *text = NULL;
        _cleanup_strv_ char **plain = NULL;

        STRV_FOREACH (node, nodes) {
                const CnfHost host = cnf_host(find_cnf(site), *node);

                if (strv_contains(site->gone, host.address) && strv_length(host.other_roles) > 0)
                        remove_lost_node(site, &host, tasks);
                else
                        strv_append_once(&plain, host.label);
        }
        if (!plain)
                return;

        hosts = strv_join_and(plain);
        text = format("Remove %s from the etcd nodes of cluster.cnf%s", hosts, condition);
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

/* ---- facts that are unknown ---- */

static void add_question(const SiteFacts *site, const char *question, char *command, Tasks *tasks) {
        tasks_add(tasks, "cnf-check", xstrdup(question ?: "Check cluster.cnf"), command);
        if (installer_is_needed(site))
                run_installer(site, tasks);
}

static void ask_for_members(const SiteFacts *site, Tasks *tasks) {
        add_question(site,
                     "The member list could not be read. List the members on an etcd host, and compare them with the "
                     "etcd nodes of cluster.cnf. Add any new node there with \"dhetcd add\"",
                     xstrdup("dhetcd cluster"), tasks);
}

static void ask_for_cnf(const SiteFacts *site, Tasks *tasks) {
        _cleanup_free_ char *members = strv_join_and(site->members);
        _cleanup_free_ char *question =
                format("This host has no readable cluster.cnf. On the host that has the installer, check that its etcd "
                       "nodes are %s, and correct them with \"dhetcd cnf add\" and \"dhetcd cnf remove\"",
                       members);

        add_question(site, question, cnf_command("show", installer_dir(site), NULL), tasks);
}

static void ask_about_names(const SiteFacts *site, const CnfDifference *cnf, Tasks *tasks) {
        _cleanup_free_ char *missing = strv_join_and(cnf->missing), *nodes = strv_join_and(cnf->undecided);
        _cleanup_free_ char *question =
                format("Check that the etcd nodes of cluster.cnf include %s. It is unknown whether the "
                       "file means the same hosts by %s",
                       cnf->missing ? missing : "the new nodes", cnf->undecided ? nodes : "other addresses");

        add_question(site, question, cnf_command("show", site->dir, NULL), tasks);
}

static bool has_unclear_names(const CnfDifference *cnf) {
        return cnf->undecided || (cnf->missing && cnf->uncertain);
}

/* Makes the file list exactly the members, or asks for the facts that are missing. */
static void follow_members(const SiteFacts *site, const char *condition, Tasks *tasks) {
        const CnfDifference *cnf = find_cnf(site);

        if (!cnf->known && installer_is_needed(site))
                return ask_for_cnf(site, tasks);
        if (cnf->has_errors)
                return add_question(site, "Correct the errors in cluster.cnf. To list them",
                                    cnf_command("check", site->dir, NULL), tasks);
        if (has_unclear_names(cnf))
                return ask_about_names(site, cnf, tasks);

        add_to_cnf(site, cnf->missing, tasks);
        remove_from_cnf(site, cnf->others, condition, tasks);
        if (installer_is_needed(site))
                run_installer(site, tasks);
        else
                regenerate_scripts(site, cnf_may_differ(cnf), tasks);
}

/* ---- new nodes ---- */

/* Decides whether an etcd node of cluster.cnf that is not a member joins the cluster, or else leaves the file. A former
 * member joins only if a job has named it after it had left. */
static bool is_to_join(const SiteFacts *site, const char *address) {
        if (strv_contains(site->requested, address))
                return true;
        if (!site->unfinished)
                return false;
        if (streq(site->successor, address))
                return true;
        if (strv_contains(site->left_since, address))
                return false;

        return !strv_contains(site->former, address) || strv_contains(site->new_nodes, address);
}

/* "dhetcd install --expect=etcd-setup-check" names no nodes. It may have been run to add a former member again, but the
 * file may just as well list that host because nobody has removed it yet. */
static bool may_be_meant_to_return(const SiteFacts *site, const char *address) {
        if (!site->unfinished || is_to_join(site, address) || strv_contains(site->left_since, address))
                return false;
        return site->awaits_nodes || streq(site->options.expect, "etcd-setup-check");
}

static void ask_about_former_members(char *const *nodes, Tasks *tasks) {
        _cleanup_free_ char *hosts = strv_join_and(nodes);

        tasks_add(tasks, "former-member",
                  format("Decide whether to add %s to the cluster again. cluster.cnf lists %s as an etcd node, but "
                         "may be outdated",
                         hosts, nodes[1] ? "each of these former members" : "this former member"),
                  /* command= */ NULL);
}

/* Adds the first installer run as a separate next step. This applies if the operator runs the steps one by one instead
 * of using "dhetcd grow", and on an installation host, which cannot add nodes itself. */
static void prepare_nodes(const SiteFacts *site, Tasks *tasks) {
        JobCommand command = command_with_installer(site, "install", /* nodes= */ NULL);

        command.options.expect = site->options.expect;
        if (!site->awaits_nodes && streq(site->options.expect, "etcd-setup-check"))
                add_installer_run(site, "repeat", "Install Deephaven on the new nodes", command, tasks);
}

/* There is no way to give this up: the installer cannot run while cluster.cnf lists the dead host. */
static void complete_replacement(const SiteFacts *site, char *const *nodes, Tasks *tasks) {
        const char *old = site->silent[0];
        JobCommand command = { "replace", { .old = old }, (char *[]){ nodes[0], NULL } };

        prepare_nodes(site, tasks);
        tasks_add_on(tasks, site->member_host, "replace",
                     format("%s does not answer, and is no longer in cluster.cnf. To keep that member, bring it back "
                            "and run \"dhetcd doctor\". Otherwise replace it, which cannot be rolled back",
                            old),
                     job_command(&command));
        if (nodes[1])
                tasks_add_on(tasks, site->member_host, "add", xstrdup("Add the other new nodes to the etcd cluster"),
                             job_command(&(JobCommand){ "add", site->options, nodes + 1 }));
        run_installer(site, tasks);
}

static bool is_addition_without_installer(const JobOutcome *job) {
        return job && job->kind && job_adds_members(job->kind) && !job->kind->runs_installer;
}

static char *add_command(const SiteFacts *site, const JobOutcome *job, char *const *nodes) {
        return job_command(&(JobCommand){
                "add", is_addition_without_installer(job) ? job->order->options : site->options, nodes });
}

static void grow(const SiteFacts *site, char *const *nodes, Tasks *tasks) {
        _cleanup_strv_ char **all = NULL;

        /* The command skips the nodes that are members already. */
        STRV_FOREACH (node, site->new_nodes)
                if (site->members ? strv_contains(site->members, *node) : !strv_contains(site->left_since, *node))
                        strv_append_once(&all, *node);
        STRV_FOREACH (node, nodes)
                strv_append_once(&all, *node);
        if (!all)
                return ask_for_members(site, tasks);

        add_installer_run(site, "repeat", "Add the nodes and complete the installation",
                          command_with_installer(site, "grow", all), tasks);
}

static void join_nodes(const SiteFacts *site, const JobOutcome *job, char *const *nodes, Tasks *tasks) {
        bool are_prepared = site->awaits_nodes || is_addition_without_installer(job);

        /* A replacement cannot be repeated once it has removed the dead member. */
        if (site->edited_by_job && !site->unfinished && job && !site->members_changed)
                return steps_repeat_job(job, "grow", tasks);
        if (!site->member_host && (site->edited_by_job || !are_prepared))
                return grow(site, nodes, tasks);

        prepare_nodes(site, tasks);
        tasks_add_on(tasks, site->member_host, "add",
                     format("Add the new nodes of cluster.cnf to the etcd cluster%s",
                            find_cnf(site)->indirect ? ". Check first that these are the addresses that etcd should use"
                                                     : ""),
                     add_command(site, job, nodes));
        run_installer(site, tasks);
}

static void repair_files(const SiteFacts *site, Tasks *tasks) {
        if (site->needs_repair)
                tasks_add_on(tasks, site->member_host, "repair",
                             xstrdup("Remove the dead member from the files of the remaining members"),
                             xstrdup(REPAIR_COMMAND));
}

static void give_up_addition(const SiteFacts *site, Tasks *tasks) {
        repair_files(site, tasks);
        STRV_FOREACH (node, site->schedules)
                tasks_add_on(tasks, site->dir_host, "unschedule",
                             xstrdup("Remove the schedule, which would add the nodes again"),
                             format("dhetcd unschedule %s", *node));

        follow_members(site, "", tasks);
}

static void settle_nodes(const SiteFacts *site, const JobOutcome *job, Tasks *next, Tasks *give_up) {
        _cleanup_strv_ char **joining = NULL, **leaving = NULL, **missing = NULL;
        const CnfDifference *cnf = find_cnf(site);
        bool has_new_node = false, asks = false, replaces;
        const char *condition = "";

        STRV_FOREACH (node, cnf->others)
                has_new_node = has_new_node || is_to_join(site, cnf_host(cnf, *node).address);

        /* If no other node explains the first installer run, only the operator knows what it was for. */
        STRV_FOREACH (node, cnf->others) {
                const char *address = cnf_host(cnf, *node).address;
                bool joins = is_to_join(site, address);

                if (may_be_meant_to_return(site, address)) {
                        if (has_new_node)
                                condition = UNLESS_NAMED;
                        else
                                joins = asks = true;
                }
                strv_append_once(joins ? &joining : &leaving, address);
        }

        replaces = joining && strv_length(site->silent) == 1;
        STRV_FOREACH (member, cnf->missing)
                if (!replaces || !strv_contains(site->silent, *member))
                        strv_append_once(&missing, *member);

        /* A rollback may already have taken the job's nodes out of the file again. */
        if (!cnf->has_errors && !has_unclear_names(cnf) && (joining || (site->edited_by_job && !site->unfinished))) {
                add_to_cnf(site, missing, next);
                remove_from_cnf(site, leaving, condition, next);
                if (asks)
                        ask_about_former_members(joining, next);
                if (replaces)
                        return complete_replacement(site, joining, next);
                join_nodes(site, job, joining, next);
        } else if (site->successor)
                tasks_add_on(next, site->member_host, "repeat",
                             xstrdup("Add the new node, and then follow the steps in the summary of that job"),
                             add_command(site, job, (char *[]){ (char *) site->successor, NULL }));
        else
                return follow_members(site, UNLESS_ADDED, next);

        give_up_addition(site, give_up);
}

/* Returns the new node of a replacement with the installer that has ended before it changed the members, or NULL. */
static char *const *find_open_replacement(const SiteFacts *site, const JobOutcome *job) {
        const char *old = site->options.old;
        char *const *nodes = job && streq(job->order->kind, KIND_REPLACE_INSTALL) ? job->order->nodes : site->new_nodes;

        if (!old || !site->options.installer_dir || !nodes || site->member_host)
                return NULL;
        if (site->members_changed || site->successor || strv_contains(site->left_since, old))
                return NULL;
        if (!site->members)
                return nodes;
        if (!streq(old, nodes[0]) && strv_contains(site->members, nodes[0]))
                return NULL;
        return strv_contains(site->members, old) ? nodes : NULL;
}

static void repeat_replacement(const SiteFacts *site, char *const *nodes, Tasks *next, Tasks *give_up) {
        const char *old = site->options.old;

        add_installer_run(site, "repeat", PURPOSE("Replace %s and complete the installation", old),
                          command_with_installer(site, KIND_REPLACE_INSTALL, nodes), next);

        /* If the old member is missing from cluster.cnf at this point, it is dead. Giving up is then not offered,
         * because it would list that host again, and the installer would fail to log in to it. */
        if (site->members && !strv_contains(find_cnf(site)->missing, old))
                give_up_addition(site, give_up);
}

void steps_complete_change(const SiteFacts *site, const JobOutcome *job, Tasks *next, Tasks *give_up) {
        char *const *replacement = find_open_replacement(site, job);
        const CnfDifference *cnf = find_cnf(site);

        if (replacement) {
                repair_files(site, next);
                return repeat_replacement(site, replacement, next, give_up);
        }

        /* "grow" checks the cluster before it runs the installer, so repeating it is no guess. */
        if (!site->members && site->unfinished && site->new_nodes)
                return grow(site, /* nodes= */ NULL, next);
        if (!site->members && site->edited_by_job && !site->unfinished && job && !site->members_changed)
                return steps_repeat_job(job, "grow", next);
        if (!site->members && installer_is_needed(site))
                return ask_for_members(site, next);
        if (!site->members)
                return;

        repair_files(site, next);
        if (cnf_replacement(cnf) && strv_contains(site->silent, cnf->missing[0]) &&
            (!strv_contains(site->former, cnf_replacement(cnf)) || is_to_join(site, cnf_replacement(cnf))))
                return complete_replacement(site, (char *[]){ (char *) cnf_replacement(cnf), NULL }, next);

        settle_nodes(site, job, next, give_up);
}

/* ---- decisions ---- */

/* Returns the condition under which the steps after this one may be taken, or NULL if there is none. */
static const char *find_condition(const Hint *task) {
        if (streq(task->id, "cnf-check"))
                return "the etcd nodes of cluster.cnf are the members";
        if (streq(task->id, "former-member"))
                return "you have decided to do that";
        if (streq(task->id, "cnf-remove") && !task->command)
                return "that is done, and every node of cluster.cnf is reachable";
        return NULL;
}

void steps_withhold_commands(Tasks *tasks) {
        char *const dependent[] = { "repeat", "grow", "add", "replace", "installer", NULL };
        const char *condition = NULL;

        for (size_t i = 0; i < tasks->n; i++) {
                Hint *task = tasks->items + i;
                const char *text;

                condition = condition ?: find_condition(task);
                if (!condition || !task->command || !strv_contains(dependent, task->id))
                        continue;

                text = pool_format(&tasks->pool, "%s. Only when %s, run \"%s\"%s%s", task->text, condition,
                                   task->command, task->host ? " on " : "", task->host ?: "");
                *task = (Hint){ .id = task->id, .text = text };
        }
}
