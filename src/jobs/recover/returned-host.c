/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A host that a job went on without is back: it is finished or rolled back, as the others were. */

#include "basic/error.h"
#include "jobs/steps/finish.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/remove/remove.h"
#include "lost-host.h"

static bool is_in_member_list(const EtcdMembers *members, const char *peer_urls) {
        _cleanup_free_ char *copy = strdup(peer_urls ?: "");
        char *rest = copy, *url;

        while ((url = strsep(&rest, ",")))
                if (etcd_members_find_peer(members, url))
                        return true;
        return false;
}

/* 1: it is as the removed member left it. 0: it serves another cluster by now, or was added again, by any address. */
static int is_removed(Work *w, Host *h, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r = host_describe(h->client, CALL_TIMEOUT, &facts, reterr);

        if (r >= 0)
                r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        return streq(facts.cluster_id, w->roster.cluster_id) && !is_in_member_list(members, h->peer_url) &&
               !is_in_member_list(members, facts.config.initial_advertise_peer_urls);
}

/* As follow_outcome(). The host is checked once more when nobody else can add it. */
static int follow_removal(Work *w, Host *h, char **reterr) {
        _cleanup_json_ json_t *plan = NULL;
        int r = is_removed(w, h, reterr), removed;

        if (r <= 0)
                return r;
        r = work_portable_plan(w, &plan, reterr);
        if (r >= 0)
                r = host_lock(h->client, w->job, work_this_host(w)->address,
                              json_pack("{sO sb}", "plan", plan, "reopen", 1), CALL_TIMEOUT, reterr);
        if (r >= 0)
                r = is_removed(w, h, reterr);
        removed = r;
        if (r > 0)
                r = remove_stop_host(w, h, reterr);
        if (r >= 0)
                r = host_unlock(h->client, w->job, "succeeded", CALL_TIMEOUT, reterr);
        return r < 0 ? r : removed;
}

/* 1: it has the job's end now. 0: nothing of the job is there, as it was installed anew. */
static int follow_outcome(Work *w, Host *h, bool back, char **reterr) {
        _cleanup_json_ json_t *records = NULL;
        int r = host_recall(h->client, w->job, CALL_TIMEOUT, &records, reterr);

        if (r < 0)
                return r;
        if (host_leaves(h))
                return follow_removal(w, h, reterr);
        if (!streq(json_get_string(json_object_get(records, "lock"), "job"), w->job))
                return 0;
        r = back ? host_undo(h->client, w->job, w->config->step_timeout_usec, reterr)
                 : finish_host(w, h, /* check= */ false, reterr);
        if (r >= 0)
                r = host_unlock(h->client, w->job, back ? "rolled-back" : "succeeded", CALL_TIMEOUT, reterr);
        return r < 0 ? r : 1;
}

int lost_host_follow(Work *w, char **reterr) {
        _cleanup_json_ json_t *list = NULL, *still = json_array(), *records = NULL;
        int r = still ? txn_log_read(w->dir, &records, NULL, reterr) : -ENOMEM;
        TxnState state = txn_state_of(records);
        bool back = state == TXN_ROLLED_BACK || !txn_was_committed(records);

        if (r >= 0)
                r = lost_host_read_list(w, &list, reterr);
        FOREACH_HOST (h, w, HOSTS_ALL) {
                _cleanup_free_ char *why = NULL;
                int k;

                if (r < 0 || !lost_host_is_listed(w, list, h))
                        continue;
                k = follow_outcome(w, h, back, &why);
                if (k > 0)
                        work_event(w, EVENT_HOST_RESTORED, LOG_NOTICE, h,
                                   "%s is back, and was brought to the end that job %s had elsewhere: %s", h->address,
                                   w->job, txn_state_to_string(state));
                else if (k < 0 && !host_is_unreachable(k))
                        work_event(w, EVENT_WARNING, LOG_WARNING, h, "%s", error_text(why, k));
                if (k < 0 && json_array_append_new(still, json_string(h->address)) < 0)
                        r = -ENOMEM;
        }
        return r < 0 || json_equal(list, still) ? r : lost_host_write_list(w, still, reterr);
}

/* Returns whether the host takes part from here on. A lost one is asked only once its etcd is healthy: no long wait. */
static bool finish_if_back(Work *w, Host *h) {
        _cleanup_json_ json_t *records = NULL;

        if (host_leaves(h) ||
            (host_is_lost(h) && (!h->client_url || cluster_caught_up(w, h, VOTER_LAG_MAX, NULL, NULL, NULL) <= 0)))
                return !host_is_lost(h);
        if (host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL) < 0)
                return false;
        if (!streq(json_get_string(json_object_get(records, "lock"), "job"), w->job))
                return !host_is_lost(h);
        /* The snapshot too: where "unlock" is tried again, the transaction has taken its snapshots already. */
        return finish_host(w, h, /* check= */ false, NULL) >= 0 && snapshot_host(w, h, NULL) >= 0;
}

int lost_host_catch_up(Work *w, char **reterr) {
        _cleanup_json_ json_t *list = NULL, *still = json_array();
        int r = still ? lost_host_read_list(w, &list, reterr) : -ENOMEM;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (r < 0 || !lost_host_is_listed(w, list, h))
                        continue;
                host_set_lost(h, !finish_if_back(w, h));
                if (host_is_lost(h) && json_array_append_new(still, json_string(h->address)) < 0)
                        r = -ENOMEM;
        }
        return r < 0 || json_equal(list, still) ? r : lost_host_write_list(w, still, reterr);
}
