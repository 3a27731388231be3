/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 3: config_generator.sh makes a new package for all nodes of the job, in the order of the node numbers,
 * with the passwords and the CA that the cluster has. Nothing of any host is changed by it. */

#include "basic/error.h"
#include "basic/files/fs.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "deephaven/authorities.h"
#include "deephaven/package.h"

static char *generated_path(const Work *w) {
        return format("%s/%s/package/dh_etcd_config.tgz", DHETCD_HOST_DIR, w->job);
}

/* 1: where it has a config.yaml for one member by name, it has one for each. */
static int has_every_config(const PackageInfo *package, char **reterr) {
        const char *missing = NULL;
        bool any = false;

        STRV_FOREACH (name, package->names) {
                if (strv_contains(package->configured, *name))
                        any = true;
                else if (!missing)
                        missing = *name;
        }
        return any && missing ? fail(reterr, -EUCLEAN, "the package has no config.yaml for '%s'", missing) : 1;
}

/* Addresses of the members and of the job's nodes, by number: as the generator names them. Caller frees. */
static char **all_nodes(const Work *w) {
        _cleanup_strv_ char **nodes = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->number > 0 && strv_append(&nodes, h->address) < 0)
                        return NULL;
        return TAKE_PTR(nodes);
}

/* 1: the package has all of them, in our order, and the cluster's ID. The names in it count the nodes from 1; a new one
 * gets ours when it is unpacked. */
static int package_covers(Work *w, const PackageInfo *package, char **reterr) {
        _cleanup_strv_ char **nodes = all_nodes(w);

        if (!nodes)
                return -ENOMEM;
        if (!streq(package->cluster_id, w->roster.cluster_id))
                return fail(reterr, -EUCLEAN, "the package is of cluster %s instead of %s",
                            package->cluster_id ?: "(none)", w->roster.cluster_id);
        if (strv_length(package->nodes) != strv_length(nodes))
                return fail(reterr, -EUCLEAN, "the package lists %zu nodes instead of %zu", strv_length(package->nodes),
                            strv_length(nodes));
        for (size_t i = 0; nodes[i]; i++)
                if (!streq(package->nodes[i], nodes[i]))
                        return fail(reterr, -EUCLEAN, "the package has %s as node %zu instead of %s", package->nodes[i],
                                    i + 1, nodes[i]);
        return has_every_config(package, reterr);
}

/* The CA certificates in use now: those that the members' config.yaml trust. */
static int present_authorities(Work *w, char **ret, char **reterr) {
        _cleanup_free_ char *all = strdup("");
        int r = on_hosts(w, is_member, describe_host, reterr);

        if (r < 0)
                return r;
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ char *missing = NULL, *joined = NULL;

                r = authorities_missing(all ?: "", h->facts.authorities ?: "", &missing, reterr);
                if (r < 0)
                        return r;
                joined = all ? format("%s%s", all, missing) : NULL;
                if (!joined)
                        return -ENOMEM;
                free(all);
                all = TAKE_PTR(joined);
        }
        *ret = TAKE_PTR(all);
        return *ret ? 0 : -ENOMEM;
}

static int generate_package(Work *w, char **reterr) {
        _cleanup_strv_ char **servers = all_nodes(w);
        _cleanup_free_ char *authorities = NULL;
        int r = present_authorities(w, &authorities, reterr);

        return r < 0 ? r
                     : host_change(work_this_host(w)->client, HOST_METHOD(Generate), w->job, step_generate.name,
                                   json_pack("{so ss ss}", "servers", json_from_strv(servers), "cluster_id",
                                             w->roster.cluster_id, "authorities", authorities),
                                   w->config->step_timeout_usec, reterr);
}

static int generate_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_free_ char *from = generated_path(w), *to = work_package_path(w), *data = NULL;
        _cleanup_(package_info_freep) PackageInfo *package = NULL;
        size_t size;
        int r;

        if (!from || !to)
                return -ENOMEM;
        r = generate_package(w, reterr);
        if (r >= 0)
                r = package_inspect(from, &package, reterr);
        if (r >= 0)
                r = package_covers(w, package, reterr);
        if (r < 0)
                return r;
        r = read_file(from, PACKAGE_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r >= 0)
                r = write_file_durable(to, data, size, 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be kept as %s: %s", from, to, strerror(-r));
        explicit_bzero(data, size);

        r = work_trust(w, package->authorities, reterr);
        if (r > 0) /* whoever takes the job over must trust the new CA as well */
                r = distribute_plan(w, reterr);
        return r < 0 ? r : 0;
}

static void generate_foresee(void *world, StepForecast *f) {
        f->seconds = 2;
        f->why = "config_generator.sh works on copies, and the cluster keeps its ID and its passwords";
}

static const char *const scripts[] = { "generate", NULL };

const Step step_generate = {
        .name = "generate",
        .title = "Generating the configuration package for all nodes",
        .changes = CHANGES_THIS_HOST,
        .scripts = scripts,
        .undoes = "nothing was changed",
        .foresee = generate_foresee,
        .apply = generate_apply,
};
