/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A host that was installed anew gets its configuration from the backup's package, by the vendor's scripts, and the
 * settings that the backup's members had. */

#include "basic/error.h"
#include "engine/backup/configuration.h"
#include "engine/hosts.h"
#include "engine/steps/nodes.h"
#include "restore.h"

#define ALL_CONFIGURED "every member has its own configuration"

static int unpack_on_fresh_host(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *number = format("%u", configuration_node_number(restore_backup(w), h->address)),
                            *cluster = work_initial_cluster(w, NULL);
        const char *step = step_restore_unpack.name;
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *values = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r;

        values = JSON_STRINGS("name", h->name, "initial-cluster", cluster, "initial-cluster-state", "new");
        nodes_membership(w, NODES_REHEARSAL, &membership);

        /* A unit that is left from before would start an empty cluster on this configuration. */
        r = restore_act(w, h, step, "block", reterr);
        if (r < 0)
                return r;

        digest_bytes(restore_backup(w)->package, restore_backup(w)->package_size, digest);
        r = host_deliver(h->client, w->job, restore_backup(w)->package, restore_backup(w)->package_size, digest,
                         CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        const UnpackRequest request = {
                .number = number,
                .values = values,
                .settings = restore_backup(w)->manifest.settings,
                .membership = &membership,
        };
        return host_unpack(h->client, w->job, step, &request, w->config->step_timeout_usec, reterr);
}

static bool has_fresh_host(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (host_is_fresh(w, h))
                        return true;
        return false;
}

static int restore_unpack_check(Work *w, Error **reterr) {
        if (has_fresh_host(w))
                return 1;

        return skip_step(reterr, ALL_CONFIGURED);
}

static int restore_unpack_apply(Work *w, Error **reterr) {
        return on_hosts(w, host_is_fresh, unpack_on_fresh_host, reterr);
}

static int check_unpacked_host(Work *w, Host *h, Error **reterr) {
        int r;

        r = describe_host(w, h, reterr);
        if (r < 0)
                return r;
        if (!streq(h->facts.config.initial_advertise_peer_urls, h->peer_url) ||
            !streq(h->facts.cluster_id, w->roster.cluster_id))
                return fail(reterr, -EUCLEAN, "%s: after unpacking, %s does not belong to %s in cluster %s", h->address,
                            DH_ETCD_CONFIG, h->peer_url, w->roster.cluster_id);
        return 0;
}

static int restore_unpack_prove(Work *w, Error **reterr) {
        return on_hosts(w, host_is_fresh, check_unpacked_host, reterr);
}

static void restore_unpack_foresee(Work *w, StepForecast *f) {
        f->skipped = !has_fresh_host(w);
        f->why =
                f->skipped ? ALL_CONFIGURED : "members that have a configuration keep it, including their certificates";
}

const Step step_restore_unpack = {
        .name = "restore-unpack",
        .title = "Unpacking the backup's configuration on hosts that have none",
        .changes = CHANGES_MEMBERS,
        .scripts = (const char *const[]){ "unpackage-server", "unpackage-client", NULL },
        .undoes = "the unpacked configuration is removed again",
        .foresee = restore_unpack_foresee,
        .check = restore_unpack_check,
        .apply = restore_unpack_apply,
        .prove = restore_unpack_prove,
};
