/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "rehearsal.h"

#include <signal.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli.h"
#include "deephaven/installer.h"
#include "follow.h"
#include "guidance/job-command.h"
#include "protocol/job-kind.h"
#include "systemd/journal.h"

int rehearse_now(char **nodes) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        const Args of_schedule = args;
        sigset_t signals;
        int k;

        password_agent_open();
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;

        /* The window and the retries are those of the night, and the JSON is that of the schedule. */
        args.options = job_options_copy(&of_schedule.options);
        job_options_remove(&args.options, "retry");
        args.until = NULL;
        args.quiet = args.quiet || args.json != JSON_OFF;
        args.json = JSON_OFF;
        (void) sigprocmask(SIG_SETMASK, NULL, &signals);
        k = start_job(bus, "rehearse", nodes);
        (void) sigprocmask(SIG_SETMASK, &signals, NULL);
        job_options_done(&args.options);
        args = of_schedule;

        if (k != EXIT_DONE)
                fprintf(stderr, "dhetcd: Nothing was scheduled.\n");
        return k;
}

static bool has_all(const JobEntry *job, char *const *nodes) {
        STRV_FOREACH (node, nodes)
                if (!strv_contains(job->nodes, *node))
                        return false;
        return true;
}

const JobEntry *last_rehearsal(char *const *nodes, JobList *ret_jobs) {
        const JobEntry *newest = NULL;

        if (client_list_jobs(/* bus= */ NULL, ret_jobs, NULL) != EXIT_DONE)
                return NULL;

        FOREACH_ITEM (job, ret_jobs, items)
                if (streq(job->kind, "rehearse") && has_all(job, nodes) &&
                    job->ended_usec > (newest ? newest->ended_usec : 0))
                        newest = job;
        return newest;
}

/* A rehearsal always restores the other hosts, so their records do not show how it has ended. */
static bool is_of_other_host(const JobEntry *rehearsal) {
        return rehearsal->host && !streq(rehearsal->state, "succeeded");
}

void print_rehearsal(const JobEntry *rehearsal, char *const *nodes) {
        _cleanup_free_ char *when = time_to_string(rehearsal ? rehearsal->ended_usec : 0, TIME_DAY);
        const char *job = rehearsal ? rehearsal->job : NULL;

        if (!rehearsal || !job_id_is_valid(job))
                say_note("This addition was not rehearsed",
                         advise_job(/* host= */ NULL, "To test it now without changing anything, run",
                                    &(JobCommand){ "rehearse", args.options, nodes }));
        else if (is_of_other_host(rehearsal))
                say_note("Last rehearsed: %s, on %s", when, SHORT(rehearsal->host),
                         advise_on(rehearsal->host, "For the result, run", "dhetcd show %s", job));
        else if (streq(rehearsal->state, "succeeded") && rehearsal->partial)
                fprintf(stderr, "Last rehearsed: %s, passed, but only as a partial rehearsal (job %s).\n", when, job);
        else if (streq(rehearsal->state, "succeeded"))
                fprintf(stderr, "Last rehearsed: %s, passed (job %s).\n", when, job);
        else
                say_note("Last rehearsed: %s, failed", when, advise("For details, run", "dhetcd show %s", job));
}

json_t *rehearsal_to_json(const JobEntry *rehearsal) {
        if (!rehearsal)
                return json_null();
        return json_pack("{ss ss ss* sI sb}", "job", rehearsal->job, "state",
                         is_of_other_host(rehearsal) ? "unknown" : rehearsal->state, "host", rehearsal->host,
                         "ended_usec", (json_int_t) rehearsal->ended_usec, "partial", (int) rehearsal->partial);
}

void warn_of_volatile_journal(void) {
        if (args.host || !journal_why_volatile())
                return;

        fflush(stdout);
        say_note("dhetcd: warning: the journal of this host is not persistent, so a reboot erases the log of the "
                 "addition",
                 advise("The doctor shows the fix under journal-volatile", "dhetcd doctor"));
}

void warn_of_temporary_installer(void) {
        const char *dir = args.options.installer_dir;

        if (!dir || !installer_dir_is_temporary(dir))
                return;

        fflush(stdout);
        say_note("dhetcd: warning: %s " INSTALLER_IS_TEMPORARY ". The scheduled job would then be refused", SHORT(dir),
                 advise_text(INSTALLER_MOVE ", remove the schedule and create it again"));
}
