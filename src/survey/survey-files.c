/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads the version of the installed etcd, and the nodes that the vendor's package and cluster.cnf name. */

#include <fnmatch.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/process.h"
#include "basic/untrusted-path.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/cnf/cnf-nodes.h"
#include "deephaven/package-archive.h"
#include "deephaven/package.h"
#include "parts.h"

#define VERSION_SECONDS 20U

/* Sets { "error" } where reading has failed, else { NAME: value }. */
static int set_result(json_t *answer, const char *part, int error, const char *why, const char *name, json_t *value) {
        json_t *result =
                error < 0 ? json_pack("{so}", "error", json_error(error, why)) : json_pack("{sO}", name, value);

        return json_object_set_new(answer, part, result) < 0 ? -ENOMEM : 0;
}

static int read_etcd_version(const char *program, json_t **ret, char **reterr) {
        const char *const argv[] = { program, "--version", NULL };
        _cleanup_free_ char *output = NULL;
        char version[32];
        int r;

        if (program[0] != '/' || !streq(strrchr(program, '/'), "/etcd"))
                return fail(reterr, -EINVAL, "%s starts %s, not etcd itself", DH_ETCD_UNIT, SHORT(program));

        r = program_read(argv, VERSION_SECONDS, &output);
        if (r < 0)
                return fail(reterr, r, "%s cannot be run: %s", SHORT(program), strerror(-r));
        if (r > 0 || sscanf(output, "etcd Version: %31[0-9a-z.+-]", version) != 1)
                return fail(reterr, -EBADMSG, "\"%s --version\" prints no version", SHORT(program));

        *ret = json_string(version);
        return *ret ? 0 : -ENOMEM;
}

int survey_etcd_version(const json_t *input, json_t *answer, char **reterr) {
        _cleanup_json_ json_t *version = NULL;
        _cleanup_free_ char *why = NULL;
        int r = read_etcd_version(json_string_value(input), &version, &why);

        return set_result(answer, "etcd", r, why, "version", version);
}

static int add_endpoints(json_t *list, const char *text) {
        _cleanup_strv_ char **urls = NULL;
        int r;

        r = endpoints_split(text, &urls);
        if (r < 0)
                return r;

        STRV_FOREACH (url, urls)
                if (!json_has_string(list, *url) && json_array_append_new(list, json_string(*url)) < 0)
                        return -ENOMEM;
        return 0;
}

static int read_package(json_t *endpoints, char **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        _cleanup_free_ char *data = NULL;
        size_t size;
        int r;

        r = untrusted_path_read(DH_PACKAGE, PACKAGE_SIZE_MAX, &data, &size, reterr);
        if (r < 0)
                return r;

        r = package_archive_read(data, size, &package, reterr);
        if (r < 0)
                return r;

        for (const PackageEntry *entry = package->entries; entry < package->entries + package->n; entry++) {
                if (!package_entry_is_file(entry) ||
                    fnmatch("dh-etcd/client/*/endpoints", entry->path, FNM_PATHNAME) != 0)
                        continue;

                r = add_endpoints(endpoints, entry->data);
                if (r < 0)
                        return r;
        }
        return 0;
}

int survey_package(const json_t *input, json_t *answer, char **reterr) {
        _cleanup_json_ json_t *endpoints = json_array();
        _cleanup_free_ char *why = NULL;
        int r = read_package(endpoints, &why);

        return set_result(answer, "package", r, why, "endpoints", endpoints);
}

static int read_cnf(json_t *list, char **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        int r;

        r = cluster_cnf_read(CNF_INSTALLED, &cnf, reterr);
        if (r < 0)
                return r;

        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                const char *host = node->host && cnf_host_is_valid(node->host) ? node->host : NULL;

                if (node->etcd && json_array_append_new(list, json_pack("{ss* so}", "host", host, "addresses",
                                                                        json_from_strv(node->addresses))) < 0)
                        return -ENOMEM;
        }
        return 0;
}

int survey_cnf(const json_t *input, json_t *answer, char **reterr) {
        _cleanup_json_ json_t *nodes = json_array();
        _cleanup_free_ char *why = NULL;
        int r = read_cnf(nodes, &why);

        return set_result(answer, "cnf", r, why, "nodes", nodes);
}
