/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd schedule, unschedule, and what the timer's service asks for at the date. Dates are shown as this host's clocks
 * show them, which is how systemd reads them, whatever the caller's $TZ says. */

#include <systemd/sd-daemon.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/record-array.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "cli/cli.h"
#include "cli/command-line.h"
#include "cli/follow.h"
#include "cli/node-names.h"
#include "cli/pager.h"
#include "cli/rehearsal.h"
#include "cli/table.h"
#include "cli/unit-error.h"
#include "deephaven/cnf/cnf-changes.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "guidance/job-command.h"
#include "kinds/kinds.h"
#include "systemd/host-state.h"
#include "request-paths.h"
#include "verb-plan.h"
#include "verb-schedule.h"

#define DATES 3U
#define WINDOW_USUAL_MAX (12 * 3600 * USEC_PER_SEC)

static void use_time_of_host(void) {
        unsetenv("TZ");
        tzset();
}

static int list_schedules(void);

/* Removing a schedule does not end the job that it has started, and after a boot that job has no unit for a moment.
 * Names the open additions of these nodes, or of any node if `nodes` is NULL. */
static void note_open_jobs(char *const *nodes) {
        _cleanup_(job_list_done) JobList jobs = {};

        if (client_list_jobs(/* bus= */ NULL, &jobs, NULL) != EXIT_DONE)
                return;

        FOREACH_ITEM (job, &jobs, items) {
                const JobKind *kind = job_kind_from_string(job->kind);
                _cleanup_free_ char *list = strv_join_and(job->nodes);
                bool concerned = !nodes;

                STRV_FOREACH (node, nodes)
                        concerned = concerned || strv_contains(job->nodes, *node);
                if (!concerned || !kind || !job_adds_members(kind) ||
                    !job_state_is_open(job_state_from_string(job->state)))
                        continue;

                fflush(stdout);
                say_note("Job %s for %s is still %s", job->job, list, job->state,
                         advise(kind->runs_installer ? "To cancel it, even if that terminates the installer"
                                                     : "To cancel it",
                                "dhetcd cancel %s", job->job));
        }
}

/* ---- asking ---- */

static int find_dates(const char *on, uint64_t *dates, size_t n) {
        int r = calendar_next(on, dates);

        if (r > 0 && n > 1) {
                r = calendar_dates(on, now_real(), dates, n);
                if (r == -EINVAL) {
                        fprintf(stderr,
                                "dhetcd: --retry needs systemd 244 or newer; schedule the addition without it\n");
                        return r;
                }
        }
        if (r > 0)
                return r;
        if (r == -ENOENT)
                fprintf(stderr, "dhetcd: systemd-analyze is not installed; it is needed to calculate dates\n");
        else if (r == -EINVAL)
                fprintf(stderr,
                        "dhetcd: '%s' is not a valid calendar event, such as 'Sat 02:00', '14:30' or '2027-01-09 "
                        "02:00'; see systemd.time(7)\n",
                        on);
        else if (r == 0)
                fprintf(stderr, "dhetcd: '%s' is in the past, or never occurs\n", on);
        else
                fprintf(stderr, "dhetcd: systemd-analyze cannot calculate the date: %s\n", strerror(-r));
        return -EINVAL;
}

/* Sets *ret to the microseconds from the first date to --until, or to 0 without --until. */
static int find_window(uint64_t from, uint64_t *ret) {
        uint64_t end;

        *ret = 0;
        if (!args.until)
                return EXIT_DONE;
        if (time_of_day_after(args.until, from, &end) < 0) {
                fprintf(stderr, "dhetcd: --until= takes a time of day such as 05:00, not '%s'\n", args.until);
                return EXIT_USAGE;
        }
        *ret = end - from;
        return EXIT_DONE;
}

static int request_schedule(char **nodes) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL, *reply = NULL;
        int k, r;

        k = client_begin("Schedule", &bus, &call);
        if (k != EXIT_DONE)
                return k;
        r = client_append_request(call, nodes, 0);
        if (r >= 0)
                r = sd_bus_message_append(call, "ss", args.on, args.until ?: "");
        return r < 0 ? client_fail(r) : client_call(bus, call, &reply);
}

/* `remark` explains how such a window comes about. */
static void warn_if_unusual(uint64_t from, uint64_t window, const char *remark) {
        _cleanup_free_ char *end = time_to_string(from + window, TIME_DAY);
        char span[32];

        if (window <= WINDOW_USUAL_MAX)
                return;

        span_to_string(window, span);
        fprintf(stderr, "dhetcd: warning: the window lasts %s, until %s. --until=%s %s.\n", span, end, args.until,
                remark);
}

void warn_of_long_window(void) {
        _cleanup_free_ char *zone = copy_or_null(getenv("TZ"));
        uint64_t now = now_real(), end;

        if (!args.until || args.host) /* The time zone of another host is unknown. */
                return;

        use_time_of_host();
        if (time_of_day_after(args.until, now, &end) >= 0)
                warn_if_unusual(now, end - now, "means the next such time in this host's time zone");

        if (zone && setenv("TZ", zone, /* overwrite= */ 1) >= 0)
                tzset();
}

/* --on may name a time zone, and --until cannot. A window that was meant to last hours may thus last nearly a day. */
static void print_window(uint64_t from, uint64_t window) {
        _cleanup_free_ char *end = time_to_string(from + window, TIME_DAY);
        char span[32];

        span_to_string(window, span);
        if (args.json == JSON_OFF && !args.quiet)
                printf("Window: %s, until %s\n", span, end);
        warn_if_unusual(from, window, "is in this host's time zone, whichever zone --on names");
}

static int print_dates(char **nodes, const uint64_t *dates, size_t n, uint64_t window, bool changed) {
        _cleanup_free_ char *subject = schedule_subject(nodes, args.options.old);
        _cleanup_json_ json_t *array = json_array();
        _cleanup_(job_list_done) JobList jobs = {};
        const JobEntry *rehearsal = args.options.old ? NULL : last_rehearsal(nodes, &jobs);

        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *date = time_to_string(dates[i], TIME_DAY);

                if (args.json != JSON_OFF)
                        (void) json_array_append_new(array, json_integer((json_int_t) dates[i]));
                else if (!args.quiet)
                        printf("%s %s\n", i == 0 ? "Next:" : "     ", date);
        }
        if (window > 0)
                print_window(dates[0], window);
        if (args.json != JSON_OFF) {
                _cleanup_json_ json_t *v = json_pack("{s:s, s:s, s:O, s:I, s:o, s:b}", "node", nodes[0], "on", args.on,
                                                     "dates_usec", array, "window_usec", (json_int_t) window,
                                                     "rehearsal", rehearsal_to_json(rehearsal), "changed", changed);

                return print_json(v);
        }
        if (!changed) {
                if (!args.quiet)
                        printf("The %s is already scheduled; nothing was changed.\n", subject);
                return EXIT_DONE;
        }

        note_unused_installer();
        if (!args.quiet && !args.options.old)
                print_rehearsal(rehearsal, nodes);
        if (!args.quiet && args.legend)
                say_note("Scheduled the %s (%s).\n%s", subject,
                         args.options.retry ? "repeated until it succeeds" : "runs once",
                         window > 0
                                 ? "If this host is down at that time, the job still starts if the host boots within "
                                   "the window"
                                 : "If this host is down at that time, the job does not run, and is reported as missed",
                         advise(nodes[1] ? "To remove the whole schedule" : "To remove the schedule",
                                SHELL_TEXT "dhetcd unschedule %s", getenv("SUDO_UID") ? "sudo " : "", nodes[0]));
        return EXIT_DONE;
}

/* Replaces a recurring --on, such as "Sat 02:00", with its next date. */
static void fix_date(uint64_t usec) {
        static char text[CALENDAR_FIXED_SIZE];

        args.on = calendar_fix(usec, text);
}

/* Unlike "grow", this passes on no ssh agent: the checks now must lack what the night will lack. */
static int request_installer_dir(void) {
        if (!args.installer_dir && args.options.no_ssh_check) {
                fprintf(stderr, "dhetcd: --no-ssh-check needs --installer-dir=\n");
                return EXIT_USAGE;
        }
        return args.installer_dir ? request_path("installer-dir", args.installer_dir) : EXIT_DONE;
}

static void announce_changes(const ClusterCnf *cnf) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *installed = NULL;
        _cleanup_(cnf_changes_done) CnfChanges changes = {};

        if (!cnf || cluster_cnf_read(CNF_INSTALLED, &installed, NULL) < 0)
                return;

        changes = cnf_changes_between(installed, cnf);
        print_pending_changes(changes.items, changes.n_items);
}

/* For --no-check; otherwise plan_job() announces the version and the changes that the installer brings. */
static void announce_version(void) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, args.installer_dir);
        _cleanup_(installer_done) Installer i = {};
        const char *version = NULL;

        if (cluster_cnf_read(path, &i.cnf, NULL) >= 0)
                version = installer_version(&i);

        request_set("announced-version", json_string(version ?: ""));
        if (args.json != JSON_OFF || args.quiet)
                return;

        announce_changes(i.cnf);
        if (version)
                printf("The installer will install Deephaven %s.\n", version);
        else
                puts("The installer's version is unknown. The job will be refused if its cluster.cnf specifies a new "
                     "version.");
}

/* The summary of a rehearsal has its own line about the downtime. */
static void announce_downtime(void) {
        if (args.installer_dir && !args.rehearse && args.json == JSON_OFF && !args.quiet)
                puts("Deephaven: may be down on every node during the job, which runs the installer");
}

/* A scheduled run refuses an older installer, unless it was already older when the operator scheduled it. */
static void allow_known_downgrade(void) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = downgrade_check_version(args.installer_dir, args.options.announced_version, &why);
        if (r >= 0)
                return;

        request_set("downgrade", json_true());
        if (!args.check || args.quiet || args.json != JSON_OFF) /* Otherwise the checks have printed the warning. */
                (void) print_failure("warning: ", why, r);
}

/* The schedule stores the old member's ID, so that it never removes a later member at the same address. */
static int request_old_member(const char *address) {
        _cleanup_(cluster_answer_done) ClusterAnswer answer = {};
        int k;

        password_agent_open();
        k = client_ask_record(/* bus= */ NULL, "Probe", NULL, cluster_answer_type(), &answer, NULL);
        if (k != EXIT_DONE)
                return k;

        FOREACH_ITEM (member, answer.cluster, members)
                if (streq(member->address, address)) {
                        request_set("old", json_string(address));
                        request_set("old-id", json_string(member->id));
                        return EXIT_DONE;
                }

        say_error("%s is not a member of the cluster", SHORT(address), advise_members());
        return EXIT_FAILED;
}

/* `words` are OLD and NEW. */
static int request_replacement(char **words) {
        const JobKind *kind = job_kind_from_string("replace");
        int k;

        if (strv_length(words) != 2) {
                say_error("Usage: dhetcd schedule replace OLD NEW --on 'Sat 02:00'");
                return EXIT_USAGE;
        }
        if (args.rehearse) {
                say_error("\"replace\" cannot be rehearsed");
                return EXIT_USAGE;
        }

        k = request_select_kind(&kind);
        if (k != EXIT_DONE)
                return k;

        return request_old_member(words[0]);
}

static int find_booking(char **nodes, bool *ret) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        int k;

        k = schedules_read(/* bus= */ NULL, &all, NULL);
        if (k != EXIT_DONE)
                return k;

        *ret = schedule_find_booked(&all, &(Schedule){ .nodes = nodes, .on = args.on, .until = args.until ?: "" });
        return EXIT_DONE;
}

/* The checks were made for the first booking, and the doctor repeats them. dhetcdd compares the options and the pending
 * changes with what it has stored. */
static int book_again(char **nodes, const uint64_t *dates, size_t n, uint64_t window) {
        int k;

        if (args.installer_dir) /* If the schedule has just been removed, the new one must not allow an upgrade. */
                request_set("announced-version", json_string(""));

        k = request_schedule(nodes);
        if (k != EXIT_DONE)
                return k;

        return print_dates(nodes, dates, n, window, /* changed= */ false);
}

int verb_schedule(int argc, char **argv) {
        bool replaces = streq(argv[1], "replace"), is_booked;
        uint64_t dates[DATES], window = 0;
        char **nodes = argv + 1;
        int n, k;

        if (argc == 1 && !args.on && !args.installer_dir)
                return list_schedules();
        if (argc == 1 || !args.on) {
                fprintf(stderr, "dhetcd: schedule needs nodes and a time: dhetcd schedule NODE… --on 'Sat 02:00'\n");
                return EXIT_USAGE;
        }

        if (!replaces && (args.all_roles || args.options.force)) {
                say_error("--%s is an option of \"schedule replace\"", args.all_roles ? "all-roles" : "force");
                return EXIT_USAGE;
        }

        k = request_installer_dir();
        if (k != EXIT_DONE)
                return k;

        use_time_of_host();
        n = find_dates(args.on, dates, args.options.retry ? DATES : 1);
        if (n <= 0)
                return EXIT_FAILED;
        if (!args.options.retry)
                fix_date(dates[0]);

        k = find_window(dates[0], &window);
        if (k != EXIT_DONE)
                return k;

        if (replaces) {
                k = request_replacement(argv + 2);
                if (k != EXIT_DONE)
                        return k;

                nodes = argv + 3;
                k = confirm_removal(schedule_kind(&args.options), args.options.old, nodes);
                if (k != EXIT_DONE)
                        return k;
        }

        k = find_booking(nodes, &is_booked);
        if (k != EXIT_DONE)
                return k;
        if (is_booked)
                return book_again(nodes, dates, (size_t) n, window);

        k = args.rehearse ? rehearse_now(nodes) : EXIT_DONE;
        if (k != EXIT_DONE)
                return k;

        k = args.check ? plan_job(schedule_kind(&args.options), nodes, window, PLAN_REFUSAL) : EXIT_DONE;
        if (k != EXIT_DONE)
                return k;
        if ((args.rehearse || args.check) && now_real() >= dates[0]) {
                fprintf(stderr, "dhetcd: The scheduled time passed while the checks ran; nothing was scheduled\n");
                return EXIT_FAILED;
        }

        if (args.installer_dir && !args.check)
                announce_version();
        if (args.installer_dir)
                allow_known_downgrade();

        k = request_schedule(nodes);
        if (k != EXIT_DONE)
                return k;

        announce_downtime();
        warn_of_volatile_journal();
        note_open_jobs(nodes);
        warn_of_temporary_installer();
        return print_dates(nodes, dates, (size_t) n, window, /* changed= */ true);
}

/* ---- what there is ---- */

int schedules_read(sd_bus *bus, ScheduleList *ret, json_t **ret_json) {
        return client_ask_array(bus, "ListSchedules", schedule_list_type(), ret, ret_json);
}

static void print_fault(const ScheduleEntry *entry, const TimerFault *fault) {
        _cleanup_free_ char *timer = add_timer_of(entry), *text = NULL;

        if (!fault)
                return;

        text = timer_fault_text(fault, timer, entry->waits_for);
        fflush(stdout);
        say_note("dhetcd: warning: %s", text,
                 advise("Run", "systemctl " SHELL_TEXT " %s", fault->verb,
                        SHELL_QUOTED(SHORT(timer_fault_unit(fault, timer, entry->waits_for)))));
}

static void print_remarks(const ScheduleEntry *entry) {
        const char *node = entry->schedule.nodes[0], *dir = entry->schedule.options.installer_dir;

        if (args.legend && entry->timer && !entry->fault && !entry->persistent)
                printf("%s was configured with systemctl: it has no maintenance window, and dhetcd does not repeat a "
                       "missed run.\n",
                       entry->timer);
        if (!args.legend || address_check(node) < 0)
                return;

        if (entry->schedule.options.old)
                printf("The schedule of %s replaces the member %s.\n", node,
                       shell_word(entry->schedule.options.old, "?"));
        if (dir)
                print_clean_line(stdout, "The schedule of %s also runs the installer in %s", node, dir);
        if (entry->last && entry->last->missed && job_id_is_valid(entry->last->job))
                printf("The schedule of %s for %s was missed. For details, run: dhetcd show %s\n", node,
                       SCHEDULE_DATE(entry->last->date_usec), entry->last->job);
}

void schedules_print(const ScheduleList *schedules) {
        static const Column columns[] = {
                { "NEXT", "next_usec", CELL_DAY },
                { "ON", "on", .spare = true },
                { "UNTIL", "until" },
                { "NODES", "nodes" },
                { "BY", "user" },
                { "REASON", "reason" },
        };
        _cleanup_json_ json_t *rows = record_write_array(schedule_list_type(), schedules);

        FOREACH_ITEM (entry, schedules, items) {
                json_t *row = json_array_get(rows, (size_t) (entry - schedules->items));

                (void) json_object_update_missing(row, json_object_get(row, "requested_by"));
                if (entry->unreadable)
                        print_clean_line(stderr, "dhetcd: A schedule will not run: %s", entry->unreadable);
        }
        use_time_of_host();
        table_show(columns, ELEMENTSOF(columns), rows);

        FOREACH_ITEM (entry, schedules, items)
                print_remarks(entry);
        FOREACH_ITEM (entry, schedules, items) {
                if (entry->persistent)
                        print_fault(entry, &timer_persistent);
                print_fault(entry, timer_fault_find(entry->fault));
        }
}

static int list_schedules(void) {
        _cleanup_(schedule_list_done) ScheduleList schedules = {};
        json_t *array;
        int k;

        k = schedules_read(/* bus= */ NULL, &schedules, &array);
        if (k != EXIT_DONE)
                return k;
        pager_open();
        if (args.json != JSON_OFF)
                return print_json(array);

        schedules_print(&schedules);
        if (args.legend)
                note_open_jobs(/* nodes= */ NULL);
        return EXIT_DONE;
}

static int unschedule(sd_bus *bus, const char *node) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int k = client_new_call(bus, "Unschedule", &call);

        if (k != EXIT_DONE)
                return k;
        return sd_bus_message_append_basic(call, 's', node) < 0 ? client_fail(-EINVAL) : client_call(bus, call, NULL);
}

/* Removes the node's stored schedule, and disarms the admin's timers of all its nodes. */
static int unschedule_all(sd_bus *bus, const ScheduleList *schedules, const char *node, char ***ret_nodes) {
        const ScheduleEntry *found = schedule_list_find(schedules, node);
        char *const *nodes = found ? found->schedule.nodes : (char *const[]){ (char *) node, NULL };

        if (!found && address_check(node) < 0) /* dhetcdd words the refusal. */
                return unschedule(bus, node);

        FOREACH_ITEM (entry, schedules, items) {
                bool concerned = entry == found;
                int k;

                STRV_FOREACH (address, entry->timer ? nodes : NULL)
                        concerned = concerned || node_name_has_address(entry->schedule.nodes[0], *address);
                if (!concerned)
                        continue;

                k = unschedule(bus, entry->schedule.nodes[0]);
                if (k != EXIT_DONE)
                        return k;

                if (!*ret_nodes)
                        *ret_nodes = strv_copy(nodes);
        }
        return EXIT_DONE;
}

int verb_unschedule(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(schedule_list_done) ScheduleList schedules = {};
        _cleanup_strv_ char **nodes = NULL;
        _cleanup_free_ char *list = NULL;
        int k;

        password_agent_open();
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;

        k = schedules_read(bus, &schedules, NULL);
        if (k != EXIT_DONE)
                return k;

        k = unschedule_all(bus, &schedules, argv[1], &nodes);
        if (k != EXIT_DONE)
                return k;

        list = nodes ? strv_join(nodes, ", ") : NULL;
        if (args.json == JSON_OFF && !args.quiet)
                printf("%s: %s.\n", list ?: argv[1],
                       nodes ? "no longer scheduled" : "not scheduled; nothing was changed");

        note_open_jobs(nodes ?: (char *[]){ argv[1], NULL });
        return args.json == JSON_OFF ? EXIT_DONE : print_json_string("node", argv[1]);
}

/* ---- at the date ---- */

int schedules_remove_if_started(sd_bus *bus, const char *node) {
        _cleanup_(schedule_list_done) ScheduleList schedules = {};
        const ScheduleEntry *entry;
        int k;

        k = schedules_read(bus, &schedules, NULL);
        if (k != EXIT_DONE)
                return k;

        entry = schedule_list_find(&schedules, node);
        if (!entry || !schedule_is_spent(entry) || entry->last->missed)
                return EXIT_DONE;
        return unschedule(bus, node);
}

static Advice *advise_running_now(const Schedule *schedule) {
        const JobCommand command = { schedule_kind(&schedule->options), schedule->options, schedule->nodes };

        return advise_job(/* host= */ NULL,
                          command.options.installer_dir ? "To run the job now, which may stop Deephaven"
                                                        : "To run the job now",
                          &command);
}

/* The timer may elapse for a date that already has a job: the clock was set back, or the job was started late. */
static int end_without_date(sd_bus *bus, const ScheduleEntry *entry, const char *node) {
        if (!schedule_is_spent(entry) && (!entry->last || entry->last->usec + SCHEDULE_LATE_MAX < now_real()))
                return fail_unit("%s is scheduled for '%s', which is not now", node, entry->schedule.on,
                                 advise_running_now(&entry->schedule));

        if (entry->last->missed && entry->last->usec + SCHEDULE_LATE_MAX < now_real())
                return fail_unit("No job was started, because %s still has a missed schedule", node,
                                 advise("Remove it before you set another time", "dhetcd unschedule %s", node));

        printf("The run scheduled for %s already has job %s; nothing was started.\n",
               SCHEDULE_DATE(entry->last->date_usec), entry->last->job);
        return schedules_remove_if_started(bus, node);
}

int schedules_start(sd_bus *bus, const ScheduleList *schedules, const char *node) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_free_ char *job = NULL;
        const ScheduleEntry *entry;
        uint64_t since = now_real();
        DueDate due;
        int k, r;

        use_time_of_host();
        entry = schedule_list_find(schedules, node);
        if (!entry)
                return fail_unit("%s is not scheduled", node, advise("To add it now", "dhetcd add %s", node));

        unit_error_add_nodes(entry->schedule.nodes);
        if (entry->timer)
                return end_without_date(bus, entry, node);
        if (entry->unreadable)
                return fail_unit("The schedule of %s cannot be read: %s", node, entry->unreadable);

        r = schedule_due(entry, since, /* asked= */ true, &due);
        if (r < 0)
                return fail_unit("systemd-analyze cannot tell whether '%s' is now, so nothing was started",
                                 entry->schedule.on, advise_running_now(&entry->schedule));
        if (r == 0)
                return end_without_date(bus, entry, node);

        /* From here on a stop cancels the job. Without a job, dhetcd-schedules.service would start this unit again,
         * which is wanted only after a shutdown. */
        follow_block_signals(NULL);
        if (host_goes_down())
                return EXIT_SIGNAL + SIGTERM;

        k = client_new_call(bus, "AddScheduled", &call);
        if (k != EXIT_DONE)
                return k;
        if (sd_bus_message_append_basic(call, 's', node) < 0)
                return client_fail(-EINVAL);

        k = client_call_string(bus, call, &job);
        if (k != EXIT_DONE)
                return k;

        (void) schedules_remove_if_started(bus, node);
        return follow_job(job, since, FOLLOW_OWN);
}
