/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "gather.h"

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/steps/finish.h"
#include "engine/steps/nodes.h"
#include "hosts.h"
#include "notes.h"

/* ---- etcd ---- */

int view_open(Work *w, HostFacts *ret_own, Error **reterr) {
        int r;

        r = describe_this_host(w, ret_own, reterr);
        if (r < 0 || w->etcd)
                return r;

        r = work_seed_trust(w, ret_own, reterr);
        if (r < 0)
                return r;

        return work_open_etcd(w, reterr);
}

int view_list_members(Work *w, const HostFacts *own, bool need_quorum, View *v, Error **reterr) {
        int r;

        r = inspect_member_list(INSPECTOR(w), own, need_quorum, v, reterr);
        if (r < 0)
                return r;

        if (v->cluster.source == LIST_OF_QUORUM)
                w->roster.etcd_cluster_id = v->cluster.list->cluster_id;
        return 0;
}

/* With a certificate for each server, only the member's host can vouch for the one that its etcd shows. */
static void mark_unverified(const Work *w, ViewMember *m) {
        m->unverified = m->certificate_refused && work_lacks_certificate(w, m->endpoint);
}

int view_query_members(Work *w, View *v) {
        uint64_t dead = etcd_id_from_text(NOTES(w, engine_notes).dead_member);
        int r;

        FOREACH_VIEW_MEMBER (m, v) {
                const Host *h = work_find_member(w, m->id);

                if (h)
                        m->skipped = host_is_lost(h) && (host_leaves(h) || h->member_down);
                else /* A job has no roster while its first installer step runs. */
                        m->skipped = dead != 0 && m->id == dead;
        }

        r = inspect_members(INSPECTOR(w), v);
        if (r < 0)
                return r;

        FOREACH_VIEW_MEMBER (m, v)
                mark_unverified(w, m);
        return r;
}

int view_query_member(Work *w, View *v, ViewMember *m) {
        int r = inspect_member(INSPECTOR(w), v, m);

        mark_unverified(w, m);
        return r;
}

int view_query_metrics(Work *w, View *v) {
        return inspect_metrics(INSPECTOR(w), v);
}

int view_gather_members(Work *w, View *v, Error **reterr) {
        EtcdMembers *list;
        int r;

        view_cluster_done(&v->cluster);
        v->now = now_real();
        r = cluster_members(w, &list, reterr);
        if (r < 0)
                return r;

        view_take_list(v, list);

        return view_query_members(w, v);
}

int view_gather_cluster(Work *w, HostFacts *ret_own, View *v, Error **reterr) {
        int r;

        r = view_open(w, ret_own, reterr);
        if (r < 0)
                return r;

        r = view_list_members(w, ret_own, /* need_quorum= */ false, v, reterr);
        if (r < 0)
                return r;

        r = view_query_members(w, v);
        if (r < 0)
                return r;

        return view_query_metrics(w, v);
}

int view_compare_data(Work *w, View *v) {
        int r;

        r = inspect_data(INSPECTOR(w), v);
        if (r < 0)
                return r;

        FOREACH_VIEW_MEMBER (m, v) {
                Host *h = work_find_member(w, m->id);

                if (h && m->data != DATA_UNKNOWN)
                        h->diverged = m->data == DATA_DIFFERS;
        }
        return 0;
}

/* ---- the hosts ---- */

void work_inspected_hosts(const Work *w, HostSet set, Pool **pool, InspectedHosts *ret) {
        *ret = (InspectedHosts){ .items = pool_calloc(pool, w->roster.n_hosts, sizeof(InspectedHost)) };

        FOREACH_HOST (h, w, set)
                ret->items[ret->n_items++] = (InspectedHost){
                        .address = h->address,
                        .client = h->client,
                        .role = h->role,
                        .this_host = h->this_host,
                        .facts = &h->facts,
                        .logins = &h->logins,
                };
}

int view_gather_hosts(Work *w, HostDetail detail, View *v) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;

        work_inspected_hosts(w, HOSTS_PRESENT, &pool, &hosts);

        return inspect_hosts(&hosts, detail, v);
}

int view_gather_survey(Work *w, SurveyFlags flags, View *v) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;

        work_inspected_hosts(w, HOSTS_PRESENT, &pool, &hosts);

        if (flags & SURVEY_FUTURE_FILES)
                FOREACH_ITEM (h, &hosts, items)
                        h->configure = pool_take_json(&pool, finish_request(w, work_find_host(w, h->address)));

        return inspect_survey(&hosts, w->job, flags, v);
}

/* ---- the whole installation ---- */

void add_examined_hosts(Work *w, char *const *addresses) {
        STRV_FOREACH (address, addresses)
                if (w->roster.n_hosts < EXAMINED_HOSTS_MAX && !work_find_host(w, *address))
                        work_add_host(w, *address, NULL, 0, NULL, NULL, 0);
}

static int find_examined_hosts(Work *w, const HostFacts *own, const View *v, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;
        char address[ADDRESS_MAX];
        uint16_t port;
        Host *h;

        view_find_member_hosts(v, own, &addresses);
        add_examined_hosts(w, addresses);

        if (work_this_host(w))
                return 0;
        if (address_from_url(own->config.initial_advertise_peer_urls ?: "", address, &port) < 0 ||
            address_is_local(address) <= 0)
                return work_add_this_host(w, own, &h, reterr);

        work_add_host(w, address, NULL, 0, NULL, NULL, 0);
        return 0;
}

/* The roster grows by the hosts whose jobs hold the locks that are found, and by the other side of a split. */
static int examine_hosts(Work *w, View *v) {
        size_t asked;

        do {
                _cleanup_strv_ char **related = NULL;
                int r;

                asked = w->roster.n_hosts;
                r = view_gather_hosts(w, DETAIL_EXAMINE, v);
                if (r < 0)
                        return r;

                inspect_related_hosts(v, &related);

                add_examined_hosts(w, related);
        } while (w->roster.n_hosts > asked);

        inspect_awaited_hosts(INSPECTOR(w), v);
        return 0;
}

int view_gather_deephaven(Work *w, View *v) {
        const SshOptions ssh = work_ssh_options(w);
        InspectedHosts hosts;

        work_inspected_hosts(w, HOSTS_PRESENT, &v->pool, &hosts);

        return inspect_deephaven(&hosts, &ssh, v);
}

/* A host that cannot ask etcd at all is examined all the same. */
int view_gather_installation(Work *w, View *v, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        v->now = now_real();
        v->job.id = w->job;
        w->access.is_doctor = true;
        r = view_gather_cluster(w, &own, v, &why);
        if (r == -ECANCELED || !host_facts_known(&own))
                return fail_with(reterr, r, why);
        if (r < 0) {
                view_cluster_done(&v->cluster);
                v->cluster.error_code = r;
                v->cluster.error = error_copy(CAUSE(why, r));
        }

        r = find_examined_hosts(w, &own, v, reterr);
        if (r < 0)
                return r;

        nodes_removed_by_jobs(&v->removed);

        return examine_hosts(w, v);
}
