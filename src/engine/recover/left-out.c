/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "left-out.h"

int left_out_add(Work *w, const char *address, const char *peer_url, uint64_t member_id) {
        Host *h;
        int r;

        if (work_find_host(w, address))
                return 0;

        r = work_add_host(w, address, NULL, 0, peer_url, NULL, member_id, &h);
        if (r < 0)
                return r;

        h->role = ROLE_LEFT;
        host_set_lost(h, true);
        return 0;
}

char **left_out_addresses(const Work *w) {
        _cleanup_strv_ char **list = calloc(1, sizeof(char *));

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->role == ROLE_LEFT && strv_append(&list, h->address) < 0)
                        return NULL;
        return TAKE_PTR(list);
}

void left_out_report(Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->role == ROLE_LEFT)
                        work_event(w, EVENT_RESCUE_NEXT, LOG_WARNING, NULL,
                                   "%s must not rejoin with its old data. When it returns, its etcd is stopped, and "
                                   "its data moved aside. To make it a member again: dhetcd add --move-data-aside %s",
                                   h->address, h->address);
}
