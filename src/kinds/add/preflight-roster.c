/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Turns the member list and the job's nodes into its roster. */

#include <inttypes.h>

#include "basic/error.h"
#include "engine/cluster/quorum.h"
#include "engine/gather.h"
#include "engine/retry.h"
#include "preflight.h"

#define NUMBER_MAX 99U /* in a member's name */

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
                            "member %" PRIx64 " is already a learner, and etcd allows only one at a time. Promote or "
                            "remove it first: \"etcdctl.sh member remove %" PRIx64 "\"",
                            m->id, m->id);
        if (*m->name == '\0')
                return fail(reterr, -EHOSTDOWN,
                            "member %" PRIx64
                            " has never started. Start it, or remove it with \"etcdctl.sh member remove %" PRIx64 "\"",
                            m->id, m->id);
        if (number_of(m->name) == 0)
                return fail(reterr, -EUCLEAN,
                            "member '%s' has no node number in its name; config_generator.sh uses names such as etcd-1",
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
                return fail(reterr, -EEXIST, "%s is already a member of the cluster ('%s'); name only the other nodes",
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
        if (r < 0)
                return r;

        r = etcd_member_endpoint(m, &endpoint);
        if (r < 0)
                return r;

        return work_add_host(w, address, m->name, number_of(m->name), m->peer_urls[0], endpoint, m->id, &h);
}

int preflight_plan_hosts(Work *w, const EtcdMembers *members, char **reterr) {
        size_t planned = 0, next = 0;
        char address[ADDRESS_MAX];
        int r;

        for (size_t i = 0; i < members->n; i++) {
                r = check_member_entry(w, members->items + i, address, reterr);
                if (r < 0)
                        return r;
        }

        for (unsigned number = 1; number <= NUMBER_MAX; number++) {
                const EtcdMember *m = find_number(members, number);

                if (m) {
                        planned++;
                        r = preflight_plan_member(w, m, reterr);
                } else if (w->request->nodes[next])
                        r = plan_new_node(w, w->request->nodes[next++], members, number, reterr);
                else
                        continue;
                if (r < 0)
                        return r;
        }
        if (planned != members->n)
                return fail(reterr, -EUCLEAN,
                            "two members have the same node number in their names; see: dhetcd cluster. Replace one: "
                            "dhetcd replace OLD NEW");
        return 0;
}

/* ---- nodes that are members already ---- */

typedef struct Awaited {
        View *view;
        ViewMember *member;
} Awaited;

static int query_awaited(Work *w, void *userdata, char **reterr) {
        const Awaited *awaited = userdata;
        const ViewMember *m = awaited->member;
        int r;

        r = view_query_member(w, awaited->view, awaited->member);
        if (r < 0)
                return r;
        if (!member_works(m))
                return fail(reterr, -EHOSTDOWN,
                            "'%s' is already a member of the cluster, but is not healthy (%s); see: dhetcd doctor",
                            m->name, m->error ?: "it has no leader");
        return 0;
}

/* Waits as long as a member may need that is being restarted. */
static int wait_for_member(Work *w, View *v, const EtcdMember *m, char **reterr) {
        return work_retry(w, &(Retry){ .timeout = HOST_UNREACHABLE_USEC }, query_awaited,
                          &(Awaited){ v, view_member_by_id(v, m->id) }, reterr);
}

static bool is_voting_node(const Work *w, const EtcdMember *m) {
        char address[ADDRESS_MAX];
        uint16_t port;

        return !m->learner && *m->name && m->peer_urls && m->peer_urls[0] &&
               address_from_url(m->peer_urls[0], address, &port) >= 0 && strv_contains(w->request->nodes, address);
}

/* Sets w->present if every node of the job is a healthy voter already: then nothing is left to do. */
static int find_present(Work *w, View *v, char **reterr) {
        const EtcdMembers *members = v->cluster.list;
        size_t found = 0;

        for (size_t i = 0; i < members->n; i++)
                found += is_voting_node(w, members->items + i);
        if (found < strv_length(w->request->nodes))
                return 0;

        for (size_t i = 0; i < members->n; i++) {
                int r = is_voting_node(w, members->items + i) ? wait_for_member(w, v, members->items + i, reterr) : 0;

                if (r < 0)
                        return r;
        }
        w->present = members->n;
        return 0;
}

/* ---- the member that leaves ---- */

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
        Host *h;
        int r;

        r = etcd_member_endpoint(m, &endpoint);
        if (r < 0)
                return r;

        r = work_add_host(w, w->request->old, m->name, 0, m->peer_urls[0], endpoint, m->id, &h);
        if (r < 0)
                return r;

        h->role = !m->learner && *m->name && endpoint ? ROLE_LEAVING : ROLE_LEFT;
        return 0;
}

static int plan_without_old(Work *w, View *v, char **reterr) {
        int r;

        r = find_present(w, v, reterr);
        if (r == -EHOSTDOWN)
                return fail_prefix(reterr, r,
                                   "%s is not a member of the cluster (the order is: dhetcd replace OLD NEW)",
                                   w->request->old);
        if (r < 0)
                return r;
        if (!w->present)
                return fail(reterr, -ENOENT, "%s is not a member of the cluster; to add %s: dhetcd add %s",
                            w->request->old, w->request->nodes[0], w->request->nodes[0]);
        return 0;
}

/* The member in whose place the new node comes is alive, and then one like the others until it leaves. Or it is dead,
 * and is added to the roster here, as a lost host. */
static int plan_old(Work *w, View *v, char **reterr) {
        const EtcdMembers *members = v->cluster.list;
        const EtcdMember *old = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        for (size_t i = 0; i < members->n; i++)
                if (preflight_is_old_member(w, members->items + i))
                        old = members->items + i;
        if (!old)
                return plan_without_old(w, v, reterr);

        r = wait_for_member(w, v, old, &why);
        if (r >= 0) {
                w->present = streq(w->request->nodes[0], w->request->old) ? members->n : 0;
                return 0;
        }
        /* If its peer port answers, a firewall or a certificate keeps it from this host alone. */
        if (r != -EHOSTDOWN || quorum_peer_answers(w, old->peer_urls[0]))
                return fail(reterr, r, "%s", error_text(why, r));

        r = preflight_plan_old_member(w, old);
        if (r < 0)
                return r;

        work_old_member(w)->role = ROLE_LEFT;
        work_old_member(w)->reach = REACH_LOST;
        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "%s is dead, and leaves the cluster before %s is added",
                   w->request->old, w->request->nodes[0]);
        return 0;
}

/* ---- all of it ---- */

static int plan_living(Work *w, const EtcdMembers *members, char **reterr) {
        _cleanup_free_ EtcdMember *borrowed = calloc(members->n, sizeof(EtcdMember));
        EtcdMembers living = { .items = borrowed };

        if (!borrowed)
                return -ENOMEM;

        for (size_t i = 0; i < members->n; i++)
                if (!work_find_member(w, members->items[i].id))
                        living.items[living.n++] = members->items[i];
        if (living.n == 0)
                return fail(reterr, -EHOSTDOWN, "the only member is dead; see: dhetcd doctor");

        return preflight_plan_hosts(w, &living, reterr);
}

int preflight_complete_roster(Work *w, const HostFacts *own, char **reterr) {
        if (!work_this_host(w)) {
                Host *h;
                int r = work_add_this_host(w, own, &h, reterr);

                if (r < 0)
                        return r;
        }
        return work_set_voters(w);
}

int preflight_plan_roster(Work *w, const HostFacts *own, View *v, char **reterr) {
        int r;

        if (!w->request->old) {
                r = find_present(w, v, reterr);
                if (r < 0 || w->present)
                        return r;
        }

        r = preflight_wait_for_learner(w, own, v, reterr);
        if (r < 0)
                return r;

        if (w->request->old) {
                r = plan_old(w, v, reterr);
                if (r < 0 || w->present)
                        return r;
        }

        r = plan_living(w, v->cluster.list, reterr);
        if (r < 0)
                return r;

        return preflight_complete_roster(w, own, reterr);
}
