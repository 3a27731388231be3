/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Only where the generator made a new CA, which the new node's certificate is of: the members trust it beside their
 * own. etcd reads the CAs it trusts only when it starts, so each is restarted, one at a time. They keep their
 * certificates. */

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "deephaven/authorities.h"
#include "deephaven/package.h"

static int read_authorities(Work *w, char **ret, char **reterr) {
        _cleanup_(package_info_freep) PackageInfo *package = NULL;
        _cleanup_free_ char *path = work_package_path(w);
        int r = path ? package_inspect(path, &package, reterr) : -ENOMEM;

        if (r >= 0)
                *ret = TAKE_PTR(package->authorities);
        return r;
}

/* By the facts of "generate": no member has changed since. */
static int trust_new_ca_check(void *world, char **reterr) {
        _cleanup_free_ char *authorities = NULL;
        Work *w = world;
        int r = read_authorities(w, &authorities, reterr);

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ char *missing = NULL;

                if (r >= 0)
                        r = authorities_missing(h->facts.authorities ?: "", authorities, &missing, reterr);
                if (r < 0 || *missing != '\0')
                        return r < 0 ? r : 1;
        }
        return r < 0 ? r : skip_step(reterr, "the CA is the one the members trust already");
}

static bool restart_all(Work *w, const Host *h) {
        return true;
}

static int trust_on_host(Work *w, Host *h, char **reterr) {
        _cleanup_free_ char *authorities = NULL;
        int r = read_authorities(w, &authorities, reterr);

        return r < 0 ? r
                     : host_change(h->client, HOST_METHOD(Configure), w->job, step_trust_new_ca.name,
                                   json_pack("{ss}", "trust", authorities), CALL_TIMEOUT, reterr);
}

static int trust_new_ca_apply(void *world, char **reterr) {
        Work *w = world;
        int r = on_hosts(w, is_member, trust_on_host, reterr);

        if (r < 0)
                return r;
        work_progress(w, "the CA is new: members are restarted one at a time so that they trust both");
        return cluster_rolling_restart(w, step_trust_new_ca.name, restart_all, reterr);
}

static int trust_new_ca_prove(void *world, char **reterr) {
        int r = on_hosts(world, is_member, describe_host, reterr);

        if (r >= 0)
                r = trust_new_ca_check(world, reterr);
        return r > 0 ? fail(reterr, -EUCLEAN, "a member does not trust the new CA after its restart") : r;
}

static void trust_new_ca_foresee(void *world, StepForecast *f) {
        f->restarts = CHANGES_MEMBERS;
        f->perhaps = true;
        f->why = "only where config_generator.sh makes a new CA: a running etcd reads the CAs it trusts only when it "
                 "starts";
}

const Step step_trust_new_ca = {
        .name = "trust-new-ca",
        .title = "Making the members trust the new CA beside the present one",
        .changes = CHANGES_MEMBERS,
        .undoes = "the members get their old files back, without a restart",
        .foresee = trust_new_ca_foresee,
        .check = trust_new_ca_check,
        .apply = trust_new_ca_apply,
        .prove = trust_new_ca_prove,
};
