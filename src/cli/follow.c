/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "follow.h"

#include <signal.h>
#include <systemd/sd-daemon.h>
#include <systemd/sd-event.h>

#include "basic/advice.h"
#include "basic/event.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "cli.h"
#include "guidance/next-steps-text.h"
#include "job-text.h"
#include "journal-follow.h"
#include "live.h"
#include "protocol/status-text.h"
#include "systemd/host-state.h"
#include "systemd/signal-sender.h"
#include "table.h"

#define TICK_USEC (250 * USEC_PER_MSEC)      /* how often the journal is read and the live view drawn */
#define ASK_USEC USEC_PER_SEC                /* how often the daemon is polled, in case a signal is lost */
#define SILENCE_USEC (30 * USEC_PER_SEC)     /* a daemon that has not answered for this long is reported */
#define LAST_LINE_USEC (500 * USEC_PER_MSEC) /* the journal may be a little behind the bus */
#define LAST_TICK_USEC (10 * USEC_PER_MSEC)  /* the tick while the journal's last line is outstanding */
#define REMINDER_USEC (2500 * USEC_PER_MSEC) /* the longest silence on a terminal without the live view */

typedef struct Follow {
        const char *job;
        FollowMode mode;
        sd_event *event;
        sd_bus *bus; /* NULL while the bus is unreachable */
        sd_bus_slot *ask_slot, *cancel_slot;
        sd_event_source *tick;
        uint64_t ask_at, leave_at, answered_at; /* now_boot() */
        JournalFollow *journal;
        Live *live;          /* the live view; NULL if plain lines are printed */
        size_t drawn;        /* how many lines of the live view are on the screen */
        char *text;          /* the job's text, as last reported */
        char *end;           /* the job's final state; NULL until the job has ended */
        char *repeated_by;   /* the job to follow next, or NULL */
        char *account;       /* the job's account, kept until the journal's last line arrives */
        uint64_t printed_at; /* when the last line was printed, as now_boot() */
        bool silence_reported, stop_error_reported;
        bool terminated; /* this process has received SIGTERM, and is waiting for the job to end */
        bool stopping;   /* a signal has told this process to stop the job */
        bool any_line;   /* the journal can be read */
        bool end_shown;  /* the newest line of the journal was the job's end */
        unsigned interrupts;
        unsigned installer_step; /* the number of the last step with output of the installer, or 0 */
        int stop_signal;         /* the last signal that has asked to stop the job */
        int signal;              /* the signal that ended the following early, or 0 */
} Follow;

static void disconnect_bus(Follow *f) {
        sd_bus_close(f->bus);
        f->bus = sd_bus_unref(f->bus);
}

static void follow_done(Follow *f) {
        sd_bus_slot_unref(f->ask_slot);
        sd_bus_slot_unref(f->cancel_slot);
        sd_event_source_unref(f->tick);
        live_free(f->live);
        journal_follow_free(f->journal);
        disconnect_bus(f);
        sd_event_unref(f->event);
        free(f->text);
        free(f->end);
        free(f->repeated_by);
        free(f->account);
}

static bool shows_lines(void) {
        return !args.quiet && !args.unit && args.json == JSON_OFF;
}

static void say(const char *text) {
        if (args.json != JSON_OFF)
                return;
        print_clean_line(stdout, "%s", text);
        fflush(stdout);
}

/* --- the live view --- */

static void erase(Follow *f) {
        if (f->drawn > 0)
                printf("\033[%zuA\r\033[J", f->drawn);
        f->drawn = 0;
}

static void draw(Follow *f) {
        size_t width = terminal_width(STDOUT_FILENO), height = terminal_height(STDOUT_FILENO);
        _cleanup_free_ char *text = NULL;

        erase(f);
        text = live_draw(f->live, width > 0 ? width - 1 : 79, height > 6 ? height - 3 : 4, now_real(), STDOUT_FILENO);
        for (const char *c = text; c && *c; c++)
                f->drawn += *c == '\n';
        fputs(text, stdout);
        fflush(stdout);
}

/* On a terminal, the summary replaces the journal's lines about the failure and the end, which repeat its cause. */
static bool ends_with_summary(void) {
        return shows_lines() && isatty(STDOUT_FILENO);
}

static bool wants_live(void) {
        const char *term = getenv("TERM");

        return ends_with_summary() && term && !streq(term, "dumb");
}

/* --- the lines --- */

static Colour line_colour(const JournalLine *l) {
        if (l->priority <= LOG_ERR)
                return COLOUR_RED;
        if (l->priority == LOG_WARNING)
                return COLOUR_YELLOW;
        return l->priority == LOG_NOTICE ? COLOUR_BOLD : COLOUR_NONE;
}

static void print_journal_line(const JournalLine *l) {
        _cleanup_free_ char *when = time_to_string(l->usec, TIME_CLOCK);

        printf("%s%s%s ", colour_on(1, COLOUR_GREY), when, colour_off(1));
        if (l->host && !streq(l->host, l->node) && !strstr(l->message, l->host))
                printf("%s: ", l->host);
        fputs(colour_on(1, line_colour(l)), stdout);
        print_clean(stdout, l->message);
        printf("%s\n", colour_off(1));
        fflush(stdout);
}

static bool is_id(const JournalLine *l, const EventKind *kinds, size_t n) {
        for (size_t i = 0; i < n; i++)
                if (streq(l->message_id, event_message_id(kinds[i])))
                        return true;
        return false;
}

/* The installer's output stays on the screen, so the job's remarks on that output have to stay too. */
static bool is_remark_on_installer(const Follow *f, const JournalLine *l) {
        return f->installer_step > 0 && l->step_index == f->installer_step &&
               streq(l->message_id, event_message_id(EVENT_STEP_PROGRESS));
}

/* These are for the audit trail. A line without an ID is from another program, such as systemd or sudo. */
static bool is_detail(const JournalLine *l) {
        static const EventKind details[] = { EVENT_FILE_CHANGED, EVENT_FILE_DIFF,    EVENT_SNAPSHOT_TAKEN,
                                             EVENT_HOST_CHANGED, EVENT_UNIT_CHANGED, EVENT_SCRIPT_OUTPUT };

        return l->of_systemd || !l->message_id || is_id(l, details, ELEMENTSOF(details));
}

/* Hides routine details, and the lines whose content the live view already shows. */
static bool is_worth_a_line(const Follow *f, const JournalLine *l, bool end) {
        if (!shows_lines())
                return false;
        /* The summary has these. */
        if (is_id(l, (const EventKind[]){ EVENT_LEFT_TO_DO }, 1))
                return false;
        if (ends_with_summary() && (end || is_id(l, (const EventKind[]){ EVENT_STEP_FAILED }, 1)))
                return false;
        if (f->live)
                return (l->priority <= LOG_WARNING && !l->of_systemd) || is_remark_on_installer(f, l) ||
                       streq(l->message_id, event_message_id(EVENT_INSTALLER_OUTPUT));
        return l->priority <= (is_detail(l) ? LOG_WARNING : LOG_INFO);
}

static void print_account(const char *text) {
        while (*text) {
                _cleanup_free_ char *line = xstrndup(text, strcspn(text, "\n"));

                say(line);
                text += strcspn(text, "\n");
                text += *text == '\n';
        }
}

/* Leaves the live view on the screen, so that the cause and the next commands are printed below it. */
static void print_before_end(Follow *f) {
        if (f->live) {
                draw(f);
                f->drawn = 0;
        }
        if (shows_lines() && !ends_with_summary() && f->account)
                print_account(f->account);
        free(TAKE_PTR(f->account));
}

static void on_journal_line(void *userdata, const JournalLine *l) {
        static const EventKind ends[] = { EVENT_JOB_SUCCEEDED, EVENT_JOB_REFUSED,  EVENT_JOB_ROLLED_BACK,
                                          EVENT_JOB_STUCK,     EVENT_JOB_CANCELED, EVENT_JOB_RESCUED,
                                          EVENT_JOB_FAILED };
        bool end = is_id(l, ends, ELEMENTSOF(ends));
        Follow *f = userdata;

        f->any_line = true;
        if (streq(l->message_id, event_message_id(EVENT_JOB_ACCOUNT))) {
                free(f->account);
                f->account = xstrdup(skip_prefix(l->message, PURPOSE(JOB_SUMMARY_TITLE("%s"), f->job), "\n"));
                return;
        }

        if (streq(l->message_id, event_message_id(EVENT_INSTALLER_OUTPUT)))
                f->installer_step = l->step_index;
        if (f->live)
                live_feed(f->live, l);
        if (f->live && end)
                live_end(f->live, l->usec);
        if (end)
                print_before_end(f);

        if (is_worth_a_line(f, l, end)) {
                erase(f); /* the live view is drawn again below the new line */
                print_journal_line(l);
                f->printed_at = now_boot();
        }
        f->end_shown = end; /* an earlier end may be followed by a recovery */
}

/* --- the job --- */

static void on_state(Follow *f, const char *state, const char *text) {
        bool news = !streq(f->text, text);

        if (f->end || (state_exit_code(state) < 0 && !news))
                return;
        free(f->text);
        f->text = xstrdup(text);
        if (state_exit_code(state) < 0) {
                if (args.unit)
                        (void) sd_notifyf(0, "STATUS=%s", text);
                if (f->live)
                        live_status(f->live, text);
                if (shows_lines() && !f->any_line && !f->live)
                        say(text);
                return;
        }

        f->end = xstrdup(state);
        f->leave_at = now_boot() + LAST_LINE_USEC;
        if (!f->journal)
                (void) sd_event_exit(f->event, 0);
        else /* the last line is usually there already */
                (void) sd_event_source_set_time(f->tick, now_boot());
}

static void poll_job(Follow *f);

static int on_job_changed(sd_bus_message *signal, void *userdata, sd_bus_error *unused) {
        const char *job, *state, *text;
        Follow *f = userdata;

        if (!signal_is_authentic(signal))
                return 0;

        if (sd_bus_message_read(signal, "sss", &job, &state, &text) < 0 || !streq(job, f->job))
                return 0;

        /* Only the job's record tells whether a failed job is repeated. */
        if (state_exit_code(state) <= EXIT_DONE)
                on_state(f, state, text);
        else if (f->ask_slot)
                f->ask_at = 0;
        else
                poll_job(f);
        return 0;
}

static bool job_host_goes_down(void) {
        return !args.host && host_goes_down();
}

/* The daemon cannot answer during a shutdown, and this process must not delay the shutdown. */
static int leave_to_next_boot(Follow *f) {
        fprintf(stderr, "dhetcd: This host is shutting down; job %s continues after the next boot.\n", f->job);
        f->signal = SIGTERM;
        return sd_event_exit(f->event, 0);
}

/* Reports once that the daemon does not answer. The job continues without the daemon, but an operator may have to
 * repair the daemon. */
static void report_silence(Follow *f, const sd_bus_error *error) {
        if (!error) {
                f->answered_at = now_boot();
                f->silence_reported = false;
        } else if (!f->silence_reported && now_boot() >= f->answered_at + SILENCE_USEC) {
                f->silence_reported = true;
                (void) client_error(error);
        }
}

static int on_job(sd_bus_message *reply, void *userdata, sd_bus_error *unused) {
        const sd_bus_error *error = sd_bus_message_get_error(reply);
        _cleanup_(job_record_done) JobRecord job = {};
        _cleanup_json_ json_t *v = NULL;
        const char *text = NULL;
        Follow *f = userdata;

        f->ask_slot = sd_bus_slot_unref(f->ask_slot);
        if (error && (sd_bus_error_has_name(error, DHETCD_ERROR_NO_SUCH_JOB) ||
                      sd_bus_error_has_name(error, SD_BUS_ERROR_ACCESS_DENIED))) {
                (void) client_error(error);
                return sd_event_exit(f->event, -ENOENT);
        }
        if (error && job_host_goes_down()) /* The name of the error depends on the bus daemon. */
                return leave_to_next_boot(f);
        report_silence(f, error);
        if (!error && sd_bus_message_read_basic(reply, 's', &text) > 0)
                v = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        if (job_record_read(v, &job, NULL) < 0 || !job.state || !job.text)
                return 0;

        if (!f->end && f->mode != FOLLOW_SILENT && job.n_rollbacks == 0)
                f->repeated_by = copy_or_null(job.repeated_by);
        on_state(f, job.state, job.text);
        return 0;
}

static int connect_bus(Follow *f) {
        int r;

        f->cancel_slot = sd_bus_slot_unref(f->cancel_slot);
        disconnect_bus(f);
        r = client_connect(&f->bus);
        if (r >= 0)
                r = sd_bus_attach_event(f->bus, f->event, SD_EVENT_PRIORITY_NORMAL);
        return r < 0 ? r
                     : sd_bus_match_signal(f->bus, NULL, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "JobChanged",
                                           on_job_changed, f);
}

static int on_stop_answer(sd_bus_message *reply, void *userdata, sd_bus_error *unused) {
        const sd_bus_error *error = sd_bus_message_get_error(reply);
        _cleanup_free_ char *text = NULL;
        Follow *f = userdata;
        int continues;

        f->cancel_slot = sd_bus_slot_unref(f->cancel_slot);
        if (error && !f->stop_error_reported) {
                f->stop_error_reported = true;
                say_error("Job %s could not be canceled yet: %s", f->job, SHORT(error->message ?: "no answer"),
                          advise("To cancel it yourself", "dhetcd cancel %s", f->job));
        }

        /* Each further request of a person could ask for a password again. */
        if (!args.unit && (!error || sd_bus_error_get_errno(error) == EACCES))
                f->stopping = false;
        if (sd_bus_message_read_basic(reply, 'b', &continues) <= 0 || !continues)
                return 0;

        text = format(JOB_CONTINUES_PREFIX("%s") JOB_CONTINUES_REASON, f->job, f->job);
        if (args.unit)
                (void) sd_notifyf(0, "STATUS=%s", text);
        else
                fprintf(stderr, "%s\n", text);

        f->signal = f->stop_signal;
        return sd_event_exit(f->event, 0);
}

static void send_stop(Follow *f) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;

        if (client_new_call(f->bus, "StopJob", &call) == EXIT_DONE &&
            sd_bus_message_append_basic(call, 's', f->job) >= 0)
                (void) sd_bus_call_async(f->bus, &f->cancel_slot, call, on_stop_answer, f, 0);
}

/* Asks the daemon for the job's state. The call starts a daemon that has exited. A failed call is repeated at the next
 * poll. */
static void poll_job(Follow *f) {
        bool open = f->bus && sd_bus_is_open(f->bus) > 0;

        f->ask_at = now_boot() + ASK_USEC;
        if (open && f->ask_slot)
                return; /* no answer yet */
        f->ask_slot = sd_bus_slot_unref(f->ask_slot);
        if (!open && connect_bus(f) < 0)
                return;

        /* The request is repeated, because the daemon may have been down, and its answer can change. */
        if (f->stopping && !f->cancel_slot)
                send_stop(f);
        (void) sd_bus_call_method_async(f->bus, &f->ask_slot, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "GetJob",
                                        on_job, f, "s", f->job);
}

/* Breaks a long silence on a terminal. The live view needs no reminder once it shows the job's running clock. */
static void remind_of_job(Follow *f) {
        _cleanup_free_ char *when = NULL;

        if (f->end || (f->live && f->any_line) || !shows_lines() || !isatty(STDOUT_FILENO) ||
            now_boot() < f->printed_at + REMINDER_USEC)
                return;

        erase(f);
        when = time_to_string(now_real(), TIME_CLOCK);
        printf("%s Still waiting: ", when);
        say(f->text ?: "dhetcdd has not answered yet");
        f->printed_at = now_boot();
}

static int on_tick(sd_event_source *source, uint64_t usec, void *userdata) {
        Follow *f = userdata;

        if (f->journal)
                journal_follow_read(f->journal);
        if (f->end && (f->end_shown || now_boot() >= f->leave_at))
                return sd_event_exit(f->event, 0);
        if (!f->end && now_boot() >= f->ask_at) {
                /* A shutdown sends no further signal to a unit that is already stopping. */
                if (f->terminated && job_host_goes_down())
                        return leave_to_next_boot(f);
                poll_job(f);
        }
        remind_of_job(f);
        if (f->live && !f->end_shown)
                draw(f);
        (void) sd_event_source_set_time(source, now_boot() + (f->end ? LAST_TICK_USEC : TICK_USEC));
        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

/* --- signals --- */

/* A signal means what "systemctl stop" means, so it never terminates the installer. */
static void stop_job(Follow *f, int signal) {
        if (args.unit)
                (void) sd_notifyf(0, "STATUS=Canceling job %s", f->job);
        else if (!args.canceled) /* Programs such as timeout(1) repeat their signal. */
                fprintf(stderr, "Canceling job %s.\n", f->job);

        args.canceled = f->stopping = true;
        f->stop_signal = signal;
        poll_job(f);
}

static int on_signal(sd_event_source *source, const struct signalfd_siginfo *si, void *userdata) {
        Follow *f = userdata;
        bool asks_first = si->ssi_signo == SIGINT && isatty(STDIN_FILENO);

        f->terminated = f->terminated || si->ssi_signo == SIGTERM;
        if (f->terminated && job_host_goes_down())
                return leave_to_next_boot(f);
        f->interrupts++;
        f->drawn = 0; /* the live view stays on the screen, above the next message */
        if (f->mode != FOLLOW_OWN || (asks_first && f->interrupts > 2)) {
                say_note("\nJob %s continues in the background", f->job,
                         advise("To check on it, run", "dhetcd show %s", f->job));
                f->signal = (int) si->ssi_signo;
                return sd_event_exit(f->event, 0);
        }
        if (asks_first && f->interrupts == 1)
                say_note("\nJob %s continues even if this terminal is closed", f->job,
                         advise_text("Press ^C again to cancel it"));
        else
                stop_job(f, (int) si->ssi_signo);
        return 0;
}

void follow_block_signals(sigset_t *ret_before) {
        sigset_t set;

        sigemptyset(&set);
        sigaddset(&set, SIGINT);
        sigaddset(&set, SIGTERM);
        (void) sigprocmask(SIG_BLOCK, &set, ret_before);
}

static int add_signals(Follow *f) {
        int r = sd_event_add_signal(f->event, NULL, SIGINT, on_signal, f);

        return r < 0 ? r : sd_event_add_signal(f->event, NULL, SIGTERM, on_signal, f);
}

/* --- the whole --- */

static void print_unless_result(void *layout, const char *label, const char *text, const char *command) {
        if (!streq(label, JOB_RESULT_LABEL))
                field_print(layout, label, text, command);
}

static void print_summary(const JobView *job, const char *end) {
        FieldLayout layout = field_layout(stdout, JOB_LABEL_WIDTH);
        bool ends_with_result = layout.width == 0 || !job->headline;

        if (layout.width == 0)
                layout.label_width = 0;
        if (layout.width > 0 && job->headline) {
                printf("\n%s", colour_on(1, word_colour(job->record.state, COLOUR_NONE)));
                print_clean(stdout, job->headline);
                printf("%s\n", colour_off(1));
        }

        job_result(job, /* brief= */ true, ends_with_result ? print_unless_result : field_print, &layout);
        if (job_has_next_steps(job) && isatty(STDOUT_FILENO))
                field_print(&layout, "Commands", JOB_COMMANDS_NEED_ROOT, NULL);
        if (ends_with_result) {
                next_steps_print(stdout, job, layout.width);
                say(end);
        }
        if (!job->record.revert)
                job_rollbacks(job, field_print, &layout);
        if (!ends_with_result && job_has_next_steps(job)) {
                putchar('\n');
                next_steps_print(stdout, job, layout.width);
        }
}

/* Prints the job's outcome if the journal's last line was not shown, or if JSON or a unit needs the outcome. */
static int print_end(Follow *f) {
        _cleanup_(job_view_done) JobView job = {};
        _cleanup_free_ char *end = NULL;
        bool silent =
                args.json != JSON_OFF ? f->mode == FOLLOW_SILENT : (f->end_shown && !ends_with_summary()) || args.quiet;
        json_t *v = NULL;

        if ((silent && !args.unit) || (f->repeated_by && (args.unit || args.json != JSON_OFF)))
                return state_exit_code(f->end);

        /* The loop has closed its connection at its end. */
        (void) client_get_job(/* bus= */ NULL, f->job, &job, &v);

        end = format(JOB_END_PREFIX("%s", "%s") "%s", f->job, f->end, job.cause ?: f->text ?: "");

        text_make_printable(end);
        if (args.unit)
                (void) sd_notifyf(0, "STATUS=%s", end);
        if (silent || (args.unit && f->mode == FOLLOW_OWN)) /* The job logs under the unit that has asked for it. */
                return state_exit_code(f->end);

        if (args.json == JSON_OFF)
                print_summary(&job, end);
        else if (v)
                (void) print_json(v);
        return state_exit_code(f->end);
}

/* Returns the exit code. If the job is repeated, *ret_next is the ID of the second job. */
static int follow_one_job(const char *job, uint64_t since, FollowMode mode, char **ret_next) {
        _cleanup_(follow_done)
                Follow f = { .job = job, .mode = mode, .answered_at = now_boot(), .printed_at = now_boot() };
        int r;

        /* A stop may not have reached the daemon while the first job was open. */
        f.stopping = mode == FOLLOW_OWN && args.canceled;
        f.stop_signal = SIGTERM;

        r = sd_event_new(&f.event);
        if (r >= 0)
                r = add_signals(&f);
        if (r < 0)
                return client_fail(r);
        if (args.host && shows_lines())
                say_note("dhetcd: Only the job's state is shown",
                         advise("For its progress, run", "ssh -t %s dhetcd watch %s", args.host, job));
        if (!args.host && shows_lines() && journal_follow_new(job, since, on_journal_line, &f, &f.journal) < 0)
                fprintf(stderr, "dhetcd: The journal cannot be read; only the job's state is shown.\n");
        f.live = f.journal && wants_live() ? live_new(job) : NULL;
        r = sd_event_add_time(f.event, &f.tick, CLOCK_BOOTTIME, 0, USEC_PER_MSEC, on_tick, &f);
        if (r >= 0)
                r = sd_event_loop(f.event);
        /* A last line or a signal's message must not be followed by the live view. */
        if (f.live && f.end && !f.end_shown && !f.signal)
                draw(&f);
        if (f.signal)
                return EXIT_SIGNAL + f.signal;
        if (r < 0 || !f.end)
                return EXIT_FAILED;

        *ret_next = copy_or_null(f.repeated_by);
        return print_end(&f);
}

int follow_job(const char *job, uint64_t since, FollowMode mode) {
        _cleanup_free_ char *second = NULL, *third = NULL;
        sigset_t mask;
        int k;

        follow_block_signals(&mask);
        k = follow_one_job(job, since, mode, &second);
        if (second)
                k = follow_one_job(second, since, mode, &third);

        (void) sigprocmask(SIG_SETMASK, &mask, NULL);
        return k;
}

/* Sends a call that returns a job, and follows the job. With --no-block, only prints its ID. */
static int follow_call(sd_bus *bus, sd_bus_message *call, uint64_t since) {
        _cleanup_free_ char *job = NULL;
        int k = client_call_string(bus, call, &job);

        if (k != EXIT_DONE)
                return k;
        if (!args.block) {
                if (args.json != JSON_OFF)
                        return print_json_string("job", job);
                puts(job);
                return EXIT_DONE;
        }
        if (!args.quiet && args.json == JSON_OFF && !args.unit)
                say_note("Job %s continues if the terminal is closed, but SIGTERM or %s cancels it", job,
                         isatty(STDIN_FILENO) ? "a second ^C" : "SIGINT",
                         advise("To follow it from another terminal", "dhetcd watch %s", job));
        return follow_job(job, since, FOLLOW_OWN);
}

int start_job(sd_bus *bus, const char *kind, char **nodes) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        uint64_t since = now_real();
        int k, r;

        k = client_new_call(bus, "StartJob", &call);
        if (k != EXIT_DONE)
                return k;
        r = sd_bus_message_append_basic(call, 's', kind);
        if (r < 0)
                return client_fail(r);
        r = client_append_request(call, nodes, 0);
        if (r < 0)
                return client_fail(r);

        if (args.unit) /* A stop must not terminate this process between the request and follow_job(). */
                follow_block_signals(NULL);
        return follow_call(bus, call, since);
}
