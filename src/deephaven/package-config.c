/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-config.h"

#include "basic/string-util.h"
#include "package-check.h"

static bool may_be_config(const PackageEntry *e) {
        const char *suffix = strrchr(e->path, '.');

        if (!package_entry_is_file(e) || path_is_below(e->path, PACKAGE_TOP "/client"))
                return false;

        return streq(suffix, ".yaml") || streq(suffix, ".yml") || strstr(e->data, "\ninitial-cluster:");
}

static bool has_placeholders(const ConfigYaml *c) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        char host[HOST_MAX];
        uint16_t port;

        if (c->initial_advertise_peer_urls && host_from_url(c->initial_advertise_peer_urls, host, &port) < 0)
                return true;

        return c->initial_cluster && cluster_entries_parse(c->initial_cluster, &entries, NULL) < 0;
}

ConfigYaml *package_entry_read_config(const PackageEntry *e) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;

        if (!may_be_config(e) || config_yaml_parse(e->data, e->size, &c, NULL) < 0)
                return NULL;
        if ((!c->initial_cluster && !c->initial_advertise_peer_urls) || has_placeholders(c))
                return NULL;

        return TAKE_PTR(c);
}
