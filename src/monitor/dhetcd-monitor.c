/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd-monitor: the program of the units that report; see dhetcd-monitor(8). It works with an invalid dhetcd.conf, a
 * full disk and no dhetcdd, since those are among the things to report. */

#include "basic/config.h"
#include "basic/error.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/json-util.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "doctor-metrics.h"
#include "finding-news.h"
#include "guidance/field.h"
#include "notification-text.h"
#include "overdue.h"
#include "protocol/status-text.h"
#include "remote/manager-call.h"
#include "systemd/journal.h"
#include "systemd/textfile.h"
#include "systemd/unit-io.h"
#include "systemd/unit-state.h"

#define REPORTED_FILE DHETCD_STATE_DIR "/reported.json"
#define REPORTED_SPARE_FILE UNIT_IO_DIR "/reported.json" /* while the disk is full */
#define EXAMINE_TIMEOUT (180 * USEC_PER_SEC)
#define BUSY_TRIES 6U
#define BUSY_SECONDS 10U
#define JOURNAL_TRIES 10U
#define JOURNAL_PAUSE_USEC (100 * USEC_PER_MSEC)

static int send_notification(sd_bus *bus, const Notification *n, Error **reterr) {
        int r;

        r = outbox_put(n, reterr);
        if (r <= 0)
                return r;

        /* If the start fails, dhetcd-outbox.timer finds the message. */
        (void) sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", NULL, NULL, "ss",
                                  OUTBOX_UNIT, "replace");
        return 1;
}

/* ---- the doctor ---- */

static int report_findings(sd_bus *bus, const DoctorAnswer *answer, Error **reterr) {
        _cleanup_(reported_done) Reported before = {}, after = {};
        _cleanup_(notification_done) Notification news = {};
        int r;

        if (reported_load(REPORTED_SPARE_FILE, &before, NULL) < 0)
                (void) (reported_load(REPORTED_FILE, &before, NULL) < 0);

        r = finding_news(&before, answer, &after, &news);
        if (r < 0)
                return r;

        if (r > 0) {
                fputs(news.text, stdout);
                r = send_notification(bus, &news, reterr);
                if (r <= 0) /* without a recipient it stays news */
                        return r;
        }

        if (reported_save(REPORTED_FILE, &after, NULL) < 0)
                return reported_save(REPORTED_SPARE_FILE, &after, reterr);
        return unlink_durable(REPORTED_SPARE_FILE);
}

static int ask_doctor(sd_bus *bus, DoctorAnswer *ret, Error **reterr) {
        for (unsigned tries = 1;; tries++) {
                int r = manager_call(bus, "Examine", EXAMINE_TIMEOUT, doctor_answer_type(), ret, reterr);

                if (r != -EBUSY || tries == BUSY_TRIES)
                        return r;
                sleep(BUSY_SECONDS);
        }
}

static bool is_left_to_another_member(const DoctorAnswer *answer) {
        FOREACH_ITEM (f, answer, findings)
                if (streq(f->id, "root-client-missing") && streq(f->subject, FINDING_LEFT_TO_HOLDER))
                        return true;
        return false;
}

/* The doctor of another member examines this host too, and reports for the whole cluster. */
static int leave_to_another_member(sd_bus *bus, const Config *config) {
        puts("This member has no etcd root client, and leaves the checks to a member that has it.");
        textfile_publish(bus, config->textfile_directory, "dhetcd-doctor.prom", "");

        /* If this host has to report again, its findings are news. */
        (void) (unlink_durable(REPORTED_SPARE_FILE) < 0);
        (void) (unlink_durable(REPORTED_FILE) < 0);
        return 0;
}

static int monitor_doctor(sd_bus *bus, const Config *config, Error **reterr) {
        _cleanup_(doctor_answer_done) DoctorAnswer answer = {};
        _cleanup_free_ char *metrics = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = ask_doctor(bus, &answer, &why);
        if (is_left_to_another_member(&answer))
                return leave_to_another_member(bus, config);
        if (doctor_ran_on_former_member(&answer)) { /* Its figures would raise alerts about the cluster. */
                answer.cluster = NULL;
                answer.figures = NULL;
        }

        metrics = doctor_metrics_format(r < 0 ? NULL : &answer);
        textfile_publish(bus, config->textfile_directory, "dhetcd-doctor.prom", metrics);
        if (r >= 0)
                return report_findings(bus, &answer, reterr);

        FindingRecord failure = {
                .id = DOCTOR_FAILED,
                .severity = "error",
                .cause = "The doctor cannot examine the installation",
                .evidence = error_text(why, r),
        };

        return report_findings(bus, &(DoctorAnswer){ .findings = &failure, .n_findings = 1 }, reterr);
}

/* ---- a unit that has failed ---- */

/* A unit that has followed its job to the end has the status "Job ID: STATE: …". dhetcdd has reported that job. */
static bool is_end_of_job(const char *status) {
        int length = 0;

        (void) sscanf(status, JOB_END_PREFIX("%*8[0-9a-f]", "%*[a-z-]") "%n", &length);
        return length > 0;
}

/* Returns the logged error whose first cause is the unit's status, or NULL. journald may store it a little late. */
static char *find_logged_error(const char *unit, const UnitState *state) {
        const char *status = state->status_text ?: "";

        for (unsigned i = 0; *status && i < JOURNAL_TRIES; i++) {
                _cleanup_strv_ char **lines = NULL;

                if (journal_read_event(event_message_id(EVENT_UNIT_ERROR), unit, state->started, &lines) < 0)
                        return NULL;
                if (lines && strncmp(lines[0], status, strlen(status)) == 0)
                        return xstrdup(lines[0]);

                (void) usleep(JOURNAL_PAUSE_USEC);
        }
        return NULL;
}

static int notify_of_failure(sd_bus *bus, const char *unit, const char *cause, const char *logged, Error **reterr) {
        _cleanup_free_ char *text = NULL;

        if (overdue_failure_is_known(unit))
                return 0;

        text = unit_failure_notification(unit, cause, logged);
        return send_notification(bus, &(Notification){ .event = "unit-failed", .text = text }, reterr);
}

static int report_failed_start(sd_bus *bus, const char *unit, const char *cause, Error **reterr) {
        return notify_of_failure(bus, unit, cause, /* logged= */ NULL, reterr);
}

static int monitor_failure(sd_bus *bus, const Config *config, const char *unit, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ char *logged = NULL;
        const char *status;

        (void) (unit_read_state(bus, unit, &state, NULL) < 0);
        status = state.status_text ?: "";
        if (is_end_of_job(status))
                return 0;

        /* After "systemctl restart" the status belongs to the new invocation, which reports its own failure. */
        if (state.job != 0 || streq(state.active_state, "activating"))
                return 0;

        if (streq(unit, "dhetcd-backup.service"))
                textfile_publish_backup_result(bus, config->textfile_directory, false);

        logged = find_logged_error(unit, &state);
        return notify_of_failure(bus, unit, status, logged, reterr);
}

/* ---- filters for dhetcd-notify ---- */

/* Copies the JSON of a job, with a text that makes sense in a chat, which shows no other field. */
static int print_webhook(const char *host, Error **reterr) {
        _cleanup_json_ json_t *json = json_loadf(stdin, 0, NULL);
        _cleanup_(job_view_done) JobView job = {};
        _cleanup_free_ char *text = NULL;
        int r;

        r = job_view_read(json, &job, reterr);
        if (r < 0)
                return r;

        text = job_notification(host, &job);
        json_set_string(json, "text", text_make_valid(text));
        if (json_dumpf(json, stdout, JSON_COMPACT) < 0 || fflush(stdout) == EOF)
                return -EIO;
        return 0;
}

/* Prints each line of the input as a field of a job's mail, without breaking the commands. */
static int print_fields(const char *label, char *const *commands) {
        FieldLayout layout = { stdout, JOB_LABEL_WIDTH, MAIL_WIDTH, commands };
        _cleanup_free_ char *line = NULL;
        size_t size = 0;

        while (getline(&line, &size, stdin) > 0) {
                line[strcspn(line, "\n")] = '\0';
                field_print(&layout, label, line, NULL);
        }
        return fflush(stdout) == EOF ? -errno : 0;
}

static int run_monitor(int argc, char *argv[], Error **reterr) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(config_freep) Config *config = NULL;
        int r;

        if (argc == 4 && streq(argv[1], "publish"))
                return textfile_install_staged(argv[2], argv[3]);
        if (argc >= 3 && streq(argv[1], "fields"))
                return print_fields(argv[2], argv + 3);
        if (argc == 3 && streq(argv[1], "webhook"))
                return print_webhook(argv[2], reterr);

        config = config_load_lenient(NULL);

        r = sd_bus_open_system(&bus);
        if (r < 0)
                return fail(reterr, r, "The system bus is unreachable: %s", strerror(-r));

        if (argc == 2 && streq(argv[1], "doctor"))
                return monitor_doctor(bus, config, reterr);
        if (argc == 2 && streq(argv[1], "schedules"))
                return overdue_start(bus, report_failed_start, reterr);
        if (argc == 3 && streq(argv[1], "failed"))
                return monitor_failure(bus, config, argv[2], reterr);
        return fail(reterr, -EINVAL,
                    "Usage: dhetcd-monitor doctor | schedules | failed UNIT | publish DIRECTORY FILE | fields LABEL "
                    "[COMMAND...] | webhook HOST");
}

int main(int argc, char *argv[]) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_monitor(argc, argv, &why);
        if (r < 0) {
                fprintf(stderr, "%s\n", error_text(why, r));
                return EXIT_FAILURE;
        }
        return EXIT_SUCCESS;
}
