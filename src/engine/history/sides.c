/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Which history each host is to get, and which hosts must not get it because it would stop a cluster that is in use. */

#include "deephaven/clients/endpoints.h"
#include "disk/history/compare.h"
#include "exchange.h"

static Kinship kinship_of(const History *a, const History *b) {
        Kinship kinship;

        if (history_compare(a, b, &kinship) < 0)
                return KIN_UNRELATED;
        return kinship;
}

/* A takeover may still roll back a decision that only a minority of its members have. */
static bool may_be_passed_on(const Exchange *x, const HistoryEntry *last) {
        size_t members = 0, informed = 0;

        if (!last->open)
                return true;
        if (last->back)
                return false;

        FOREACH_ITEM (host, last, hosts)
                members += host->member;
        FOREACH_PEER (p, x)
                informed += entry_has_member(last, p->address) && streq(p->status.last, last->id);
        return informed > members / 2;
}

static bool is_member_in(const Peer *p, const History *h) {
        const EntryHost *host = peer_in_entry(p, &h->last);

        return host && host->member;
}

/* Of two sides a host joins the one whose member it is. A host without a history takes only one that names it. */
static const Peer *choose_source(const Exchange *x, const Peer *p) {
        const Peer *best = p;

        FOREACH_PEER (other, x) {
                const History *offer = &other->history;
                Kinship kinship;

                if (!peer_answers(other) || kinship_of(offer, &p->history) != KIN_AHEAD ||
                    !may_be_passed_on(x, &offer->last))
                        continue;
                if (p->history.n == 0 && !peer_in_entry(p, &offer->last))
                        continue;

                kinship = kinship_of(offer, &best->history);
                if (kinship == KIN_AHEAD ||
                    (kinship == KIN_SPLIT && !is_member_in(p, &best->history) && is_member_in(p, offer)))
                        best = other;
        }
        return best;
}

/* ---- what etcd says ---- */

EtcdClient *exchange_open_etcd(Exchange *x) {
        Work *w = x->work;

        w->etcd = etcd_client_free(w->etcd);
        if (work_seed_trust(w, &x->peers->facts, NULL) >= 0 && work_open_etcd(w, NULL) >= 0)
                return w->etcd;
        if (etcd_client_new(&(EtcdOptions){ .unverified = true, .cancel_fd = w->cancel_fd }, &w->etcd, NULL) < 0)
                return NULL;
        return w->etcd;
}

/* A member's ID is left out, since a restore changes it after its entry is made. */
char *peer_client_url(const Peer *p) {
        const EntryHost *host = peer_in_entry(p, &p->history.last);
        _cleanup_strv_ char **urls = NULL;
        char address[ADDRESS_MAX];
        uint16_t port;

        if (host && host->client_url && endpoints_split(host->client_url, &urls) >= 0)
                STRV_FOREACH (url, urls)
                        if (address_from_url(*url, address, &port) >= 0 && streq(address, p->address))
                                return address_url(address, port);
        return address_url(p->address, DH_ETCD_CLIENT_PORT);
}

/* etcd tells systemd that it is ready once it has had a quorum. A learner never forgets its leader. */
bool peer_has_quorum(Exchange *x, const Peer *p) {
        _cleanup_free_ char *url = peer_client_url(p);
        EtcdClient *etcd;

        if (!streq(p->facts.unit.active_state, "active"))
                return false;

        etcd = exchange_open_etcd(x);
        if (!etcd || !url)
                return true;
        return etcd_has_leader_metric(etcd, url, LIVENESS_TIMEOUT, NULL) != 0 &&
               etcd_is_learner_metric(etcd, url, LIVENESS_TIMEOUT, NULL) <= 0;
}

/* etcd stays the truth about members: somebody may have added the host again by hand. */
bool peer_is_listed_by_etcd(Exchange *x, const Peer *p) {
        const History *current = &p->source->history;

        if (current->last.open)
                return false;

        FOREACH_PEER (member, x) {
                _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
                _cleanup_free_ char *url = peer_client_url(member);
                const EtcdMember *m;

                if (!streq(member->status.last, current->last.id) || !is_member_in(member, current) || !url ||
                    !exchange_open_etcd(x))
                        continue;
                if (etcd_member_list(x->work->etcd, url, /* linearizable= */ false, LIVENESS_TIMEOUT, &members, NULL) <
                    0)
                        continue;

                m = etcd_members_find_peer(members, p->facts.config.initial_advertise_peer_urls);
                return m && *m->name;
        }
        return false;
}

uint64_t peer_etcd_cluster(Exchange *x, const Peer *p) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        _cleanup_free_ char *url = peer_client_url(p);

        if (!url || !exchange_open_etcd(x) || etcd_status(x->work->etcd, url, LIVENESS_TIMEOUT, &status, NULL) < 0)
                return 0;
        return status.cluster_id;
}

/* A host that is locked, or has yet to catch up, may be in the middle of a restore. */
void exchange_ask_etcd(Exchange *x) {
        FOREACH_PEER (p, x) {
                if (!peer_answers(p) || p->expelled || p->status.state.behind > 0)
                        continue;
                if (!host_facts_known(&p->facts) && host_describe(p->client, CALL_TIMEOUT, &p->facts, NULL) < 0)
                        continue;
                if (!p->facts.lock.job && streq(p->facts.unit.active_state, "active"))
                        p->etcd_cluster_id = peer_etcd_cluster(x, p);
        }
        x->work->etcd = etcd_client_free(x->work->etcd);
}

/* ---- whether a side may be in use ---- */

/* Both times are of the peer's own clock. An old release does not ask at its boot, so somebody must have watched. */
bool peer_has_just_returned(const Exchange *x, const Peer *p) {
        if (p->old && !strv_contains(x->seen_off, p->address))
                return false;
        if (p->facts.unit.ready_usec == 0)
                return p->old;
        return p->facts.time_usec >= p->facts.unit.ready_usec &&
               (uint64_t) (p->facts.time_usec - p->facts.unit.ready_usec) < RETURN_GRACE;
}

/* Returns whether the peer has had a quorum while no member of the new cluster could have told it of that cluster. */
static bool has_served_unwatched(const Peer *p, const EntryHost *self) {
        _cleanup_(history_entry_done) HistoryEntry founding = {};

        if (!self->left_out || strv_length(p->status.state.served_without) == 0)
                return false;
        if (history_find_job(&p->source->history, self->left_by, 0, &founding) <= 0)
                return true;

        FOREACH_ITEM (host, &founding, hosts)
                if (host->member && !strv_contains(p->status.state.served_without, host->address))
                        return false;
        return true;
}

/* A split that was reported lasts until a person ends it, whoever has a quorum by then. */
static bool was_reported(const Exchange *x, const Peer *p, const EntryHost *self) {
        const HistoryEntry *last = &p->source->history.last;

        STRV_FOREACH (rival, p->status.state.rivals)
                if (entry_has_member(last, *rival))
                        return true;

        FOREACH_PEER (other, x)
                STRV_FOREACH (rival, other->status.state.rivals) {
                        const EntryHost *host = entry_find_host(last, *rival);

                        if (host && streq(host->left_by, self->left_by))
                                return true;
                }
        return false;
}

/* An old release has only its last rescue or restore to show. */
static bool has_unknown_origin(const Peer *p) {
        _cleanup_(history_entry_done) HistoryEntry entry = {};

        if (!p->old || !p->facts.origin.job ||
            history_find_job(&p->source->history, p->facts.origin.job, 0, &entry) > 0)
                return false;

        STRV_FOREACH (address, p->facts.origin.left_out)
                if (entry_has_member(&p->source->history.last, *address) && !peer_knows_member(p, *address))
                        return true;
        return false;
}

static bool may_be_in_use(Exchange *x, const Peer *p, const EntryHost *self) {
        const HostFacts *facts = &p->facts;

        if (self->abandoned || !facts->has_config)
                return false;
        if (streq(facts->unit.active_state, "inactive") && streq(facts->unit.unit_file_state, "disabled") &&
            !facts->lock.job)
                return false; /* a person has switched it off */
        if (was_reported(x, p, self) || has_served_unwatched(p, self) || has_unknown_origin(p))
                return true;
        if (self->left_out && peer_has_just_returned(x, p))
                return false;
        if (!peer_has_quorum(x, p))
                return false;

        /* A member whose leader the job has only just stopped needs an election timeout to notice. */
        if (p->source->history.last.open && work_sleep(x->work, LEADER_LOSS_TIMEOUT) >= 0)
                return peer_has_quorum(x, p);
        return true;
}

static void judge_peer(Exchange *x, Peer *p) {
        const History *offer = &p->source->history;
        const EntryHost *self = peer_in_entry(p, &offer->last);

        if (!self || !self->left_by || history_missed_by(offer, self) <= history_common(offer, &p->history))
                return;
        if (p->old && !host_is_awaited(&p->source->status.state, self))
                return;

        if (!host_facts_known(&p->facts))
                p->error = host_describe(p->client, CALL_TIMEOUT, &p->facts, &p->why);
        if (p->error < 0)
                return;

        p->expelled = true;
        if (p->facts.cluster_id && !streq(p->facts.cluster_id, offer->last.cluster_id))
                p->exempt = true;
        else if (!self->abandoned && p->facts.has_config && peer_is_listed_by_etcd(x, p))
                p->exempt = true;
        else
                p->held = may_be_in_use(x, p, self);
}

static const char *left_out_by(const Peer *p) {
        const EntryHost *self = peer_in_entry(p, &p->source->history.last);

        return p->expelled && !p->exempt && self->left_out ? self->left_by : NULL;
}

/* A rescue without a backup keeps etcd's cluster ID, so the old members exit as soon as a partition heals. Returns
 * whether the peer has exited so, and a majority of the old members had been running for long until then. */
static bool has_exited_from_quorum(const Exchange *x, const Peer *p) {
        const HistoryEntry *last = &p->source->history.last;
        size_t voters = 1, running = 0; /* the rescued member was a voter too */

        if (!left_out_by(p) || peer_in_entry(p, last)->abandoned || p->facts.unit.served_usec < RETURN_GRACE ||
            streq(p->facts.unit.unit_file_state, "disabled"))
                return false;

        FOREACH_ITEM (host, last, hosts)
                voters += streq(host->left_by, left_out_by(p));
        FOREACH_PEER (other, x)
                if (streq(left_out_by(other), left_out_by(p)))
                        running +=
                                other->facts.unit.served_usec >= RETURN_GRACE ||
                                (streq(other->facts.unit.active_state, "active") && !peer_has_just_returned(x, other));
        return running > voters / 2;
}

int exchange_judge(Exchange *x) {
        FOREACH_PEER (p, x) {
                if (!peer_answers(p))
                        continue;
                p->source = choose_source(x, p);
                judge_peer(x, p);
        }

        FOREACH_PEER (p, x)
                if (has_exited_from_quorum(x, p))
                        p->held = true;

        /* A member that has just been rebooted may be what the quorum of a side in use depends on. */
        FOREACH_PEER (p, x)
                FOREACH_PEER (other, x)
                        if (other->held && left_out_by(p) && streq(left_out_by(p), left_out_by(other)))
                                p->held = true;

        x->work->etcd = etcd_client_free(x->work->etcd); /* an idle connection would delay a stop of etcd */
        return work_sleep(x->work, 0);
}

static bool stands_for_a_side(const Peer *p) {
        return peer_answers(p) && (p->held || is_member_in(p, peer_goal(p)));
}

static bool is_held_against(const Peer *p, const Peer *other) {
        return p->held && !other->held && history_has(peer_goal(other), history_last_id(&p->source->history));
}

static bool serve_two_clusters(const Peer *a, const Peer *b) {
        return a->etcd_cluster_id != 0 && b->etcd_cluster_id != 0 && a->etcd_cluster_id != b->etcd_cluster_id &&
               streq(a->facts.cluster_id, b->facts.cluster_id);
}

bool peers_are_rivals(const Peer *a, const Peer *b) {
        if (serve_two_clusters(a, b))
                return true;
        if (a == b || !stands_for_a_side(a) || !stands_for_a_side(b))
                return false;
        return is_held_against(a, b) || is_held_against(b, a) || kinship_of(peer_goal(a), peer_goal(b)) == KIN_SPLIT;
}
