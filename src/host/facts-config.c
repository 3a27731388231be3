/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "facts-config.h"

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/data-directory.h"
#include "disk/roots.h"
#include "etcd-account.h"
#include "facts-data.h"
#include "free-space.h"
#include "host/clients/client-folder.h"
#include "settings.h"
#include "systemd/unit-state.h"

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

void config_add_facts(HostFacts *facts, const UnitState *unit) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = config_yaml_read(DH_ETCD_CONFIG, &c, &why);

        facts->has_config = r >= 0;
        if (r >= 0)
                add_config_yaml(facts, unit, c);
        else if (r != -ENOENT)
                facts->config_error = pool_text(&facts->pool, error_text(why, r));
        add_trust(facts, c, unit);
        data_add_directory(facts, c);
        facts->identity = data_read_identity(c);
        data_add_removed_members(facts);
        add_obstacles(facts, c, unit);
        facts->data_directories = pool_take_json(&facts->pool, data_list_directories());
        facts->data_parent_free_bytes = free_bytes(DH_ETCD_DATA_PARENT);
}
