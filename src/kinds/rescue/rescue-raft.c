/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Makes the survivor write a raft snapshot.
 *
 * After a crash, force-new-cluster can drop a write from the log although the database contains it (etcd#14009).
 * A later member that replays this log lacks the write. Once there is a raft snapshot, new members receive the database
 * instead. etcd has no request for a snapshot, so the job lowers snapshot-count for one start. */

#include <inttypes.h>

#include "basic/error.h"
#include "basic/names.h"
#include "engine/history/job-entry.h"
#include "engine/hosts.h"
#include "engine/retry.h"
#include "inspect/hazards.h"
#include "rescue.h"

#define SETTING "snapshot-count"
#define SNAPSHOT_TIMEOUT (30 * USEC_PER_SEC)

/* Returns the value in the host's newest facts, or "" if config.yaml has none. */
static const char *present_count(const Host *own) {
        return json_get_string(own->facts.config.all_settings, SETTING) ?: "";
}

/* Sets snapshot-count in config.yaml, or removes it if `count` is empty. `call` identifies the request, so that the
 * host does not apply it twice. */
static int set_count(Work *w, const char *call, const char *count, Error **reterr) {
        _cleanup_json_ json_t *values = json_pack("{ss?}", SETTING, *count ? count : NULL);

        return host_configure(work_this_host(w)->client, w->job, call, &(ConfigureRequest){ .values = values },
                              CALL_TIMEOUT, reterr);
}

int rescue_restore_snapshot_count(Work *w, Error **reterr) {
        const RescueCounts *counts = NOTES(w, rescue_notes).snapshot_counts;
        Host *own = work_this_host(w);
        int r;

        if (!counts)
                return 0;

        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;

        /* The job has not set its value, or has restored the former one already. */
        if (own->facts.config.all_settings && !streq(present_count(own), counts->lowered))
                return 0;

        return set_count(w, "rescue-raft-end", counts->former, reterr);
}

/* The applied index minus one causes exactly one snapshot, during the next start. With a low count, a snapshot may
 * become the last entry of the log, and the start after that revives the entries that force-new-cluster discarded. */
static int note_counts(Work *w, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        _cleanup_free_ char *lowered = NULL;
        const Host *own = work_this_host(w);
        const char *former = present_count(own);
        int r;

        if (NOTES(w, rescue_notes).snapshot_counts)
                return 0;
        if (!own->facts.config.all_settings || former[strspn(former, "0123456789")] != '\0')
                return fail(reterr, -EINVAL, SETTING " in " DH_ETCD_CONFIG " is unreadable or not a plain number");

        r = etcd_status(w->etcd, own->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;

        lowered = format("%" PRIu64, status.raft_applied_index - 1);

        const RescueCounts counts = { .former = former, .lowered = lowered };
        return NOTE(w, rescue_notes, snapshot_counts, &counts, reterr);
}

static int find_snapshot(Work *w, void *userdata, Error **reterr) {
        Host *own = work_this_host(w);
        int r;

        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;
        if (!own->facts.data_directory.has_raft_snapshot)
                return fail(reterr, -ENOENT, "its data directory has no file member/snap/*.snap");
        return 0;
}

static int write_snapshot(Work *w, Error **reterr) {
        uint64_t timeout = w->config->step_timeout_usec;
        Host *own = work_this_host(w);
        int r;

        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;

        r = note_counts(w, reterr);
        if (r < 0)
                return r;

        r = set_count(w, step_rescue_raft.name, NOTES(w, rescue_notes).snapshot_counts->lowered, reterr);
        if (r < 0)
                return r;

        r = host_unit_verb(own->client, w->job, step_rescue_raft.name, "restart", timeout, reterr);
        if (r < 0)
                return r;

        r = work_retry(w, &(Retry){ .timeout = SNAPSHOT_TIMEOUT }, find_snapshot, /* userdata= */ NULL, reterr);
        if (r < 0)
                return r;

        /* This also appends an entry to the log, after the snapshot. */
        return rescue_wait_alone(w, timeout, reterr);
}

static int rescue_raft_check(Work *w, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        Host *own = work_this_host(w);
        int r;

        r = history_decide(w, reterr);
        if (r < 0)
                return r;

        if (w->request->options.backup)
                return skip_step(reterr, "a restored backup has a raft snapshot");
        if (NOTES(w, rescue_notes).snapshot_counts) /* An earlier attempt was interrupted. */
                return 1;

        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;
        if (own->facts.data_directory.has_raft_snapshot)
                return skip_step(reterr, "the member already has a raft snapshot");

        /* After a crash, etcd may not be running. The snapshot does no harm to a version that does not need it. */
        r = etcd_status(w->etcd, own->client_url, ETCD_TIMEOUT, &status, NULL);
        if (r >= 0 && !version_forces_without_log(status.version))
                return skip_step(reterr, "this etcd version keeps its log complete");
        return 1;
}

static int rescue_raft_apply(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        /* This completes a start that a crash has interrupted, and changes nothing otherwise. */
        r = rescue_start_alone(w, step_rescue_start.name, reterr);
        if (r < 0)
                return r;

        r = write_snapshot(w, &why);
        if (r == -ECANCELED || r == -ESHUTDOWN)
                return fail_with(reterr, r, why);

        /* The rescued cluster works without the snapshot, and an addition compares its learners in any case. */
        if (r < 0)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, work_this_host(w),
                           "etcd may not have written a raft snapshot, so a later addition may be rolled back: %s",
                           CAUSE(why, r));
        return 0;
}

const Step step_rescue_raft = {
        .name = "rescue-raft",
        .title = "Writing a raft snapshot for future members",
        .changes = CHANGES_THIS_HOST,
        .check = rescue_raft_check,
        .apply = rescue_raft_apply,
};
