/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Everything that can be known before anything is changed; it ends with the plan on disk. A mistake that is found here
 * costs nothing; found after the promotion of a second voter it could cost the quorum. */

#include "preflight.h"

#include <inttypes.h>

#include "basic/error.h"
#include "jobs/add/shared-settings.h"
#include "jobs/cluster/alarm.h"
#include "jobs/cluster/cluster.h"
#include "jobs/cluster/data-check.h"
#include "jobs/cluster/quorum.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "jobs/window.h"

#define LEARNERS_SINCE "3.4"
#define NUMBER_MAX 99U /* in a member's name */

/* ---- the cluster ---- */

/* The node number in a member's name: "etcd-3" -> 3; 0 where there is none. */
static unsigned number_of(const char *name) {
        const char *dash = strrchr(name, '-');
        unsigned number = 0;
        int end = 0;

        return dash && sscanf(dash + 1, "%2u%n", &number, &end) == 1 && dash[1 + end] == '\0' ? number : 0;
}

static int check_member_entry(const Work *w, const EtcdMember *m, char ret_address[static ADDRESS_MAX], char **reterr) {
        uint16_t port;

        if (m->learner)
                return fail(reterr, -EBUSY,
                            "member %" PRIx64
                            " is a learner already; etcd takes one at a time. Promote or remove it first: "
                            "\"etcdctl.sh member remove %" PRIx64 "\"",
                            m->id, m->id);
        if (*m->name == '\0')
                return fail(reterr, -EHOSTDOWN,
                            "member %" PRIx64
                            " has never started. Start it, or remove it with \"etcdctl.sh member remove %" PRIx64 "\"",
                            m->id, m->id);
        if (number_of(m->name) == 0)
                return fail(reterr, -EUCLEAN,
                            "member '%s' has no node number in its name, as config_generator.sh gives one (etcd-1)",
                            m->name);
        if (strv_length(m->peer_urls) != 1 || strv_length(m->client_urls) < 1 ||
            address_from_url(m->peer_urls[0], ret_address, &port) < 0)
                return fail(
                        reterr, -EUCLEAN,
                        "member '%s' does not have exactly one peer URL https://ADDRESS:PORT, which new members and "
                        "ssh need. Give it one, without a restart: \"etcdctl.sh member update %" PRIx64
                        " --peer-urls=https://ADDRESS:%u\", and write the same as initial-advertise-peer-urls into "
                        "its config.yaml",
                        m->name, m->id, DH_ETCD_PEER_PORT);
        if (strv_contains(w->request->nodes, ret_address))
                return fail(reterr, -EEXIST, "%s is a member of the cluster already ('%s'); name the others alone",
                            ret_address, m->name);
        return 0;
}

static const EtcdMember *find_number(const EtcdMembers *members, unsigned number) {
        for (size_t i = 0; i < members->n; i++)
                if (number_of(members->items[i].name) == number)
                        return members->items + i;
        return NULL;
}

static int plan_new_node(Work *w, const char *node, const EtcdMembers *members, unsigned number, char **reterr) {
        _cleanup_free_ char *name = NULL, *peer_url = NULL, *client_url = NULL;
        const char *one = members->items[0].name; /* "etcd-1": its prefix is every name's */
        Host *h;
        int r;

        name = format("%.*s%u", (int) (strrchr(one, '-') + 1 - one), one, number);
        peer_url = address_url(node, DH_ETCD_PEER_PORT);
        client_url = address_url(node, DH_ETCD_CLIENT_PORT);
        if (!name || !peer_url || !client_url)
                return -ENOMEM;
        r = work_add_host(w, node, name, number, peer_url, client_url, 0, &h);
        if (r < 0)
                return r;
        return h->this_host ? fail(reterr, -EINVAL, "%s is this host's own address. Start the job on a member", node)
                            : 0;
}

int preflight_plan_member(Work *w, const EtcdMember *m, char **reterr) {
        _cleanup_free_ char *endpoint = NULL;
        char address[ADDRESS_MAX];
        Host *h;
        int r;

        r = check_member_entry(w, m, address, reterr);
        if (r >= 0)
                r = etcd_member_endpoint(m, &endpoint);
        return r < 0 ? r : work_add_host(w, address, m->name, number_of(m->name), m->peer_urls[0], endpoint, m->id, &h);
}

static bool is_voting_node(const Work *w, const EtcdMember *m) {
        char address[ADDRESS_MAX];
        uint16_t port;

        return !m->learner && *m->name && m->peer_urls && m->peer_urls[0] &&
               address_from_url(m->peer_urls[0], address, &port) >= 0 && strv_contains(w->request->nodes, address);
}

/* As long as a member may need that is being restarted. */
static int wait_for_member(Work *w, const EtcdMember *m, char **reterr) {
        uint64_t deadline = now_boot() + HOST_UNREACHABLE_USEC;
        _cleanup_free_ char *endpoint = NULL;
        int r = etcd_member_endpoint(m, &endpoint);

        while (r >= 0) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};
                _cleanup_free_ char *why = NULL;

                r = etcd_status(w->etcd, endpoint, ETCD_TIMEOUT, &s, &why);
                if (r >= 0 && s.member_id == m->id && s.leader != 0)
                        return 0;
                if (now_boot() >= deadline)
                        return fail(
                                reterr, -EHOSTDOWN,
                                "'%s' is a member of the cluster already, but is not healthy (%s); see: dhetcd doctor",
                                m->name, why ?: "it knows no leader");
                r = work_sleep(w, POLL_INTERVAL);
        }
        return r;
}

/* Whether every node of the job is a healthy voter already: then nothing is left to do. */
static int find_present(Work *w, const EtcdMembers *members, char **reterr) {
        size_t found = 0;
        int r = 0;

        for (size_t i = 0; i < members->n; i++)
                found += is_voting_node(w, members->items + i);
        if (found < strv_length(w->request->nodes))
                return 0;
        for (size_t i = 0; i < members->n && r >= 0; i++)
                if (is_voting_node(w, members->items + i))
                        r = wait_for_member(w, members->items + i, reterr);
        w->present = r >= 0 ? members->n : 0;
        return r;
}

bool preflight_is_old_member(const Work *w, const EtcdMember *m) {
        char found[ADDRESS_MAX];
        uint16_t port;

        STRV_FOREACH (url, m->peer_urls)
                if (address_from_url(*url, found, &port) >= 0 && streq(found, w->request->old))
                        return true;
        return false;
}

int preflight_plan_old_member(Work *w, const EtcdMember *m) {
        _cleanup_free_ char *endpoint = NULL;
        bool votes = !m->learner && *m->name;
        Host *h;
        int r = etcd_member_endpoint(m, &endpoint);

        if (r >= 0)
                r = work_add_host(w, w->request->old, m->name, 0, m->peer_urls[0], endpoint, m->id, &h);
        if (r >= 0)
                h->role = votes && endpoint ? ROLE_LEAVING : ROLE_LEFT;
        return r;
}

/* The member in whose place the new node comes. It is alive, and one like the others until it leaves, or dead, and off
 * the list for all that follows. */
static int plan_old(Work *w, EtcdMembers *members, char **reterr) {
        const EtcdMember *old = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        for (size_t i = 0; i < members->n; i++)
                if (preflight_is_old_member(w, members->items + i))
                        old = members->items + i;
        if (!old) {
                r = find_present(w, members, reterr);
                return r < 0 || w->present
                               ? r
                               : fail(reterr, -ENOENT, "%s is no member of the cluster; to add %s: dhetcd add %s",
                                      w->request->old, w->request->nodes[0], w->request->nodes[0]);
        }
        r = wait_for_member(w, old, &why);
        if (r == -ECANCELED)
                return r;
        if (r >= 0) {
                w->present = streq(w->request->nodes[0], w->request->old) ? members->n : 0;
                return 0;
        }
        if (quorum_peer_answers(w, old->peer_urls[0])) /* a firewall, or a certificate, keeps it from this host alone */
                return fail(reterr, r, "%s", error_text(why, r));
        r = preflight_plan_old_member(w, old);
        if (r < 0)
                return r;
        work_old_member(w)->role = ROLE_LEFT;
        work_old_member(w)->reach = REACH_LOST;
        etcd_members_drop(members, old);
        work_event(w, EVENT_WARNING, LOG_WARNING, NULL, "%s is dead, and leaves the cluster before %s is added",
                   w->request->old, w->request->nodes[0]);
        return 0;
}

int preflight_plan_hosts(Work *w, const EtcdMembers *members, char **reterr) {
        size_t planned = 0, next = 0, nodes = strv_length(w->request->nodes);
        char address[ADDRESS_MAX];
        int r = 0;

        for (size_t i = 0; i < members->n && r >= 0; i++)
                r = check_member_entry(w, members->items + i, address, reterr);
        for (unsigned number = 1; number <= NUMBER_MAX && planned + next < members->n + nodes && r >= 0; number++) {
                const EtcdMember *m = find_number(members, number);

                if (m) {
                        planned++;
                        r = preflight_plan_member(w, m, reterr);
                } else if (w->request->nodes[next])
                        r = plan_new_node(w, w->request->nodes[next++], members, number, reterr);
        }
        if (r < 0)
                return r;
        return planned == members->n
                       ? 0
                       : fail(reterr, -EUCLEAN,
                              "two members have the same node number in their names; see: dhetcd cluster. Replace one: "
                              "dhetcd replace OLD NEW");
}

static int check_voters(Work *w, uint64_t *ret_db_size, char **reterr) {
        _cleanup_free_ char *version = NULL;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;
        *ret_db_size = 0;
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};
                _cleanup_free_ char *why = NULL;

                r = cluster_follows(w, h, leader, VOTER_LAG_MAX, NULL, NULL, &why);
                if (r <= 0)
                        return fail(reterr, r < 0 ? r : -EHOSTDOWN,
                                    "member %s is not healthy: %s. See: dhetcd doctor. Where it never comes back: "
                                    "dhetcd remove %s",
                                    h->address, error_text(why, r < 0 ? r : -EHOSTDOWN), h->address);
                r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &s, reterr);
                if (r < 0)
                        return r;
                if (s.errors)
                        return fail(reterr, -EUCLEAN, "member %s reports: %s", h->address, s.errors);
                if (s.db_size > *ret_db_size)
                        *ret_db_size = s.db_size;
                if (strverscmp(s.version, LEARNERS_SINCE) < 0)
                        return fail(reterr, -EOPNOTSUPP,
                                    "member %s runs etcd %s, which knows no learners; upgrade the members to %s or "
                                    "later first",
                                    h->address, s.version, LEARNERS_SINCE);
                if (!version)
                        version = strdup(s.version);
                if (!streq(version, s.version))
                        return fail(reterr, -EUCLEAN,
                                    "members run different versions of etcd: %s has %s, another has %s", h->address,
                                    s.version, version ?: "none");
        }
        return 0;
}

/* An even number is allowed, and said plainly. */
static int check_parity(Work *w, char **reterr) {
        size_t final = work_members_after(w);

        if (final % 2 == 1)
                return 0;
        if (w->request->require_odd)
                return fail(
                        reterr, -EINVAL,
                        "the job would leave %zu members, and require-odd is set. Add one node more, or one less, in "
                        "one job",
                        final);
        work_event(
                w, EVENT_WARNING, LOG_WARNING, NULL,
                "The job leaves %zu members, an even number: the cluster tolerates no more failures than with %zu%s.",
                final, final - 1, final == 2 ? ", and stops when either of the two does" : "");
        return 0;
}

/* ---- the hosts ---- */

/* The vendor's scripts run here and on the new nodes. Other members are asked only if this host is not one. */
static bool needs_admin_user(Work *w, const Host *h) {
        return h->this_host || h->joins > 0 || !host_is_member(work_this_host(w));
}

/* All that has to be asked of it; the clock at once, before the answer is old. */
static int query_planned_host(Work *w, Host *h, char **reterr) {
        _cleanup_free_ char *clock = NULL;
        int r = host_describe(h->client, CALL_TIMEOUT, &h->facts, reterr), k;

        if (r < 0)
                return r;
        r = preflight_host(h->address, &h->facts, reterr);
        k = preflight_clock(h->address, &h->facts, &clock);
        r = fail_also(reterr, r, k, clock);
        if (r >= 0 && needs_admin_user(w, h))
                r = host_admin_user(h->client, CALL_TIMEOUT, &h->admin, reterr);
        if (r < 0)
                host_facts_done(&h->facts);
        return r;
}

/* The vendor's files belong to it on every node. */
static int check_admin(const Host *h, const Host *own, char **reterr) {
        const HostAdmin *there = &h->admin, *here = &own->admin;

        if (streq(there->name, here->name) && there->uid == here->uid && there->gid == here->gid)
                return 0;
        return fail(reterr, -EUCLEAN,
                    "%s: DH_ADMIN_USER is %s (%u:%u) there, but %s (%u:%u) here; it must be the same on every node",
                    h->address, there->name, there->uid, there->gid, here->name, here->uid, here->gid);
}

static int check_planned_host(Work *w, Host *h, uint64_t db_size, char **reterr) {
        int r = needs_admin_user(w, h) ? check_admin(h, work_this_host(w), reterr) : 0;

        if (r >= 0 && host_is_member(h))
                r = preflight_member(w, h, &h->facts, reterr);
        if (r >= 0 && h->joins > 0)
                r = preflight_new(w, h->address, &h->facts, db_size, reterr);
        return r;
}

/* What is wrong with any of them is said at once; one that has not answered was named by the first question. */
static int check_hosts(Work *w, uint64_t db_size, char **reterr) {
        int r = on_hosts(w, NULL, query_planned_host, reterr);

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_free_ char *why = NULL;
                int k = h->facts.answer && work_this_host(w)->facts.answer ? check_planned_host(w, h, db_size, &why)
                                                                           : 0;

                r = fail_also(reterr, r, k, why);
        }
        if (r >= 0)
                r = settings_announce(w, reterr);
        return r < 0 ? r : on_hosts(w, NULL, preflight_connect, reterr); /* a host that is off is called that first */
}

int preflight_own_disk(const HostFacts *facts, uint64_t db_size, char **reterr) {
        uint64_t free_bytes = (uint64_t) facts->state_free_bytes;
        uint64_t needed = db_size + db_size / 4 + ((uint64_t) 64 << 20);

        if (free_bytes < needed)
                return fail(reterr, -ENOSPC,
                            "this host: %s has %" PRIu64 " MiB free, %" PRIu64
                            " MiB are needed for etcd's snapshot. Make room on its file system, see \"df -h %s\"",
                            DHETCD_STATE_DIR, free_bytes >> 20, needed >> 20, DHETCD_STATE_DIR);
        return 0;
}

/* ---- all of it ---- */

static int check_cluster(Work *w, const HostFacts *own_facts, uint64_t *ret_db_size, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = w->etcd ? 0 : work_open_etcd(w, reterr); /* it is repeated after waiting for a lock */
        if (r >= 0)
                r = preflight_members(w, &members, reterr);
        if (r >= 0 && !w->request->old)
                r = find_present(w, members, reterr);
        if (r >= 0 && w->present)
                return 0;
        if (r >= 0)
                r = preflight_wait_for_learner(w, &members, reterr);
        if (r >= 0 && w->request->old)
                r = plan_old(w, members, reterr);
        if (r >= 0 && w->present)
                return 0;
        if (r >= 0)
                r = preflight_plan_hosts(w, members, reterr);
        if (r < 0)
                return r;

        if (!work_this_host(w)) {
                Host *h;

                r = work_add_this_host(w, own_facts, &h, reterr);
                if (r < 0)
                        return r;
        }
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                host_client_connect(h->client); /* ssh logs in while etcd is checked */
        r = work_set_voters(w);
        if (r >= 0)
                r = alarms_check(w, reterr);
        if (r >= 0)
                r = check_voters(w, ret_db_size, reterr);
        if (r >= 0)
                r = data_check_quota(w, reterr);
        return r < 0 ? r : check_parity(w, reterr);
}

static int find_cluster_id(Work *w, const HostFacts *own, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        const char *id = own->cluster_id;
        const Host *member = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                member = member ?: h;
        if (!id) {
                int r = host_describe(member->client, CALL_TIMEOUT, &facts, reterr);

                if (r < 0)
                        return r;
                id = facts.cluster_id;
        }
        if (!id)
                return fail(reterr, -ENOENT, "%s: the link %s, which names the cluster, is not there", member->address,
                            DH_ETCD_LATEST);
        w->roster.cluster_id = strdup(id);
        return w->roster.cluster_id ? 0 : -ENOMEM;
}

int preflight_probe(Work *w, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        uint64_t db_size = 0;
        int r;

        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r >= 0)
                r = preflight_wait_for_host(w, own, &facts, reterr);
        if (r >= 0)
                r = work_seed_trust(w, &facts, reterr);
        if (r >= 0)
                r = check_cluster(w, &facts, &db_size, reterr);
        if (r >= 0 && w->present)
                return 0;
        if (r >= 0)
                r = find_cluster_id(w, &facts, reterr);
        if (r >= 0)
                r = preflight_own_disk(&facts, db_size, reterr);
        if (r >= 0)
                r = check_hosts(w, db_size, reterr);
        w->db_size = db_size;
        return r < 0 ? r : window_check(w, step_lock.name, reterr);
}

static int preflight_apply(void *world, char **reterr) {
        Work *w = world;
        int r = preflight_probe(w, reterr);

        if (r >= 0 && w->present)
                return 0;
        if (r >= 0)
                r = data_remember(w, reterr);
        return r < 0 ? r : work_save_plan(w, reterr);
}

static void preflight_foresee(void *world, StepForecast *f) {
        f->seconds = 2;
        f->why = "nothing is changed before all of it holds";
}

const Step step_preflight = {
        .name = "preflight",
        .title = "Checking the cluster and every host",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .foresee = preflight_foresee,
        .refuses = true,
        .apply = preflight_apply,
};
