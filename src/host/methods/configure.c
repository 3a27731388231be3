/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Configure: changes that a host with a configuration of its own gets, and nothing else of it. Its argument is JSON:
 *
 *   { "values": { KEY: s|null },  of config.yaml; null: the key goes
 *     "peer_trust": PEM,          certificates for the file with which the member verifies its peers
 *     "client_trust": PEM,        the same for client certificates; "trust", of dhetcd 1.0, is for both
 *     "members": …, "left": …,    the clients and the package follow: see host/clients/client-edit.h
 *     "passwords": …, "etcd_cluster_id": …,  after a restore: see host/restore/restore.h
 *     "made": STEP,               what an earlier step of the job made and kept comes first
 *     "check": true }             nothing is changed: only whether it could be */

#include "basic/error.h"
#include "host/clients/client-edit.h"
#include "host/clients/member-trust.h"
#include "host/edit-config.h"
#include "host/restore/restore.h"

static int configure(const Call *c, const Stage *s, char **reterr) {
        const char *peers = call_string(c, "peer_trust") ?: call_string(c, "trust");
        const char *users = call_string(c, "client_trust") ?: call_string(c, "trust");
        int r;

        r = edit_config(s, json_object_get(c->request, "values"), reterr);
        if (r < 0)
                return r;
        if (peers || users) {
                r = member_trust_add(s, peers, users, reterr);
                if (r < 0)
                        return r;
        }
        r = restore_clients(c, s, reterr);
        if (r < 0)
                return r;

        if (json_object_get(c->request, "members") || json_object_get(c->request, "clients") ||
            call_string(c, "without"))
                return clients_update(c, s, reterr);
        return 0;
}

int configure_run(const Call *c, json_t **ret, char **reterr) {
        bool check = json_is_true(json_object_get(c->request, "check"));
        const char *made = call_string(c, "made");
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
