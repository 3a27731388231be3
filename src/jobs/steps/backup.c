/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot of etcd's data, streamed from a healthy voter that is no leader where there is one. It is kept: the last
 * resort where a quorum is lost. */

#include <inttypes.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "jobs/cluster/cluster.h"
#include "jobs/steps/steps.h"
#include "jobs/view/gather.h"

#define BYTES_PER_SEC (50U << 20) /* for the forecast */
#define PROGRESS_INTERVAL USEC_PER_SEC
#define GROWTH (64U << 20) /* of a database while it is read, beside its doubling */

typedef struct Pace {
        Work *w;
        uint64_t begun, reported; /* CLOCK_BOOTTIME */
} Pace;

static int on_progress(uint64_t done, uint64_t remaining, void *userdata) {
        uint64_t now = now_boot();
        Pace *p = userdata;

        if (done > 2 * p->w->db_size + GROWTH)
                return -EFBIG;
        if (now - p->begun > p->w->config->sync_timeout_usec)
                return -ETIME; /* no -ETIMEDOUT, after which it is tried again */
        if (now - p->reported < PROGRESS_INTERVAL)
                return 0;
        p->reported = now;
        work_progress_of(p->w, NULL,
                         &(Progress){ .done = done,
                                      .total = done + remaining,
                                      .rate = done * USEC_PER_SEC / (now - p->begun),
                                      .what = "bytes" },
                         "%" PRIu64 " of %" PRIu64 " MiB", done >> 20, (done + remaining) >> 20);
        return 0;
}

static char *backup_path(const Work *w) {
        return format("%s/etcd.snapshot", w->dir);
}

/* Chooses a working voter whose data is not known to differ: one that is up to date before one that lags, and a
 * follower before the leader, which has the most to do. */
static int find_source(Work *w, Host **ret, char **reterr) {
        _cleanup_(view_done) View v = {};
        unsigned best = 0;
        int r;

        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(&v, h->member_id);
                unsigned rank = 1;

                if (!member_works(m) || h->diverged)
                        continue;
                if (m->lag <= VOTER_LAG_MAX)
                        rank = m->id == v.cluster.leader ? 2 : 3;
                if (rank >= best) {
                        best = rank;
                        *ret = h;
                }
        }
        if (best == 0)
                return fail(reterr, -EHOSTDOWN,
                            "no member that has the cluster's data follows a leader; see: dhetcd doctor");
        return 0;
}

static int save_backup(Work *w, void *userdata, char **reterr) {
        const char *path = userdata;
        _cleanup_(etcd_status_done) EtcdStatus before = {};
        Pace pace = { w, now_boot(), now_boot() };
        EtcdSnapshot snapshot;
        Host *source = NULL;
        int r;

        r = find_source(w, &source, reterr);
        if (r >= 0) /* the snapshot itself does not say its revision: it has what is applied now, or more */
                r = etcd_status(w->etcd, source->client_url, ETCD_TIMEOUT, &before, reterr);
        if (r >= 0)
                r = etcd_snapshot(w->etcd, source->client_url, path, w->config->step_timeout_usec, on_progress, &pace,
                                  &snapshot, reterr);
        if (r < 0)
                return r;

        w->copy_rate = snapshot.bytes * USEC_PER_SEC / (now_boot() - pace.begun + 1) + 1;
        work_progress_of(w, source, &(Progress){},
                         "%" PRIu64 " KiB from %s in %s, revision %" PRId64 " or later, SHA-256 %.16s…",
                         snapshot.bytes >> 10, source->address, path, before.revision, snapshot.sha256);
        return txn_remember(w->transaction, "backup",
                            json_pack("{ss sI sI ss sI}", "path", path, "bytes", (json_int_t) snapshot.bytes,
                                      "revision", (json_int_t) before.revision, "sha256", snapshot.sha256, "usec",
                                      (json_int_t) now_real()),
                            reterr);
}

static int backup_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_free_ char *path = backup_path(w);

        return path ? cluster_persist(w, save_backup, path, reterr) : -ENOMEM;
}

static void backup_foresee(void *world, StepForecast *f) {
        const Work *w = world;

        f->seconds = 1 + (unsigned) (w->db_size / BYTES_PER_SEC);
        f->why = "the snapshot is kept, also when all is undone";
}

const Step step_backup = {
        .name = "backup",
        .title = "Saving a snapshot of etcd's data",
        .asks = CHANGES_THIS_HOST,
        .foresee = backup_foresee,
        .apply = backup_apply,
};
