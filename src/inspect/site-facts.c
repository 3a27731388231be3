/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "site-facts.h"

#include "deephaven/clients/endpoints.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/add-timer.h"
#include "disk/history/history.h"
#include "disk/schedule-dates.h"
#include "installation.h"
#include "systemd/admin-timers.h"

/* An empty list stays NULL. */
static char *const *keep_list(char *const *list, Pool **pool) {
        return list ? pool_texts(pool, list) : NULL;
}

/* ---- the history ---- */

/* An adoption is ignored, because it may record a manual change long after it was made. */
static void list_removed_by(const HistoryEntry *entry, char ***list) {
        FOREACH_ITEM (host, entry, hosts)
                if (host->left_by && streq(host->left_by, entry->job) && !streq(entry->kind, ENTRY_ADOPTION))
                        strv_append_once(list, host->address);
        STRV_FOREACH (node, entry->nodes)
                if (streq(entry->kind, ENTRY_ROLLBACK))
                        strv_append_once(list, *node);
}

/* Reads the changes of the members since the unfinished run, or without one only the last change. If the run has no
 * recorded place in the history, all changes count as later ones. */
static void read_changes(SiteFacts *site, const History *history, const InstallerRun *run, Pool **pool) {
        unsigned last = history->last.changed ? history->last.changed->number : 0;
        _cleanup_strv_ char **left = NULL;

        for (unsigned number = run ? entry_number(run->entry) + 1 : last; number > 0 && number <= last; number++) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                if (history_get(history, number, &entry) < 0)
                        continue;
                list_removed_by(&entry, &left);
                if (number == last && job_is_replacement(entry.kind) && entry.back && strv_length(entry.nodes) == 1 &&
                    address_check(entry.nodes[0]) >= 0 && !strv_contains(site->members, entry.nodes[0]))
                        site->successor = pool_text(pool, entry.nodes[0]);
        }
        site->left_since = keep_list(left, pool);
}

void site_read_history(SiteFacts *site, const InstallerRun *run, Pool **pool) {
        _cleanup_(history_state_done) HistoryState state = {};
        _cleanup_(history_done) History history = {};
        _cleanup_strv_ char **former = NULL, **gone = NULL;

        if (history_load(HISTORY_PATH, &history, NULL) < 0)
                return;
        (void) (history_state_load(HISTORY_STATE_PATH, &state, NULL) < 0);

        FOREACH_ITEM (host, &history.last, hosts) {
                if (!host->member)
                        strv_append(&former, host->address);
                if (!host->member && host_is_awaited(&state, host))
                        strv_append(&gone, host->address);
        }
        site->former = keep_list(former, pool);
        site->gone = keep_list(gone, pool);
        read_changes(site, &history, run, pool);
}

/* ---- files that list a removed member ---- */

const char *find_removed_node(const MembershipRecord *removed, const char *url) {
        char host[HOST_MAX];
        uint16_t port;

        if (host_from_url(url, host, &port) < 0)
                return NULL;

        FOREACH_ITEM (node, removed, left)
                if (streq(node->address, host) || strv_contains(node->names, host))
                        return node->address;
        return NULL;
}

static bool is_left_over(const SiteFacts *site, const MembershipRecord *removed, const char *url) {
        const char *address = find_removed_node(removed, url);

        return address && !strv_contains(site->members, address);
}

/* A job changes the files of all its hosts together, so those of this host stand for the others. */
static bool files_need_repair(const SiteFacts *site, const MembershipRecord *removed) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_strv_ char **endpoints = NULL;

        if (removed->n_left == 0 || root_client_endpoints(&endpoints, NULL) < 0)
                return false;
        STRV_FOREACH (url, endpoints)
                if (is_left_over(site, removed, *url))
                        return true;

        /* The config.yaml of a host that has left is no longer in use. */
        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0 ||
            is_left_over(site, removed, config->initial_advertise_peer_urls ?: "") ||
            cluster_entries_parse(config->initial_cluster ?: "", &entries, NULL) < 0)
                return false;
        for (size_t i = 0; i < entries->n; i++)
                if (is_left_over(site, removed, entries->items[i].peer_url))
                        return true;
        return false;
}

/* ---- the installation ---- */

static char *describe_run(const InstallerRun *run) {
        if (run->job && run->upgrade)
                return format("the installer of job %s did not finish. Its next run completes the upgrade to %s, "
                              "even without the new nodes",
                              run->job, SHORT(run->upgrade));
        if (run->job)
                return format("the installer of job %s did not finish", run->job);
        return format("the " CNF_FILE " in %s was generated, but has not been installed", SHORT(run->dir));
}

static void add_run(SiteFacts *site, const InstallerRun *run, Pool **pool) {
        if (!site->dir)
                site->dir = pool_take(pool, installer_dir_unless_older(xstrdup(run->dir)));

        site->new_nodes = strv_length(run->nodes) > 0 ? run->nodes : NULL;
        site->options = run->options;
        site->awaits_nodes = run->awaits_nodes;
        site->unfinished = pool_take(pool, describe_run(run));
}

static bool schedule_adds_new_node(const Schedule *schedule, const SiteFacts *site) {
        STRV_FOREACH (node, schedule->nodes)
                if (strv_contains(site->new_nodes, *node) || strv_contains(site->edited.others, *node))
                        return true;
        return false;
}

static void add_schedules(SiteFacts *site, Pool **pool) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_strv_ char **nodes = NULL;

        if (!site->new_nodes && !site->edited.others)
                return;

        add_timers_read(ADD_TIMERS_DIR, &all);
        if (sd_bus_open_system(&bus) >= 0)
                (void) (admin_timers_append(bus, &all) < 0);

        FOREACH_ITEM (entry, &all, items) {
                const Schedule *schedule = &entry->schedule;

                if (!schedule_adds_new_node(schedule, site) || schedule_is_spent(entry) ||
                    address_check(schedule->nodes[0]) < 0)
                        continue;
                strv_append_once(&nodes, schedule->nodes[0]);

                if (schedule->options.installer_dir && !entry->timer &&
                    (!schedule->options.old || strv_contains(site->members, schedule->options.old)))
                        site->installer_schedule = pool_strdup(pool, schedule->nodes[0]);
        }
        site->schedules = keep_list(nodes, pool);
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
static void assume_edited_cnf(SiteFacts *site, Pool **pool) {
        _cleanup_strv_ char **others = NULL;

        if (site->edited.known || !site->unfinished)
                return;

        STRV_FOREACH (node, site->new_nodes)
                if (!strv_contains(site->members, *node))
                        strv_append(&others, *node);

        site->edited.known = true;
        site->edited.others = keep_list(others, pool);
}

/* A file that cannot be read stays unknown. */
static void match_file(const SiteFacts *site, const SiteQueries *queries, const char *path, CnfDifference *ret) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;

        if (cluster_cnf_read(path, &cnf, NULL) < 0)
                return;
        queries->match_cnf(site, cnf, queries->userdata, ret);
}

static void inspect_directory(SiteFacts *site, const SiteQueries *queries, Pool **pool) {
        _cleanup_(installer_done) Installer installer = {};
        _cleanup_strv_ char **silent = NULL;

        if (!site->dir || site->dir_host)
                return;

        match_file(site, queries, pool_format(pool, "%s/" CNF_FILE, site->dir), &site->edited);

        site->jar_command = pool_take(pool, installer_jar_command(site->dir));
        site->scripts_outdated = installer_find(site->dir, &installer, NULL) >= 0 && installer.jar;

        /* The query takes time, and matters only if the file has a node that could replace the member. */
        STRV_FOREACH (member, site->edited.missing)
                if ((site->edited.others || cnf_replacement(&site->edited)) &&
                    queries->member_is_down(*member, queries->userdata))
                        strv_append(&silent, *member);
        site->silent = keep_list(silent, pool);
        add_schedules(site, pool);
}

void site_gather(SiteFacts *site, const InstallerRun *run, const SiteQueries *queries, Pool **pool) {
        if (run)
                add_run(site, run, pool);
        if (!site->dir)
                site->dir = pool_take(pool, find_installer_dir());

        site_read_history(site, run, pool);
        if (!site->members)
                return;

        match_file(site, queries, CNF_INSTALLED, &site->installed);

        inspect_directory(site, queries, pool);

        site->member_host = find_member_host(site);
        site->needs_repair = files_need_repair(site, queries->removed);

        /* The operator has given up the replacement once nothing lists the dead member any more. */
        if (!site->needs_repair && !site->members_changed && !site->installed.others)
                site->successor = NULL;
        assume_edited_cnf(site, pool);
}

/* ---- the doctor ---- */

static int match_with_view(const SiteFacts *site, const ClusterCnf *cnf, void *userdata, CnfDifference *ret) {
        View *v = userdata;
        _cleanup_json_ json_t *answers = view_host_addresses(v);

        return cnf_match_file(cnf, &(CnfEvidence){ site, answers }, &v->pool, ret);
}

static bool is_down_in_view(const char *address, void *view) {
        const ViewMember *m = view_member_at(view, address);

        return m && !member_works(m) && !member_runs_without_status(m);
}

void site_gather_from_view(View *v, const char *dir, const InstallerRun *run, SiteFacts *ret) {
        _cleanup_strv_ char **members = NULL;

        FOREACH_VIEW_MEMBER (m, v)
                if (v->cluster.source == LIST_OF_QUORUM && member_address(m))
                        strv_append(&members, m->address);

        *ret = (SiteFacts){ .dir = pool_text(&v->pool, dir) };
        ret->members = keep_list(members, &v->pool);
        site_gather(ret, run, &(SiteQueries){ match_with_view, is_down_in_view, v, &v->removed }, &v->pool);
}
