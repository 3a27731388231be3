/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Describe: the facts of this host. What cannot be found out is null or absent: a host may be new, half set up or
 * broken, and says so in its facts instead of failing. */

#include <signal.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <sys/stat.h>
#include <systemd/sd-id128.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/digest.h"
#include "basic/firewall.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/tcp-table.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/vendor-scripts.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"
#include "describe.h"
#include "disk/data-directory.h"
#include "disk/data-owner.h"
#include "disk/data-path.h"
#include "disk/database-index.h"
#include "disk/history/history.h"
#include "disk/lock-file.h"
#include "disk/own-address.h"
#include "disk/roots.h"
#include "disk/set-aside.h"
#include "disk/wal-head.h"
#include "host/after-undo.h"
#include "host/barriers.h"
#include "host/boot-mounts.h"
#include "host/clients/client-folder.h"
#include "host/etcd-account.h"
#include "host/etcd-binary.h"
#include "host/free-space.h"
#include "host/member-ready.h"
#include "host/plain-start.h"
#include "host/settings.h"
#include "host/unit-proxy.h"
#include "systemd/stopped-member.h"
#include "systemd/system-versions.h"
#include "systemd/unit-dependents.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define DIRECTORIES_MAX 256U
#define LISTENERS_MAX 1024U
#define NAMES_MAX 256U
#define ENTRIES_MAX 2048U
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

/* ---- the machine ---- */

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

/* ---- the vendor's files ---- */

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

static const char *package_digest(Pool **pool) {
        char hex[DIGEST_HEX_SIZE];

        return digest_file(DH_PACKAGE, hex) < 0 ? NULL : pool_strdup(pool, hex);
}

/* ---- the configuration ---- */

static void add_config_yaml(HostFacts *facts, const UnitState *unit, const ConfigYaml *c) {
        _cleanup_free_ char *text = NULL;
        json_t *settings = NULL;
        size_t size;

        facts->config.name = pool_text(&facts->pool, c->name);
        facts->config.wal_dir = pool_text(&facts->pool, c->wal_dir);
        facts->config.initial_cluster = pool_text(&facts->pool, c->initial_cluster);
        facts->config.initial_cluster_state = pool_text(&facts->pool, c->initial_cluster_state);
        facts->config.initial_cluster_token = pool_text(&facts->pool, c->initial_cluster_token);
        facts->config.initial_advertise_peer_urls = pool_text(&facts->pool, c->initial_advertise_peer_urls);
        facts->config.advertise_client_urls = pool_text(&facts->pool, c->advertise_client_urls);
        facts->config.strict_reconfig_check = c->strict_reconfig_check;
        facts->config.force_new_cluster = c->force_new_cluster;
        if (untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, NULL) < 0)
                return;
        if (config_yaml_shared_settings(text, size, &settings, NULL) >= 0)
                facts->config.settings = pool_take_json(&facts->pool, settings);
        settings_add_facts(facts, unit, text, size);
}

static void add_authorities_of(char **pem, const char *path) {
        _cleanup_free_ char *text = NULL, *found = NULL, *missing = NULL, *joined = NULL;

        if (!path || untrusted_path_read(path, PEM_SIZE_MAX, &text, NULL, NULL) < 0 ||
            authorities_of(text, &found, NULL) < 0 || authorities_missing(*pem, found, &missing, NULL) < 0)
                return;
        joined = format("%s%s", *pem, missing);
        free(*pem);
        *pem = TAKE_PTR(joined);
}

const CertificateFacts *describe_certificates(Pool **pool, const char *of_peers, const char *of_clients,
                                              size_t *ret_n) {
        const char *paths[] = { of_peers, streq(of_peers, of_clients) ? NULL : of_clients };
        CertificateFacts *list = pool_calloc(pool, ELEMENTSOF(paths), sizeof(CertificateFacts));

        *ret_n = 0;
        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *text = NULL;
                uint64_t from, until;

                if (paths[i] && untrusted_path_read(paths[i], PEM_SIZE_MAX, &text, NULL, NULL) >= 0 &&
                    certificate_validity(text, &from, &until, NULL) >= 0)
                        list[(*ret_n)++] =
                                (CertificateFacts){ pool_text(pool, paths[i]), (int64_t) from, (int64_t) until };
        }
        return list;
}

/* A running etcd serves with the certificates that its config.yaml named before the damage. */
static char *search_certificates(const UnitState *unit) {
        ServiceAccount etcd;

        if (etcd_account_of_unit(unit, &etcd, NULL) < 0)
                return NULL;

        return member_tls_search(etcd.uid);
}

static void add_trust(HostFacts *facts, const ConfigYaml *c, const UnitState *unit) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ char *pem = facts->config_error ? search_certificates(unit) : xstrdup("");

        if (c && config_load(NULL, &config, NULL, NULL) < 0)
                config = NULL;
        if (c)
                facts->tls = member_tls_describe(c, config ? config->etcd_ca_file : NULL, &facts->pool);
        if (c && pem) {
                add_authorities_of(&pem, c->peer.trusted_ca_file);
                add_authorities_of(&pem, c->client.trusted_ca_file);
        }
        facts->authorities = pool_text(&facts->pool, pem ?: "");
        facts->certificates = describe_certificates(&facts->pool, c ? c->peer.cert_file : NULL,
                                                    c ? c->client.cert_file : NULL, &facts->n_certificates);
}

typedef struct Content {
        HostFacts *facts;
        uint64_t bytes;
        char *link; /* the last one that was found */
} Content;

static int add_data_entry(int fd, const char *path, const struct stat *st, void *userdata) {
        Content *c = userdata;
        HostFacts *facts = c->facts;

        if (!facts->data_directory.denied && facts->etcd_uid >= 0 &&
            data_entry_is_denied(path, st, (uid_t) facts->etcd_uid))
                facts->data_directory.denied = pool_text(&facts->pool, *path ? path : ".");

        if (fnmatch("member/snap/*.snap", path, FNM_PATHNAME) == 0)
                facts->data_directory.has_raft_snapshot = true;

        c->bytes += S_ISREG(st->st_mode) ? (uint64_t) st->st_blocks * 512 : 0;
        if (S_ISLNK(st->st_mode)) {
                free(c->link);
                c->link = xstrdup(path);
        }
        return 0;
}

static bool is_beside_state(const char *path) {
        struct stat state, other;

        return path && stat(DHETCD_STATE_DIR, &state) >= 0 && stat(path, &other) >= 0 && state.st_dev == other.st_dev;
}

static void add_data_directory(HostFacts *facts, const ConfigYaml *c) {
        const char *path = c ? c->data_dir : NULL;
        DataDirectoryState state = DATA_DIRECTORY_ABSENT;
        _cleanup_free_ char *real = NULL, *data = NULL;
        _cleanup_free_ Error *refused = NULL;
        Content content = { .facts = facts };
        bool known = !facts->config_error; /* otherwise data-dir may be anywhere */

        if (data_path_find_configured(path ?: DH_ETCD_DATA_PARENT "/ID", &real, &refused) >= 0)
                (void) (data_path_check_writable(real, &refused) < 0);
        if (path)
                known = data_directory_state(path, &state, NULL) >= 0;
        if (path && known && untrusted_path_resolve(path, &data, NULL) >= 0)
                (void) (data_owner_each(data, add_data_entry, &content, NULL) < 0); /* then what was found so far */
        facts->data_directory.path = pool_text(&facts->pool, path);
        facts->data_directory.refused = host_facts_add_problem(facts, refused);
        facts->data_directory.state =
                pool_text(&facts->pool, known ? data_directory_state_to_string(state) : "unknown");
        facts->data_directory.link = pool_text(&facts->pool, content.link);
        facts->data_directory.used_bytes = (int64_t) content.bytes;
        facts->data_directory.free_bytes = free_bytes(path ?: DH_ETCD_DATA_PARENT);
        facts->state_with_data = c && (is_beside_state(path) || is_beside_state(c->wal_dir));
        free(content.link);
}

/* The data directories of all clusters this host ever was in: a new node has no config.yaml yet that would name its
 * own. */
static json_t *data_directories(void) {
        _cleanup_(closedirp) DIR *d = opendir(DH_ETCD_DATA_PARENT);
        json_t *list = json_object();
        struct dirent *e;

        while (d && (e = readdir(d)) && json_object_size(list) < DIRECTORIES_MAX) {
                _cleanup_free_ char *path = format("%s/%s", DH_ETCD_DATA_PARENT, e->d_name);
                _cleanup_free_ char *wal = format("%s/%s/member/wal", DH_ETCD_DATA_PARENT, e->d_name);
                DataDirectoryState state;

                if (e->d_name[0] == '.' || data_directory_state(path, &state, NULL) < 0)
                        continue;

                const DirectoryFacts entry = {
                        .state = data_directory_state_to_string(state),
                        .free_bytes = free_bytes(path),
                        .identity = wal_read_identity(wal),
                };
                (void) json_object_set_new(list, e->d_name, record_write(directory_facts_type(), &entry));
        }
        return list;
}

/* Somebody has changed data-dir and not restarted etcd: the next start would begin with other data, or with none. */
static void add_obstacles(HostFacts *facts, const ConfigYaml *c, const UnitState *unit) {
        _cleanup_(obstacles_done) Obstacles obstacles = {};

        host_add_obstacles(&obstacles);
        client_folders_add_obstacles(&obstacles);
        if (c && c->data_dir && streq(unit->active_state, "active") && host_facts_data_is_known(facts) &&
            !data_directory_runs(c->data_dir))
                obstacle_add(&obstacles, "etcd is running, but not on %s, the data-dir of %s", c->data_dir,
                             DH_ETCD_CONFIG,
                             advise_text("Correct data-dir, or restart etcd and check that it has its data"));

        (void) host_facts_add_problem(facts, obstacles.first);
        facts->obstacles = pool_texts(&facts->pool, obstacles.texts);
}

static MemberIdentity read_identity(const ConfigYaml *c) {
        _cleanup_free_ char *path = NULL;

        if (!c || !c->data_dir)
                return (MemberIdentity){};

        path = c->wal_dir ? xstrdup(c->wal_dir) : format("%s/member/wal", c->data_dir);
        return wal_read_identity(path);
}

static void add_removed_members(HostFacts *facts) {
        _cleanup_strv_ char **ids = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (!facts->data_directory.path)
                return;

        fd = database_open(facts->data_directory.path, NULL);
        if (fd < 0 || database_read_removed(fd, &ids) < 0)
                return;

        facts->removed.known = true;
        facts->removed.ids = pool_texts(&facts->pool, ids);
}

static void add_config(HostFacts *facts, const UnitState *unit) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = config_yaml_read(DH_ETCD_CONFIG, &c, &why);

        facts->has_config = r >= 0;
        if (r >= 0)
                add_config_yaml(facts, unit, c);
        else if (r != -ENOENT)
                facts->config_error = pool_text(&facts->pool, error_text(why, r));
        add_trust(facts, c, unit);
        add_data_directory(facts, c);
        facts->identity = read_identity(c);
        add_removed_members(facts);
        add_obstacles(facts, c, unit);
        facts->data_directories = pool_take_json(&facts->pool, data_directories());
        facts->data_parent_free_bytes = free_bytes(DH_ETCD_DATA_PARENT);
}

/* ---- ourselves ---- */

static void add_lock(HostFacts *facts) {
        _cleanup_(host_lock_done) HostLock lock = {};

        if (host_lock_read(&lock, NULL) <= 0)
                return;
        facts->lock.job = pool_text(&facts->pool, lock.job);
        facts->lock.coordinator = pool_text(&facts->pool, lock.coordinator);
}

static void add_history(HostFacts *facts) {
        _cleanup_(history_status_done) HistoryStatus status = {};
        _cleanup_(history_done) History history = {};
        const HistoryEntry *last = &history.last;
        _cleanup_strv_ char **left_out = NULL, **awaited = NULL;
        const EntryHost *self;
        Unfinished *unfinished;
        bool is_copy;

        history_read_own(&history, &status);

        /* A copy of a member's machine has the history of the original cluster, until its first job. */
        self = entry_own_host(last);
        is_copy = facts->has_config && history.n > 0 && !self;
        if (is_copy)
                status.state.rivals = NULL;

        record_copy(history_status_type(), &status, &facts->pool, &facts->history);

        if (is_copy || (facts->cluster_id && !streq(facts->cluster_id, last->cluster_id))) /* or installed anew */
                return;

        /* Other data than that of the member which left shows that the host was set up again by hand. */
        if (self && self->left_by) {
                if (facts->identity.cluster_id != 0 && !identity_matches(&self->identity, &facts->identity))
                        return;
                facts->left_by = pool_text(&facts->pool, self->left_by);
        }

        FOREACH_ITEM (host, last, hosts) {
                if (host->left_out)
                        strv_append(&left_out, host->address);
                if (host->left_by && host_is_awaited(&status.state, host))
                        strv_append(&awaited, host->address);
        }
        if (self && self->member)
                facts->awaited = pool_texts(&facts->pool, awaited);
        if (last->origin && self && self->member) {
                facts->origin.job = pool_text(&facts->pool, last->origin->job);
                facts->origin.left_out = pool_texts(&facts->pool, left_out);
        }

        if (!last->unfinished)
                return;
        facts->unfinished = unfinished = pool_calloc(&facts->pool, 1, sizeof(Unfinished));
        record_copy(unfinished_type(), last->unfinished, &facts->pool, unfinished);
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

/* Readers subtract ready_usec from time_usec. That span must not change when the wall clock is set, as after a boot. */
static int64_t usec_since(uint64_t monotonic_usec) {
        struct timespec now;

        (void) clock_gettime(CLOCK_MONOTONIC, &now);
        return (int64_t) ((uint64_t) now.tv_sec * USEC_PER_SEC + (uint64_t) now.tv_nsec / 1000 - monotonic_usec);
}

/* etcd handles SIGTERM, and so does a wrapper that passes the signal on. */
static bool lacks_sigterm_handler(uint32_t pid) {
        _cleanup_free_ char *path = format("/proc/%u/status", (unsigned) pid);
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        unsigned long long caught;
        char line[256];

        while (f && fgets(line, sizeof(line), f))
                if (sscanf(line, "SigCgt: %llx", &caught) == 1)
                        return !(caught & 1ULL << (SIGTERM - 1));
        return false;
}

/* Returns the setting of dh-etcd.service that prevents a job from stopping and starting etcd, or NULL. */
static const char *restart_obstacle_find(const UnitState *unit) {
        if (unit->refuses_stop)
                return "RefuseManualStop=yes";
        if (unit->refuses_start)
                return "RefuseManualStart=yes";
        if (unit->has_stop_command)
                return NULL;
        if (streq(unit->kill_mode, "none"))
                return "KillMode=none";
        if (streq(unit->kill_mode, "process") && streq(unit->active_state, "active") &&
            lacks_sigterm_handler(unit->main_pid))
                return "KillMode=process, which stops only the wrapper around etcd";
        return NULL;
}

static void add_unit(HostFacts *facts, const UnitState *u) {
        facts->unit.load_state = pool_text(&facts->pool, u->load_state);
        facts->unit.active_state = pool_text(&facts->pool, u->active_state);
        facts->unit.sub_state = pool_text(&facts->pool, u->sub_state);
        facts->unit.unit_file_state = pool_text(&facts->pool, u->unit_file_state);
        facts->unit.invocation_id = pool_text(&facts->pool, u->invocation_id);
        facts->unit.program = pool_text(&facts->pool, u->program);
        if (u->program) {
                _cleanup_free_ char *etcd = etcd_binary_find(u, &facts->unit.etcd_guessed);

                facts->unit.etcd = pool_text(&facts->pool, etcd);
        }
        facts->unit.restart_obstacle = restart_obstacle_find(u);
        facts->unit.plain = unit_starts_etcd_plainly(u);
        facts->unit.job = u->job != 0;
        facts->unit.started_usec = (int64_t) u->started_usec;
        if (u->ready_usec > 0)
                facts->unit.ready_usec = facts->time_usec - usec_since(u->ready_usec);
        if (u->exec_main_code == CLD_EXITED && u->exec_main_status == 0 && u->left_usec > u->ready_usec)
                facts->unit.served_usec = u->left_usec - u->ready_usec;
}

/* Readers take "active" to mean that etcd has had a quorum, so every unit is described as if it had Type=notify. */
static int read_etcd_unit(const Call *c, UnitState *ret, Error **reterr) {
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, ret, reterr);
        if (r < 0)
                return r;
        if (!streq(ret->active_state, "active") || !member_is_starting(c, ret))
                return 0;

        free(ret->active_state);
        free(ret->sub_state);
        ret->active_state = xstrdup("activating");
        ret->sub_state = xstrdup("start");
        ret->ready_usec = ret->left_usec = 0;
        return 0;
}

static void add_account(HostFacts *facts, const UnitState *u) {
        _cleanup_strv_ char **groups = strv_copy(u->groups);
        ServiceAccount etcd;

        if (!unit_user(u) || etcd_account_of_unit(u, &etcd, NULL) < 0)
                return;

        facts->etcd_uid = etcd.uid;
        facts->unit.user = pool_text(&facts->pool, etcd.name);
        if (u->group && *u->group)
                strv_append(&groups, u->group);
        facts->unit.groups = pool_texts(&facts->pool, groups);
        facts->unit.user_changed = etcd_runs_as_other_account(u, &etcd);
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

typedef struct Listeners {
        json_t *ports;
        char **urls;
} Listeners;

static void add_listener(const TcpEntry *entry, void *userdata) {
        static const uint16_t of_etcd[] = { DH_ETCD_CLIENT_PORT, DH_ETCD_PEER_PORT, SCRATCH_CLIENT_PORTS };
        _cleanup_free_ char *url = NULL;
        uint16_t port = entry->local_port;
        Listeners *found = userdata;

        if (entry->state != TCP_LISTEN)
                return;

        for (size_t i = 0; i < ELEMENTSOF(of_etcd); i++)
                if (port == of_etcd[i] && !host_facts_listens(&(HostFacts){ .listening = found->ports }, port))
                        (void) json_array_append_new(found->ports, json_integer(port));

        url = address_url(entry->local, port);
        if (strv_length(found->urls) < LISTENERS_MAX)
                strv_append_once(&found->urls, url);
}

/* Sets the facts `listening` and `listeners` from this host's open TCP ports. */
static void listeners_add_facts(HostFacts *facts) {
        Listeners found = { .ports = json_array() };

        (void) tcp_table_walk(add_listener, &found);
        facts->listening = pool_take_json(&facts->pool, found.ports);
        facts->listeners = pool_texts(&facts->pool, found.urls);
        strv_free(found.urls);
}

/* What works on this host now, and would not work after its next boot. */

/* These are the units of the distributions' packages and of the snap. A site may have made one an alias of dh-etcd. */
static void add_other_etcd(sd_bus *bus, HostFacts *facts) {
        static const char *const units[] = { "etcd.service", "snap.etcd.etcd.service" };

        for (size_t i = 0; i < ELEMENTSOF(units); i++) {
                _cleanup_(unit_state_done) UnitState other = {};
                _cleanup_free_ char *id = NULL;

                if (unit_read_state(bus, units[i], &other, NULL) < 0 || !streq(other.unit_file_state, "enabled"))
                        continue;

                id = unit_read_property(bus, units[i], "Id");
                if (!id || streq(id, DH_ETCD_UNIT))
                        continue;

                facts->other_etcd.unit = units[i];
                facts->other_etcd.running = streq(other.active_state, "active");
                return;
        }
}

static bool is_disabled(sd_bus *bus, const char *unit) {
        _cleanup_(unit_state_done) UnitState state = {};

        if (unit_read_state(bus, unit, &state, NULL) < 0)
                return false;
        return streq(state.unit_file_state, "disabled") || streq(state.unit_file_state, "masked");
}

/* Fills in other_etcd and next_boot. The data directory must be in `facts` already. */
static void next_boot_add_facts(sd_bus *bus, HostFacts *facts) {
        add_other_etcd(bus, facts);
        boot_mounts_add_facts(bus, facts);
        facts->next_boot.no_recovery = is_disabled(bus, "dhetcd-recover.service");
}

/* The folders belong to other accounts, whose links are not followed. */
static char **plain_paths_in(const char *folder) {
        _cleanup_strv_ char **names = NULL, **paths = NULL;
        _cleanup_free_ char *real = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (untrusted_path_resolve(folder, &real, NULL) < 0)
                return NULL;

        fd = untrusted_path_open(real);
        if (fd < 0 || list_directory(fd, NAMES_MAX, &names) < 0)
                return NULL;

        STRV_FOREACH (name, names) {
                if (**name == '.' || (*name)[strspn(*name, PLAIN_CHARACTERS)] != '\0' || strstr(*name, "dhetcd"))
                        continue;

                strv_appendf(&paths, "%s/%s", folder, *name);
        }
        return TAKE_PTR(paths);
}

static void add_outline_paths(json_t *outline, char *const *paths) {
        STRV_FOREACH (path, paths)
                if (json_object_size(outline) < ENTRIES_MAX)
                        (void) json_object_set_new(outline, *path, json_string(""));
}

/* Returns HostFacts.outline of this host, without what cannot be read. */
static json_t *host_outline(void) {
        static const char *const folders[] = { "/etc/systemd/system/" DH_ETCD_UNIT ".d", (DH_ETCD_LATEST),
                                               (DH_CLIENT_DIR) };
        _cleanup_free_ char *text = NULL;
        json_t *outline = NULL;
        size_t size;

        if (untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, NULL) < 0 ||
            config_own_settings_read(text, size, &outline) < 0)
                outline = json_object();

        for (size_t i = 0; i < ELEMENTSOF(folders); i++) {
                _cleanup_strv_ char **paths = plain_paths_in(folders[i]);

                add_outline_paths(outline, paths);
                STRV_FOREACH (path, paths) {
                        _cleanup_strv_ char **below = plain_paths_in(*path);

                        add_outline_paths(outline, below);
                }
        }
        return outline;
}

int describe_this_host(const Call *c, HostFacts *ret, Error **reterr) {
        _cleanup_strv_ char **addresses = host_addresses(), **dependents = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = read_etcd_unit(c, &unit, reterr);
        if (r < 0)
                return r;

        *ret = (HostFacts){ .etcd_uid = -1, .data_parent = { -1, -1 } };
        add_identity(ret);
        ret->system = pool_take(&ret->pool, system_versions(c->bus));
        ret->addresses = pool_texts(&ret->pool, addresses);
        add_scripts(ret);
        ret->outline = pool_take_json(&ret->pool, host_outline());
        ret->cluster_id = cluster_id(&ret->pool);
        add_account(ret, &unit);
        add_config(ret, &unit);
        barriers_add_facts(&unit, ret);
        (void) (set_aside_find(ret, /* with_displaced= */ true) < 0);
        ret->state_free_bytes = free_bytes(DHETCD_STATE_DIR);
        ret->run_free_bytes = free_bytes("/run/systemd");
        add_unit(ret, &unit);
        if (unit_list_dependents(c->bus, DH_ETCD_UNIT, &dependents, NULL) >= 0)
                ret->unit.dependents = pool_texts(&ret->pool, dependents);
        ret->unit.blocked = path_exists(START_BLOCK_PATH) > 0;
        unit_proxy_add_facts(c->bus, &unit, ret);
        next_boot_add_facts(c->bus, ret);
        ret->firewall = find_firewall(c->bus);
        ret->package_digest = package_digest(&ret->pool);
        listeners_add_facts(ret);
        add_lock(ret);
        add_backup_directory(ret);
        free_space_add_inodes(ret);
        add_history(ret);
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
