/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unready.h"

#include <assert.h>

#include "engine/notes.h"
#include "engine/steps/nodes.h"
#include "kinds/add/add.h"
#include "problems.h"

static bool is_unready(const View *v, const ViewHost *h) {
        if (!host_facts_known(&h->facts))
                return false;
        if (view_node_lacks_etcd(h) && !h->facts.scripts_write_elsewhere) /* otherwise a script may bring etcd */
                return true;

        return view_awaits_installer(v, h) || !host_has_deephaven(&h->facts);
}

int unready_mark_nodes(Work *w, const View *v, Error **reterr) {
        bool partial = false;

        FOREACH_HOST (node, w, HOSTS_NEW) {
                const ViewHost *h = view_host(v, node->address);
                _cleanup_free_ char *what = NULL;

                if (!h || !is_unready(v, h))
                        continue;

                what = format("the scripts, etcd and TLS on %s, because it %s", h->address, view_node_lacks(v, h));

                problems_log_untried(w, what);
                node->untried = partial = true;
        }
        return NOTE(w, job_notes, partial, partial, reterr);
}

static bool a_node_has_deephaven(const Work *w) {
        FOREACH_HOST (node, w, HOSTS_NEW)
                if (host_has_deephaven(&node->facts))
                        return true;
        return false;
}

/* The packager may compare its number with the host's address, so it gets the member's own. */
static int call_packager(Work *w, Host *member, UnpackRequest unpack, Error **reterr) {
        _cleanup_free_ char *number = format("%u", place_in_package(w, member)),
                            *cluster = work_initial_cluster(w, NULL);
        _cleanup_json_ json_t *values =
                JSON_STRINGS("name", member->name, "initial-cluster", cluster, "initial-cluster-state", "existing");
        int r;

        unpack.number = number;
        unpack.values = values;
        const TryUnpackRequest request = {
                .unpack = &unpack,
                .cluster_id = w->roster.cluster_id,
                .without_clients = !a_node_has_deephaven(w),
        };
        r = host_try_unpack(member->client, w->job, w->step->name, &request, w->config->step_timeout_usec, reterr);
        if (r < 0 && r != -ECANCELED)
                return fail_prefix(reterr, r,
                                   "in place of a new node, on copies and without systemd, monit or a network");
        return r;
}

int unready_try_packager(Work *w, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *settings = NULL;
        Host *source = settings_source(w), *member = work_this_host(w);
        int r;

        assert(source);

        if (!host_is_member(member)) /* this host may lack etcd's account, too */
                member = source;

        r = host_settings(source->client, w->job, CALL_TIMEOUT, &settings, reterr);
        if (r < 0)
                return r;

        nodes_membership(w, NODES_DURING_JOB, &membership);

        work_progress(w, "no new node is ready, so config_packager.sh runs on copies on %s", member->address);
        return call_packager(w, member, (UnpackRequest){ .settings = settings, .membership = &membership }, reterr);
}
