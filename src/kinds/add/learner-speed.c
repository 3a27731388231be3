/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The preflight has timed the node's disk, but only etcd's metrics show how fast the learner itself syncs. Their totals
 * include its start, at which the host is busy. So a learner that seems slow is compared with the members while all of
 * them store the same few entries. */

#include <inttypes.h>

#include "learner.h"
#include "protocol/disk-speed.h"

#define ROUNDS 7U
#define ROUND_PAUSE (200 * USEC_PER_MSEC) /* the rounds must outlast a burst of other writes */
#define ENOUGH_USEC (5 * USEC_PER_SEC)    /* no round begins later, once there are enough */

typedef struct Meter {
        const Host *host;
        EtcdMetrics last;
        uint64_t samples[ROUNDS]; /* the mean time of the syncs of each round */
        size_t n;
} Meter;

/* A member whose metrics cannot be read gives no sample. */
static int read_meter(Work *w, Meter *m) {
        EtcdMetrics now = {};
        int r;

        r = etcd_metrics(w->etcd, m->host->client_url, LIVENESS_TIMEOUT, &now, NULL);
        if (r == -ECANCELED)
                return r;

        if (m->last.wal_syncs > 0 && now.wal_syncs > m->last.wal_syncs && now.wal_sync_usec >= m->last.wal_sync_usec &&
            m->n < ROUNDS)
                m->samples[m->n++] = (now.wal_sync_usec - m->last.wal_sync_usec) / (now.wal_syncs - m->last.wal_syncs);
        m->last = now;
        return 0;
}

static int read_meters(Work *w, Meter *meters, size_t n) {
        for (Meter *m = meters; m < meters + n; m++) {
                int r;

                r = read_meter(w, m);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* The first meter is the learner's. The question whether the learner is in sync makes the leader write an entry. */
static int measure(Work *w, Meter *meters, size_t n) {
        uint64_t enough = now_boot() + ENOUGH_USEC;
        int r;

        r = read_meters(w, meters + 1, n - 1);
        if (r < 0)
                return r;

        for (unsigned round = 1; round <= ROUNDS; round++) {
                r = learner_in_sync(w, NULL);
                if (r == -ECANCELED)
                        return r;

                r = work_sleep(w, ROUND_PAUSE);
                if (r < 0)
                        return r;

                r = read_meters(w, meters, n);
                if (r < 0)
                        return r;

                if (round >= SYNC_SAMPLES_MIN &&
                    (now_boot() >= enough || !sync_exceeds_guidance(sync_median(meters->samples, meters->n))))
                        break;
        }
        return 0;
}

static void compare_with_members(Work *w, Meter *meters, size_t n) {
        _cleanup_free_ uint64_t *medians = xcalloc(n, sizeof(uint64_t));
        uint64_t learner = sync_median(meters->samples, meters->n), members;
        _cleanup_free_ char *compared = NULL;
        size_t measured = 0;

        for (Meter *m = meters + 1; m < meters + n; m++)
                if (m->n > 0)
                        medians[measured++] = sync_median(m->samples, m->n);
        members = sync_median(medians, measured);
        if (meters->n < SYNC_SAMPLES_MIN || !sync_is_slow(learner, members))
                return;

        if (measured > 0)
                compared = format(", and the members %.1f ms", (double) members / USEC_PER_MSEC);
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, meters->host,
                   "%s: its etcd is slow: its metrics report %" PRIu64
                   " ms for a WAL sync (the median of %zu)%s. etcd recommends at most %u ms, and writes that need this "
                   "node's vote wait for its disk",
                   meters->host->address, learner / USEC_PER_MSEC, meters->n, compared ?: "",
                   (unsigned) (SYNC_GUIDANCE_USEC / USEC_PER_MSEC));
}

int learner_warn_if_slow(Work *w) {
        _cleanup_free_ Meter *meters = xcalloc(w->roster.n_hosts + 1, sizeof(Meter));
        size_t n = 1;
        int r;

        meters->host = work_node(w);
        r = read_meter(w, meters);
        if (r < 0)
                return r;
        if (meters->last.wal_syncs == 0 || !sync_exceeds_guidance(meters->last.wal_sync_usec / meters->last.wal_syncs))
                return 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                meters[n++].host = h;

        r = measure(w, meters, n);
        if (r < 0)
                return r;

        compare_with_members(w, meters, n);
        return 0;
}
