/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd report: all that is known of a job, as one page for whoever was not there. */

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/journal-follow.h"
#include "cli/report/report.h"
#include "systemd/system-versions.h"

/* A vendor's script may print in any encoding. A line that is not UTF-8 is read as Latin-1. */
static json_t *message_to_json(const char *message) {
        json_t *string = json_string(message);
        _cleanup_free_ char *converted = NULL;
        size_t n = 0;

        if (string)
                return string;
        converted = xmalloc(2 * strlen(message));
        for (const unsigned char *p = (const unsigned char *) message; *p; p++) {
                if (*p >= 0x80)
                        converted[n++] = (char) (0xc0 | *p >> 6);
                converted[n++] = (char) (*p >= 0x80 ? 0x80 | (*p & 0x3f) : *p);
        }
        return json_stringn(converted, n);
}

/* The journal lends its strings only for the call, so the lines are collected as JSON. */
static void collect_line(void *userdata, const JournalLine *l) {
        _cleanup_json_ json_t *message = message_to_json(l->message);
        const LineProgress progress = { (int64_t) l->done, (int64_t) l->total, (int64_t) l->rate };
        const ReportLine line = {
                .usec = (int64_t) l->usec,
                .priority = l->priority,
                .message = json_string_value(message),
                .host = l->host,
                .node = l->node,
                .step = l->step,
                .phase = l->phase,
                .unit = l->unit,
                .what = l->what,
                .progress = l->what ? &progress : NULL,
        };

        (void) json_array_append_new(userdata, record_write(report_line_type(), &line));
}

/* Prints what was collected as it is, with what was derived from it. */
static int print_report_json(json_t *collected, const Report *report) {
        _cleanup_json_ json_t *all = report_write(report);

        json_object_update_missing(collected, all);
        return print_json(collected);
}

int verb_report(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_(report_done) Report report = {};
        _cleanup_json_ json_t *lines = json_array(), *changes = NULL, *data = NULL;
        _cleanup_(journal_follow_freep) JournalFollow *journal = NULL;
        _cleanup_free_ char *html = NULL;
        json_t *job;
        int k, r;

        if (args.json == JSON_OFF && isatty(STDOUT_FILENO)) {
                say_error("The report is a page for a browser",
                          advise("To save it, run", "dhetcd report %s > FILE.html", argv[1]));
                return EXIT_USAGE;
        }
        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;
        k = client_get_job(bus, argv[1], &view, &job);
        if (k != EXIT_DONE)
                return k;
        r = journal_follow_new(argv[1], 0, collect_line, lines, &journal);
        if (r >= 0)
                journal_follow_read(journal);
        else
                fprintf(stderr, "dhetcd: The journal cannot be read (%s), so the report has no journal lines\n",
                        strerror(-r));
        changes = client_get_changes(bus, &view);
        data = json_pack("{sO sO sO*}", "job", job, "lines", lines, "changes", changes);

        k = client_read_record(data, report_type(), &report);
        if (k != EXIT_DONE)
                return k;
        report.system = pool_take(&report.pool, system_versions(bus));
        report_find_gaps(&report);
        report_find_tolerance(&report);
        if (args.json != JSON_OFF)
                return print_report_json(data, &report);

        html = report_html(&report);
        return fputs(html, stdout) == EOF || fflush(stdout) == EOF ? client_fail(-errno) : EXIT_DONE;
}
