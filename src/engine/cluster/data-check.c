/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-check.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "cluster.h"
#include "engine/notes.h"

static int remember_key(Work *w, void *userdata, Error **reterr) {
        _cleanup_free_ char *key = NULL;
        int64_t revision;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        /* The leader may be the member whose certificate the job is to renew. */
        r = etcd_find_key(w->etcd, leader->client_url, ETCD_TIMEOUT, &key, &revision, reterr);
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (r < 0 && r != -ECANCELED && h != leader &&
                    etcd_find_key(w->etcd, h->client_url, ETCD_TIMEOUT, &key, &revision, NULL) >= 0)
                        r = 0;
        if (r < 0 || !key)
                return r;

        const KnownKey known = { key, revision };
        return NOTE(w, engine_notes, known_key, &known, reterr);
}

int data_remember(Work *w, Error **reterr) {
        if (!w->transaction)
                return 0;

        return work_wait_out(w, remember_key, /* userdata= */ NULL, reterr);
}

int data_check(Work *w, Error **reterr) {
        const KnownKey *known = NOTES(w, engine_notes).known_key;

        if (!known || !known->key)
                return 0;
        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                int r = etcd_has_key(w->etcd, h->client_url, known->key, known->revision, ETCD_TIMEOUT, reterr);

                if (r < 0)
                        return r;
                if (r == 0)
                        return fail(reterr, -EUCLEAN,
                                    "%s does not have the data that the cluster had at revision %" PRId64
                                    " before this job",
                                    h->address, known->revision, advise_text("Stop all writes by clients"),
                                    advise("The data is in the members' former data directories and in the job's "
                                           "backup. To find them, run",
                                           "dhetcd show %s", w->job));
        }
        return 0;
}
