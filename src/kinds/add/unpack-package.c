/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, steps 4 and 6: the package goes to every host. A new node unpacks it with the vendor's scripts; its
 * initial-cluster is the members, the nodes that are added before it, and itself, with the state "existing", and it
 * takes over what has to be equal on all members. A member keeps the configuration that it runs with; what will be
 * changed there after the promotion is tried on copies now, so that a host on which it cannot be done is found while
 * the job can go back. */

#include "add.h"
#include "basic/advice.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/outline.h"
#include "engine/steps/finish.h"
#include "engine/steps/generate.h"
#include "engine/steps/nodes.h"
#include "inspect/data-access.h"
#include "shared-settings.h"

static int unpack_on_host(Work *w, Host *h, const UnpackRequest *shared, Error **reterr) {
        _cleanup_free_ char *number = format("%u", place_in_package(w, h)), *cluster = work_initial_cluster(w, h);
        _cleanup_json_ json_t *values = NULL;

        values = JSON_STRINGS("name", h->name, "initial-cluster", cluster, "initial-cluster-state", "existing");
        outline_add_urls(w, h, values);

        const UnpackRequest request = {
                .number = number,
                .values = values,
                .settings = shared->settings,
                .rehearsal = w->request->kind->rehearses,
                .membership = shared->membership,
        };
        return host_unpack(h->client, w->job, step_unpack.name, &request, w->config->step_timeout_usec, reterr);
}

/* The preflight could not know a data-dir or wal-dir that the Deephaven scripts have chosen since. */
static int check_data_access(Work *w, const Host *h, Error **reterr) {
        const HostFacts *facts = &h->facts, *like = facts->unit.user ? facts : &(settings_source(w) ?: h)->facts;
        _cleanup_free_ Error *obstacle = NULL;
        bool certain;

        obstacle = data_access_obstacle(h->address, facts, like, facts->data_directory.path, facts->config.wal_dir,
                                        &certain);
        if (obstacle && certain)
                return fail(reterr, -EACCES, "%s: %s", h->address, obstacle);
        return 0;
}

static int check_new(Work *w, Host *h, Error **reterr) {
        const HostFacts *facts = &h->facts;
        int r;

        if (h->untried)
                return 0;

        r = describe_host(w, h, reterr);
        if (r < 0)
                return r;
        if (!facts->has_config)
                return fail(reterr, -EUCLEAN, "%s: %s is not usable after unpacking: %s", h->address, DH_ETCD_CONFIG,
                            facts->config_error ?: "it does not exist");
        if (!streq(facts->config.name, h->name))
                return fail(reterr, -EUCLEAN, "%s: %s names member '%s' instead of '%s'", h->address, DH_ETCD_CONFIG,
                            facts->config.name ?: "", h->name);
        if (!streq(facts->config.initial_advertise_peer_urls, h->peer_url))
                return fail(reterr, -EUCLEAN, "%s: %s advertises '%s' instead of %s", h->address, DH_ETCD_CONFIG,
                            facts->config.initial_advertise_peer_urls ?: "", h->peer_url);
        if (!streq(facts->config.initial_cluster_token, w->roster.cluster_id) ||
            !streq(facts->cluster_id, w->roster.cluster_id))
                return fail(reterr, -EUCLEAN, "%s: %s does not belong to cluster %s", h->address, DH_ETCD_LATEST,
                            w->roster.cluster_id);
        return check_data_access(w, h, reterr);
}

static int prepare_host(Work *w, Host *h, void *shared, Error **reterr) {
        const PrepareDataDirectoryRequest request = { .move_aside = w->request->move_data_aside, .joins = true };
        int r;

        if (h->untried)
                return 0;

        r = deliver_package(w, h, reterr);
        if (r < 0)
                return r;

        if (h->joins == 0)
                return finish_host(w, h, step_unpack.name, reterr);

        r = unpack_on_host(w, h, shared, reterr);
        if (r < 0)
                return r;

        return host_prepare_data_directory(h->client, w->job, step_unpack.name, &request, CALL_TIMEOUT, reterr);
}

/* prepare_host() reads the facts of all hosts, so they are refreshed only when it has ended everywhere. */
static int unpack_apply(Work *w, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *settings = NULL;
        const Host *source = settings_source(w);
        int r;

        if (NOTES(w, add_notes).unpacked_early)
                return 0;

        if (!source)
                return fail(reterr, -EUCLEAN, "no member's %s can be read", DH_ETCD_CONFIG, advise_doctor());

        r = host_settings(source->client, w->job, CALL_TIMEOUT, &settings, reterr);
        if (r < 0)
                return r;

        nodes_membership(w, NODES_DURING_JOB, &membership);

        r = on_hosts_with(w, NULL, prepare_host, &(UnpackRequest){ .settings = settings, .membership = &membership },
                          reterr);
        if (r < 0)
                return r;

        return on_hosts(w, is_new, check_new, reterr);
}

int unpack_early(Work *w, Error **reterr) {
        int r;

        if (work_was_begun(w, &step_unpack, 0) || NOTES(w, add_notes).unpacked_early)
                return 0;

        r = unpack_apply(w, reterr);
        if (r < 0)
                return r;

        return NOTE(w, add_notes, unpacked_early, true, reterr);
}

static void unpack_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "the members keep their config.yaml, certificates and keys";
}

static const char *const scripts[] = { "unpackage-server", "unpackage-client", NULL };

const Step step_unpack = {
        .name = "unpack",
        .title = "Unpacking the package on the new nodes",
        .changes = CHANGES_NEW,
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .scripts = scripts,
        .undoes = "the files of the new nodes are restored",
        .foresee = unpack_foresee,
        .apply = unpack_apply,
};
