/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "left-out.h"

#include "lost-host.h"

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

int left_out_record(Work *w, char **reterr) {
        _cleanup_json_ json_t *list = NULL;
        size_t before;
        int r;

        r = lost_host_read_list(w, &list, reterr);
        if (r < 0)
                return r;

        before = json_array_size(list);
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->role == ROLE_LEFT && !json_has_string(list, h->address) &&
                    json_array_append_new(list, json_string(h->address)) < 0)
                        return -ENOMEM;
        return json_array_size(list) > before ? lost_host_write_list(w, list, reterr) : 0;
}

void left_out_report(Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->role == ROLE_LEFT)
                        work_event(
                                w, EVENT_RESCUE_NEXT, LOG_WARNING, NULL,
                                "%s must not rejoin with its old data. When it returns, this host stops its etcd and "
                                "moves its data aside. To make it a member again: dhetcd add --move-data-aside %s",
                                h->address, h->address);
}
