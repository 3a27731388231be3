/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-nodes.h"

#include "basic/string-util.h"

/* A package that has a config.yaml for one member must have one for each. */
static int check_every_config(const PackageInfo *package, Error **reterr) {
        const char *missing = NULL;
        bool any = false;

        STRV_FOREACH (name, package->names) {
                if (strv_contains(package->configured, *name))
                        any = true;
                else if (!missing)
                        missing = *name;
        }
        return any && missing ? fail(reterr, -EUCLEAN, "the package has no config.yaml for '%s'", missing) : 0;
}

int package_check_nodes(const PackageInfo *package, const char *cluster_id, char *const *nodes, Error **reterr) {
        if (strv_length(package->nodes) == 0)
                return 0;
        if (!streq(package->cluster_id, cluster_id))
                return fail(reterr, -EUCLEAN, "the package is for cluster %s instead of %s",
                            package->cluster_id ?: "(none)", cluster_id);
        if (strv_length(package->nodes) != strv_length(nodes))
                return fail(reterr, -EUCLEAN, "the package lists %zu nodes instead of %zu", strv_length(package->nodes),
                            strv_length(nodes));
        for (size_t i = 0; nodes[i]; i++)
                if (!streq(package->nodes[i], nodes[i]))
                        return fail(reterr, -EUCLEAN, "the package has %s as node %zu instead of %s", package->nodes[i],
                                    i + 1, nodes[i]);
        return check_every_config(package, reterr);
}
