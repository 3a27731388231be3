/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Deephaven may be down while the installer runs, so a run that hangs or overruns the window must not go unnoticed. */

#include "program-watch.h"

#include "basic/failpoint.h"
#include "engine/retry.h"
#include "site/installer-ssh.h"
#include "services/conclude.h"
#include "services/start-facts.h"
#include "site/state.h"
#include "systemd/unit-run.h"

#define SILENCE_MINUTES 15U
#define SILENCE_IN_TESTS (20 * USEC_PER_SEC)
#define CHECK_INTERVAL (60 * USEC_PER_SEC)

typedef struct ProgramWatch {
        Work *work;
        const Program *program;
        bool is_silent, has_reported_silence, is_overdue;
        uint64_t next_check; /* CLOCK_BOOTTIME */
        char *reason_to_end; /* a clause */
} ProgramWatch;

static void program_watch_done(ProgramWatch *watch) {
        free(watch->reason_to_end);
}

void program_watch_forget(Work *w) {
        if (NOTES(w, job_notes).installer_overdue)
                (void) (NOTE(w, job_notes, installer_overdue, false, NULL) < 0);
        if (NOTES(w, job_notes).installer_silence)
                (void) (NOTE(w, job_notes, installer_silence, NULL, NULL) < 0);
}

/* ---- notifications ---- */

/* Notes which services are down, and starts the unit that sends the summary of the job as it is now. */
static void notify(Work *w) {
        _cleanup_free_ char *unit = format("dhetcd-notify@%s.service", w->job);
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int r;

        r = processes_note_now(w);
        RET_GATHER(r, sd_bus_open_system(&bus));
        if (bus)
                RET_GATHER(r, sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", NULL,
                                                 NULL, "ss", unit, "replace"));
        if (r < 0)
                work_event(w, EVENT_REPORT_INCOMPLETE, LOG_WARNING, NULL,
                           "The notification about the installer may be missing or incomplete: %s", strerror(-r));
}

static void report_silence(ProgramWatch *watch, const ProgramEnd *end, uint64_t silence) {
        const InstallerSilence note = { now_real() - silence, end->lines };
        Work *w = watch->work;

        (void) (NOTE(w, job_notes, installer_silence, &note, NULL) < 0);
        if (watch->has_reported_silence)
                return;

        watch->has_reported_silence = true;
        work_event(w, EVENT_INSTALLER_SILENT, LOG_WARNING, NULL, "The installer has printed nothing for %u minutes",
                   SILENCE_MINUTES);
        notify(w);
}

static void report_overdue(Work *w) {
        (void) (NOTE(w, job_notes, installer_overdue, true, NULL) < 0);
        work_event(w, EVENT_INSTALLER_OVERDUE, LOG_WARNING, NULL,
                   "The installer was still running when the window ended");
        notify(w);
}

/* ---- ending a silent program ---- */

/* Returns why the program is to be ended, or NULL. Silence alone is no reason, because the installer may be working. */
static char *find_reason_to_end(const ProgramWatch *watch) {
        _cleanup_free_ char *lost = NULL;
        Work *w = watch->work;

        if (!job_starts_services(w) || installer_state(w)->may_upgrade)
                return NULL;

        if (!watch->is_overdue) {
                lost = installer_ssh_find_lost(w, watch->program->installer);
                if (!lost)
                        return NULL;
                work_stop_waiting(w);
        }

        if (!services_could_be_started(w))
                return NULL;
        return lost ? format("%s has not answered for a minute", lost) : xstrdup("the maintenance window has ended");
}

static bool on_tick(void *userdata, const ProgramEnd *end, uint64_t silence) {
        ProgramWatch *watch = userdata;
        Work *w = watch->work;
        const uint64_t window_end = w->request->options.deadline;
        const bool was_silent = watch->is_silent, was_overdue = watch->is_overdue;

        watch->is_silent = silence >= watch->program->long_silence;
        watch->is_overdue = window_end > 0 && now_real() >= window_end;

        if (was_silent && !watch->is_silent) {
                free(TAKE_PTR(watch->reason_to_end));
                (void) (NOTE(w, job_notes, installer_silence, NULL, NULL) < 0);
        }

        /* A decision takes effect one tick later, because the program may print or exit while the hosts are queried. */
        if (watch->reason_to_end)
                return true;

        if (watch->is_silent && !was_silent)
                report_silence(watch, end, silence);
        if (watch->is_silent && (now_boot() >= watch->next_check || watch->is_overdue != was_overdue)) {
                watch->reason_to_end = find_reason_to_end(watch);
                watch->next_check = now_boot() + CHECK_INTERVAL;
        }

        /* The jar runs for seconds, and the run of master_install.sh that follows is reported. */
        if (watch->is_overdue && !was_overdue && !watch->reason_to_end && streq(watch->program->name, PROGRAM_SCRIPT))
                report_overdue(w);
        return false;
}

int program_run_watched(Work *w, const Program *p, ProgramEnd *ret, Error **reterr) {
        Program watched = *p;
        _cleanup_(program_watch_done) ProgramWatch watch = { w, &watched };
        _cleanup_free_ Error *why = NULL;
        int r;

        watched.long_silence = FAILPOINT_HURRIES(p->name) ? SILENCE_IN_TESTS : USEC_PER_SEC * 60 * SILENCE_MINUTES;
        watched.on_tick = on_tick;
        watched.userdata = &watch;
        r = program_run(w, &watched, ret, &why);
        program_watch_forget(w);
        if (r == -ETIME && watch.reason_to_end)
                return fail(reterr, r, "\"%s\" was stopped, because it had printed nothing for %u minutes, and %s",
                            p->argv[0], SILENCE_MINUTES, watch.reason_to_end);
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}
