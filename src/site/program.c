/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A program of the installer as a transient unit, whose output comes through a FIFO: it is complete when the unit has
 * ended. It also has a terminal, as when an operator runs it, since sudo may require one. */

#include <signal.h>
#include <systemd/sd-bus.h>
#include <systemd/sd-event.h>
#include <systemd/sd-login.h>

#include "basic/error.h"
#include "basic/names.h"
#include "deephaven/installer-output.h"
#include "deephaven/secrets.h"
#include "deephaven/vendor-scripts.h"
#include "program.h"
#include "protocol/job-record.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-leftovers.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define OUTPUT_SIZE_MAX ((size_t) 2 * 1024 * 1024)
#define STOP_USEC (10 * USEC_PER_SEC)    /* from SIGTERM to SIGKILL */
#define STOP_TIMEOUT (60 * USEC_PER_SEC) /* the wait for systemd to report the stop */

typedef struct Run {
        Work *w;
        const char *unit;
        sd_bus *bus;
        uint64_t timeout; /* the time left until the program's deadline */
        UnitIo fifo;
        int fd; /* of `fifo`, once that is ready to be read */
        char line[SECRET_LINE_SIZE];
        size_t used;
        Secrets secrets;
        const Program *program;
        ProgramEnd *end;
        bool is_check;
        bool canceled;
        bool hangs;           /* Program.on_tick has ended it */
        uint64_t last_output; /* CLOCK_BOOTTIME */
} Run;

static void run_done(Run *r) {
        unit_io_done(&r->fifo);
        secrets_done(&r->secrets);
}

/* A check may also run in a probe, which has no job, so its name has none. */
static char *unit_name(const Work *w, const char *program) {
        static _Atomic unsigned checks;

        if (!program)
                return format("dhetcd-installer-check-%d-%u.service", (int) getpid(), ++checks);
        return format("dhetcd-installer-%s-%s.service", w->job, program);
}

/* With another account's agent, the owner of the folder could log in as that account. */
const char *program_ssh_agent(const Work *w, const Installer *i) {
        const char *socket = w->request->options.ssh_agent;
        _cleanup_free_ char *path = format("%s/job.json", w->dir);
        _cleanup_(job_record_done) JobRecord job = {};

        if (!socket || *socket != '/' || !w->job || job_record_load(path, &job, NULL) < 0)
                return NULL;
        return job.order.uid == (int64_t) i->uid ? socket : NULL;
}

/* ---- its lines ---- */

static void keep_output(ProgramEnd *end, const char *line) {
        size_t size = end->output_size + strlen(line) + 1;

        if (size >= OUTPUT_SIZE_MAX)
                return;

        end->output = xrealloc(end->output, size + 1);
        (void) stpcpy(stpcpy(end->output + end->output_size, line), "\n");
        end->output_size = size;
}

/* The output of a check is parsed and not logged, so it is not masked. Masking comes first, since cleaning may shorten
 * the line in the middle of a secret. */
static char *prepare_line(Run *r, const char *text, size_t size) {
        _cleanup_free_ char *masked = NULL;

        if (r->is_check)
                return installer_line_clean(text, size);

        masked = secrets_mask(&r->secrets, text, size);
        return installer_line_clean(masked, strlen(masked));
}

static void end_line(Run *r) {
        size_t size = r->used < sizeof(r->line) ? r->used : secrets_find_break(&r->secrets, r->line);
        EventContext context = work_context(r->w, work_this_host(r->w));
        _cleanup_free_ char *line = prepare_line(r, r->line, size);

        r->used -= size;
        memmove(r->line, r->line + size, r->used);

        program_end_add_line(r->end, line);
        if (r->program->is_query)
                keep_output(r->end, line);

        context.unit = r->unit;
        context.job_units = NULL;
        if (!r->is_check)
                log_event(EVENT_INSTALLER_OUTPUT, LOG_INFO, &context, "%s", line);
}

/* Reads one block. Returns whether more output may be ready. */
static bool read_some(Run *r) {
        char data[16384];
        ssize_t n = read(r->fd, data, sizeof(data));

        if (n > 0)
                r->last_output = now_boot();
        for (ssize_t i = 0; i < n; i++) {
                if (data[i] != '\n')
                        r->line[r->used++] = data[i];
                if (data[i] == '\n' || r->used == sizeof(r->line))
                        end_line(r);
        }
        return n > 0 || (n < 0 && errno == EINTR);
}

/* The unit has been stopped: what can be read now is the rest. */
static void read_rest(Run *r) {
        while (r->fd >= 0 && read_some(r))
                ;
        if (r->used > 0)
                end_line(r);
}

static int on_output(sd_event_source *source, int fd, uint32_t events, void *userdata) {
        if (!read_some(userdata) && (events & EPOLLHUP))
                (void) sd_event_source_set_enabled(source, SD_EVENT_OFF);
        return 0;
}

/* ---- canceling ---- */

static void stop_unit(const Run *r) {
        (void) sd_bus_call_method_async(bus_current(r->bus), NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                        "StopUnit", NULL, NULL, "ss", r->unit, "replace");
}

/* Consumes pending signals, and returns whether the program has been canceled. */
static bool heed_cancellation(Run *r) {
        if (r->canceled)
                return true;

        /* A check changes nothing, so any cancellation terminates it while the job can still be rolled back. */
        r->canceled = work_is_stopped(r->w) || (r->is_check && r->w->cancel_fd >= 0 && work_is_canceled(r->w));
        if (r->canceled)
                stop_unit(r);
        return r->canceled;
}

static int on_signal(sd_event_source *source, int fd, uint32_t events, void *userdata) {
        if (heed_cancellation(userdata))
                (void) sd_event_source_set_enabled(source, SD_EVENT_OFF);
        return 0;
}

static int on_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        Run *r = userdata;
        const uint64_t silence = now_boot() - r->last_output;

        /* A pending signal of the window's timer would cancel the callback's calls to the hosts. */
        if (heed_cancellation(r))
                return 0;

        if (r->used > 0 && silence >= r->program->long_silence)
                end_line(r);

        r->hangs = r->program->on_tick(r->program->userdata, r->end, silence);
        if (r->hangs) {
                stop_unit(r);
                return 0;
        }

        /* The callback may have consumed a signal. */
        if (heed_cancellation(r))
                return 0;

        (void) sd_event_source_set_time(source, now_boot() + PROGRAM_TICK);
        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

static int watch_job(Run *r, sd_event *event) {
        int k;

        if (r->w->stop_fd < 0 || r->program->is_query)
                return 0;

        k = sd_event_add_io(event, NULL, r->w->stop_fd, EPOLLIN, on_signal, r);
        if (k < 0 || !r->program->on_tick)
                return k;

        return sd_event_add_time(event, NULL, CLOCK_BOOTTIME, now_boot() + PROGRAM_TICK, 0, on_timer, r);
}

/* ---- the unit ---- */

static int run_installer_unit(const Run *r, const Program *p, char **ret_result, Error **reterr) {
        static const char launcher[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        const char *socket = program_ssh_agent(r->w, p->installer);
        _cleanup_free_ char *title =
                                    format("Deephaven installer: %s (job %s)", p->name ?: "check", r->w->job ?: "none"),
                            *output = format("DHETCD_OUTPUT=%s", r->fifo.path),
                            *agent = format("DHETCD_SSH_AGENT=%s", socket ?: ""), *worker = NULL;
        _cleanup_(unit_io_done) UnitIo input = UNIT_IO_NONE;

        if (p->input) {
                int k = unit_io_open_input(r->unit, p->input, &input, reterr);
                if (k < 0)
                        return k;
        }

        /* A unit that is bound to a stopping worker would start that worker again. */
        if (!p->is_query)
                (void) sd_pid_get_unit(0, &worker);

        const TransientUnit u = {
                .name = r->unit,
                .description = title,
                .type = "oneshot",
                /* SELinux lets systemd itself execute nothing in a home directory, but the worker may. */
                .argv = (const char *const[]){ launcher, "terminal", r->is_check ? "" : "/dev/ptmx", NULL },
                .more_argv = p->argv,
                .start_timeout = r->timeout,
                .stop_timeout = STOP_USEC,
                .may_fail = true,
                .remains = true,
                .user = p->installer->user,
                .working_directory = p->installer->dir,
                .environment = (const char *const[]){ SCRIPT_TERMINAL, output, agent, NULL },
                .input = input.path,
                .binds_to = worker,
                .writes_anywhere = true,
                .log.job = r->w->job,
        };
        return transient_unit_run(r->bus, &u, r->timeout + STOP_TIMEOUT, ret_result, reterr);
}

/* The unit reads the settings when it starts, so they may be newer than those of the job. */
static void collect_secrets(Secrets *secrets, const Installer *installer) {
        _cleanup_(config_freep) Config *config = config_load_lenient(/* dir= */ NULL);

        secrets_add_settings(secrets, config);
        if (installer->cnf)
                secrets_add_cnf(secrets, installer->cnf);
        secrets_add_host(secrets);
}

static int start_installer_unit(Run *r, const Program *p, sd_event *event, char **ret_result, Error **reterr) {
        int k;

        if (!r->is_check)
                collect_secrets(&r->secrets, p->installer);

        k = unit_io_open_fifo(r->unit, p->installer->uid, &r->fifo, reterr);
        if (k < 0)
                return k;

        r->fd = r->fifo.fd;
        k = sd_event_add_io(event, NULL, r->fd, EPOLLIN, on_output, r);
        if (k < 0)
                return k;

        k = watch_job(r, event);
        if (k < 0)
                return k;

        r->end->not_started = false;
        return run_installer_unit(r, p, ret_result, reterr);
}

static int explain_stop(const Run *r, const Program *p, Error **reterr) {
        const char *cause = work_stop_cause(r->w);

        if (cause)
                return fail(reterr, -ECANCELED, "\"%s\" was stopped, and its changes so far are kept: %s", p->argv[0],
                            cause);
        return fail(reterr, -ECANCELED, "\"%s\" was canceled; its changes so far are kept", p->argv[0]);
}

static int explain_installer_failure(const Run *r, const Program *p, const UnitState *state, Error **reterr) {
        bool by_signal = streq(state->result, "signal") || streq(state->result, "core-dump");
        const char *killed = unit_kill_cause(state->result, state->exec_main_status == SIGKILL);

        if (r->canceled)
                return explain_stop(r, p, reterr);
        if (unit_failed_in_setup(state)) {
                _cleanup_free_ char *why = unit_failure_text(r->unit, state);

                return fail(reterr, -EREMOTEIO, "\"%s\" did not run: %s", p->argv[0], why);
        }
        if (streq(state->result, "timeout"))
                return fail(reterr, -ETIME, "\"%s\" timed out after %llu s, and was stopped", p->argv[0],
                            (unsigned long long) (r->timeout / USEC_PER_SEC));
        if (killed)
                return fail(reterr, -EREMOTEIO, "\"%s\" was %s", p->argv[0], killed);
        return fail(reterr, -EREMOTEIO, "\"%s\" failed (%s %d)", p->argv[0], by_signal ? "signal" : "exit status",
                    state->exec_main_status);
}

static int read_end(const Run *r, UnitState *ret, Error **reterr) {
        int k;

        k = unit_await_state(r->bus, r->unit, now_boot() + FAULT_PATIENCE, ret, reterr);
        if (k < 0)
                return k;

        /* systemd reports success for a unit that it has forgotten. */
        if (streq(ret->load_state, "not-found"))
                return fail(reterr, -ECONNRESET, "the result of \"%s\" is unknown, because its unit no longer exists",
                            r->program->argv[0]);

        unit_state_heed_failure(ret);
        return 0;
}

/* The installer may start Deephaven's processes itself. They outlive a program that has exited, whatever its status. */
static void release_leftovers(const Run *r) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ Error *why = NULL;
        int k;

        if (r->is_check || r->canceled || r->hangs || read_end(r, &state, NULL) < 0 ||
            state.exec_main_code != CLD_EXITED)
                return;

        k = unit_release_leftovers(r->bus, r->unit, &why);
        if (k < 0)
                work_event(r->w, EVENT_CALL_FAILED, LOG_WARNING, NULL,
                           "Processes that the installer has started may be stopped with its unit: %s", CAUSE(why, k));
}

static bool has_crashed(const UnitState *state) {
        if (streq(state->result, "signal"))
                return !signal_is_sent_by_people(state->exec_main_status);
        return streq(state->result, "oom-kill") || streq(state->result, "core-dump");
}

/* `job` is the result of systemd's job for the unit. */
static int judge_program(const Run *r, const Program *p, int job, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        int k;

        k = read_end(r, &state, reterr);
        if (k < 0)
                return k;

        /* The script may have turned the signal into any exit status. */
        if (r->hangs && !r->canceled)
                return fail(reterr, -ETIME, "\"%s\" was stopped", p->argv[0]);

        r->end->not_started = unit_failed_in_setup(&state);
        r->end->crashed = !r->canceled && has_crashed(&state);
        if (!r->canceled && !unit_failed_in_setup(&state) &&
            (streq(state.result, "success") || streq(state.result, "exit-code")))
                r->end->status = state.exec_main_status;
        if (job < 0 || !streq(state.result, "success"))
                return explain_installer_failure(r, p, &state, reterr);

        /* A request to cancel came too late for this program, and its signal was consumed. It is raised again for the
         * next step. */
        if (r->canceled)
                (void) kill(getpid(), SIGTERM);
        return 0;
}

int program_run(Work *w, const Program *p, ProgramEnd *ret, Error **reterr) {
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        _cleanup_free_ char *unit = unit_name(w, p->name), *result = NULL;
        _cleanup_free_ Error *why = NULL;
        uint64_t now = now_boot();
        _cleanup_(run_done) Run run = { .w = w,
                                        .unit = unit,
                                        .timeout = p->deadline > now ? p->deadline - now : 1, /* 0 would be no limit */
                                        .fifo = UNIT_IO_NONE,
                                        .fd = -EBADF,
                                        .program = p,
                                        .end = ret,
                                        .is_check = !p->name,
                                        .last_output = now };
        int r, k;

        *ret = (ProgramEnd){ .status = -1, .not_started = true };
        r = bus_open_with_event(&bus, reterr);
        if (r < 0)
                return r;
        run.bus = bus;
        if (!run.is_check && !streq(p->name, PROGRAM_CNF)) /* The caller describes its edit. */
                work_progress_of(w, NULL, &(Progress){ .phase = "progress" }, "running %s in %s as %s%s", p->argv[0],
                                 p->installer->dir, p->installer->user,
                                 program_ssh_agent(w, p->installer) ? ", with the caller's ssh agent" : "");
        r = start_installer_unit(&run, p, bus_event(bus), &result, &why);
        if (r == -ECANCELED && !run.hangs) /* an operator has run "systemctl stop" */
                run.canceled = true;
        if (r >= 0)
                release_leftovers(&run);

        (void) (unit_run_verb(bus, "StopUnit", unit, STOP_TIMEOUT, NULL) < 0);
        read_rest(&run);
        if (r == -ECONNRESET)
                return fail(reterr, r, "\"%s\" may have run, but %s", p->argv[0], CAUSE(why, r));
        if (!result)
                return fail(reterr, r, "\"%s\" was not run: %s", p->argv[0], CAUSE(why, r));

        k = judge_program(&run, p, r, reterr);

        /* The output of a check is not logged, so these lines are the only sign of what it was waiting for. */
        if (k == -ETIME && run.is_check)
                error_attach(reterr, &(Quotation){ .source = p->argv[0], .lines = ret->lines, .restricted = true });

        (void) sd_bus_call_method(bus_current(bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "UnrefUnit", NULL,
                                  NULL, "s", unit);
        return k;
}

int program_stop_all(Work *w, Error **reterr) {
        static const char *const programs[] = { PROGRAM_CNF, PROGRAM_JAR, PROGRAM_SCRIPT };
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        int r = bus_open_with_event(&bus, reterr);

        for (size_t i = 0; i < ELEMENTSOF(programs) && r >= 0; i++) {
                _cleanup_free_ char *unit = unit_name(w, programs[i]);

                r = unit_run_verb(bus, "StopUnit", unit, STOP_TIMEOUT, reterr);
                if (r == -ENOENT) /* the unit never ran, or has ended */
                        r = 0;
        }
        return r;
}
