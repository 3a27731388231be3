/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether Deephaven runs, and whether its installation is complete. A job's installer may be changing both. */

#include "basic/advice.h"
#include "deephaven/installer.h"
#include "subjects.h"

static const JobFacts *find_overdue_job(const ViewHost *h) {
        FOREACH_ITEM (job, &h->facts, open_jobs)
                if (job->installer_overdue)
                        return job;
        return NULL;
}

/* Once its window has ended, a job excuses nothing. */
static bool a_job_explains_all(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (find_overdue_job(h))
                        return false;
        return a_job_may_be_at_work(v);
}

static bool an_installation_is_unfinished(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (h->deephaven.unfinished_by)
                        return true;
        return v->site.unfinished;
}

/* A site may keep some processes stopped, while the others on that host run. */
static bool may_be_intended(const View *v, const DeephavenFacts *node, const DeephavenProcess *process) {
        return process->starting ||
               (process->stopped && processes_are_alive(node) && !an_installation_is_unfinished(v));
}

static void report_processes(Examiner *e, const DeephavenFacts *node, bool intended) {
        FOREACH_ITEM (process, node, processes) {
                _cleanup_free_ char *command = NULL;
                Finding *f;

                if (process->running || process->unreported || may_be_intended(e->view, node, process) != intended)
                        continue;

                command = monit_command(node->admin, process_is_alive(process) ? "status" : "start", process->name);
                f = finding_add(e, node->host, process->name, "monit does not report %s as running, but as \"%s\"",
                                process->name, SHORT(process->status));
                finding_command(f, node->host, "%s", command,
                                process->stopped ? advise_text("unless it was stopped on purpose") : NULL);
        }
}

/* A node without dhetcd is usual. It matters while an installer may have left its processes stopped. */
static void report_unknown(Examiner *e, const DeephavenFacts *node, bool usual) {
        _cleanup_free_ char *command = monit_command(node->admin, "summary", /* name= */ NULL);
        Finding *f;

        if ((!node->error && !node->outside) || usual != (node->outside && !an_installation_is_unfinished(e->view)))
                return;

        f = finding_add(e, node->host, "Deephaven's processes", "Deephaven's processes could not be checked: %s",
                        node->error ?: "dhetcd is not set up on this node of cluster.cnf");
        finding_command(f, node->host, "%s", command);
        f->only_checks = true; /* Listing the processes by hand does not let the doctor check them. */
}

/* Each of the two checks has a row for its warnings, and one for its notes. */
static void report_nodes(Examiner *e, void (*report)(Examiner *, const DeephavenFacts *, bool)) {
        bool as_note = streq(e->check->severity, "note");

        if (a_job_explains_all(e->view))
                return;

        for (size_t i = 0; view_node(e->view, i); i++)
                report(e, view_node(e->view, i), as_note);
}

void check_processes(Examiner *e) {
        report_nodes(e, report_processes);
}

void check_processes_unknown(Examiner *e) {
        report_nodes(e, report_unknown);
}

void check_installer_dir(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->this_host || !e->view->installer.unusable || e->view->installer.denied || a_job_may_be_at_work(e->view))
                return;

        f = finding_add(e, h->address, NULL, "Directory= in [install] cannot be used: %s", e->view->installer.unusable);
        finding_command(f, NULL, "dhetcd setup --installer-dir=%s", SHELL_QUOTED(e->view->installer.instead ?: "DIR"),
                        advise_text("with the directory of the current installer"));
}

/* This has a row for the warning, which is due once a schedule depends on the directory, and one for a note. */
void check_installer_temporary(Examiner *e, const ViewHost *h) {
        bool is_scheduled = e->view->installer.temporary_is_scheduled;
        Finding *f;

        if (!h->this_host || !e->view->installer.temporary || is_scheduled != streq(e->check->severity, "warning"))
                return;

        f = finding_add(e, h->address, "temporary", "%s " INSTALLER_IS_TEMPORARY, e->view->installer.temporary);
        finding_command(f, NULL, "dhetcd setup --installer-dir=DIR",
                        advise_text(INSTALLER_MOVE ", and name the new directory here%s",
                                    is_scheduled ? ". Then remove the schedule and create it again" : ""));
}

void check_installer_dir_unknown(Examiner *e, const ViewHost *h) {
        if (h->this_host && e->view->installer.denied)
                add_unchecked_as(e, h->address, "the installer's folder", "the installer's directory",
                                 e->view->installer.unusable);
}

/* The finding installation-unfinished has its own commands for that file. */
void check_installer_cnf(Examiner *e, const ViewHost *h) {
        const View *v = e->view;
        Finding *f;

        if (!h->this_host || !v->installer.cnf_fault || v->site.unfinished || a_job_may_be_at_work(v))
                return;

        f = finding_add(e, h->address, NULL, "%s", v->installer.cnf_fault);
        finding_steps(e, f, &v->installer.site);
}

void check_installation(Examiner *e, const ViewHost *h) {
        const JobFacts *overdue = find_overdue_job(h);
        Finding *f;

        if (overdue) {
                f = finding_add(e, h->address, NULL,
                                "the installer of job %s is still running, although the job's window has ended",
                                SHORT(overdue->job));
                finding_command(f, h->address, "journalctl -e DHETCD_JOB=%s", shell_word(overdue->job, "JOB"),
                                advise("To end it", "dhetcd cancel %s", shell_word(overdue->job, "JOB")));
        }
        if (a_job_may_be_at_work(e->view))
                return;

        if (!h->this_host && h->deephaven.unfinished_by) {
                f = finding_add(e, h->address, NULL, "the installer of job %s has not run to its end",
                                h->deephaven.unfinished_by);
                finding_command(f, h->address, "dhetcd doctor",
                                advise_text("shows how to finish it, or to give it up"));
        }
        if (h->this_host && e->view->site.unfinished)
                finding_steps(e, finding_add(e, h->address, NULL, "%s", e->view->site.unfinished), &e->view->site);
}
