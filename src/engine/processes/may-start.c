/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "may-start.h"

#include "basic/string-util.h"

static const char *obstacle_after_rollback(const StartFacts *facts) {
        if (facts->rollback_incomplete)
                return "its rollback is incomplete";
        if (facts->all_serve != FACT_YES || facts->quorum != FACT_YES)
                return "not every etcd member is serving";
        if (facts->expected_members != FACT_YES)
                return "the etcd member list differs from before the job";
        return NULL;
}

static const char *obstacle_after_failure(const StartFacts *facts) {
        if (facts->canceled)
                return "the job was canceled";
        if (!facts->installer_failed)
                return "the installer was terminated, or its last run did not start";
        if (facts->keeps_version != FACT_YES)
                return "the installer may have started to change the Deephaven version";
        if (facts->quorum != FACT_YES)
                return "etcd is not known to have a quorum";
        if (facts->expected_members != FACT_YES)
                return "the installer has failed, and the etcd members are not those that it was run for";
        return NULL;
}

bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why) {
        const char *obstacle;

        if (facts->interrupted)
                obstacle = "the job was interrupted";
        else if (facts->rolled_back)
                obstacle = obstacle_after_rollback(facts);
        else
                obstacle = obstacle_after_failure(facts);
        if (obstacle) {
                *ret_why = strdup(obstacle);
                return false;
        }

        /* A reinstallation cannot have changed the version on an unreachable host. After a rollback, the installer may
         * have been an upgrade. */
        return versions_are_as_before(hosts, /* skip_unreachable= */ !facts->rolled_back, ret_why);
}
