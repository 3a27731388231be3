/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a renewal: who the members are, and whether their certificates have expired. Every member takes
 * part, since one that misses the new certificates is locked out. */

#include "basic/advice.h"
#include "deephaven/authorities.h"
#include "deephaven/yaml/config-yaml.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "engine/steps/choose-hosts.h"
#include "inspect/certificate-dates.h"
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

/* Without the root client of this host the job cannot restart the members one at a time either. */
static const Host *find_expired(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if ((host_is_member(h) && member_has_expired(&h->facts, EXPIRY_MARGIN)) ||
                    (h->this_host && root_client_has_expired(&h->facts, EXPIRY_MARGIN)))
                        return h;
        return NULL;
}

/* ---- without a member list ---- */

static int by_name(const void *a, const void *b) {
        return strverscmp(((const ClusterEntry *) a)->name, ((const ClusterEntry *) b)->name);
}

static int plan_configured_members(Work *w, const HostFacts *own, Error **reterr) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (own->left_by || cluster_entries_parse(own->config.initial_cluster ?: "", &entries, NULL) < 0)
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

                h = work_add_host(w, address, e->name, (unsigned) w->roster.n_hosts + 1, e->peer_url, client_url, 0);
                h->role = ROLE_MEMBER;
        }
        return choose_this_host(w, own, reterr);
}

static bool names_the_roster(const Work *w, const HostFacts *facts) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        size_t found = 0;

        if (cluster_entries_parse(facts->config.initial_cluster ?: "", &entries, NULL) < 0)
                return false;

        for (size_t i = 0; i < entries->n; i++)
                FOREACH_HOST (h, w, HOSTS_ALL)
                        found += streq(h->peer_url, entries->items[i].peer_url);
        return found == entries->n && found == work_members(w);
}

static int check_restartable(const Work *w, bool listed, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                if (!streq(h->facts.cluster_id, w->roster.cluster_id))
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

static int plan_without_list(Work *w, Examined *x, Error **reterr) {
        int r;

        r = plan_configured_members(w, &x->own, reterr);
        if (r < 0)
                return r;

        r = view_gather_hosts(w, DETAIL_EXAMINE, &x->view);
        if (r < 0 || find_expired(w))
                return r;

        return examine_require_hosts(w, x, reterr);
}

/* Only expired certificates excuse a missing member list. The roster then comes from config.yaml. */
static int list_members(Work *w, Examined *x, Error **reterr) {
        _cleanup_free_ Error *silence = NULL, *why = NULL;
        int listed, r;

        r = examine_open_etcd(w, x, reterr);
        if (r < 0)
                return r;

        listed = view_list_members(w, &x->own, /* need_quorum= */ true, &x->view, &silence);
        if (listed == -ECANCELED)
                return listed;
        if (listed >= 0)
                return 0;

        r = plan_without_list(w, x, &why);
        if (r < 0)
                return fail(reterr, r, "%s; and %s", CAUSE(why, r), CAUSE(silence, listed));
        if (!find_expired(w))
                return fail_with(reterr, listed, silence);
        return 0;
}

static int choose_hosts(Work *w, Examined *x, Error **reterr) {
        if (!x->view.cluster.list)
                return 0;
        return choose_all_members(w, x, reterr);
}

static int check_all_work(const Work *w, const View *v, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(v, h->member_id);

                if (!member_works(m) || m->lag > VOTER_LAG_MAX)
                        return fail(reterr, -EHOSTDOWN,
                                    "member %s is not healthy (%s), and a renewal needs every member", h->address,
                                    m->error ?: PLAIN("it does not keep up with the leader"), advise_doctor(),
                                    advise("If it is permanently lost", "dhetcd remove %s", h->address));
        }
        return 0;
}

/* ---- what the operator should know ---- */

static int check_first_phase(Work *w, bool expired, Error **reterr) {
        _cleanup_(history_done) History history = {};
        int r;

        if (expired && w->request->options.pauses)
                return fail(reterr, -EKEYEXPIRED,
                            "a member's certificate has expired, or will within minutes, so the members cannot be "
                            "restarted one at a time for a first phase",
                            advise("For details, run", "dhetcd plan renew"));

        r = first_phase_find(w, &history, reterr);
        if (r < 0)
                return r;
        if (r == 0 && w->request->options.resumes)
                return fail(reterr, -ENOENT, "no first phase of a renewal was done for the current members",
                            advise("To start a renewal", "dhetcd renew"));
        if (r == 0)
                return w->request->force ? NOTE(w, renew_notes, forced, true, reterr) : 0;
        if (!w->request->options.resumes && !expired)
                return fail(reterr, -EALREADY, "job %s has already completed the first phase of a renewal",
                            history.last.unfinished->job,
                            advise("Once all clients have the new files, and Deephaven was restarted",
                                   "dhetcd renew --continue"),
                            advise("To start over instead", "dhetcd renew --start-over"));

        /* With --continue, --force is about running processes, and must not keep the old CA. */
        if (history.last.unfinished->force || (w->request->force && !w->request->options.resumes)) {
                r = NOTE(w, renew_notes, forced, true, reterr);
                if (r < 0)
                        return r;
        }

        return NOTE(w, renew_notes, resumed, first_phase_is_kept_here(&history.last), reterr);
}

static int announce(Work *w, View *v, const Host *expired, Error **reterr) {
        _cleanup_free_ char *outside = outside_hosts(w);

        if (expired)
                work_event(
                        w, EVENT_JOB_NOTE, LOG_WARNING, expired,
                        "A certificate of %s has expired, or will within minutes, so the members cannot be restarted "
                        "one at a time. All members are restarted together, and the cluster is unavailable "
                        "during that time",
                        expired->address);
        if (outside && expired)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "If the generator creates a new CA, the clients on %s need new files afterwards", outside);
        else if (outside && !w->request->options.resumes && !w->request->options.pauses && !w->transaction)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "If the generator creates a new CA, the job ends after its first phase: the clients on %s "
                           "need that CA before the second phase",
                           outside);
        return renewal_check_processes(w, v, reterr);
}

static int check_hosts(Work *w, Examined *x, Error **reterr) {
        _cleanup_free_ Error *alarms = view_explain_alarms(&x->view, /* by_address= */ true);
        bool expired = find_expired(w);
        int r;

        if (alarms && etcd_alarms_contain(&x->view.cluster.alarms, ETCD_ALARM_CORRUPT))
                return fail(reterr, -EUCLEAN, "%s", alarms);

        if (expired) {
                r = partial_choose_members(w, &x->view, reterr);
                if (r < 0)
                        return r;
        }

        FOREACH_VIEW_HOST (h, &x->view)
                if (h->error)
                        return fail(reterr, h->error_code, "a renewal needs the host of every member: %s", h->error,
                                    advise("If it is permanently lost", "dhetcd remove %s", h->address));

        if (expired)
                r = check_restartable(w, x->view.cluster.list, reterr);
        else
                r = check_all_work(w, &x->view, reterr);
        if (r < 0)
                return r;

        if (expired) {
                r = NOTE(w, renew_notes, expired, true, reterr);
                if (r < 0)
                        return r;
        }
        return check_first_phase(w, expired, reterr);
}

static int conclude(Work *w, Examined *x, Error **reterr) {
        /* What fails because of the old certificates has to work with the new ones. */
        if (renewal_is_expired(w))
                (void) json_object_clear(w->roster.baseline);

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_lost(h))
                        baseline_excuse(w->roster.baseline, "voter-silent", h->address);

        if (NOTES(w, renew_notes).no_quorum)
                return 0;
        return announce(w, &x->view, find_expired(w), reterr);
}

const Examination renew_examination = {
        .moment = MOMENT_MAINTENANCE,
        .detail = DETAIL_EXAMINE,
        .list_members = list_members,
        .choose_hosts = choose_hosts,
        .check_hosts = check_hosts,
        .conclude = conclude,
};
