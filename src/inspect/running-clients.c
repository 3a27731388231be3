/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "running-clients.h"

#include <assert.h>

#include "disk/history/history.h"

#define CLOCK_MARGIN (60 * USEC_PER_SEC)

static void follow_entry(const HistoryEntry *entry, ViewMember *m) {
        bool adds = streq(entry->kind, "add") || streq(entry->kind, "grow") || streq(entry->kind, "replace");
        bool is_member = entry_has_member(entry, m->address);

        if (!is_member && m->joined.usec > 0)
                m->joined = (MemberJoin){ .absent_usec = entry->usec };

        if (is_member && m->joined.usec == 0) {
                m->joined.usec = entry->usec;
                m->joined.by_job = adds && strv_contains(entry->nodes, m->address);
        }
}

bool inspect_member_ages(View *v) {
        _cleanup_(history_done) History history = {};
        bool any = false;

        FOREACH_VIEW_MEMBER (m, v)
                m->joined = (MemberJoin){};
        if (history_load(HISTORY_PATH, &history, NULL) < 0)
                return false;

        for (unsigned number = 1; number <= history.n; number++) {
                _cleanup_(history_entry_done) HistoryEntry entry = {};

                if (history_get(&history, number, &entry) < 0)
                        continue;

                FOREACH_VIEW_MEMBER (m, v)
                        follow_entry(&entry, m);
        }

        FOREACH_VIEW_MEMBER (m, v)
                any = any || m->joined.by_job;
        return any;
}

/* The history's times are of another host's clock. Only `outdated` compares two times of the process's own host. */
static Knowledge process_knows(const View *v, const DeephavenFacts *node, const DeephavenProcess *process,
                               const ViewMember *m) {
        uint64_t began = process->began_usec, margin = process->outdated ? 0 : CLOCK_MARGIN;

        if (began == 0)
                return MAY_KNOW;
        if (m->joined.by_job && began >= m->joined.absent_usec && began + margin < m->joined.usec)
                return KNOWS_NOT;
        if (m->joined.by_job && !view_member_at(v, node->host)) /* only the installer updates its files */
                return MAY_KNOW;
        if (!process->outdated || (m->joined.usec > 0 && began > m->joined.usec + CLOCK_MARGIN))
                return KNOWS;
        return MAY_KNOW;
}

Knowledge process_knows_remaining(const View *v, const DeephavenFacts *node, const DeephavenProcess *process) {
        const ViewMember *leaving = view_member_by_id(v, v->job.leaving);
        Knowledge most = KNOWS_NOT;

        assert(leaving);

        FOREACH_VIEW_MEMBER (m, v) {
                if (m->learner || m == leaving)
                        continue;

                /* Files that name the leaving member also name an older one. */
                if (leaving->joined.by_job && m->joined.usec > 0 && m->joined.usec <= leaving->joined.usec)
                        return KNOWS;
                if (process_knows(v, node, process, m) > most)
                        most = process_knows(v, node, process, m);
        }
        return most;
}

int node_clients_behind(const View *v, const DeephavenFacts *node, Pool **pool, ClientsBehind *ret) {
        _cleanup_strv_ char **names = NULL, **lacked = NULL;
        _cleanup_free_ char *processes = NULL, *members = NULL;

        FOREACH_ITEM (process, node, processes)
                FOREACH_VIEW_MEMBER (m, v) {
                        if (m->learner || !process_is_client(process) || !process_name_is_deephavens(process->name) ||
                            process_knows(v, node, process, m) != KNOWS_NOT)
                                continue;
                        if (strv_append_once(&names, process->name) < 0 || strv_append_once(&lacked, m->address) < 0)
                                return -ENOMEM;
                }
        if (!names)
                return 0;

        processes = strv_join(names, ", ");
        members = strv_join(lacked, ", ");
        *ret = (ClientsBehind){ pool_text(pool, node->host), pool_texts(pool, names), pool_texts(pool, lacked) };
        ret->text = pool_format(pool, "%s started before the addition of %s, and cannot fail over there",
                                processes ?: "?", members ?: "?");
        ret->command = pool_take(pool, restart_command(node, names));
        return ret->processes && ret->unknown_members && ret->text && ret->command ? 1 : -ENOMEM;
}

bool restart_of_all_is_safe(const DeephavenFacts *node) {
        FOREACH_ITEM (process, node, processes)
                if (!process->no_daemon && (process->stopped || !process_name_is_deephavens(process->name)))
                        return false;
        return node->answered;
}

static bool names_every_daemon(const DeephavenFacts *node, char *const *names) {
        FOREACH_ITEM (process, node, processes)
                if (!process->no_daemon && !strv_contains(names, process->name))
                        return false;
        return true;
}

char *restart_command(const DeephavenFacts *node, char *const *names) {
        _cleanup_strv_ char **ordered = NULL;

        if (restart_of_all_is_safe(node) && names_every_daemon(node, names))
                return monit_command(node->admin, "restart all", /* name= */ NULL);

        for (ProcessRank rank = 0; rank < _RANK_END; rank++)
                STRV_FOREACH (name, names)
                        if (process_rank(*name) == rank && strv_append(&ordered, *name) < 0)
                                return NULL;
        return monit_command_for_each(node->admin, "restart", ordered);
}
