/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "may-start.h"

#include "basic/string-util.h"

const char *start_facts_find_veto(const StartFacts *facts) {
        if (facts->may_be_taken_over)
                return "another host has taken the job over, or may have";
        if (facts->forbidden)
                return facts->forbidden;
        if (facts->interrupted)
                return "the job was interrupted";
        if (facts->was_stuck)
                return "the job was reported as stuck earlier, and a person may have taken charge";
        if (facts->undecided)
                return "the job is stuck, and may still be either completed or rolled back";
        if (facts->keeps_version == FACT_YES)
                return NULL;

        if (facts->is_recovery)
                return "the job was interrupted, and may have been an upgrade";
        if (!facts->rolled_back)
                return "the job may have been an upgrade, and was not rolled back";
        return NULL;
}

static const char *find_obstacle(const StartFacts *facts) {
        const char *veto = start_facts_find_veto(facts);

        if (veto)
                return veto;
        if (!facts->installer_ended)
                return INSTALLER_MAY_STILL_RUN;
        if (facts->quorum != FACT_YES)
                return "the original etcd cluster is not known to have a quorum";
        if (facts->keeps_version == FACT_YES)
                return NULL;

        if (facts->all_serve != FACT_YES)
                return "the job may have been an upgrade, and not every etcd member is serving";
        if (facts->same_members != FACT_YES)
                return "the job may have been an upgrade, and the etcd member list differs from before the job";
        return NULL;
}

bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why) {
        const char *obstacle = find_obstacle(facts);

        if (obstacle) {
                *ret_why = xstrdup(obstacle);
                return false;
        }

        return versions_are_as_before(hosts, /* reinstalls= */ facts->keeps_version == FACT_YES, ret_why);
}
