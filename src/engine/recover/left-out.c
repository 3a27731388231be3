/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "left-out.h"

#include <inttypes.h>

#include "basic/advice.h"

void left_out_add(Work *w, const char *address, const char *peer_url, uint64_t member_id) {
        Host *h;

        if (work_find_host(w, address))
                return;

        h = work_add_host(w, address, NULL, 0, peer_url, NULL, member_id);
        h->role = ROLE_LEFT;
        host_set_lost(h, true);
}

void left_out_announce_member(Work *w, const char *address, const MemberIdentity *identity, const char *order) {
        if (identity->cluster_id == 0)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "The IDs of the member on %s are unknown. If that host returns, it is only reported",
                           address);
        else
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "If %s returns with the data of member %s of cluster %" PRIx64
                           ", and the cluster confirms this job's outcome, %s",
                           address, ID_TEXT(identity->member_id) ?: "(ID unknown)", identity->cluster_id, order);
}

void left_out_announce(Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                const MemberIdentity identity = { w->roster.examined_cluster_id, h->member_id };

                if (!host_is_lost(h))
                        continue;
                if (host_leaves(h) && !work_replaces_in_place(w))
                        left_out_announce_member(w, h->address, &identity, ORDER_TO_STOP);
                else if (host_is_member(h) && w->request->kind->removes)
                        left_out_announce_member(w, h->address, &identity, "its files get the new list of members");
        }
}

void left_out_report(Work *w) {
        const char *order = w->roster.examined_cluster_id != 0 ? ORDER_TO_STOP : "dhetcd will only report it";

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->role == ROLE_LEFT)
                        work_event(w, EVENT_RESCUE_NEXT, LOG_WARNING, NULL,
                                   "%s must not rejoin with its old data. When it returns, %s", h->address, order,
                                   advise("To make it a member again", "dhetcd add --move-data-aside %s", h->address));
}
