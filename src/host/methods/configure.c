/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Configure: edits the files of a host that has a configuration of its own, and changes nothing else. */

#include "basic/error.h"
#include "host/clients/client-edit.h"
#include "host/clients/member-trust.h"
#include "host/edit-config.h"
#include "host/restore/restore.h"

static int configure(const Call *c, const Stage *s, char **reterr) {
        const ConfigureRequest *q = &c->request.configure;
        const char *peers = q->peer_trust ?: q->trust, *users = q->client_trust ?: q->trust;
        int r;

        r = edit_config(s, q->values, reterr);
        if (r < 0)
                return r;
        if (peers || users) {
                r = member_trust_add(s, peers, users, reterr);
                if (r < 0)
                        return r;
        }
        r = restore_clients(q, s, reterr);
        if (r < 0)
                return r;

        if (membership_has_members(q->membership) || q->clients || q->without)
                return clients_update(c, s, q, reterr);
        return 0;
}

int configure_run(const Call *c, json_t **ret, char **reterr) {
        bool check = c->request.configure.check;
        const char *made = c->request.configure.made;
        int r = 0, changed = 0;

        if (made && !check)
                changed = r = stage_replace(c, made, reterr);
        if (r >= 0)
                r = check ? stage_rehearse(c, configure, reterr) : stage_run(c, configure, STAGE_REPLACE, reterr);
        if (r < 0)
                return r;
        changed = check ? 0 : changed + r;
        if (changed > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "%i configuration file%s of this host changed", changed,
                           changed == 1 ? "" : "s");
        *ret = json_pack("{sb}", "changed", changed > 0);
        return *ret ? 0 : -ENOMEM;
}
