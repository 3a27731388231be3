/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd doctor: what is wrong with the cluster and its hosts, and the command that fixes it. */

#include <inttypes.h>

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "cli/pager.h"
#include "cli/table.h"
#include "cli/waiting.h"
#include "disk/outbox.h"
#include "guidance/next-steps-text.h"
#include "protocol/probe.h"
#include "systemd/unit-run.h"

#define DELIVERY_TIMEOUT (600 * USEC_PER_SEC)

static const Column columns[] = {
        { "SEVERITY", "severity" },
        { "FINDING", "id" },
        { "HOST", "host" },
        { "CAUSE", "cause", .spare = true },
};

static bool is_note(const FindingRecord *finding) {
        return streq(finding->severity, "note");
}

static bool same_row(const FindingRecord *a, const FindingRecord *b) {
        return streq(a->id, b->id) && streq(a->host, b->host) && streq(a->severity, b->severity) &&
               streq(a->cause, b->cause);
}

/* Returns the next finding that shares the row of `f`, from `from` on; NULL if there is none. */
static const FindingRecord *find_in_row(const DoctorAnswer *answer, const FindingRecord *f, const FindingRecord *from) {
        for (; from < answer->findings + answer->n_findings; from++)
                if (same_row(f, from))
                        return from;
        return NULL;
}

static void print_row_details(const DoctorAnswer *answer, const FindingRecord *first) {
        FieldLayout layout = field_layout(stdout, FINDING_LABEL_WIDTH);
        const FindingRecord *next;

        printf("\n%s%s%s%s%s:", colour_on(STDOUT_FILENO, word_colour(first->severity, COLOUR_NONE)), first->id ?: "?",
               colour_off(STDOUT_FILENO), first->host ? " on " : "", first->host ?: "");
        if (layout.width > 0) {
                putchar('\n');
                field_print(&layout, "cause", first->cause ?: "?", NULL);
        } else
                print_clean_line(stdout, " %s", first->cause ?: "?");

        for (const FindingRecord *f = first; f; f = next) {
                next = find_in_row(answer, f, f + 1);
                finding_print_evidence(&layout, f);
                if (f->command && !(next && streq(next->command, f->command) && streq(next->where, f->where)))
                        finding_print_fix(&layout, f);
        }
}

static size_t count(const DoctorAnswer *answer, bool fixable) {
        size_t n = 0;

        FOREACH_ITEM (f, answer, findings)
                n += fixable ? f->fixable : !is_note(f);
        return n;
}

/* Appends "N things" to a list that is separated by commas, unless N is 0. */
static void print_count(size_t n, const char *singular, const char *plural, bool *any) {
        if (n == 0)
                return;

        printf("%s%zu %s", *any ? ", " : "", n, n == 1 ? singular : plural);
        *any = true;
}

static void print_findings_summary(const DoctorAnswer *answer) {
        size_t errors = 0, warnings = 0, skipped = 0, down = 0, fixable = count(answer, true);
        bool any = false;

        FOREACH_ITEM (f, answer, findings)
                if (streq(f->id, "not-checked"))
                        skipped++;
                else if (streq(f->severity, "error"))
                        errors++;
                else if (!is_note(f))
                        warnings++;
                else if (streq(f->id, "deephaven-down"))
                        down++;

        print_count(errors, "error", "errors", &any);
        print_count(warnings, "warning", "warnings", &any);
        print_count(down, "Deephaven process stopped or starting", "Deephaven processes stopped or starting", &any);
        print_count(skipped, "check skipped", "checks skipped", &any);
        puts(any ? "." : "No problems found.");
        if (fixable > 0)
                printf("\"dhetcd doctor --fix\" fixes %zu of them in one job, which is rolled back if it fails.\n",
                       fixable);
}

static void print_findings(const DoctorAnswer *answer) {
        bool any = answer->n_findings > 0;
        _cleanup_json_ json_t *rows = json_array();

        FOREACH_ITEM (f, answer, findings)
                if (find_in_row(answer, f, answer->findings) == f)
                        json_array_append_new(rows, finding_record_write(f));
        if (any)
                table_show(columns, ELEMENTSOF(columns), rows);

        FOREACH_ITEM (f, answer, findings)
                if (find_in_row(answer, f, answer->findings) == f)
                        print_row_details(answer, f);
        if (any)
                putchar('\n');
        print_findings_summary(answer);
}

static void print_backup_age(const NewestBackup *backup) {
        uint64_t made = backup ? backup->usec : 0, now = now_real();
        uint64_t minutes = now > made ? (now - made) / (60 * USEC_PER_SEC) : 0;

        if (args.json != JSON_OFF || !args.legend)
                return;
        if (made == 0) {
                puts("No backup was found. To create one, run: dhetcd backup");
                return;
        }

        printf("The last good backup is %" PRIu64 " h %" PRIu64 " min old%s: job ", minutes / 60, minutes % 60,
               backup->verified ? ", and verified" : "");
        print_clean_line(stdout, "%s on %s", backup->job ?: "?", backup->host ?: "?");
}

static int request_findings(sd_bus *bus, DoctorAnswer *ret, json_t **ret_json) {
        return client_ask_record(bus, "Examine", NULL, doctor_answer_type(), ret, ret_json);
}

static int show_findings(const DoctorAnswer *answer, const json_t *json) {
        int k = EXIT_DONE;

        if (args.json != JSON_OFF)
                k = print_json(json_object_get(json, "findings"));
        else
                print_findings(answer);
        if (k != EXIT_DONE)
                return k;

        return count(answer, false) > 0 ? EXIT_FOUND : EXIT_DONE;
}

/* Shows the findings, runs the job, and shows what is left. A job that does not succeed decides the exit code. */
static int fix(sd_bus *bus, const DoctorAnswer *before) {
        _cleanup_(doctor_answer_done) DoctorAnswer after = {};
        json_t *json;
        int k;

        if (args.json == JSON_OFF && !args.quiet)
                print_findings(before);

        k = start_job(bus, "repair", NULL);
        if (k != EXIT_DONE || args.json != JSON_OFF || !args.block)
                return k;

        k = request_findings(bus, &after, &json);
        if (k != EXIT_DONE)
                return k;

        return show_findings(&after, json);
}

/* The message takes the way of every other one. */
static int send_test_message(Error **reterr) {
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        int r;

        if (geteuid() != 0)
                return fail(reterr, -EPERM, "only root may send one");

        r = bus_open_with_event(&bus, reterr);
        if (r < 0)
                return r;

        r = outbox_put(&(Notification){ .event = "test", .text = "This is a test message of dhetcd\n" }, reterr);
        if (r < 0)
                return r;

        if (r == 0)
                return fail(reterr, -EDESTADDRREQ, NOTIFY_CONF " sets neither MAIL_TO= nor WEBHOOK=");

        r = unit_run_verb(bus, "StartUnit", OUTBOX_UNIT, DELIVERY_TIMEOUT, reterr);
        if (r < 0) {
                (void) (outbox_withdraw("test", NULL) < 0);
                return r;
        }
        return outbox_withdraw("test", reterr);
}

/* Returns whether notify.conf has a setting without effect. */
static bool print_ignored_settings(void) {
        _cleanup_(notify_conf_done) NotifyConf conf = {};

        if (notify_conf_read(&conf) < 0)
                return false;

        STRV_FOREACH (line, conf.ignored)
                fprintf(stderr, "dhetcd: warning: %s\n", *line);
        return conf.ignored;
}

static int test_notification(void) {
        _cleanup_free_ Error *why = NULL;
        Waiting *waiting;
        bool some_ignored;
        int r;

        if (args.host || args.fix) {
                fprintf(stderr, "dhetcd: --test-notification cannot be used with -H or --fix\n");
                return EXIT_USAGE;
        }

        some_ignored = print_ignored_settings();
        waiting = waiting_begin("Sending a test message");
        r = send_test_message(&why);
        waiting_end(waiting);
        if (r < 0)
                return print_failure("The test message was not sent: ", why, r);
        if (args.json != JSON_OFF)
                return print_json_string("event", "test");
        printf("The test message was handed over for every recipient in " NOTIFY_CONF "%s. Check that it arrives.\n",
               some_ignored ? " whose line counts" : "");
        return EXIT_DONE;
}

int verb_doctor(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(doctor_answer_done) DoctorAnswer answer = {};
        json_t *json;
        int k;

        if (args.test_notification)
                return test_notification();

        password_agent_open();
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;
        k = request_findings(bus, &answer, &json);
        if (k != EXIT_DONE)
                return k;

        if (args.fix && count(&answer, true) > 0)
                return fix(bus, &answer);
        if (args.fix)
                return show_findings(&answer, json);

        pager_open();
        print_backup_age(answer.backup);
        if (answer.figures && !answer.figures->timers && args.json == JSON_OFF && args.legend)
                puts("The backup and doctor timers are not enabled; see dhetcd-monitor(8).");
        return show_findings(&answer, json);
}
