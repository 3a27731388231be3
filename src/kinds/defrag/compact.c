/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Discards the history of all keys, on request. Their present values stay. */

#include <inttypes.h>

#include "basic/advice.h"
#include "defrag.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"

#define NOT_REQUESTED "old revisions are discarded only with --compact"

static int compact_check(Work *w, Error **reterr) {
        if (w->request->options.compact)
                return 1;

        return skip_step(reterr, NOT_REQUESTED);
}

static int newest_revision(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int64_t *ret = userdata;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        r = etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;

        *ret = status.revision;
        return 0;
}

/* Every member compacts in the background, and only the one that was asked tells when it is done. So each is asked
 * for a revision of its own, the last one for the newest. */
static int compact_apply(Work *w, Error **reterr) {
        int64_t newest, revision;
        int r;

        r = cluster_persist(w, newest_revision, &newest, reterr);
        if (r < 0)
                return r;

        r = NOTE(w, defrag_notes, compacted, newest, reterr);
        if (r < 0)
                return r;

        revision = newest;
        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                revision--;
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                if (++revision <= 0)
                        continue;

                r = etcd_compact(w->etcd, h->client_url, revision, w->config->sync_timeout_usec, reterr);
                if (r < 0)
                        return r;
        }

        work_progress(w, "discarded the history before revision %" PRId64, newest);
        return 0;
}

Error *compact_missing(Work *w) {
        int64_t revision = NOTES(w, defrag_notes).compacted;

        if (revision == 0)
                return NULL;
        return error_new("the compaction of the history before revision %" PRId64
                         " cannot be undone. The job's backup has that history",
                         revision, advise("For details, run", "dhetcd show %s", w->job));
}

static void compact_foresee(Work *w, StepForecast *f) {
        f->skipped = !w->request->options.compact;
        f->why = f->skipped ? NOT_REQUESTED
                            : "all keys keep their current values; a client that watches or reads from an older "
                              "revision gets an error";
}

const Step step_compact = {
        .name = "compact",
        .title = "Discarding the history of all keys",
        .asks = CHANGES_MEMBERS,
        .undoes = "discarded revisions are not restored, but the backup has them",
        .foresee = compact_foresee,
        .check = compact_check,
        .apply = compact_apply,
};
