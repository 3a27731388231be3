/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads the version of the installed etcd, and the nodes that the vendor's package and cluster.cnf name. */

#include <fnmatch.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/process.h"
#include "basic/service-account.h"
#include "basic/untrusted-path.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/cnf/cnf-nodes.h"
#include "deephaven/package-archive.h"
#include "deephaven/package.h"
#include "parts.h"

#define VERSION_SECONDS 20U

static int read_etcd_version(const char *program, SurveyAnswer *answer, Error **reterr) {
        const char *const argv[] = { program, "--version", NULL };
        _cleanup_free_ char *output = NULL;
        char version[32];
        int r;

        if (program[0] != '/' || !streq(strrchr(program, '/'), "/etcd"))
                return fail(reterr, -EINVAL, "%s starts %s, not etcd itself", DH_ETCD_UNIT, SHORT(program));

        answer->etcd.no_program = access(program, F_OK) < 0 && errno == ENOENT;

        r = program_read(argv, VERSION_SECONDS, &output);
        if (r < 0)
                return fail(reterr, r, "%s cannot be run: %s", SHORT(program), strerror(-r));
        if (r > 0 || sscanf(output, "etcd Version: %31[0-9a-z.+-]", version) != 1)
                return fail(reterr, -EBADMSG, "\"%s --version\" prints no version", SHORT(program));

        answer->etcd.version = pool_strdup(&answer->pool, version);
        return 0;
}

int survey_etcd_version(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        ServiceAccount account;
        int r;

        r = read_etcd_version(request->etcd, answer, &why);
        answer->etcd.error = error_line(answer, r, why);

        if (request->account)
                answer->etcd.no_account = service_account_find(request->account, NULL, NULL, &account, NULL) == -ESRCH;
        if (answer->etcd.no_program || answer->etcd.no_account)
                answer->etcd.has_usual =
                        (access("/usr/bin/etcd", F_OK) >= 0 || access("/usr/local/bin/etcd", F_OK) >= 0) &&
                        service_account_find("etcd", NULL, NULL, &account, NULL) >= 0;
        return 0;
}

static void add_endpoints(char ***list, const char *text) {
        _cleanup_strv_ char **urls = NULL;

        endpoints_split(text, &urls);
        STRV_FOREACH (url, urls)
                strv_append_once(list, *url);
}

static int read_package(char ***endpoints, Error **reterr) {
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

        for (const PackageEntry *entry = package->entries; entry < package->entries + package->n; entry++)
                if (package_entry_is_file(entry) &&
                    fnmatch("dh-etcd/client/*/endpoints", entry->path, FNM_PATHNAME) == 0)
                        add_endpoints(endpoints, entry->data);
        return 0;
}

int survey_package(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_strv_ char **endpoints = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = read_package(&endpoints, &why);

        answer->package.error = error_line(answer, r, why);
        if (r < 0)
                return 0;

        answer->package.endpoints = pool_texts(&answer->pool, endpoints);
        return 0;
}

static int read_cnf(SurveyAnswer *answer, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        int r;

        r = cluster_cnf_read(CNF_INSTALLED, &cnf, reterr);
        if (r < 0)
                return r;

        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        answer->cnf_nodes = pool_calloc(&answer->pool, nodes->n, sizeof(CnfEtcdNode));

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                const char *host = node->host && cnf_host_is_valid(node->host) ? node->host : NULL;

                if (node->etcd)
                        answer->cnf_nodes[answer->n_cnf_nodes++] = (CnfEtcdNode){
                                .host = pool_text(&answer->pool, host),
                                .addresses = pool_texts(&answer->pool, node->addresses),
                                .other_roles = pool_texts(&answer->pool, node->other_roles),
                        };
        }
        return 0;
}

int survey_cnf(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r = read_cnf(answer, &why);

        answer->cnf_error = error_line(answer, r, why);
        return 0;
}
