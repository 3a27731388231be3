/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deletes the data that earlier jobs have set aside. A restore may need that room, so this needs no quorum. */

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/history/history.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/skeleton.h"
#include "engine/steps/steps.h"
#include "former-backups.h"
#include "inspect/checks/subjects.h"
#include "inspect/view.h"
#include "kinds/plans.h"

#define NOTHING_ASIDE "no host that answers has data that was set aside"

typedef struct PruneNotes {
        char *const *paths;   /* of all hosts; each has the ID of its job in it */
        const char *former;   /* the address of the former member whose backups are deleted */
        char *const *backups; /* the IDs of the backups to delete there */
} PruneNotes;
DECLARE_RECORD_PART(PruneNotes, prune_notes);

DEFINE_RECORD(PruneNotes, prune_notes,
        FIELD(paths),
        FIELD(former),
        FIELD(backups));

/* Returns the address of the member that a job has removed, or NULL. Unlike a job record, the history does not expire,
 * and every member has it. Caller frees. */
static char *find_removed_by(const char *job) {
        _cleanup_(history_done) History history = {};

        if (!job || history_load(HISTORY_PATH, &history, NULL) < 0)
                return NULL;

        FOREACH_ITEM (host, &history.last, hosts)
                if (streq(host->left_by, job) && !host->left_out)
                        return xstrdup(host->address);
        return NULL;
}

/* A member that was removed by hand has no entry in the history. */
static bool has_left(const View *v, const HostFacts *facts) {
        const char *peer_url = facts->config.initial_advertise_peer_urls;

        if (facts->left_by)
                return true;
        return peer_url && v->cluster.source == LIST_OF_QUORUM && !v->cluster.id_is_own &&
               !view_member_by_peer(v, peer_url);
}

/* Returns the host that the job of --of-job= has removed, or without that option this host if it is a former member.
 * The host must answer, and must not have become a member again. */
static Host *find_former_member(const Work *w, const View *v) {
        const char *job = w->request->options.of_job;
        _cleanup_free_ char *removed = find_removed_by(job);
        Host *h = removed ? work_find_host(w, removed) : work_this_host(w);

        if (!h || !host_facts_known(&h->facts) || view_member_at(v, h->address))
                return NULL;
        return removed || (!job && has_left(v, &h->facts)) ? h : NULL;
}

/* A node that a job of this host has removed, or has not added after all, keeps that job's data. */
static void add_nodes_of_job(Work *w) {
        const char *job = w->request->options.of_job;
        _cleanup_free_ char *path = job ? format(DHETCD_JOBS_DIR "/%s/job.json", job) : NULL;
        _cleanup_free_ char *removed = find_removed_by(job);
        _cleanup_(job_record_done) JobRecord record = {};

        add_examined_hosts(w, (char *[]){ removed, NULL });
        if (!path || job_record_load(path, &record, NULL) < 0)
                return;

        add_examined_hosts(w, record.order.nodes);
        add_examined_hosts(w, (char *[]){ (char *) record.order.options.old, NULL });
}

static int find_hosts(Work *w, Examined *x, Error **reterr) {
        const char *job = w->request->options.of_job;

        if (job && !job_id_is_valid(job))
                return fail(reterr, -EINVAL, "--of-job: '%s' is not a whole job ID", SHORT(job),
                            advise("For details, run", "dhetcd plan prune-data"));

        add_nodes_of_job(w);

        return view_gather_installation(w, &x->view, reterr);
}

/* Returns the number of the host's folders that are deleted. */
static int list_folders(Work *w, const Host *h, char ***paths, uint64_t *bytes) {
        const char *job = w->request->options.of_job;
        int n = 0;

        FOREACH_ITEM (folder, &h->facts, set_aside) {
                _cleanup_free_ char *text = aside_to_text(folder);

                if (job && !streq(job, folder->job))
                        continue;
                strv_append(paths, folder->path);

                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, h, "To be deleted on %s: %s", h->address, text);
                *bytes += folder->bytes;
                n++;
        }

        return n;
}

static int summarize(Work *w, size_t n, uint64_t bytes, const Host *former, unsigned kept, Error **reterr) {
        char rest[256] = "";

        if (kept > 0)
                (void) snprintf(
                        rest, sizeof(rest),
                        ". The former member %s keeps %u backup%s, for which no good copy was found on a member",
                        former->address, kept, kept == 1 ? "" : "s");
        if (n == 0)
                return note_summary(w, reterr, NOTHING_ASIDE "%s", rest);
        return note_summary(w, reterr, "deleted %" PRIu64 " MiB of old data in %zu %s%s", bytes >> 20, n,
                            n == 1 ? "directory" : "directories", rest);
}

/* A removal revokes the former member's ssh key, but the members can still log in to that host. */
static void advise_on_kept_backups(Work *w, const Host *former) {
        _cleanup_free_ char *removed = find_removed_by(former->facts.left_by);

        if (former->this_host && streq(removed, former->address))
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "A former member may be unable to log in to the members and check their copies",
                           advise("In that case, run on a member", "dhetcd prune-data --of-job=%s",
                                  former->facts.left_by));
        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, former,
                   "The backups on %s contain the cluster's keys and passwords. Delete their directories by hand if "
                   "you no longer need them",
                   former->address);
}

static int choose_folders(Work *w, Examined *x, Error **reterr) {
        _cleanup_(former_backups_done) FormerBackups backups = {};
        Host *former = find_former_member(w, &x->view);
        _cleanup_strv_ char **paths = NULL;
        uint64_t bytes = 0;
        int r;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (!host_facts_known(&h->facts))
                        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, h, "%s does not answer, and keeps its data",
                                   h->address);

                /* The operator must not confirm a list to which that job is about to add its folders. */
                if (!w->transaction && h->facts.lock.job)
                        return fail(reterr, -EBUSY, "job %s has locked %s, and may still set data aside",
                                    SHORT(h->facts.lock.job), h->address, advise_doctor());

                int folders = list_folders(w, h, &paths, &bytes);
                host_set_lost(h, folders == 0 && !h->this_host);
        }

        if (former) {
                r = former_backups_choose(w, &x->view, former, &backups, reterr);
                if (r < 0)
                        return r;
                if (backups.kept > 0)
                        advise_on_kept_backups(w, former);
        }

        if (!paths && !backups.chosen) {
                w->needless = NOTHING_ASIDE;
                return summarize(w, 0, 0, former, backups.kept, reterr);
        }

        if (x->view.cluster.source != LIST_OF_QUORUM)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "The cluster does not serve, so one of these directories may hold the last usable data");

        r = NOTE(w, prune_notes, paths, paths, reterr);
        if (r < 0)
                return r;

        if (backups.chosen) {
                host_set_lost(former, false);
                r = NOTE(w, prune_notes, former, former->address, reterr);
                if (r < 0)
                        return r;

                r = NOTE(w, prune_notes, backups, backups.chosen, reterr);
                if (r < 0)
                        return r;
        }

        return summarize(w, strv_length(paths) + strv_length(backups.chosen), bytes + backups.bytes, former,
                         backups.kept, reterr);
}

static int name_cluster(Work *w, Examined *x, Error **reterr) {
        roster_set_cluster_id(&w->roster, x->own.cluster_id ?: "-");
        return 0;
}

/* No finding keeps this job from running, and no change of the members does. */
static int ignore_cluster(Work *w, Examined *x, Error **reterr) {
        view_cluster_done(&x->view.cluster);
        return 0;
}

static int prune_host(Work *w, Host *h, Error **reterr) {
        const PruneDataRequest request = { .paths = NOTES(w, prune_notes).paths };
        int r;

        r = host_prune_data(h->client, w->job, w->step->name, &request, w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;

        if (!streq(h->address, NOTES(w, prune_notes).former))
                return 0;
        return former_backups_remove(h, NOTES(w, prune_notes).backups, reterr);
}

static int prune_apply(Work *w, Error **reterr) {
        return on_hosts(w, NULL, prune_host, reterr);
}

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "prune-probe", .title = "Listing the data that jobs have set aside"),
        STEP_LOCK(.name = "lock"),
        &(const Step){ .name = "prune-decide", .title = "Recording that it is deleted", .point_of_no_return = true,
                       .happened = happened_only_if_logged },
        &(const Step){ .name = "prune", .title = "Deleting it", .asks = CHANGES_ALL, .dispensable = true,
                       .apply = prune_apply },
        &step_unlock,
};
/* clang-format on */

static const Examination examination = {
        .moment = MOMENT_DOCTOR,
        .flags = EXAMINE_MENDS,
        .list_members = find_hosts,
        .choose_hosts = choose_folders,
        .check_hosts = name_cluster,
        .judge = ignore_cluster,
};

const Plan plan_prune_data = {
        PLAN_STEPS(steps),
        .gives_up_at_once = true,
        .examination = &examination,
        .decides_without_etcd = true,
};
