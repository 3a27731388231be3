/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven runs, and whether its installation is complete. A job's installer may be changing both. */

#include "basic/names.h"
#include "subjects.h"

static bool has_running_process(const ViewHost *h) {
        FOREACH_ITEM (process, &h->deephaven, processes)
                if (process->running)
                        return true;
        return false;
}

static bool an_installation_is_unfinished(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (h->deephaven.unfinished_by)
                        return true;
        return v->unfinished_installation.text;
}

/* A site may keep some processes stopped, while the others on that host run. */
static bool may_be_intended(const View *v, const ViewHost *h, const DeephavenProcess *process) {
        return process->stopped && has_running_process(h) && !an_installation_is_unfinished(v);
}

static void report_processes(Examiner *e, const ViewHost *h, bool intended) {
        if (a_job_may_be_at_work(e->view))
                return;

        FOREACH_ITEM (process, &h->deephaven, processes) {
                _cleanup_free_ char *command = NULL;
                Finding *f;

                if (process->running || may_be_intended(e->view, h, process) != intended)
                        continue;

                command = monit_command(h->deephaven.admin, "start", process->name);
                f = finding_add(e, h->address, process->name, "monit does not report %s as running, but as \"%s\"",
                                process->name, SHORT(process->status));
                finding_command(f, h->address, "%s%s", command ?: DH_MONIT " summary",
                                process->stopped ? " # unless it was stopped on purpose" : "");
        }
}

void check_processes_down(Examiner *e, const ViewHost *h) {
        report_processes(e, h, /* intended= */ false);
}

void check_processes_stopped(Examiner *e, const ViewHost *h) {
        report_processes(e, h, /* intended= */ true);
}

void check_processes_unknown(Examiner *e, const ViewHost *h) {
        _cleanup_free_ char *command = NULL;
        Finding *f;

        if (!h->deephaven.error || a_job_may_be_at_work(e->view))
                return;

        command = monit_command(h->deephaven.admin, "summary", /* name= */ NULL);
        f = finding_add(e, h->address, "Deephaven's processes", "Deephaven's processes could not be checked: %s",
                        h->deephaven.error);
        finding_command(f, h->address, "%s", command ?: DH_MONIT " summary");
}

void check_installation(Examiner *e, const ViewHost *h) {
        const UnfinishedInstallation *own = &e->view->unfinished_installation;
        Finding *f;

        if (a_job_may_be_at_work(e->view))
                return;

        if (!h->this_host && h->deephaven.unfinished_by) {
                f = finding_add(e, h->address, NULL, "the installer of job %s has not run to its end",
                                h->deephaven.unfinished_by);
                finding_command(f, h->address, "dhetcd doctor # shows how to finish it, or to give it up");
        }
        if (!h->this_host || !own->text)
                return;

        f = finding_add(e, h->address, NULL, "%s", own->text);
        if (own->give_up)
                finding_command(f, NULL, "%s # or, to give the new nodes up: %s", own->finish, own->give_up);
        else
                finding_command(f, own->host, "%s", own->finish);
}
