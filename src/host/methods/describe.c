/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Describe: the facts of this host. What cannot be found out is null or absent: a host may be new, half set up or
 * broken, and says so in its facts instead of failing. */

#include <sys/stat.h>
#include <unistd.h>

#include "basic/config.h"
#include "basic/firewall.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"
#include "describe.h"
#include "disk/lock-file.h"
#include "disk/own-address.h"
#include "disk/set-aside.h"
#include "host/after-undo.h"
#include "host/barriers.h"
#include "host/facts-config.h"
#include "host/facts-history.h"
#include "host/facts-unit.h"
#include "host/free-space.h"
#include "host/listeners.h"
#include "host/next-boot.h"
#include "host/outline.h"
#include "host/unit-proxy.h"
#include "systemd/stopped-member.h"
#include "systemd/system-versions.h"
#include "systemd/unit-dependents.h"
#include "systemd/unit-state.h"

static void add_identity(HostFacts *facts) {
        char text[SD_ID128_STRING_MAX], name[256] = "";
        sd_id128_t id;

        (void) gethostname(name, sizeof(name) - 1);
        facts->version = pool_text(&facts->pool, DHETCD_VERSION);
        facts->hostname = pool_text(&facts->pool, name);
        if (sd_id128_get_boot(&id) >= 0)
                facts->boot_id = pool_text(&facts->pool, sd_id128_to_string(id, text));
        facts->time_usec = (int64_t) now_real();
}

static void add_scripts(HostFacts *facts) {
        _cleanup_free_ char *latest = realpath(DH_LATEST, NULL);
        _cleanup_free_ Error *refused = NULL;
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);

        facts->scripts_write_elsewhere = config->script_write_paths;
        facts->scripts_lack_permission = !config->scripts_writable_by_others;
        facts->scripts_need_permission =
                config->scripts_writable_by_others && vendor_scripts_check_owners(NULL) == -EPERM;
        if (latest)
                facts->deephaven_version = pool_text(&facts->pool, strrchr(latest, '/') + 1);
        facts->vendor_scripts = pool_take_json(
                &facts->pool,
                json_pack("{sb sb sb sb}", "config_generator.sh", access(DH_CONFIG_GENERATOR, X_OK) >= 0,
                          "config_packager.sh", access(DH_CONFIG_PACKAGER, X_OK) >= 0, "enable_dh_etcd_systemd.sh",
                          access(DH_ENABLE_SYSTEMD, X_OK) >= 0, "dh_users", access(DH_USERS_FILE, R_OK) >= 0));
        if (vendor_scripts_check(&refused) < 0)
                facts->vendor_scripts_refused = host_facts_add_problem(facts, CAUSE(refused, -EPERM));
}

/* The last part of what the link "latest" leads to. */
static const char *cluster_id(Pool **pool) {
        char link[PATH_MAX];
        ssize_t n = readlink(DH_ETCD_LATEST, link, sizeof(link) - 1);
        const char *slash;

        if (n <= 0)
                return NULL;
        while (n > 1 && link[n - 1] == '/')
                n--;
        link[n] = '\0';
        slash = strrchr(link, '/');
        return pool_text(pool, slash ? slash + 1 : link);
}

static void add_lock(HostFacts *facts) {
        _cleanup_(host_lock_done) HostLock lock = {};

        if (host_lock_read(&lock, NULL) <= 0)
                return;
        facts->lock.job = pool_text(&facts->pool, lock.job);
        facts->lock.coordinator = pool_text(&facts->pool, lock.coordinator);
}

static void add_backup_directory(HostFacts *facts) {
        const char *data = facts->data_directory.path;
        _cleanup_(config_freep) Config *config = NULL;
        struct stat backups, st;

        if (config_load(NULL, &config, NULL, NULL) < 0 || !config->backup_directory)
                return;
        facts->backup_directory.path = pool_text(&facts->pool, config->backup_directory);
        facts->backup_directory.free_bytes = free_bytes(config->backup_directory);
        facts->backup_directory.with_data = data && stat(config->backup_directory, &backups) >= 0 &&
                                            stat(data, &st) >= 0 && backups.st_dev == st.st_dev;
}

static const char *find_firewall(sd_bus *bus) {
        _cleanup_(unit_state_done) UnitState firewalld = {};
        _cleanup_free_ char *ufw = NULL;

        if (unit_read_state(bus, "firewalld.service", &firewalld, NULL) >= 0 && unit_runs(&firewalld))
                return FIREWALL_FIREWALLD;
        if (read_file(UFW_CONF, UFW_CONF_SIZE_MAX, /* follow= */ true, &ufw, NULL) < 0)
                return NULL;

        for (char *rest = ufw; rest;)
                if (strncmp(strsep(&rest, "\n"), UFW_ENABLED, strlen(UFW_ENABLED)) == 0)
                        return FIREWALL_UFW;
        return NULL;
}

int describe_this_host(const Call *c, HostFacts *ret, Error **reterr) {
        _cleanup_strv_ char **addresses = host_addresses(), **dependents = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = unit_read_etcd(c, &unit, reterr);
        if (r < 0)
                return r;

        *ret = (HostFacts){ .etcd_uid = -1, .data_parent = { -1, -1 } };
        add_identity(ret);
        ret->system = pool_take(&ret->pool, system_versions(c->bus));
        ret->addresses = pool_texts(&ret->pool, addresses);
        add_scripts(ret);
        ret->outline = pool_take_json(&ret->pool, host_outline());
        ret->cluster_id = cluster_id(&ret->pool);
        unit_add_account(ret, &unit);
        config_add_facts(ret, &unit);
        barriers_add_facts(&unit, ret);
        (void) (set_aside_find(ret, /* with_displaced= */ true) < 0);
        ret->state_free_bytes = free_bytes(DHETCD_STATE_DIR);
        ret->run_free_bytes = free_bytes("/run/systemd");
        unit_add_facts(ret, &unit);
        if (unit_list_dependents(c->bus, DH_ETCD_UNIT, &dependents, NULL) >= 0)
                ret->unit.dependents = pool_texts(&ret->pool, dependents);
        ret->unit.blocked = path_exists(START_BLOCK_PATH) > 0;
        unit_proxy_add_facts(c->bus, &unit, ret);
        next_boot_add_facts(c->bus, ret);
        ret->firewall = find_firewall(c->bus);
        ret->has_package = access(DH_PACKAGE, R_OK) == 0;
        listeners_add_facts(ret);
        add_lock(ret);
        add_backup_directory(ret);
        free_space_add_inodes(ret);
        history_add_facts(ret);
        return 0;
}

int describe_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = describe_this_host(c, &facts, reterr);
        if (r < 0)
                return r;

        if (c->request.describe.after_undo) {
                r = after_undo_facts(c, &facts, reterr);
                if (r < 0)
                        return r;
        }

        *ret = host_facts_write(&facts);
        return 0;
}
