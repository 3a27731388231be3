/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installation.h"

#include <assert.h>

#include "basic/advice.h"
#include "deephaven/downgrade.h"
#include "disk/add-timer.h"
#include "disk/schedule-dates.h"
#include "protocol/job-command.h"
#include "protocol/job-kind.h"
#include "systemd/admin-timers.h"

static bool has_all_etcd_nodes_of(const CnfNodes *nodes, const CnfNodes *other) {
        for (const CnfNode *node = other->items; node < other->items + other->n; node++) {
                const CnfNode *found;

                if (!node->etcd || !node->addresses)
                        continue;

                found = cnf_nodes_find(nodes, node->addresses[0]);
                if (!found || !found->etcd)
                        return false;
        }
        return true;
}

static bool has_this_host(const CnfNodes *nodes) {
        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (cnf_node_is_this_host(node))
                        return true;
        return false;
}

bool installed_cnf_is_stale(const CnfNodes *nodes) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *installed = NULL;

        if (!has_this_host(nodes) || cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0 ||
            cluster_cnf_nodes(cnf, &cnf_system_resolver, &installed) < 0)
                return false;
        return !has_all_etcd_nodes_of(installed, nodes) || !has_all_etcd_nodes_of(nodes, installed);
}

/* Returns whether the jar has generated this cluster.cnf, and the installed one has other etcd nodes. */
static bool was_never_installed(const char *path) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

        if (cluster_cnf_read(path, &cnf, NULL) < 0 || cluster_cnf_generated_check(cnf) <= 0)
                return false;
        return cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes) >= 0 && installed_cnf_is_stale(nodes);
}

bool installation_is_unfinished(InstallerRun *ret) {
        _cleanup_free_ char *of_job = NULL, *by_hand = NULL;

        assert(ret);

        if (installer_run_find(ret))
                return true;

        /* A write of the installed file, as by touch(1), completes nothing while it has other etcd nodes. */
        of_job = job_id_is_valid(ret->job) ? format("%s/" CNF_FILE, ret->dir) : NULL;
        if (of_job && file_is_newer(INSTALLER_RUN_PATH, of_job))
                return !ret->only_prepared && downgrade_check_dir(ret->dir, NULL) >= 0 && was_never_installed(of_job);

        /* A person's run leaves no record. */
        installer_run_done(ret);
        ret->dir = pool_take(&ret->pool, find_installer_dir());
        by_hand = ret->dir ? format("%s/" CNF_FILE, ret->dir) : NULL;
        return by_hand && file_is_newer(by_hand, CNF_INSTALLED) && was_never_installed(by_hand);
}

/* Lists the etcd nodes of the installer's cluster.cnf that are not members. Without the file, the job's nodes count. */
static int list_newcomers(const InstallerRun *run, const InspectedHosts *hosts, char *const *members, char ***ret) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, run->dir);
        _cleanup_(cnf_status_done) CnfStatus cnf = {};

        if (!path)
                return -ENOMEM;

        if (hosts && inspect_cnf(hosts, path, members, /* was_removed= */ NULL, NULL, &cnf) >= 0) {
                *ret = TAKE_PTR(cnf.others);
                return 0;
        }

        STRV_FOREACH (node, run->nodes)
                if (!strv_contains(members, *node) && strv_append(ret, *node) < 0)
                        return -ENOMEM;
        return 0;
}

static char *describe_run(const InstallerRun *run, Pool **pool) {
        if (run->job && run->upgrade)
                return pool_format(pool,
                                   "the installer of job %s did not finish. Its next run completes the upgrade to %s, "
                                   "even without the new nodes",
                                   run->job, SHORT(run->upgrade));
        if (run->job)
                return pool_format(pool, "the installer of job %s did not finish", run->job);
        return pool_format(pool, "the " CNF_FILE " in %s was generated, but has not been installed", SHORT(run->dir));
}

static char *pool_command(Pool **pool, const char *verb, const JobOptions *options, char *const *nodes) {
        return pool_take(pool, job_command(&(JobCommand){ verb, *options, nodes }));
}

static bool names_this_host(char *const *addresses) {
        STRV_FOREACH (address, addresses)
                if (address_is_local(*address) > 0)
                        return true;
        return false;
}

/* A schedule that is still armed would add the nodes again. Returns the commands that remove it, each with "&&". */
static const char *commands_to_unschedule(char *const *nodes, Pool **pool) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        const char *commands = "";

        if (add_timers_read(ADD_TIMERS_DIR, &all) < 0)
                return commands;
        if (sd_bus_open_system(&bus) >= 0)
                (void) (admin_timers_append(bus, &all) < 0);

        FOREACH_ITEM (entry, &all, items) {
                bool adds_one = false;

                STRV_FOREACH (node, entry->schedule.nodes)
                        adds_one = adds_one || strv_contains(nodes, *node);
                if (commands && adds_one && !schedule_is_spent(entry) && address_check(entry->schedule.nodes[0]) >= 0)
                        commands = pool_format(pool, "%sdhetcd unschedule %s && ", commands, entry->schedule.nodes[0]);
        }
        return commands;
}

int installation_describe(const InstallerRun *run, const InspectedHosts *hosts, char *const *members, Pool **pool,
                          UnfinishedInstallation *ret) {
        _cleanup_free_ char *current = installer_dir_unless_older(strdup(run->dir)) ?: find_installer_dir();
        _cleanup_strv_ char **newcomers = NULL;
        _cleanup_free_ char *removal = NULL;
        JobOptions options = run->options;
        const char *unschedule, *install;
        int r;

        options.installer_dir = current ?: "INSTALLER-FOLDER";

        *ret = (UnfinishedInstallation){ .text = describe_run(run, pool),
                                         .finish = pool_command(pool, "install", &options, /* nodes= */ NULL) };
        if (!ret->text || !ret->finish)
                return -ENOMEM;

        if (!members) {
                if (run->nodes) /* "grow" adds only those that are not members yet */
                        ret->finish = pool_command(pool, "grow", &options, run->nodes);
                return ret->finish ? 0 : -ENOMEM;
        }

        r = list_newcomers(run, hosts, members, &newcomers);
        if (r < 0 || !newcomers)
                return r;

        /* A host cannot add itself. Once it is a member, the installer's last run is what remains. */
        if (names_this_host(newcomers)) {
                ret->finish = pool_command(pool, "add", &options, newcomers);
                ret->host = pool_strdup(pool, members[0]);
                return ret->finish && ret->host ? 0 : -ENOMEM;
        }

        options.expect = NULL; /* Without the new nodes, the run has to succeed. */
        install = pool_command(pool, "install", &options, /* nodes= */ NULL);
        removal = cnf_command("remove", options.installer_dir, newcomers);
        unschedule = commands_to_unschedule(run->nodes ?: newcomers, pool);
        if (!install || !removal || !unschedule)
                return -ENOMEM;

        ret->finish = pool_command(pool, "grow", &options, run->nodes ?: newcomers);
        ret->give_up = pool_format(pool, "%s%s && %s", unschedule, removal, install);
        return ret->finish && ret->give_up ? 0 : -ENOMEM;
}
