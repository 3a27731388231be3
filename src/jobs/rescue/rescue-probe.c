/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a rescue finds before it changes anything: that this host is a voter, that the quorum is really lost, and what
 * there is to go on with. It reports the plan, and without --yes-i-lose-quorum that is the end. */

#include <inttypes.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "disk/lock-file.h"
#include "disk/restore-program.h"
#include "jobs/steps/steps.h"
#include "rescue.h"
#include "deephaven/yaml/config-yaml.h"

#define DISK_MARGIN ((uint64_t) 192 << 20) /* etcd makes a log file of 64 MiB before it needs it, and one more */

static void view_done(RescueView *v) {
        host_facts_done(&v->facts);
        quorum_done(&v->quorum);
        rescue_snapshot_done(&v->newest);
        rescue_snapshot_done(&v->chosen);
}

/* ---- this host ---- */

/* The address in the peer URL; where that has a name, any address of this host. */
static int own_address(const HostFacts *facts, const char *peer_url, char ret[static ADDRESS_MAX]) {
        const char *first = json_string_value(json_array_get(facts->addresses, 0));
        char host[HOST_MAX];
        uint16_t port;
        int r;

        r = address_from_url(peer_url, ret, &port);
        if (r != -EINVAL || !first || host_from_url(peer_url, host, &port) < 0 || strlen(first) >= ADDRESS_MAX)
                return r;
        strcpy(ret, first);
        return 0;
}

static int check_config(const HostFacts *facts, char ret_address[static ADDRESS_MAX], char **reterr) {
        const char *peer_url = facts->config.initial_advertise_peer_urls;

        if (!facts->has_config)
                return fail(reterr, -ENOENT, "this host is no member: %s",
                            facts->config_error ?: DH_ETCD_CONFIG " is not there");
        if (!facts->config.name || !facts->config.initial_cluster || !peer_url ||
            own_address(facts, peer_url, ret_address) < 0)
                return fail(reterr, -ENOKEY,
                            "%s lacks name, initial-cluster, or one initial-advertise-peer-urls https://HOST:PORT",
                            DH_ETCD_CONFIG);
        if (address_is_local(ret_address) <= 0)
                return fail(reterr, -EUCLEAN, "%s is of another host: %s is no address of this one", DH_ETCD_CONFIG,
                            ret_address);
        if (facts->config.force_new_cluster)
                return fail(reterr, -EUCLEAN,
                            "%s has force-new-cluster: true already; somebody began a rescue by hand. Remove that line",
                            DH_ETCD_CONFIG);
        return 0;
}

/* The data directory is kept as it is, and etcd goes on with a copy: what is outside would be the same for both. */
static int check_data_is_inside(const Work *w, const HostFacts *facts, char **reterr) {
        const char *path = facts->data_directory.path ?: "", *link = facts->data_directory.link;

        if (facts->config.wal_dir)
                return fail(reterr, -EUCLEAN,
                            "%s has wal-dir: %s, which a rescue could not restore. Stop %s, move that directory to "
                            "%s/member/wal, and remove the line",
                            DH_ETCD_CONFIG, facts->config.wal_dir, DH_ETCD_UNIT, path);
        if (link && !w->request->rescue.snapshot)
                return fail(reterr, -EUCLEAN,
                            "%s/%s is a symbolic link: a rescue could not restore what it leads to. Stop %s, and move "
                            "that in place of the link",
                            path, link, DH_ETCD_UNIT);
        return 0;
}

static int check_rescue_host(const Work *w, const HostFacts *facts, char **reterr) {
        const char *coordinator = facts->lock.job;

        if (!streq(facts->unit.load_state, "loaded"))
                return fail(reterr, -ENOENT, "this host is no member: there is no %s", DH_ETCD_UNIT);
        if (coordinator && !streq(coordinator, w->request->rescue.job))
                return fail(reterr, -EBUSY,
                            "job %s has locked this host. Should it end with the rescue: dhetcd rescue %s", coordinator,
                            coordinator);
        if (facts->data_directory.refused)
                return fail(reterr, -EACCES, "%s", facts->data_directory.refused);
        if (!w->request->rescue.snapshot && !streq(facts->data_directory.state, "in-use"))
                return fail(reterr, -ENOENT,
                            "the data directory %s of this member is %s. What is left is a snapshot: dhetcd rescue "
                            "--from-snapshot=JOB",
                            facts->data_directory.path ?: "", facts->data_directory.state ?: "unknown");
        return check_data_is_inside(w, facts, reterr);
}

/* All that it advertises: without its ID, as this host itself answers at each. */
static int add_own_member(Work *w, RescueView *v, const char *address, char **reterr) {
        _cleanup_free_ char *made = address_url(address, DH_ETCD_CLIENT_PORT);
        const HostFacts *f = &v->facts;

        return made ? work_add_host(w, address, f->config.name, 1, f->config.initial_advertise_peer_urls,
                                    f->config.advertise_client_urls ?: made, 0, &v->own)
                    : -ENOMEM;
}

/* ---- the others ---- */

static int add_voter(RescueView *v, const char *peer_url, const char *client_url, char **reterr) {
        _cleanup_free_ char *made = NULL;
        char host[HOST_MAX];
        uint16_t port;

        if (host_from_url(peer_url, host, &port) < 0)
                return fail(reterr, -EUCLEAN, "the peer URL of a member is not https://HOST:PORT");
        if (!client_url) {
                made = address_url(host, DH_ETCD_CLIENT_PORT);
                client_url = made;
        }
        if (!client_url)
                return -ENOMEM;
        return quorum_add(&v->quorum, streq(peer_url, v->own->peer_url) ? v->own->address : host, client_url, peer_url);
}

/* As this member's own etcd knows them. */
static int voters_of_etcd(const EtcdMembers *members, RescueView *v, char **reterr) {
        bool found = false;
        int r = 0;

        for (size_t i = 0; i < members->n && r >= 0; i++) {
                const EtcdMember *m = members->items + i;
                _cleanup_free_ char *endpoint = NULL;
                bool own = strv_contains(m->peer_urls, v->own->peer_url);

                if (own && m->learner)
                        return fail(reterr, -EINVAL,
                                    "this member is a learner: it has no vote, and maybe not all data");
                found = found || own;
                if (m->learner)
                        continue;
                r = etcd_member_endpoint(m, &endpoint);
                if (r >= 0)
                        r = add_voter(v, m->peer_urls[0], endpoint, reterr);
        }
        if (r >= 0 && !found)
                return fail(reterr, -EINVAL, "etcd on this host is no member of the cluster any more");
        return r;
}

/* Where it does not answer, having no quorum at its start: as config.yaml lists them. */
static int voters_of_config(RescueView *v, char **reterr) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        bool found = false;
        int r;

        r = cluster_entries_parse(v->facts.config.initial_cluster, &entries, reterr);
        for (size_t i = 0; r >= 0 && i < entries->n; i++) {
                found = found || streq(entries->items[i].peer_url, v->own->peer_url);
                r = add_voter(v, entries->items[i].peer_url, NULL, reterr);
        }
        if (r >= 0 && !found)
                return fail(reterr, -EINVAL, "this host is no member: initial-cluster of %s does not list %s",
                            DH_ETCD_CONFIG, v->own->peer_url);
        return r;
}

static bool is_listed(const Quorum *q, const char *peer_url) {
        for (size_t i = 0; i < q->n; i++)
                if (streq(q->voters[i].peer_url, peer_url))
                        return true;
        return false;
}

/* Of the job that has locked this host; NULL where none has. */
static json_t *plan_of_job(const RescueView *v) {
        return v->facts.lock.job ? host_plan_read(v->facts.lock.job) : NULL;
}

static const json_t *hosts_of_plan(const json_t *plan) {
        return json_object_get(json_object_get(plan, "plan"), "hosts");
}

/* That job may have added voters that config.yaml does not list yet. A node not known to be a learner counts as a
 * voter: were it one, this member would have its quorum, and its etcd would have answered. */
static int voters_of_job(Work *w, RescueView *v, char **reterr) {
        _cleanup_json_ json_t *plan = plan_of_job(v);
        json_t *host;
        size_t i;

        json_array_foreach (hosts_of_plan(plan), i, host) {
                const char *peer_url = json_get_string(host, "peer_url"),
                           *client_url = json_get_string(host, "client_url");
                int r = 0;

                if (peer_url && !is_listed(&v->quorum, peer_url) &&
                    !(client_url && etcd_is_learner_metric(w->etcd, client_url, ETCD_TIMEOUT, NULL) > 0))
                        r = add_voter(v, peer_url, client_url, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* This member's own etcd, else any other that the root client knows: config.yaml may name members that were removed
 * long ago. */
static int find_voters(Work *w, RescueView *v, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_strv_ char **endpoints = NULL;
        int r;

        r = etcd_member_list(w->etcd, v->own->client_url, /* linearizable= */ false, ETCD_TIMEOUT, &members, NULL);
        if (r < 0 && r != -ECANCELED && root_client_endpoints(&endpoints, NULL) >= 0)
                STRV_FOREACH (e, endpoints)
                        if (r < 0 && r != -ECANCELED)
                                r = etcd_member_list(w->etcd, *e, /* linearizable= */ false, ETCD_TIMEOUT, &members,
                                                     NULL);
        if (r == -ECANCELED)
                return r;
        if (r >= 0)
                return voters_of_etcd(members, v, reterr);
        r = voters_of_config(v, reterr);
        return r < 0 ? r : voters_of_job(w, v, reterr);
}

static int add_lost_address(json_t *lost, const char *address) {
        return json_has_string(lost, address) ? 0 : json_array_append_new(lost, json_string(address));
}

/* Records the members that will be lost, and the other hosts locked by the stuck job, for the final report. */
static int remember_lost(Work *w, const RescueView *v, char **reterr) {
        _cleanup_json_ json_t *lost = json_array(), *plan = plan_of_job(v);
        const char *own = v->own->address, *address;
        json_t *host;
        size_t i;

        for (i = 0; i < v->quorum.n; i++)
                if (!streq(v->quorum.voters[i].address, own) && add_lost_address(lost, v->quorum.voters[i].address) < 0)
                        return -ENOMEM;
        json_array_foreach (hosts_of_plan(plan), i, host) {
                address = json_get_string(host, "address");
                if (address && !streq(address, own) && add_lost_address(lost, address) < 0)
                        return -ENOMEM;
        }
        return lost ? txn_remember(w->transaction, "lost", json_incref(lost), reterr) : -ENOMEM;
}

/* rescue-start asks them once more. */
static int remember_voters(Work *w, const RescueView *v, char **reterr) {
        _cleanup_json_ json_t *voters = json_array();

        for (size_t i = 0; i < v->quorum.n; i++) {
                const QuorumVoter *q = v->quorum.voters + i;

                if (json_array_append_new(voters, json_pack("{ss ss ss}", "address", q->address, "client_url",
                                                            q->client_url, "peer_url", q->peer_url)) < 0)
                        return -ENOMEM;
        }
        return voters ? txn_remember(w->transaction, "voters", json_incref(voters), reterr) : -ENOMEM;
}

static int check_quorum(Work *w, RescueView *v, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        work_progress(w, "asking %zu members for some seconds whether they have a quorum", v->quorum.n);
        r = quorum_is_lost(w, &v->quorum);
        if (r < 0)
                return r;
        if (r > 0)
                return 0;
        r = v->quorum.leader ? etcd_member_list(w->etcd, v->own->client_url, true, ETCD_TIMEOUT, &members, NULL) : -1;
        return fail(reterr, -EINVAL,
                    "%s: %zu of %zu members answer. A rescue would only lose data; see: "
                    "etcdctl.sh endpoint status --cluster",
                    r >= 0 ? "the cluster has its quorum" : "the quorum is not lost, it comes back by itself",
                    v->quorum.alive, v->quorum.n);
}

/* ---- what to go on with ---- */

static int check_disk(const RescueView *v, char **reterr) {
        uint64_t free_bytes = (uint64_t) v->facts.data_directory.free_bytes, needed = DISK_MARGIN;

        needed += v->chosen.path ? v->chosen.bytes : (uint64_t) v->facts.data_directory.used_bytes;
        if (free_bytes < needed)
                return fail(reterr, -ENOSPC, "the disk of %s has %" PRIu64 " MiB free, %" PRIu64 " MiB are needed",
                            v->facts.data_directory.path ?: DH_ETCD_DATA_PARENT, free_bytes >> 20, needed >> 20);
        return 0;
}

static int find_snapshots(Work *w, RescueView *v, char **reterr) {
        int r;

        if (w->request->rescue.snapshot) {
                _cleanup_free_ char *program = NULL;

                r = rescue_snapshot_find(w, &v->chosen, reterr);
                if (r < 0)
                        return r;

                r = rescue_snapshot_verify(&v->chosen, reterr);
                if (r < 0)
                        return r;

                r = restore_program_find(NULL, &program, reterr);
                if (r < 0)
                        return r;
        }
        r = rescue_snapshot_newest(NULL, &v->newest, NULL);
        v->has_newest = r > 0 && rescue_snapshot_verify(&v->newest, NULL) >= 0;
        return r == -ENOMEM ? r : 0;
}

static int view(Work *w, RescueView *v, char **reterr) {
        char address[ADDRESS_MAX];
        int r;

        r = check_config(&v->facts, address, reterr);
        if (r >= 0)
                r = check_rescue_host(w, &v->facts, reterr);
        if (r >= 0)
                r = work_seed_trust(w, &v->facts, reterr);
        if (r >= 0)
                r = work_open_etcd(w, reterr);
        if (r >= 0)
                r = add_own_member(w, v, address, reterr);
        if (r >= 0)
                r = find_voters(w, v, reterr);
        if (r >= 0)
                r = check_quorum(w, v, reterr);
        if (r >= 0)
                r = find_snapshots(w, v, reterr);
        return r < 0 ? r : check_disk(v, reterr);
}

static int save_rescue_plan(Work *w, const RescueView *v, char **reterr) {
        int r;

        w->roster.cluster_id = strdup(v->facts.cluster_id ?: "unknown");
        if (!w->roster.cluster_id)
                return -ENOMEM;
        r = remember_lost(w, v, reterr);
        if (r >= 0)
                r = remember_voters(w, v, reterr);
        if (r >= 0 && v->facts.lock.job)
                r = txn_remember(w->transaction, "lock", json_pack("{ss}", "job", v->facts.lock.job), reterr);
        if (r >= 0 && v->chosen.path)
                r = rescue_snapshot_remember(w, &v->chosen, reterr);
        return r < 0 ? r : work_save_plan(w, reterr);
}

static int rescue_probe_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_(host_client_freep) HostClient *own = NULL;
        _cleanup_(view_done) RescueView v = {};
        _cleanup_free_ char *command = rescue_command(w);
        int r;

        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r >= 0)
                r = host_describe(own, CALL_TIMEOUT, &v.facts, reterr);
        if (r >= 0)
                r = view(w, &v, reterr);
        if (r < 0)
                return r;

        rescue_report_plan(w, &v);
        if (!w->request->rescue.confirmed)
                return fail(reterr, -ECANCELED, "this was only the plan. To do it, and to lose what it says: %s",
                            command ?: "dhetcd rescue --yes-i-lose-quorum");
        return save_rescue_plan(w, &v, reterr);
}

const Step step_rescue_probe = {
        .name = "rescue-probe",
        .title = "Checking whether the quorum is lost, and what is left",
        .refuses = true,
        .apply = rescue_probe_apply,
};
