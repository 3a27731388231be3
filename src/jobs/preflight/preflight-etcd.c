/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The first contact with etcd, before there is a plan: by the endpoints and CAs that this host has. */

#include "basic/error.h"
#include "preflight.h"

int preflight_open_etcd(Work *w, HostFacts *facts, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        int r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);

        if (r >= 0)
                r = host_describe(own, CALL_TIMEOUT, facts, reterr);
        if (r >= 0)
                r = work_seed_trust(w, facts, reterr);
        return r < 0 ? r : work_open_etcd(w, reterr);
}

int preflight_members(Work *w, EtcdMembers **ret, char **reterr) {
        _cleanup_strv_ char **endpoints = NULL;
        _cleanup_free_ char *last = NULL;
        int r;

        r = root_client_endpoints(&endpoints, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (e, endpoints) {
                free(last);
                last = NULL;
                r = etcd_member_list(w->etcd, *e, /* linearizable= */ true, ETCD_TIMEOUT, ret, &last);
                if (r >= 0 || r == -ECANCELED || r == -EACCES)
                        break;
        }
        if (r < 0)
                return fail(reterr, r, "the cluster does not answer: %s; see: dhetcd doctor", error_text(last, r));
        return (*ret)->n == 0 ? fail(reterr, -EPROTO, "the cluster has an empty member list") : 0;
}
