/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "may-start.h"

#include "basic/string-util.h"

static const char *find_obstacle(const StartFacts *facts) {
        if (facts->stuck)
                return "the job became stuck";
        if (facts->interrupted)
                return "the job was interrupted";
        if (facts->canceled && !facts->rolled_back)
                return "the job was canceled";
        if (!facts->installer_exited)
                return "the installer was terminated, or may still be running";
        if (facts->quorum != FACT_YES)
                return "the original etcd cluster is not known to have a quorum";
        if (facts->keeps_version == FACT_YES)
                return NULL;

        if (!facts->rolled_back)
                return "the installer may have started to change the Deephaven version";
        if (facts->all_serve != FACT_YES)
                return "the job may have been an upgrade, and not every etcd member is serving";
        if (facts->same_members != FACT_YES)
                return "the job may have been an upgrade, and the etcd member list differs from before the job";
        return NULL;
}

bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why) {
        const char *obstacle = find_obstacle(facts);

        if (obstacle) {
                *ret_why = strdup(obstacle);
                return false;
        }

        return versions_are_as_before(hosts, /* reinstalls= */ facts->keeps_version == FACT_YES, ret_why);
}
