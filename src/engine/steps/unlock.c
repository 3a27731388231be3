/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The snapshot before it is what the job leaves: when the job is rolled back one day, all must still be so. How it
 * differs from the first one, and who is a member now, is kept for whoever reads the report. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/record-array.h"
#include "engine/cluster/cluster.h"
#include "engine/history/job-entry.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "engine/recover/undo-job.h"
#include "steps.h"
#include "txn/file-change.h"

/* ---- for the report ---- */

/* The addresses of the plan's hosts that are members now. */
static int note_members(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_strv_ char **list = NULL;
        int r;

        if (work_members(w) == 0) /* the job is about hosts, not about their members */
                return 0;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (etcd_members_find_peer(members, h->peer_url))
                        strv_append(&list, h->address);
        return NOTE(w, job_notes, members, list, reterr);
}

static int ask_changes(Work *w, Host *h, Error **reterr) {
        /* The step takes no snapshot of a host that has left the cluster. */
        if (!work_changes(&step_unlock, h)) {
                int r = snapshot_host(w, h, reterr);
                if (r < 0)
                        return r;
        }
        return host_changes(h->client, w->job, step_unlock.name, CALL_TIMEOUT, &h->changes, reterr);
}

/* The journal keeps the diffs after the job's record has expired. The host has already masked any secrets. */
static void log_diffs(const Work *w, const Host *h) {
        _cleanup_(file_changes_done) FileChanges changes = {};
        EventContext context = work_context(w, h);

        if (record_read_array(file_changes_type(), h->changes, &changes, NULL) < 0)
                return;

        FOREACH_ITEM (change, &changes, items) {
                _cleanup_free_ char *paths = strv_join(change->paths, ", ");

                context.files = change->paths;
                if (change->diff)
                        log_event(EVENT_FILE_DIFF, LOG_INFO, &context, "Diff of %s on %s:\n%s", paths, h->address,
                                  change->diff);
        }
}

/* { ADDRESS: as host_changes() has it } */
static int write_changes_file(Work *w, const char *path, Error **reterr) {
        _cleanup_json_ json_t *changes = json_object();

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                if (!h->changes)
                        continue;
                json_object_set(changes, h->address, h->changes);
                log_diffs(w, h);
        }
        return json_file_write(path, changes, reterr);
}

static int note_result(Work *w, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" DHETCD_CHANGES_FILE, w->dir);
        int r, k;

        if (path_exists(path) != 0)
                return 0;
        r = note_members(w, reterr);
        k = on_hosts(w, NULL, ask_changes, r < 0 ? NULL : reterr);
        if (r >= 0)
                r = k;
        k = write_changes_file(w, path, r < 0 ? NULL : reterr);
        return r < 0 ? r : k;
}

/* ---- the step ---- */

/* Comes before the snapshot, which has to show each host as the job leaves it. */
static int unlock_check(Work *w, Error **reterr) {
        int r = lost_host_catch_up(w, reterr);

        return r < 0 ? r : 1;
}

static int unlock_apply(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        relay_scripts(w);
        r = note_result(w, &why);

        if (r < 0) /* nothing depends on it */
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL, "The report of this job is incomplete: %s",
                           CAUSE(why, r));

        r = history_close(w, /* back= */ false, reterr);
        if (r < 0)
                return r;

        return release_hosts(w, reterr);
}

const Step step_unlock = {
        .name = "unlock",
        .title = "Unlocking the hosts",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .check = unlock_check,
        .apply = unlock_apply,
};
