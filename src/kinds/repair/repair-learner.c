/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A learner that was left behind is removed: it has no vote, has never started, and no job owns it. What is removed
 * does not come back, so this is the point of no return, with or without a learner. */

#include <inttypes.h>

#include "basic/advice.h"
#include "engine/cluster/cluster.h"
#include "repair.h"

static uint64_t learner_of(const Work *w) {
        const FindingFix *fix = repair_find(w, "dead-learner", NULL);

        return fix && fix->member ? strtoull(fix->member, NULL, 16) : 0; /* etcd takes one learner at a time */
}

static int remove_from(Work *w, const Host *voter, void *userdata, Error **reterr) {
        const uint64_t *id = userdata;

        return etcd_member_remove(w->etcd, voter->client_url, *id, ETCD_TIMEOUT, reterr);
}

static int repair_learner_apply(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        uint64_t id = learner_of(w);
        const EtcdMember *m;
        int r;

        if (id == 0)
                return 0;
        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        m = etcd_members_find_id(members, id);
        if (!m)
                return 0;
        if (!m->learner || *m->name != '\0')
                return fail(reterr, -EBUSY, "member %" PRIx64 " has started in the meantime", id, advise_members());
        r = cluster_change(w, NULL, remove_from, &id, reterr);
        return r == -ENOENT ? 0 : r;
}

static int repair_learner_happened(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        uint64_t id = learner_of(w);
        int r;

        if (id == 0)
                return 0;
        cluster_note_late(w);
        r = cluster_wait_late(w, reterr);
        if (r >= 0)
                r = cluster_members(w, &members, reterr);
        return r < 0 ? r : !etcd_members_find_id(members, id);
}

const Step step_repair_learner = {
        .name = "repair-learner",
        .title = "Removing a learner that was left behind",
        .point_of_no_return = true,
        .apply = repair_learner_apply,
        .happened = repair_learner_happened,
};
