/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "running-clients.h"

void restart_group_done(RestartGroup *group) {
        strv_free(group->names);
        free(group->list);
        free(group->command);
}

static void add_to_group(RestartGroup *group, const DeephavenProcess *process, const RestartNeed *need) {
        if (!process_name_is_deephavens(process->name))
                return;

        group->unknown_members |= need->unknown_members;
        strv_append_once(&group->names, process->name);
}

/* A service without a process ID never shows its restart, so it is ignored. */
static bool all_are_restarting(const DeephavenFacts *node, char *const *names) {
        bool found = false;

        FOREACH_ITEM (process, node, processes) {
                if (process->other_type || !strv_contains(names, process->name))
                        continue;
                if (!process->starting || process->unchecked)
                        return false;
                found = true;
        }
        return found;
}

static bool complete_group(RestartGroup *group, const View *v, const DeephavenFacts *node) {
        if (!group->names)
                return false;

        /* A restart does not help while the client files lack the CA. */
        group->pending = all_are_restarting(node, group->names) && !node_missed_ca(v, node);
        group->list = strv_join(group->names, ", ");
        group->command = restart_command(node, group->names);
        return true;
}

int restart_group_find(const View *v, const DeephavenFacts *node, RestartReason reason, RestartGroup *ret) {
        FOREACH_ITEM (process, node, processes) {
                RestartNeed need = process_needs_restart(v, node, process);

                if (restart_worst_reason(need.certain) == reason)
                        add_to_group(ret, process, &need);
        }
        return complete_group(ret, v, node);
}

bool restart_group_before_renewal(const View *v, const DeephavenFacts *node, RestartGroup *ret) {
        bool has_process = false;

        FOREACH_ITEM (process, node, processes) {
                RestartNeed need = process_needs_restart(v, node, process);

                if (!(need.possible & RESTART_COMING_CA) || !process_name_is_deephavens(process->name))
                        continue;
                add_to_group(ret, process, &need);

                /* A service without a process ID never shows its restart. It is included only along with others. */
                if (process->other_type)
                        continue;
                has_process = true;
                ret->certain = ret->certain || (need.certain & RESTART_COMING_CA);
                ret->doubtful = ret->doubtful || !(need.certain & RESTART_COMING_CA);
        }

        return has_process && complete_group(ret, v, node);
}

bool node_clients_behind(const View *v, const DeephavenFacts *node, Pool **pool, ClientsBehind *ret) {
        _cleanup_(restart_group_done) RestartGroup group = {};
        _cleanup_strv_ char **lacked = NULL;
        _cleanup_free_ char *members = NULL;

        FOREACH_ITEM (process, node, processes) {
                RestartNeed need = process_needs_restart(v, node, process);

                if (need.certain & RESTART_ADDITION)
                        add_to_group(&group, process, &need);
        }
        if (!complete_group(&group, v, node))
                return false;

        for (size_t i = 0; i < v->cluster.n_members && i < 64; i++)
                if ((group.unknown_members >> i) & 1)
                        strv_append(&lacked, v->cluster.members[i].address);

        members = strv_join(lacked, ", ");
        *ret = (ClientsBehind){ pool_text(pool, node->host), pool_texts(pool, group.names), pool_texts(pool, lacked) };
        ret->text = pool_format(pool, "%s started before the addition of %s, and cannot fail over there", group.list,
                                members);
        ret->command = pool_strdup(pool, group.command);
        return true;
}

/* "dh_monit restart all" would also restart etcd or sshd under monit, and start a service that a person has stopped. */
static bool restart_of_all_is_safe(const DeephavenFacts *node) {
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
                        if (process_rank(*name) == rank)
                                strv_append(&ordered, *name);
        return monit_command_for_each(node->admin, "restart", ordered);
}
