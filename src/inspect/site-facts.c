/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "site-facts.h"

#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "disk/add-timer.h"
#include "disk/history/history.h"
#include "disk/schedule-dates.h"
#include "installation.h"
#include "systemd/admin-timers.h"

/* An empty list stays NULL. */
static int keep_list(char *const *list, Pool **pool, char *const **ret) {
        *ret = list ? pool_texts(pool, list) : NULL;
        return list && !*ret ? -ENOMEM : 0;
}

int site_match_cnf(const View *v, const SiteFacts *site, const char *dir, Pool **pool, CnfDifference *ret) {
        _cleanup_free_ char *path = dir ? format("%s/" CNF_FILE, dir) : strdup(CNF_INSTALLED);
        _cleanup_json_ json_t *answers = view_host_addresses(v);
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;

        *ret = (CnfDifference){};
        if (!path || !site->members || cluster_cnf_read(path, &cnf, NULL) < 0)
                return 0;
        return cnf_match_file(cnf, &(CnfEvidence){ site, answers }, pool, ret);
}

int site_add_former_members(SiteFacts *site, Pool **pool) {
        _cleanup_(history_state_done) HistoryState state = {};
        _cleanup_(history_done) History history = {};
        _cleanup_strv_ char **former = NULL, **gone = NULL;

        if (history_load(HISTORY_PATH, &history, NULL) < 0)
                return 0;
        (void) (history_state_load(HISTORY_STATE_PATH, &state, NULL) < 0);

        FOREACH_ITEM (host, &history.last, hosts) {
                if (!host->member && strv_append(&former, host->address) < 0)
                        return -ENOMEM;
                if (!host->member && host_is_awaited(&state, host) && strv_append(&gone, host->address) < 0)
                        return -ENOMEM;
        }
        if (keep_list(former, pool, &site->former) < 0)
                return -ENOMEM;
        return keep_list(gone, pool, &site->gone);
}

void site_add_scripts(SiteFacts *site, Pool **pool) {
        _cleanup_(installer_done) Installer installer = {};

        if (!site->dir)
                return;

        site->jar_command = pool_take(pool, installer_jar_command(site->dir));
        site->scripts_outdated = installer_find(site->dir, &installer, NULL) >= 0 && installer.jar;
}

static char *describe_run(const InstallerRun *run) {
        if (run->job && run->upgrade)
                return format("the installer of job %s did not finish. Its next run completes the upgrade to %s, "
                              "even without the new nodes",
                              run->job, SHORT(run->upgrade));
        if (run->job)
                return format("the installer of job %s did not finish", run->job);
        return format("the " CNF_FILE " in %s was generated, but has not been installed", SHORT(run->dir));
}

int site_add_run(SiteFacts *site, const InstallerRun *run, Pool **pool) {
        if (!site->dir)
                site->dir = pool_take(pool, installer_dir_unless_older(strdup(run->dir)) ?: find_installer_dir());

        site->new_nodes = strv_length(run->nodes) > 0 ? run->nodes : NULL;
        site->options = run->options;
        site->unfinished = pool_take(pool, describe_run(run));
        return site->unfinished ? 0 : -ENOMEM;
}

static bool schedule_adds_new_node(const Schedule *schedule, const SiteFacts *site) {
        STRV_FOREACH (node, schedule->nodes)
                if (strv_contains(site->new_nodes, *node) || strv_contains(site->edited.others, *node))
                        return true;
        return false;
}

static int add_schedules(SiteFacts *site, Pool **pool) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_strv_ char **nodes = NULL;

        if ((!site->new_nodes && !site->edited.others) || add_timers_read(ADD_TIMERS_DIR, &all) < 0)
                return 0;
        if (sd_bus_open_system(&bus) >= 0)
                (void) (admin_timers_append(bus, &all) < 0);

        FOREACH_ITEM (entry, &all, items) {
                const Schedule *schedule = &entry->schedule;

                if (!schedule_adds_new_node(schedule, site) || schedule_is_spent(entry) ||
                    address_check(schedule->nodes[0]) < 0)
                        continue;
                if (strv_append_once(&nodes, schedule->nodes[0]) < 0)
                        return -ENOMEM;
        }
        return keep_list(nodes, pool, &site->schedules);
}

/* A host outside the cluster can run etcd jobs if it has the root client, but it cannot add itself. */
static const char *find_member_host(const SiteFacts *site) {
        bool can_run_jobs = access(DH_ROOT_CLIENT_DIR, F_OK) >= 0;
        const char *found = NULL;

        STRV_FOREACH (node, site->edited.others ?: site->new_nodes)
                can_run_jobs = can_run_jobs && address_is_local(*node) <= 0;
        STRV_FOREACH (member, site->members) {
                if (can_run_jobs || address_is_local(*member) > 0)
                        return NULL;
                if (!found && !strv_contains(site->silent, *member))
                        found = *member;
        }
        return found;
}

/* Without the installer's cluster.cnf, the nodes of the unfinished run tell what that file lists. */
static int assume_edited_cnf(SiteFacts *site, Pool **pool) {
        _cleanup_strv_ char **others = NULL;

        if (site->edited.known || !site->unfinished || !site->members)
                return 0;

        STRV_FOREACH (node, site->new_nodes)
                if (!strv_contains(site->members, *node) && strv_append(&others, *node) < 0)
                        return -ENOMEM;

        site->edited.known = true;
        return keep_list(others, pool, &site->edited.others);
}

int site_complete(SiteFacts *site, Pool **pool) {
        int r;

        site->member_host = find_member_host(site);

        r = assume_edited_cnf(site, pool);
        if (r < 0 || site->dir_host)
                return r;

        return add_schedules(site, pool);
}
