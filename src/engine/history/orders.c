/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Decides whether a job's order applies to a host that has missed that job. tests/model/orders.pml has the rules. */

#include "exchange.h"

/* ---- the cluster that gave the order ---- */

/* etcd 3.4 has no linearizable member list, and a former member may be unable to log in. So the list is that of a voter
 * which knows a leader. */
EtcdMembers *exchange_ask_voter(Exchange *x, const char *url) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        EtcdMembers *members;

        if (!url || !exchange_open_etcd(x) || etcd_status(x->work->etcd, url, LIVENESS_TIMEOUT, &status, NULL) < 0)
                return NULL;
        if (status.leader == 0 || status.learner)
                return NULL;
        if (etcd_member_list(x->work->etcd, url, /* linearizable= */ false, LIVENESS_TIMEOUT, &members, NULL) < 0)
                return NULL;
        return members;
}

static bool is_list_of(const EtcdMembers *list, const HistoryEntry *e) {
        return !e->etcd_cluster_id || etcd_id_from_text(e->etcd_cluster_id) == list->cluster_id;
}

EtcdMembers *exchange_ask_members(Exchange *x, const HistoryEntry *e) {
        _cleanup_(etcd_members_freep) EtcdMembers *found = NULL;

        FOREACH_ITEM (host, e, hosts) {
                _cleanup_free_ char *url = entry_host_client_url(host);
                const Peer *p = exchange_find(x, host->address);

                if (!host->member || (p && peer_is_off(p)) || (found && is_list_of(found, e)))
                        continue;

                EtcdMembers *list = exchange_ask_voter(x, url);
                if (list) {
                        etcd_members_free(found);
                        found = list;
                }
        }
        return TAKE_PTR(found);
}

static bool has_members_of(const EtcdMembers *list, const HistoryEntry *e) {
        size_t members = 0;

        FOREACH_ITEM (host, e, hosts) {
                if (host->member && !etcd_members_find_address(list, host->address))
                        return false;
                members += host->member;
        }
        return members == list->n;
}

/* Returns whether the list is that of the cluster that gave the order. Two rescued clusters can have one cluster ID. So
 * if the order names no member ID, the list must contain a member that the entry has recorded. */
static bool is_list_of_giver(const EtcdMembers *list, const HistoryEntry *e, const MemberIdentity *named) {
        bool any_recorded = false;

        if (!is_list_of(list, e))
                return false;
        if (named->member_id != 0 || named->cluster_id != list->cluster_id)
                return true;

        FOREACH_ITEM (host, e, hosts) {
                if (!host->member || host->identity.member_id == 0)
                        continue;
                if (etcd_members_find_id(list, host->identity.member_id))
                        return true;
                any_recorded = true;
        }
        return !any_recorded;
}

/* ---- the host ---- */

/* Returns whether the peer's initial-cluster has a member of the cluster that went on without it, then or now. */
static bool is_configured_with_giver(const Peer *p, const EntryHost *self) {
        _cleanup_strv_ char **configured = peer_configured_members(p);
        _cleanup_(history_entry_done) HistoryEntry then = {};
        const History *offer = &p->source->history;

        (void) (history_get(offer, history_missed_by(offer, self), &then) < 0);
        STRV_FOREACH (address, configured)
                if (entry_has_member(&then, *address) || entry_has_member(&offer->last, *address))
                        return true;
        return false;
}

/* A copy of the cluster may have its ID, so the cluster's ID alone needs more evidence. */
static bool has_named_member(const Peer *p, const EntryHost *self) {
        if (!identity_matches(&self->identity, &p->facts.identity))
                return false;
        return self->identity.member_id != 0 || self->abandoned || is_configured_with_giver(p, self);
}

/* Returns whether a job explains why the host's data lacks the order's IDs. The ordering job, or the stuck job that it
 * ended, may have replaced the data. An order that failed halfway has already moved the data. */
static bool is_in_hands_of_job(const Peer *p, const EntryHost *self) {
        _cleanup_(history_entry_done) HistoryEntry entry = {};

        if (!p->facts.lock.job)
                return p->status.state.failure && !peer_has_data(p);
        return history_find_job(&p->source->history, p->facts.lock.job, 0, &entry) > 0 &&
               streq(entry.job, self->left_by);
}

/* A former member that a job has tried to add again has only that job to roll back. */
static bool has_job_to_undo(const Peer *p) {
        _cleanup_(history_entry_done) HistoryEntry entry = {};

        return p->facts.lock.job && history_find_job(&p->source->history, p->facts.lock.job, 0, &entry) > 0 &&
               entry.back;
}

static bool is_stranger(const Peer *p, const EntryHost *self) {
        const HistoryEntry *last = &p->source->history.last;

        if (p->facts.cluster_id && !streq(p->facts.cluster_id, last->cluster_id))
                return true;
        if (!peer_has_data(p) || identity_matches(&self->identity, &p->facts.identity) || is_in_hands_of_job(p, self))
                return false;

        /* Releases before 1.3.0 tell no IDs, and the configuration of an abandoned side may name only that side. */
        if (self->abandoned && !p->status.heeds_verdicts)
                return false;
        return !is_configured_with_giver(p, self);
}

/* etcd may still list a member of an abandoned side. That member's own files tell to which side it belongs. */
static bool is_member_again(const Peer *p, const EntryHost *self, const EtcdMembers *list) {
        if (!list || !etcd_members_find_address(list, self->address))
                return false;
        if (!self->abandoned)
                return true;
        return p->facts.identity.cluster_id == list->cluster_id && is_configured_with_giver(p, self);
}

/* ---- the verdict ---- */

/* etcd rejects a member that it has removed. But the members of a cluster that a rescue or restore has replaced can
 * still form that cluster. */
static bool could_serve_beside(const Peer *p, const EntryHost *self) {
        _cleanup_(history_entry_done) HistoryEntry left_by = {};

        return self->left_out ||
               (history_find_job(&p->source->history, self->left_by, 0, &left_by) > 0 && left_by.founds);
}

static OrderVerdict judge_without_order(const Exchange *x, const Peer *p, const EntryHost *self,
                                        const EtcdMembers *list) {
        if (peer_is_switched_off(p))
                return ORDER_VOID;

        /* The data may be out of sight only for now, as while the unit waits for its file system. */
        if (!host_facts_data_is_known(&p->facts))
                return ORDER_WAITS;
        if (!peer_has_data(p))
                return p->facts.config_error || p->facts.unit.job ? ORDER_WAITS : ORDER_VOID;
        if (!list)
                return peer_was_reported(x, p, self) ? ORDER_HELD : ORDER_WAITS;
        return could_serve_beside(p, self) ? ORDER_HELD : ORDER_UNPROVEN;
}

static OrderVerdict judge_former_member(Exchange *x, Peer *p, const EntryHost *self) {
        const HistoryEntry *last = &p->source->history.last;
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        SideUse use;
        bool named;

        named = has_named_member(p, self) || is_in_hands_of_job(p, self);
        if (!named && has_job_to_undo(p))
                return ORDER_VOID;
        if (is_stranger(p, self))
                return ORDER_STRANGER;

        list = exchange_ask_members(x, last);
        if (is_member_again(p, self, list))
                return ORDER_VOID;

        /* The job that abandons a side needs no confirmation, because the remaining side may lack a quorum until the
         * job ends. */
        if (self->abandoned && streq(self->left_by, x->job))
                return ORDER_DUE;

        if (!named || !exchange_awaits(x, &p->source->history, self) ||
            (list && !is_list_of_giver(list, last, &self->identity)))
                return judge_without_order(x, p, self, list);

        if (self->abandoned && list)
                return ORDER_DUE;

        use = peer_side_use(x, p, self);
        if (use == SIDE_MAY_BE_IN_USE)
                return ORDER_HELD;

        /* A reported split lasts until a person ends it. So a member that does not answer is asked again, and not
         * reported. */
        p->hangs = use == SIDE_UNKNOWN;
        return list && !p->hangs ? ORDER_DUE : ORDER_WAITS;
}

/* The order to a member that stays is to take the present members into its files. */
static OrderVerdict judge_member(Exchange *x, const Peer *p, const EntryHost *self) {
        const HistoryEntry *last = &p->source->history.last;
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        const MemberIdentity *data = &p->facts.identity;

        if (self->identity.member_id == 0 || data->member_id != self->identity.member_id ||
            !exchange_awaits(x, &p->source->history, self))
                return ORDER_VOID;

        list = exchange_ask_members(x, last);
        if (!list)
                return ORDER_WAITS;
        if (!list_has_identity(list, data))
                return ORDER_VOID;
        return is_list_of(list, last) && has_members_of(list, last) ? ORDER_DUE : ORDER_VOID;
}

/* Returns the number of the first entry of its source that the peer has not caught up with. */
static unsigned first_missed(const Peer *p) {
        unsigned next = history_common(&p->source->history, &p->history) + 1, behind = p->status.state.behind;

        return behind > 0 && behind < next ? behind : next;
}

void peer_judge_order(Exchange *x, Peer *p) {
        const History *offer = &p->source->history;
        const EntryHost *self = peer_in_entry(p, &offer->last);
        const EntryMark *changed = offer->last.changed;

        if (!self || history_missed_by(offer, self) < first_missed(p) || (p->old && !exchange_awaits(x, offer, self)))
                return;

        /* A member that stays has an order only from a person's change of the members. */
        if (!self->left_by &&
            (!self->member || !changed || changed->number < first_missed(p) || streq(changed->kind, ENTRY_ADOPTION)))
                return;

        p->expelled = self->left_by;
        if (p->source == p && p->status.verdict)
                p->verdict = verdict_from_string(p->status.verdict);
        else if (self->left_by)
                p->verdict = judge_former_member(x, p, self);
        else
                p->verdict = judge_member(x, p, self);

        /* Release 1.2.0 would take the entries themselves for an order. */
        if (p->expelled && !p->status.heeds_verdicts && verdict_ends_order(p->verdict))
                p->spared = true;
}
