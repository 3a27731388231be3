/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "last-login.h"

#include "protocol/catalog.h"
#include "protocol/host-methods.h"
#include "remote/host-call.h"

static bool reaches_the_others(const Work *w, Host *from) {
        _cleanup_(catalog_done) Catalog reached = {};
        _cleanup_json_ json_t *answer = NULL;

        if (host_client_call(from->client, HOST_METHOD(TryLogins), json_object(), CALL_TIMEOUT, &answer, NULL) < 0 ||
            catalog_read(answer, &reached, NULL) < 0)
                return false;

        FOREACH_ITEM (other, &reached, hosts) {
                const Host *h = work_find_host(w, other->address);

                if (other->error && h && h->role == ROLE_MEMBER && !host_is_lost(h))
                        return false;
        }
        return true;
}

void last_login_warn(Work *w) {
        const Host *own = work_this_host(w);

        if (!own || !host_leaves(own) || work_members(w) < 3)
                return;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (!host_leaves(h) && reaches_the_others(w, h))
                        return;

        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                   "This host leaves the cluster, and no member that stays can log in to all the others. Without this "
                   "host no job can run, and a member that was away cannot catch up. Give one of them an ssh key, as "
                   "/usr/share/doc/dhetcd/installing.md describes");
}
