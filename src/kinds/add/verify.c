/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add.h"
#include "engine/cluster/cluster.h"

static int wait_for_voters(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;

        r = cluster_check_members(w, members, /* with_new= */ true, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                r = cluster_wait_caught_up(w, h, w->config->step_timeout_usec, reterr);
                if (r < 0)
                        return r;
        }
        return cluster_forget_probe(w, reterr);
}

const Verification add_verification = {
        .moment = MOMENT_VERIFY,
        .survey = SURVEY_KNOWN_LOGINS,
        .before = wait_for_voters,
};
