/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "facts-history.h"

#include "basic/string-util.h"
#include "disk/history/history.h"

void history_add_facts(HostFacts *facts) {
        _cleanup_(history_status_done) HistoryStatus status = {};
        _cleanup_(history_done) History history = {};
        const HistoryEntry *last = &history.last;
        _cleanup_strv_ char **left_out = NULL, **awaited = NULL;
        const EntryHost *self;
        Unfinished *unfinished;
        bool is_copy;

        history_read_own(&history, &status);

        /* A copy of a member's machine has the history of the original cluster, until its first job. */
        self = entry_own_host(last);
        is_copy = facts->has_config && history.n > 0 && !self;
        if (is_copy)
                status.state.rivals = NULL;

        record_copy(history_status_type(), &status, &facts->pool, &facts->history);

        if (is_copy || (facts->cluster_id && !streq(facts->cluster_id, last->cluster_id))) /* or installed anew */
                return;

        /* Other data than that of the member which left shows that the host was set up again by hand. */
        if (self && self->left_by) {
                if (facts->identity.cluster_id != 0 && !identity_matches(&self->identity, &facts->identity))
                        return;
                facts->left_by = pool_text(&facts->pool, self->left_by);
        }

        FOREACH_ITEM (host, last, hosts) {
                if (host->left_out)
                        strv_append(&left_out, host->address);
                if (host->left_by && host_is_awaited(&status.state, host))
                        strv_append(&awaited, host->address);
        }
        if (self && self->member)
                facts->awaited = pool_texts(&facts->pool, awaited);
        if (last->origin && self && self->member) {
                facts->origin.job = pool_text(&facts->pool, last->origin->job);
                facts->origin.left_out = pool_texts(&facts->pool, left_out);
        }

        if (!last->unfinished)
                return;
        facts->unfinished = unfinished = pool_calloc(&facts->pool, 1, sizeof(Unfinished));
        record_copy(unfinished_type(), last->unfinished, &facts->pool, unfinished);
}
