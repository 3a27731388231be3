/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-view.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "job-steps.h"
#include "kinds/kinds.h"
#include "old-formats/old-job.h"
#include "protocol/method-files.h"
#include "protocol/roster.h"
#include "txn/snapshot.h"
#include "view-repetition.h"

/* A job that adds nodes has their member IDs in its roster, too. */
static bool was_member(const JobView *view, const Job *j, const RosterHost *host) {
        if (strv_contains(view->notes.already_members, host->address))
                return true;
        return host->member_id != 0 && !(j->kind->adds && strv_contains(j->record.order.nodes, host->address));
}

/* The job repeats one that has added the nodes. It changes no member then, and has no roster of its own. */
static bool were_added_earlier(const JobView *view) {
        return view->interrupted_job && view->interrupted_job->added;
}

static const json_t *is_member_after(const JobView *view, const Job *j, const RosterHost *host) {
        if (were_added_earlier(view))
                return json_boolean(was_member(view, j, host) ||
                                    strv_contains(view->interrupted_job->added, host->address));
        if (j->kind->rehearses || j->state == JOB_REFUSED || j->state == JOB_CANCELED || j->state == JOB_ROLLED_BACK)
                return json_boolean(was_member(view, j, host));
        if (j->state == JOB_SUCCEEDED && view->notes.members)
                return json_boolean(strv_contains(view->notes.members, host->address));
        return NULL;
}

static void add_hosts(JobView *view, const Job *j, const char *jobs_dir) {
        const char *owner = were_added_earlier(view) ? view->interrupted_job->job : j->id;
        _cleanup_free_ char *path = format("%s/%s/plan.json", jobs_dir, owner);
        json_t *json = NULL;
        RosterRecord roster;
        JobHost *hosts;

        if (json_file_read(path, &json, NULL) < 0)
                return;
        pool_take_json(&view->pool, json);
        if (record_read(roster_record_type(), json, &view->pool, &roster, NULL) < 0)
                return;

        hosts = pool_calloc(&view->pool, roster.n_hosts, sizeof(JobHost));

        FOREACH_ITEM (host, &roster, hosts)
                hosts[view->n_hosts++] = (JobHost){
                        .address = host->address,
                        .hostname = host->hostname,
                        .name = host->name,
                        .before = was_member(view, j, host),
                        .after = is_member_after(view, j, host),
                };
        view->hosts = hosts;
        view->cluster_id = roster.cluster_id;
}

void job_view_build(const Job *j, const char *jobs_dir, JobView *ret) {
        _cleanup_free_ Error *reason = NULL, *error = NULL, *unreadable = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        TxnState state;
        int r;

        *ret = (JobView){ .record = job_to_record(j) };
        ret->unit = pool_take(&ret->pool, job_unit_name(j));

        r = job_log_state(j, jobs_dir, &state, &reason, &error);
        if (r < 0 || reason)
                ret->reason = pool_strdup(&ret->pool, error_text(r < 0 ? error : reason, r));
        if (job_check_records(j, jobs_dir, &unreadable) < 0)
                ret->unreadable = pool_strdup(&ret->pool, error_text(unreadable, -EBADMSG));

        (void) (job_read_log(j, jobs_dir, &records, NULL) < 0); /* then there are no steps */
        job_view_add_steps(ret, j->kind, records);

        job_read_notes(records, &ret->pool, &ret->notes);

        ret->partial = job_is_partial(j->kind, records);
        ret->canceled = j->record.cancel && !txn_records_have_failure(records);
        ret->cnf_restored = ret->notes.undone_step;
        ret->installer_ran = ret->notes.installer_began_usec > 0;
        job_view_add_repetition(ret, jobs_dir,
                                /* changed_nothing= */ r >= 0 && (state == TXN_EMPTY || state == TXN_REFUSED));
        if (ret->notes.steps) {
                ret->next_steps = ret->notes.steps->next;
                ret->n_next_steps = ret->notes.steps->n_next;
                ret->give_up_steps = ret->notes.steps->give_up;
                ret->n_give_up_steps = ret->notes.steps->n_give_up;
        }

        old_job_convert(ret, records);
        add_hosts(ret, j, jobs_dir);
}

/* The log names the hosts that a step changes. An addition also saves every host when it locks them. */
static bool has_taken_snapshot(const JobView *view, const char *address) {
        const JobKind *kind = job_kind_from_string(view->record.order.kind);

        FOREACH_ITEM (step, view, steps)
                if (json_object_get(step->hosts, address))
                        return true;
        return kind && job_view_find_step(view, kind->after_snapshots_step) &&
               !streq(address, view->record.order.options.old);
}

void job_view_add_snapshots(JobView *view) {
        _cleanup_free_ char *folder = realpath(DH_SYSCONFIG_DIR, NULL);
        _cleanup_strv_ char **all = NULL, **hosts = NULL;
        JobSnapshots *s = pool_calloc(&view->pool, 1, sizeof(JobSnapshots));
        const char *package;
        struct stat st;

        s->directory = pool_format(&view->pool, DHETCD_HOST_DIR "/%s/" SNAPSHOTS_FOLDER, view->record.order.job);
        if (snapshot_list(s->directory, /* made= */ false, &all, NULL) < 0 || !all)
                return;

        FOREACH_ITEM (host, view, hosts)
                if (has_taken_snapshot(view, host->address))
                        strv_append(&hosts, host->address);

        s->hosts = pool_texts(&view->pool, hosts);
        s->first = pool_format(&view->pool, "%s/files", all[strv_length(all) - 1]);

        package = pool_format(&view->pool, "%s%s%s", s->first, folder ?: DH_SYSCONFIG_DIR, strrchr(DH_PACKAGE, '/'));
        if (lstat(package, &st) >= 0 && S_ISREG(st.st_mode))
                s->package = package;

        view->snapshots = s;
}

void job_view_take_problem(JobView *view, Error *problem) {
        view->record.problem = pool_take(&view->pool, problem);

        view->record.text = view->record.problem->text;
}

void job_view_unreadable(const char *id, const char *parent, const Error *why, JobView *ret) {
        _cleanup_free_ char *dir = format("%s/%s", parent, id);
        _cleanup_free_ Error *limited = error_limit(why, JOB_TEXT_MAX);
        JobOrder *order = &ret->record.order;
        struct stat st = {};

        *ret = (JobView){ .record.order.uid = -1, .record.state = "unreadable" };
        ret->unreadable = pool_take(&ret->pool, text_limit(why->text, JOB_TEXT_MAX, /* printable= */ true));

        (void) lstat(dir, &st);
        order->job = pool_strdup(&ret->pool, id);
        order->queued_usec = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC;

        error_make_printable(limited);
        job_view_take_problem(ret, error_new("%s. Its files are kept in %s", limited, dir));
}

char *job_changes(const Job *j, const char *jobs_dir) {
        _cleanup_free_ char *path = format("%s/%s/" DHETCD_CHANGES_FILE, jobs_dir, j->id);
        _cleanup_json_ json_t *changes = NULL;

        if (json_file_read(path, &changes, NULL) < 0)
                return xstrdup("{}");
        return json_dumps(changes, JSON_COMPACT);
}
