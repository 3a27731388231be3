/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-view.h"

#include "basic/string-util.h"

DECLARE_RECORD_PART(JobView, foreign_job);
DECLARE_RECORD_PART(JobView, unreadable_job);
DECLARE_RECORD_PART(JobView, v0_job);

static json_t *view_to_next(const void *view) {
        return problem_to_next(((const JobView *) view)->record.problem);
}

/* clang-format off */
#define NOTE_FIELD(m, ...) FIELD(notes.m, .key = #m, __VA_ARGS__)
#define NOTE_RECORD(m, name, ...) FIELD_RECORD(notes.m, name, .key = #m, __VA_ARGS__)
#define NOTE_LIST(m, name, ...) FIELD_ARRAY(notes.m, notes.n_##m, name, .key = #m, __VA_ARGS__)

DEFINE_RECORD(JobStep, job_step,
        FIELD(step),
        FIELD(state),
        FIELD(started_usec, .empty = EMPTY_NULL),
        FIELD(ended_usec, .empty = EMPTY_NULL),
        FIELD(undo_usec, .empty = EMPTY_NULL),
        FIELD(undone_usec, .empty = EMPTY_NULL),
        FIELD(why, .empty = EMPTY_NULL),
        FIELD(hosts));

DEFINE_RECORD(JobSnapshots, job_snapshots,
        FIELD(directory, .required = true),
        FIELD(hosts, .empty = EMPTY_OMIT),
        FIELD(first, .required = true),
        FIELD(package));

DEFINE_RECORD(JobHost, job_host,
        FIELD(address, .empty = EMPTY_NULL),
        FIELD(hostname, .empty = EMPTY_NULL),
        FIELD(name, .empty = EMPTY_NULL),
        FIELD(before),
        FIELD(after, .empty = EMPTY_NULL));

DEFINE_RECORD(Downtime, downtime,
        FIELD(job),
        FIELD(from_usec),
        FIELD(until_usec, .empty = EMPTY_OMIT),
        FIELD(partial, .empty = EMPTY_OMIT));

DEFINE_RECORD(InterruptedJob, interrupted_job,
        FIELD(job),
        FIELD(added),
        FIELD(backup),
        FIELD(installer_ran),
        FIELD_LIST(restarts, restart_note));

DEFINE_RECORD(AccountLine, account_line,
        FIELD(label, .empty = EMPTY_NULL),
        FIELD(text, .required = true),
        FIELD(command),
        FIELD(detail, .empty = EMPTY_OMIT));

DEFINE_RECORD(JobView, job_view,
        FIELD_RECORD(record, job_record, .flat = true),
        FIELD_DERIVED("next", view_to_next),
        FIELD(host),
        FIELD(unit),
        FIELD(unreadable),
        FIELD(reason, .empty = EMPTY_NULL),
        FIELD_LIST(steps, job_step),
        NOTE_RECORD(backup, backup_note, .empty = EMPTY_NULL),
        FIELD(cluster_id, .empty = EMPTY_NULL),
        FIELD_LIST(hosts, job_host),
        NOTE_RECORD(tolerance, tolerance_note),
        NOTE_LIST(client_servers, client_server, .empty = EMPTY_OMIT),
        NOTE_RECORD(preview, preview_note),
        NOTE_RECORD(estimate, estimate_note),
        NOTE_FIELD(untested, .empty = EMPTY_OMIT),
        FIELD(partial, .empty = EMPTY_OMIT),
        FIELD_RECORD(snapshots, job_snapshots),
        NOTE_FIELD(first_backup),
        NOTE_FIELD(already_members, .empty = EMPTY_OMIT),
        NOTE_RECORD(deephaven, deephaven_note),
        NOTE_RECORD(etcd_trouble, etcd_trouble),
        FIELD(notes.edited_cnf, .key = "cnf_edited", .empty = EMPTY_OMIT),
        FIELD(cnf_restored, .empty = EMPTY_OMIT),
        FIELD(installer_ran, .empty = EMPTY_OMIT),
        NOTE_FIELD(cnf_changes, .empty = EMPTY_OMIT),
        NOTE_FIELD(older_installer, .empty = EMPTY_OMIT),
        NOTE_FIELD(installer_overdue, .empty = EMPTY_OMIT),
        NOTE_LIST(installer_outages, installer_outage, .empty = EMPTY_OMIT),
        NOTE_RECORD(unfinished_installation, unfinished_installation),
        FIELD(repetition_state),
        FIELD_RECORD(interrupted_job, interrupted_job),
        FIELD_LIST(downtimes, downtime, .empty = EMPTY_OMIT),
        FIELD(downtime_usec, .empty = EMPTY_OMIT),
        FIELD(headline),
        FIELD(warning),
        FIELD(cause),
        FIELD(causes, .empty = EMPTY_OMIT),
        FIELD(consequence, .empty = EMPTY_NULL),
        FIELD(failed_step, .empty = EMPTY_NULL),
        FIELD_LIST(account, account_line),
        FIELD_LIST(next_steps, task),
        FIELD_LIST(give_up_steps, task),
        NOTE_LIST(remains, task),
        NOTE_LIST(restarts, restart_note, .empty = EMPTY_NULL),
        FIELD_ARRAY(notes.voter_history, notes.n_voter_history, voter_count, .key = "voters", .empty = EMPTY_NULL),
        FIELD(position),
        FIELD(release),
        FIELD_LIST(backups, backup_note, .empty = EMPTY_OMIT));

DEFINE_RECORD(JobView, foreign_job,
        FIELD_RECORD(record.order, job_order, .flat = true),
        FIELD_DERIVED("next", view_to_next),
        FIELD(record.ended_usec, .key = "ended_usec"),
        FIELD(record.state, .key = "state"),
        FIELD(record.text, .key = "text"),
        FIELD_RECORD(snapshots, job_snapshots),
        FIELD(host));

DEFINE_RECORD(JobView, unreadable_job,
        FIELD_RECORD(record.order, job_order, .flat = true),
        FIELD_DERIVED("next", view_to_next),
        FIELD(record.ended_usec, .key = "ended_usec"),
        FIELD(record.state, .key = "state"),
        FIELD(record.text, .key = "text"),
        FIELD(unreadable),
        FIELD_LIST(steps, job_step),
        FIELD_LIST(hosts, job_host),
        NOTE_RECORD(backup, backup_note, .empty = EMPTY_NULL));

DEFINE_RECORD(JobView, v0_job,
        FIELD_RECORD(record, job_record, .flat = true),
        FIELD_DERIVED("next", view_to_next),
        FIELD(release),
        FIELD(reason, .empty = EMPTY_NULL),
        FIELD_LIST(steps, job_step),
        NOTE_RECORD(backup, backup_note, .empty = EMPTY_NULL),
        FIELD_LIST(backups, backup_note),
        FIELD(cluster_id, .empty = EMPTY_NULL),
        FIELD_LIST(hosts, job_host),
        FIELD(position),
        FIELD(unreadable));

DEFINE_RECORD(JobEntry, job_entry,
        FIELD(position),
        FIELD(job, .required = true),
        FIELD(kind, .empty = EMPTY_NULL),
        FIELD(nodes),
        FIELD(state, .required = true),
        FIELD(queued_usec),
        FIELD(ended_usec),
        FIELD(text, .empty = EMPTY_NULL),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(cause),
        FIELD(partial, .empty = EMPTY_OMIT));

DEFINE_RECORD(JobList, job_list,
        FIELD_LIST(items, job_entry));
/* clang-format on */

json_t *job_view_to_json(const JobView *view) {
        if (view->host)
                return record_write(foreign_job_type(), view);
        if (view->release)
                return record_write(v0_job_type(), view);
        if (streq(view->record.state, "unreadable"))
                return record_write(unreadable_job_type(), view);
        return job_view_write(view);
}

void job_view_add_command(JobView *view, const char *label, const char *command, const char *fmt, ...) {
        AccountLine *lines = pool_calloc(&view->pool, view->n_account + 1, sizeof(AccountLine));
        char *text;
        va_list ap;

        va_start(ap, fmt);
        text = pool_take(&view->pool, format_args(fmt, ap));
        va_end(ap);

        text_make_printable(text);
        for (size_t i = 0; i < view->n_account; i++)
                lines[i] = view->account[i];
        lines[view->n_account++] =
                (AccountLine){ .label = label, .text = text, .command = pool_strdup(&view->pool, command) };
        view->account = lines;
}

const char *job_view_skip_warning(const JobView *view, const char *text) {
        if (!view->warning)
                return text;
        if (view->record.text_prefix)
                return skip_prefix(text, view->record.text_prefix, "");

        /* Releases up to 1.7.0 did not record the prefix. */
        return skip_prefix(text, view->warning, ". ");
}

JobStep *job_view_find_step(const JobView *view, const char *name) {
        FOREACH_ITEM (step, view, steps)
                if (streq(step->step, name))
                        return step;
        return NULL;
}
