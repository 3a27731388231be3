/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-deephaven.h"

#include "basic/names.h"
#include "basic/string-util.h"

char *job_describe_missing(const DeephavenNote *note) {
        const ProcessNote *first = NULL;
        size_t n = 0;

        if (!note || note->n_missing == 0)
                return NULL;

        FOREACH_ITEM (process, note, missing)
                if (!process->unknown && n++ == 0)
                        first = process;

        if (!first)
                return strdup("Deephaven may not be running");
        if (n == 1)
                return format("Deephaven: %s not running", SHORT(first->name ?: "a process"));
        return format("Deephaven: %zu processes not running", n);
}

static bool was_checked_before(const DeephavenNote *note) {
        return note->n_unchecked == 0 && !streq(note->state, DEEPHAVEN_UNKNOWN);
}

/* Without monit's word, an installer that has stopped short is reason enough to look. */
bool deephaven_may_be_left_stopped(const JobView *view) {
        const DeephavenNote *note = view->deephaven;

        if (!note || !view->unfinished_installation || note->n_missing > 0)
                return false;
        return note->configuration_server_down || !was_checked_before(note);
}

static int add_doubt(JobView *view) {
        _cleanup_strv_ char **hosts = NULL;
        _cleanup_free_ char *list = NULL;

        if (view->deephaven->configuration_server_down)
                return job_view_add_line(
                        view, "Deephaven", "its configuration_server is not running%s. See: dhetcd doctor",
                        was_checked_before(view->deephaven) ? ", and did not run before this job either" : "");

        FOREACH_ITEM (host, view->deephaven, unchecked)
                if (strv_append(&hosts, host->host ?: "?") < 0)
                        return -ENOMEM;

        list = hosts ? strv_join(hosts, ", ") : strdup("any node");
        if (!list)
                return -ENOMEM;

        return job_view_add_line(view, "Deephaven",
                                 "the installer may have stopped it on %s, where its state is unknown. There, "
                                 "see: " DH_MONIT " summary",
                                 list);
}

int account_add_missing(JobView *view) {
        const DeephavenNote *note = view->deephaven;
        int r = 0;

        if (!note)
                return 0;
        if (deephaven_may_be_left_stopped(view))
                return add_doubt(view);

        FOREACH_ITEM (process, note, missing)
                RET_GATHER(r, job_view_add_line(view, process->unknown ? "May be down" : "Not running",
                                                "%s on %s (%s). There, run: %s", process->name ?: "?", process->host,
                                                process->status ?: "?", process->command ?: DH_MONIT " summary"));
        if (note->not_started)
                RET_GATHER(r, job_view_add_line(view, /* label= */ NULL, "The job has started none, because %s.",
                                                note->not_started));
        return r;
}

static int add_running(JobView *view) {
        const DeephavenNote *note = view->deephaven;

        if (note->n_missing > 0 || deephaven_may_be_left_stopped(view))
                return 0;
        if (streq(note->state, DEEPHAVEN_UNKNOWN))
                return job_view_add_line(view, "Deephaven", "whether its processes run is unknown without monit");
        if (note->running == 0)
                return job_view_add_line(view, "Deephaven",
                                         "monit listed none of its processes as running before the job");
        if (note->running == 1)
                return job_view_add_line(view, "Deephaven", "the 1 process that ran before the job is running");

        return job_view_add_line(view, "Deephaven", "all %u processes that ran before the job are running",
                                 note->running);
}

static int add_started(JobView *view) {
        _cleanup_free_ char *list = process_notes_to_string(view->deephaven->started, view->deephaven->n_started);

        if (!list)
                return 0;
        return job_view_add_line(view, "Started again", "%s", list);
}

/* Where no host has dh_monit, the line on Deephaven has said so. */
static int add_unchecked_hosts(JobView *view) {
        const DeephavenNote *note = view->deephaven;
        int r = 0;

        FOREACH_ITEM (host, note, unchecked) {
                if (host->command)
                        RET_GATHER(r, job_view_add_line(view, "Not checked", "the processes on %s (%s). There, see: %s",
                                                        host->host, host->status ?: "?", host->command));
                else if (!streq(note->state, DEEPHAVEN_UNKNOWN))
                        RET_GATHER(r, job_view_add_line(view, "Not checked", "the processes on %s (%s)", host->host,
                                                        host->status ?: "?"));
        }
        return r;
}

static int add_installation(JobView *view) {
        const UnfinishedInstallation *unfinished = view->unfinished_installation;
        _cleanup_free_ char *where = unfinished->host ? format("on %s: ", unfinished->host) : strdup("");
        int r;

        if (!where)
                return -ENOMEM;

        r = job_view_add_line(view, "Installation", "unfinished: %s", unfinished->text);
        if (!streq(view->record.state, "succeeded"))
                RET_GATHER(r, job_view_add_line(view, /* label= */ NULL, "First fix the cause. Then %s:",
                                                unfinished->give_up ? "choose one of these two" : "run this command"));
        RET_GATHER(r, job_view_add_line(view, "To finish it", "%s%s", where, unfinished->finish));
        if (unfinished->give_up)
                RET_GATHER(r, job_view_add_line(view, "To give it up", "%s%s", where, unfinished->give_up));
        RET_GATHER(r, job_view_add_line(view, /* label= */ NULL, "The installer may stop Deephaven again."));
        if (view->first_backup)
                RET_GATHER(r, job_view_add_line(view, "Backup", "%s has etcd's data from before the installer",
                                                view->first_backup));
        return r;
}

int account_add_deephaven(JobView *view) {
        int r = 0;

        if (view->deephaven) {
                RET_GATHER(r, add_running(view));
                RET_GATHER(r, add_started(view));
                RET_GATHER(r, add_unchecked_hosts(view));
        }
        if (view->unfinished_installation)
                RET_GATHER(r, add_installation(view));
        return r;
}
