/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Mostly one history continues the other. They fork where a host wrote an entry and was cut off before the others had
 * it. That is a split only if each side has done something that the other does not know of, and one of them has become
 * a cluster of its own. Any other fork is of one etcd cluster, so all hosts only have to choose the same branch. */

#include "compare.h"

/* The entries at the end of a history that the other one neither has nor has ended. */
typedef struct Branch {
        unsigned length;
        bool matters, founds;
} Branch;

/* Giving up a side does not cover what that side has done since it was last seen. A side with an old release had no
 * entries to show. */
static bool is_given_up(const History *other, unsigned common, const HistoryEntry *e) {
        FOREACH_ITEM (host, &other->last, hosts)
                if (host_is_abandoned_at(host, e->imported ? ENTRY_NONE : e->id) &&
                    entry_has_member(e, host->address) && history_missed_by(other, host) > common)
                        return true;
        return false;
}

static int is_known_to(const History *other, unsigned common, const HistoryEntry *e) {
        _cleanup_(history_entry_done) HistoryEntry found = {};
        int r;

        if (is_given_up(other, common, e))
                return true;

        r = history_find_job(other, e->job, common, &found);
        if (r <= 0)
                return r;
        if (strv_contains(found.ends, e->job))
                return true;
        return !strv_contains(e->ends, e->job) && streq(found.kind, e->kind) && found.back == e->back;
}

/* Each host has pruned the records of earlier releases by itself, so a missing import proves nothing by itself. */
static bool matters(const HistoryEntry *e, const HistoryEntry *other) {
        if (e->founds)
                return true;
        if (!e->imported)
                return !e->back || entry_changes_members(e);

        FOREACH_ITEM (host, e, hosts)
                if (streq(host->left_by, e->job) && entry_has_member(other, host->address))
                        return true;
        return false;
}

/* An abandoned member that takes part in a job belongs to a cluster of its own. */
static bool is_of_own_cluster(const History *other, unsigned common, const HistoryEntry *e) {
        FOREACH_ITEM (host, e, hosts) {
                const EntryHost *there = entry_find_host(&other->last, host->address);

                if (host->member && host->missed == 0 && there && there->abandoned &&
                    history_missed_by(other, there) > common)
                        return true;
        }
        return e->founds;
}

static int find_branch(const History *h, const History *other, unsigned common, Branch *ret) {
        *ret = (Branch){};
        for (unsigned n = h->n; n > common; n--) {
                _cleanup_(history_entry_done) HistoryEntry e = {};
                int r;

                r = history_get(h, n, &e);
                if (r < 0)
                        return r;

                r = is_known_to(other, common, &e);
                if (r < 0)
                        return r;

                if (r > 0)
                        break;

                ret->length++;
                ret->matters |= matters(&e, &other->last);
                ret->founds |= is_of_own_cluster(other, common, &e);
        }
        return 0;
}

static unsigned count_missed(const HistoryEntry *e) {
        unsigned n = 0;

        FOREACH_ITEM (host, e, hosts)
                n += host->missed > 0;
        return n;
}

static bool is_preferred(const History *a, const Branch *of_a, const History *b, const Branch *of_b) {
        if (of_a->matters != of_b->matters)
                return of_a->matters;
        if (of_a->length != of_b->length)
                return of_a->length > of_b->length;
        if (a->last.open != b->last.open)
                return b->last.open;
        if (count_missed(&a->last) != count_missed(&b->last))
                return count_missed(&a->last) > count_missed(&b->last);
        if (a->n != b->n)
                return a->n > b->n;
        return strcmp(history_last_id(a), history_last_id(b)) > 0;
}

static int compare_forks(const History *a, const History *b, unsigned common, Kinship *ret) {
        Branch of_a, of_b;
        int r;

        r = find_branch(a, b, common, &of_a);
        if (r < 0)
                return r;

        r = find_branch(b, a, common, &of_b);
        if (r < 0)
                return r;

        if (of_a.matters && of_b.matters && (of_a.founds || of_b.founds))
                *ret = KIN_SPLIT;
        else
                *ret = is_preferred(a, &of_a, b, &of_b) ? KIN_AHEAD : KIN_BEHIND;
        return 0;
}

int history_compare(const History *a, const History *b, Kinship *ret) {
        unsigned common = history_common(a, b);

        if (common == a->n && common == b->n)
                *ret = KIN_SAME;
        else if (common == b->n)
                *ret = KIN_AHEAD;
        else if (common == a->n)
                *ret = KIN_BEHIND;
        else if (!streq(a->last.cluster_id, b->last.cluster_id))
                *ret = KIN_UNRELATED;
        else
                return compare_forks(a, b, common, ret);
        return 0;
}

bool entries_share_member(const HistoryEntry *a, const HistoryEntry *b) {
        FOREACH_ITEM (host, a, hosts)
                if (host->member && entry_has_member(b, host->address))
                        return true;
        return false;
}

/* Without a common entry, the former members of the own history may be those who have gone on. */
static bool has_known_member(const HistoryEntry *e, const History *own, unsigned common, const char *address,
                             char *const *configured) {
        FOREACH_ITEM (host, e, hosts) {
                const EntryHost *known = entry_find_host(&own->last, host->address);

                if (!host->member || streq(host->address, address))
                        continue;
                if (strv_contains(configured, host->address) || (known && (known->member || common == 0)))
                        return true;
        }
        return false;
}

bool history_is_from_within(const History *offer, const History *own, const char *address, char *const *configured) {
        unsigned common = history_common(offer, own), n = offer->n;

        while (n > common) {
                _cleanup_(history_entry_done) HistoryEntry e = {}, change = {}, before = {};

                if (history_get(offer, n, &e) < 0)
                        return false;
                if (has_known_member(&e, own, common, address, configured))
                        return true;

                /* The entries since the last change of the members have the same ones. */
                if (!e.changed || e.changed->number <= common)
                        return common > 0;
                if (e.changed->number == 1 || e.changed->number > n)
                        return false;

                n = e.changed->number - 1;
                if (history_get(offer, n + 1, &change) < 0 || history_get(offer, n, &before) < 0)
                        return false;
                if (!change.handed_over && !entries_share_member(&change, &before))
                        return false;
        }
        return true;
}

bool history_lacks_addition(const History *offer, const History *own, const EntryHost *self, const EntryHost *added,
                            char *const *configured) {
        const EntryHost *known;

        if (!self || !self->member || self->missed > 0 || offer->last.open || history_has(own, history_last_id(offer)))
                return false;
        if (!added || added == self || !added->member || added->identity.member_id == 0)
                return false;
        if (strv_contains(configured, added->address))
                return false;

        /* A former member of the own history may have been added again, with a new ID. */
        known = entry_find_host(&own->last, added->address);
        if (!known)
                return true;
        return !known->member && known->identity.member_id != 0 &&
               known->identity.member_id != added->identity.member_id;
}
