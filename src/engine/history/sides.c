/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "sides.h"

#include "disk/history/compare.h"
#include "member.h"
#include "orders.h"
#include "reverted.h"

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

/* A person may abandon a side that no longer knows any host of the other. */
static bool is_from_within(const Peer *p, const History *offer, const char *running_job) {
        _cleanup_strv_ char **configured = peer_configured_members(p);
        _cleanup_(history_entry_done) HistoryEntry entry = {};
        const EntryHost *self = peer_in_entry(p, &offer->last);
        unsigned common = history_common(offer, &p->history);

        if (!self && (common == 0 || common < p->history.n))
                return false;
        if (self && self->abandoned && streq(self->left_by, running_job))
                return true;
        if (p->facts.lock.job && history_find_job(offer, p->facts.lock.job, common, &entry) > 0)
                return true;
        return history_is_from_within(offer, &p->history, p->address, configured);
}

bool peer_belongs_to(const Peer *p, const History *h) {
        return kinship_of(h, &p->history) != KIN_UNRELATED && is_from_within(p, h, /* running_job= */ NULL);
}

/* Of two sides a host joins the one whose member it is. */
static const Peer *choose_source(const Exchange *x, const Peer *p) {
        const Peer *best = p;

        FOREACH_PEER (other, x) {
                const History *offer = &other->history;
                Kinship kinship;

                if (!peer_answers(other) || kinship_of(offer, &p->history) != KIN_AHEAD ||
                    !may_be_passed_on(x, &offer->last) || !is_from_within(p, offer, x->job) ||
                    peer_may_be_reverted(x, p, offer))
                        continue;

                kinship = kinship_of(offer, &best->history);
                if (kinship == KIN_AHEAD ||
                    (kinship == KIN_SPLIT && !is_member_in(p, &best->history) && is_member_in(p, offer)))
                        best = other;
        }
        return best;
}

/* A host that is locked, or has yet to catch up, may be in the middle of a restore. */
void exchange_ask_etcd(Exchange *x) {
        FOREACH_PEER (p, x) {
                _cleanup_free_ char *url = peer_client_url(p);

                if (!peer_answers(p) || p->expelled || p->status.state.behind > 0)
                        continue;
                if (!host_facts_known(&p->facts) && host_describe(p->client, CALL_TIMEOUT, &p->facts, NULL) < 0)
                        continue;
                if (p->facts.lock.job || !streq(p->facts.unit.active_state, "active"))
                        continue;

                p->etcd_cluster_id = peer_etcd_cluster(x, p);
                etcd_members_free(p->list);
                p->list = exchange_ask_voter(x, url);
        }
        x->work->etcd = etcd_client_free(x->work->etcd);
}

/* Returns the job that has left the peer out, unless its order has ended or is being carried out. */
static const char *left_out_by(const Peer *p) {
        const EntryHost *self = peer_in_entry(p, &p->source->history.last);

        if (!p->expelled || verdict_ends_order(p->verdict) || (p->source == p && p->status.verdict))
                return NULL;
        return self->left_out ? self->left_by : NULL;
}

/* Gathers the facts of the members that the job has left out. `last` is the last entry of their source. */
static SideFacts gather_side(const Exchange *x, const HistoryEntry *last, const char *job) {
        SideFacts f = { .in_use = FACT_NO, .voters = 1 }; /* the rescued member was a voter too */

        FOREACH_ITEM (host, last, hosts)
                f.voters += streq(host->left_by, job);

        FOREACH_PEER (p, x) {
                bool exited = p->facts.unit.served_usec >= RETURN_GRACE;

                if (!streq(left_out_by(p), job))
                        continue;
                if (peer_is_held(p))
                        f.in_use = FACT_YES;
                else if (p->may_serve && f.in_use == FACT_NO)
                        f.in_use = FACT_UNKNOWN;

                f.exited |= exited && !peer_in_entry(p, &p->source->history.last)->abandoned &&
                            !streq(p->facts.unit.unit_file_state, "disabled");
                f.ran_long += exited || (streq(p->facts.unit.active_state, "active") && !peer_has_just_returned(p));
        }
        return f;
}

/* The hosts' facts matter only where some host has missed something. */
static void describe_peers(Exchange *x) {
        bool differ = false;

        FOREACH_PEER (p, x)
                differ |= peer_answers(p) &&
                          (p->status.state.behind > 0 || !streq(p->status.last, x->peers->status.last));

        FOREACH_PEER (p, x)
                if (differ && peer_answers(p) && !host_facts_known(&p->facts))
                        p->error = host_describe(p->client, CALL_TIMEOUT, &p->facts, &p->why);
}

int exchange_judge(Exchange *x) {
        describe_peers(x);
        exchange_ask_reverted(x);

        FOREACH_PEER (p, x) {
                if (!peer_answers(p))
                        continue;
                p->source = choose_source(x, p);
                peer_judge_order(x, p);
        }

        FOREACH_PEER (p, x)
                if (left_out_by(p)) {
                        SideFacts side = gather_side(x, &p->source->history.last, left_out_by(p));

                        p->verdict = verdict_on_side(&side, p->verdict);
                }

        x->work->etcd = etcd_client_free(x->work->etcd); /* an idle connection would delay a stop of etcd */
        return work_sleep(x->work, 0);
}

/* A host without data is no side, whatever history it has. */
static bool stands_for_a_side(const Peer *p) {
        if (host_facts_known(&p->facts) && !peer_has_data(p) && peer_is_switched_off(p))
                return false;
        return peer_answers(p) && (peer_is_held(p) || is_member_in(p, peer_goal(p)));
}

static bool is_held_against(const Peer *p, const Peer *other) {
        return peer_is_held(p) && !peer_is_held(other) &&
               history_has(peer_goal(other), history_last_id(&p->source->history));
}

static bool is_configured_with(const Peer *p, const Peer *other) {
        _cleanup_strv_ char **configured = peer_configured_members(p);

        return strv_contains(configured, other->address);
}

/* A rescue keeps the cluster's ID, but the rescued member lists none of the others. */
static bool omits_member_of(const Peer *p, const Peer *other) {
        uint64_t id = other->facts.identity.member_id;

        return p->list && other->list && id != 0 && !etcd_members_find_id(p->list, id);
}

/* A cluster and its copy have the same vendor's ID, but neither names the other's hosts. */
static bool serve_two_clusters(const Peer *a, const Peer *b) {
        if (a == b || a->etcd_cluster_id == 0 || b->etcd_cluster_id == 0)
                return false;
        if (a->etcd_cluster_id == b->etcd_cluster_id && !omits_member_of(a, b) && !omits_member_of(b, a))
                return false;
        return streq(a->facts.cluster_id, b->facts.cluster_id) &&
               (is_configured_with(a, b) || is_configured_with(b, a));
}

static bool knows_side(const Peer *p, const Peer *other) {
        _cleanup_strv_ char **configured = peer_configured_members(p);

        return history_is_from_within(peer_goal(other), peer_goal(p), p->address, configured);
}

bool peers_are_rivals(const Peer *a, const Peer *b) {
        if (serve_two_clusters(a, b) || peer_is_reverted(a, b) || peer_is_reverted(b, a))
                return true;
        if (a == b || !stands_for_a_side(a) || !stands_for_a_side(b))
                return false;
        if (is_held_against(a, b) || is_held_against(b, a))
                return true;
        return kinship_of(peer_goal(a), peer_goal(b)) == KIN_SPLIT && knows_side(a, b) && knows_side(b, a);
}
