/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "next-entry.h"

#include "basic/digest.h"
#include "deephaven/yaml/config-yaml.h"
#include "protocol/job-kind.h"

#define FORMER_MEMBERS_MAX 8U /* that have been heard of; the oldest are forgotten, so that entries stay small */
#define HOSTS_KEPT_MAX 48U    /* beyond it the oldest lost hosts are given up, so that new ones always fit */

/* The cluster that gave the earlier orders is gone then, and cannot confirm them. */
static bool is_of_cluster_restored_by_hand(const HistoryEntry *e, const HistoryEntry *last) {
        if (e->founds && !streq(e->kind, ENTRY_ADOPTION))
                return false;
        return last->etcd_cluster_id && !streq(e->etcd_cluster_id, last->etcd_cluster_id);
}

void entry_begin(HistoryEntry *e, const History *h, const HistoryState *state) {
        const HistoryEntry *last = &h->last;

        e->number = h->n + 1;
        e->cluster_id = e->cluster_id ?: last->cluster_id;
        if (!e->etcd_cluster_id && !e->founds)
                e->etcd_cluster_id = last->etcd_cluster_id;
        e->changed = last->changed;
        e->origin = last->origin;
        e->unfinished = last->unfinished;

        e->hosts = pool_calloc(&e->pool, ENTRY_HOSTS_MAX, sizeof(EntryHost));

        FOREACH_ITEM (old, last, hosts) {
                EntryHost *host = e->hosts + e->n_hosts++;

                *host = *old;
                host->tls = NULL;
                if (!host_is_awaited(state, old) || (old->left_by && is_of_cluster_restored_by_hand(e, last)))
                        host->missed = 0;
        }
}

EntryHost *entry_add_host(HistoryEntry *e, const char *address) {
        EntryHost *host = entry_find_host(e, address);

        if (host || e->n_hosts == ENTRY_HOSTS_MAX)
                return host;
        host = e->hosts + e->n_hosts++;
        *host = (EntryHost){ .address = address };
        return host;
}

void entry_set_member(EntryHost *host) {
        host->member = true;
        host->left_by = host->seen = NULL;
        host->left_out = host->abandoned = false;
        host->identity.cluster_id = 0;
}

void entry_set_left(const HistoryEntry *e, EntryHost *host, bool left_out) {
        host->member = false;
        host->left_by = e->job;
        host->left_out = host->left_out || left_out;
        host->name = host->certificate = NULL;
}

static void describe_node(EntryHost *host, const RosterHost *from) {
        host->hostname = from->hostname ?: host->hostname;
        host->name = from->name ?: host->name;
        host->peer_url = from->peer_url ?: host->peer_url;
        host->client_url = from->client_url ?: host->client_url;
}

static bool is_other_member(const EntryHost *host, const RosterHost *from) {
        return from->member_id != 0 && host->identity.member_id != 0 && from->member_id != host->identity.member_id;
}

static void take_host(const HistoryEntry *e, EntryHost *host, const RosterHost *from, uint64_t cluster_id,
                      bool removed) {
        bool leaves = from->leaves && (!e->back || removed);

        /* A former member that is among those to be left out was added again by hand. */
        if (leaves && e->founds && host->left_by && !streq(host->left_by, e->job) &&
            (host->missed == 0 || is_other_member(host, from)))
                entry_set_member(host);

        /* A host that had left before misses nothing new, and is a member again only by taking part in a job. */
        if (host->left_by && from->lost && (from->leaves || from->member))
                return;

        host->missed = from->lost ? e->number : 0;
        host->identity = (MemberIdentity){ .cluster_id = leaves ? cluster_id : 0, .member_id = from->member_id };
        describe_node(host, from);
        if (leaves)
                entry_set_left(e, host, e->founds);
        else if (e->back ? from->member : from->number > 0)
                entry_set_member(host);
        else if (from->number > 0)
                host->member = false;
}

static const EntryMark *make_mark(HistoryEntry *e) {
        EntryMark *mark = pool_calloc(&e->pool, 1, sizeof(EntryMark));

        *mark = (EntryMark){ .number = e->number, .job = e->job, .kind = e->kind, .usec = e->usec };
        return mark;
}

static bool roster_has(const RosterRecord *roster, const char *address) {
        FOREACH_ITEM (host, roster, hosts)
                if (streq(host->address, address))
                        return true;
        return false;
}

int entry_take_roster(HistoryEntry *e, const RosterRecord *roster, bool removed) {
        /* The hosts that leave come first, because a new node may have the address of one of them. */
        for (int leaves = 1; leaves >= 0; leaves--)
                FOREACH_ITEM (from, roster, hosts) {
                        EntryHost *host;

                        if (from->leaves != leaves || !from->address || address_check(from->address) < 0)
                                continue;
                        host = entry_add_host(e, from->address);
                        if (!host)
                                return -E2BIG;
                        take_host(e, host, from, roster->examined_cluster_id, removed);
                }

        if (e->founds)
                e->origin = make_mark(e);

        /* No plan has named these members, so they get no order. A restore's are awaited, to report their return. */
        FOREACH_ITEM (host, e, hosts) {
                bool left_out = e->founds && !streq(e->kind, ENTRY_ADOPTION);

                if (!host->member || e->back || roster_has(roster, host->address))
                        continue;
                entry_set_left(e, host, left_out);
                host->identity = (MemberIdentity){};
                host->missed = left_out ? e->number : 0;
        }
        return 0;
}

int entry_take_initial_cluster(HistoryEntry *e, const char *initial_cluster) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (e->n_hosts > 0 || cluster_entries_parse(initial_cluster ?: "", &entries, NULL) < 0)
                return 0;

        for (const ClusterEntry *node = entries->items; node < entries->items + entries->n; node++) {
                char *address = pool_calloc(&e->pool, ADDRESS_MAX, 1);
                EntryHost *host;
                uint16_t port;

                if (address_from_url(node->peer_url, address, &port) < 0 || address_check(address) < 0)
                        continue;

                host = entry_add_host(e, address);
                if (!host)
                        return -E2BIG;
                host->member = true;
                host->name = pool_text(&e->pool, node->name);
                host->peer_url = pool_text(&e->pool, node->peer_url);
        }
        return 0;
}

static bool members_differ(const HistoryEntry *e, const HistoryEntry *last) {
        FOREACH_ITEM (host, e, hosts) {
                const EntryHost *old = entry_find_host(last, host->address);

                if (host->member != (old && old->member))
                        return true;
                if (host->member && !streq(host->name, old->name))
                        return true;
        }
        return false;
}

static bool any_has_left(const HistoryEntry *e) {
        FOREACH_ITEM (host, e, hosts)
                if (streq(host->left_by, e->job))
                        return true;
        return false;
}

static void drop_idle_hosts(HistoryEntry *e) {
        size_t former = 0, kept = 0;

        FOREACH_ITEM (host, e, hosts)
                former += host->left_by && host->missed == 0;

        FOREACH_ITEM (host, e, hosts) {
                if (!host->member && host->missed == 0 && (!host->left_by || former-- > FORMER_MEMBERS_MAX))
                        continue;
                if (!host->member && kept + (size_t) (e->hosts + e->n_hosts - host) > HOSTS_KEPT_MAX)
                        continue;
                e->hosts[kept++] = *host;
        }
        e->n_hosts = kept;
}

void entry_end(HistoryEntry *e, const History *h) {
        /* A first entry that has gone back only names the members that there were. */
        if (h->n == 0 && e->back ? any_has_left(e) : members_differ(e, &h->last)) {
                e->changed = make_mark(e);
                if (e->unfinished && !streq(e->unfinished->job, e->job)) /* its package is for other members */
                        e->unfinished = NULL;
        }

        drop_idle_hosts(e);
}

const char *entry_short_digest(HistoryEntry *e, const char *text) {
        char digest[DIGEST_HEX_SIZE];

        digest_bytes(text, strlen(text), digest);
        return pool_format(&e->pool, "%.*s", (int) JOB_ID_DIGITS, digest);
}
