/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 7, its end: every member is healthy, and all have the same data. */

#include <inttypes.h>

#include "basic/error.h"
#include "jobs/cluster/alarm.h"
#include "jobs/cluster/cluster.h"
#include "jobs/cluster/data-check.h"
#include "jobs/steps/steps.h"

static int oldest_revision(Work *w, int64_t *ret, char **reterr) {
        *ret = INT64_MAX;
        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                int r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &status, reterr);

                if (r < 0)
                        return r;
                if (status.revision < *ret)
                        *ret = status.revision;
        }
        return 0;
}

static int same_data(Work *w, char **reterr) {
        const Host *of_first = NULL;
        EtcdHash first = {};
        int64_t revision;
        int r;

        r = oldest_revision(w, &revision, reterr);
        if (r < 0)
                return r;
        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                EtcdHash hash;

                r = etcd_hash_kv(w->etcd, h->client_url, revision, ETCD_TIMEOUT, &hash, reterr);
                if (r < 0)
                        return r;
                if (!of_first) {
                        of_first = h;
                        first = hash;
                } else if (hash.compact_revision == first.compact_revision && hash.hash != first.hash)
                        return fail(reterr, -EUCLEAN, "%s and %s have different data at revision %" PRId64,
                                    of_first->address, h->address, revision);
        }
        return 0;
}

static void warn_of_quota(Work *w) {
        _cleanup_free_ char *why = NULL;

        if (data_check_quota(w, &why) == -ENOSPC)
                work_event(w, EVENT_WARNING, LOG_WARNING, NULL, "%s", error_text(why, -ENOSPC));
}

static int verify_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        r = cluster_members(w, &members, reterr);
        if (r >= 0)
                r = cluster_check_members(w, members, /* with_new= */ true, reterr);
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (r >= 0)
                        r = cluster_wait_caught_up(w, h, w->config->step_timeout_usec, reterr);
        if (r >= 0)
                r = cluster_forget_probe(w, reterr);
        if (r >= 0)
                r = same_data(w, reterr);
        if (r >= 0)
                r = data_check(w, reterr);
        if (r >= 0)
                r = alarms_check(w, reterr);
        if (r >= 0)
                warn_of_quota(w);
        return r;
}

const Step step_verify = {
        .name = "verify",
        .title = "Verifying members and data",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .apply = verify_apply,
};
