/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-status.h"

#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "kinds/kinds.h"

/* ---- the jobs of this host ---- */

static bool removes(const json_t *job, const char *address) {
        if (streq(json_get_string(job, "kind"), "remove"))
                return json_has_string(json_object_get(job, "nodes"), address);
        return streq(json_get_string(json_object_get(job, "options"), "old"), address) &&
               !json_has_string(json_object_get(job, "nodes"), address);
}

/* A job that wanted to add the node after its removal makes it a new one, whatever became of that job. */
static bool decides_about(const json_t *job, const char *address) {
        const JobKind *kind = job_kind_from_string(json_get_string(job, "kind"));

        if (removes(job, address))
                return streq(json_get_string(job, "state"), "succeeded");
        return kind && job_adds_members(kind) && json_has_string(json_object_get(job, "nodes"), address);
}

static bool shows_member(const json_t *job, const char *address) {
        const JobKind *kind = job_kind_from_string(json_get_string(job, "kind"));
        const char *state = json_get_string(job, "state");

        if (!streq(state, "succeeded") && !streq(state, "failed") && !json_get_string(job, "why_revert"))
                return false;

        return removes(job, address) ||
               (kind && job_adds_members(kind) && json_has_string(json_object_get(job, "nodes"), address));
}

bool address_was_member(const char *address) {
        _cleanup_json_ json_t *job = newest_job(shows_member, address);

        return job;
}

static bool was_removed(const CnfNode *node) {
        STRV_FOREACH (address, node->addresses) {
                _cleanup_json_ json_t *job = newest_job(decides_about, *address);

                if (job && removes(job, *address))
                        return true;
        }
        return false;
}

/* ---- cluster.cnf ---- */

int cnf_status_read(const Work *w, const char *path, char *const *members, CnfStatus *ret) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;
        int r;

        r = work_inspected_hosts(w, HOSTS_ALL, &pool, &hosts);
        if (r < 0)
                return r;

        return inspect_cnf(&hosts, path, members, was_removed, ret);
}

static int list_members(Work *w, EtcdMembers **ret) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        if (w->etcd && cluster_members(w, ret, NULL) >= 0)
                return 0;

        r = view_open(w, &own, NULL);
        if (r < 0)
                return r;

        r = view_list_members(w, &own, /* need_quorum= */ true, &v, NULL);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(v.cluster.list);
        return 0;
}

bool cnf_node_is_in_job(const Work *w, const CnfNode *node) {
        STRV_FOREACH (address, node->addresses)
                if (work_find_host(w, *address) || address_is_local(*address) > 0)
                        return true;
        return false;
}

int member_addresses(Work *w, char ***ret) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_strv_ char **addresses = NULL;
        int r;

        r = list_members(w, &members);
        if (r < 0)
                return r;
        for (size_t i = 0; i < members->n; i++) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (!members->items[i].peer_urls)
                        return -EBADMSG;
                r = address_from_url(members->items[i].peer_urls[0], address, &port);
                if (r < 0)
                        return r;
                r = strv_append(&addresses, address);
                if (r < 0)
                        return r;
        }
        *ret = TAKE_PTR(addresses);
        return 0;
}
