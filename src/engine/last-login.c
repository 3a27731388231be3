/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "last-login.h"

#include "basic/advice.h"
#include "protocol/backup-catalog.h"
#include "protocol/host-methods.h"
#include "remote/host-call.h"
#include "remote/ssh-command.h"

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

static bool has_ssh_key(const Work *w, const Host *other) {
        SshOptions ssh = work_ssh_options(w);
        _cleanup_strv_ char **command = NULL;

        if (ssh_command(other->address, &ssh, &command, NULL) < 0)
                return false;
        return ssh_command_has_key(command);
}

static bool stays_reachable(const Work *w, const Host *old) {
        if (work_this_host(w)->number > 0) /* it has logged in to the others that stay, if there are any */
                return work_members_after(w) > 1 || has_ssh_key(w, old);

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (!host_leaves(h) && reaches_the_others(w, h))
                        return true;
        return false;
}

void last_login_warn(Work *w) {
        const Host *old = work_old_member(w);

        if (old && !stays_reachable(w, old))
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "After this job no member can log in to the other hosts, so none can add a node, or tell a "
                           "host that returns what it has missed",
                           advise("On a member that stays, run", "dhetcd setup"));
}
