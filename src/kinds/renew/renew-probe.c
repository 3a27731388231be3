/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a renewal: who the members are, and whether their certificates have expired. Every member takes
 * part, since one that misses the new certificates is locked out. */

#include "basic/error.h"
#include "deephaven/authorities.h"
#include "deephaven/yaml/config-yaml.h"
#include "engine/cluster/data-check.h"
#include "engine/gather.h"
#include "engine/steps/all-members.h"
#include "kinds/add/preflight.h"
#include "renew.h"

#define EXPIRY_MARGIN (15 * 60 * USEC_PER_SEC) /* a certificate must not expire between two restarts */

uint64_t port_expires(const PortFacts *port) {
        const char *const parts[] = { port->chain, port->anchor };
        uint64_t first = UINT64_MAX;

        for (size_t i = 0; i < ELEMENTSOF(parts); i++) {
                uint64_t from, until;

                if (certificate_validity(parts[i], &from, &until, NULL) >= 0 && until < first)
                        first = until;
        }
        return first;
}

uint64_t member_expires(const Host *h) {
        uint64_t client, peer;

        if (!h->facts.tls)
                return UINT64_MAX;

        client = port_expires(&h->facts.tls->client);
        peer = port_expires(&h->facts.tls->peer);
        return client < peer ? client : peer;
}

static const Host *find_expired(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                uint64_t soon = (uint64_t) h->facts.time_usec + EXPIRY_MARGIN;

                if (member_expires(h) < soon)
                        return h;
        }
        return NULL;
}

bool renewal_is_expired(const Work *w) {
        if (w->transaction)
                return renewal_noted(w, RENEWAL_EXPIRED) || w->roster.decided;
        return find_expired(w);
}

/* ---- without a member list ---- */

static int by_name(const void *a, const void *b) {
        return strverscmp(((const ClusterEntry *) a)->name, ((const ClusterEntry *) b)->name);
}

static int plan_configured_members(Work *w, const HostFacts *own, char **reterr) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        int r;

        if (cluster_entries_parse(own->config.initial_cluster ?: "", &entries, NULL) < 0)
                return fail(reterr, -ENOENT,
                            "this host has no config.yaml that names the members; run the command on a member");
        qsort(entries->items, entries->n, sizeof(ClusterEntry), by_name);

        for (const ClusterEntry *e = entries->items; e < entries->items + entries->n; e++) {
                _cleanup_free_ char *client_url = NULL;
                char address[ADDRESS_MAX];
                uint16_t port;
                Host *h;

                if (address_from_url(e->peer_url, address, &port) < 0 || work_find_host(w, address))
                        return fail(reterr, -EUCLEAN, "initial-cluster in %s has no distinct address for '%s'",
                                    DH_ETCD_CONFIG, SHORT(e->name));

                client_url = address_url(address, DH_ETCD_CLIENT_PORT);
                if (!client_url)
                        return -ENOMEM;

                r = work_add_host(w, address, e->name, (unsigned) w->roster.n_hosts + 1, e->peer_url, client_url, 0,
                                  &h);
                if (r < 0)
                        return r;
                h->role = ROLE_MEMBER;
        }
        return preflight_complete_roster(w, own, reterr);
}

static bool names_the_roster(const Work *w, const HostFacts *facts) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        size_t found = 0;

        if (cluster_entries_parse(facts->config.initial_cluster ?: "", &entries, NULL) < 0)
                return false;

        for (size_t i = 0; i < entries->n; i++)
                FOREACH_HOST (h, w, HOSTS_MEMBERS)
                        found += streq(h->peer_url, entries->items[i].peer_url);
        return found == entries->n && found == work_members(w);
}

/* A host without data would found an empty cluster when it is restarted. */
static int check_restartable(const Work *w, bool listed, char **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                if (!streq(h->facts.cluster_id, w->roster.cluster_id) ||
                    !streq(h->facts.data_directory.state, "in-use"))
                        return fail(reterr, -EUCLEAN,
                                    "%s is listed as a member, but has no data of this cluster. If it is not a member, "
                                    "remove it from initial-cluster in %s on every member",
                                    h->address, DH_ETCD_CONFIG);
                if (!listed && !names_the_roster(w, &h->facts))
                        return fail(reterr, -EUCLEAN,
                                    "etcd does not return its member list, and %s lists other members than this host "
                                    "does. Make initial-cluster in %s list all members, on every member",
                                    h->address, DH_ETCD_CONFIG);
        }
        return 0;
}

/* ---- the members ---- */

static int plan_without_list(Work *w, const HostFacts *own, View *v, char **reterr) {
        int r;

        r = plan_configured_members(w, own, reterr);
        if (r < 0)
                return r;

        return all_members_describe(w, v, reterr);
}

static int plan_with_list(Work *w, const HostFacts *own, View *v, char **reterr) {
        int r;

        r = all_members_plan(w, own, v, reterr);
        if (r < 0)
                return r;

        r = view_query_members(w, v);
        if (r < 0)
                return r;

        r = all_members_describe(w, v, reterr);
        if (r < 0)
                return fail_prefix(
                        reterr, r,
                        "a renewal needs the host of every member (if one is permanently lost: dhetcd remove ADDRESS)");
        return 0;
}

static int plan_members(Work *w, View *v, char **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_free_ char *silence = NULL, *why = NULL;
        int listed, r;

        r = preflight_open(w, &own, reterr);
        if (r < 0)
                return r;

        listed = view_list_members(w, &own, /* need_quorum= */ true, v, &silence);
        if (listed == -ECANCELED || listed == -ENOMEM)
                return listed;
        if (listed >= 0)
                return plan_with_list(w, &own, v, reterr);

        r = plan_without_list(w, &own, v, &why);
        if (r < 0)
                return fail(reterr, r, "%s; and %s", error_text(why, r), error_text(silence, listed));
        if (!find_expired(w))
                return fail(reterr, listed, "%s", error_text(silence, listed));
        return 0;
}

static int check_all_work(const Work *w, const View *v, char **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(v, h->member_id);

                if (!member_works(m) || m->lag > VOTER_LAG_MAX)
                        return fail(reterr, -EHOSTDOWN,
                                    "member %s is not healthy (%s), and a renewal needs every member. See: dhetcd "
                                    "doctor. If it is permanently lost: dhetcd remove %s",
                                    h->address, m->error ?: "it does not keep up with the leader", h->address);
        }
        return 0;
}

/* ---- what the operator should know ---- */

static int note_flag(Work *w, const char *note, char **reterr) {
        return w->transaction ? txn_remember(w->transaction, note, json_true(), reterr) : 0;
}

static int check_first_phase(Work *w, bool expired, char **reterr) {
        _cleanup_json_ json_t *first = NULL;
        int r;

        if (expired && w->request->pauses)
                return fail(reterr, -EKEYEXPIRED,
                            "a member's certificate has expired, or will within minutes, so the members cannot be "
                            "restarted one at a time for a first phase. See: dhetcd plan renew");

        r = first_phase_find(w, &first, reterr);
        if (r < 0)
                return r;
        if (r == 0 && w->request->resumes)
                return fail(reterr, -ENOENT,
                            "this host has not done the first phase of a renewal for the current members. Run the "
                            "command on the host that did, or start over: dhetcd renew");
        if (r == 0)
                return w->request->force ? note_flag(w, RENEWAL_FORCED, reterr) : 0;
        if (!w->request->resumes && !expired)
                return fail(reterr, -EALREADY,
                            "job %s has done the first phase of a renewal. Once all clients have the new files: dhetcd "
                            "renew --continue. To start over instead, remove " FIRST_PHASE_RECORD,
                            json_get_string(first, "job") ?: "?");
        if (w->request->force || json_is_true(json_object_get(first, "force"))) {
                r = note_flag(w, RENEWAL_FORCED, reterr);
                if (r < 0)
                        return r;
        }

        return note_flag(w, RENEWAL_RESUMED, reterr);
}

static int announce(Work *w, const Host *expired) {
        _cleanup_free_ char *outside = NULL;
        int r;

        r = outside_hosts(w, &outside);
        if (r < 0)
                return r;

        if (expired)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, expired,
                           "A certificate of %s has expired, or will within minutes, so a member that restarts alone "
                           "could not rejoin. All members are restarted together, and the cluster is unavailable "
                           "during that time",
                           expired->address);
        if (outside && expired)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "If the generator creates a new CA, the clients on %s need new files afterwards", outside);
        else if (outside && !w->request->resumes && !w->transaction)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "If the generator creates a new CA, the job ends after its first phase: the clients on %s "
                           "have to learn that CA first",
                           outside);
        else if (!expired && !w->request->resumes && !w->request->pauses && !w->transaction)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "If the generator creates a new CA, Deephaven processes that are running may be unable to "
                           "connect again until they are restarted. To restart them before the members change: dhetcd "
                           "renew --first-phase");
        return 0;
}

static int check_cluster(Work *w, const View *v, bool expired, char **reterr) {
        int r;

        if (expired)
                r = check_restartable(w, v->cluster.list, reterr);
        else
                r = check_all_work(w, v, reterr);
        if (r < 0)
                return r;

        r = expired ? note_flag(w, RENEWAL_EXPIRED, reterr) : 0;
        if (r < 0)
                return r;

        return v->cluster.list ? data_remember(w, reterr) : 0;
}

static int renew_probe_apply(void *world, char **reterr) {
        _cleanup_(view_done) View v = {};
        const Host *expired;
        Work *w = world;
        int r;

        r = plan_members(w, &v, reterr);
        if (r < 0)
                return r;

        expired = find_expired(w);
        r = check_cluster(w, &v, expired, reterr);
        if (r < 0)
                return r;

        r = check_first_phase(w, expired, reterr);
        if (r < 0)
                return r;

        r = all_members_judge(w, &v, reterr);
        if (r < 0)
                return r;

        /* What fails because of the old certificates has to work with the new ones. */
        if (expired)
                (void) json_object_clear(w->roster.baseline);

        r = announce(w, expired);
        if (r < 0)
                return r;

        return work_save_plan(w, reterr);
}

const Step step_renew_probe = {
        .name = "renew-probe",
        .title = "Checking the members, their certificates and their clients",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .refuses = true,
        .apply = renew_probe_apply,
};
