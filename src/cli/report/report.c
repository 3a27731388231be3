/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "report.h"

#include <inttypes.h>

#include "basic/record-array.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/job-text.h"
#include "guidance/next-steps-text.h"

static const char head[] =
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
        "<meta name=\"viewport\" content=\"width=device-width\">\n<style>\n"
        ":root { color-scheme: light dark }\n"
        "body { font: 14px/1.5 system-ui, sans-serif; margin: 2em auto; max-width: 75em; padding: 0 1em }\n"
        "table { border-collapse: collapse; margin: 1em 0; width: 100% }\n"
        "th, td { text-align: left; padding: .15em .8em .15em 0; vertical-align: top; border-bottom: 1px solid #8884 "
        "}\n"
        "td.n { text-align: right; white-space: nowrap } h1 + table td { overflow-wrap: anywhere }\n"
        "pre { white-space: pre-wrap }\n"
        ".log td:first-child, .steps td:nth-child(-n+3), th { white-space: nowrap }\n"
        "code, pre, .log td { font-family: ui-monospace, monospace; font-size: 12px; overflow-wrap: anywhere }\n"
        "@media (min-width: 50rem) { .log td:nth-child(2) { white-space: nowrap } }\n"
        ".badge { padding: .1em .6em; border-radius: 1em; color: #fff; background: #777 }\n"
        ".succeeded, .done { background: #2a7d3f; fill: #2a7d3f }\n"
        ".refused, .failed, .stuck { background: #b3261e; fill: #b3261e }\n"
        ".rolled-back, .undone, .undoing { background: #b26a00; fill: #d98a1c }\n"
        ".running { background: #2160b0; fill: #2160b0 } .skipped { fill: #999 } .waiting { fill: #2a7d3f66 }\n"
        ".wide { overflow-x: auto } .wide > * { min-width: 50rem }\n"
        "svg { width: 100%; height: auto; font: 11px system-ui, sans-serif }\n"
        "svg text { fill: currentColor } .label, .note { text-anchor: end } .tick { text-anchor: middle }\n"
        ".head { font-weight: bold } .note { opacity: .7 } .grid { stroke: #8884 }\n"
        ".event { fill: #5b8def } .restart { fill: #8a3ffc } .gap { fill: #b3261e }\n"
        ".exposed { fill: #e0b03088 } .tolerant { fill: #2a9d8f88 }\n"
        ".legend svg { width: 1.4em; height: .9em; margin: 0 .3em 0 1em } .legend span { white-space: nowrap }\n"
        ".lag { fill: none; stroke: #2160b0; stroke-width: 1.5 }\n"
        ".p0, .p1, .p2, .p3 { color: #c5352c } .p4 { color: #b26a00 } .p5 { font-weight: bold } .p7 { opacity: .6 }\n"
        "</style>\n";

static void element(FILE *f, const char *tag, const char *text) {
        fprintf(f, "<%s>", tag);
        html_escape(f, text ?: "");
        fprintf(f, "</%s>", tag);
}

static void write_time(FILE *f, int64_t usec) {
        _cleanup_free_ char *text = time_to_string(usec > 0 ? (uint64_t) usec : 0, TIME_SHORT);

        element(f, "td", text);
}

static void write_field(void *userdata, const char *name, const char *value, const char *command) {
        FILE *f = userdata;

        fputs("<tr>", f);
        element(f, "th", name);
        element(f, "td", value);
        fputs("</tr>\n", f);
}

static void write_tasks(FILE *f, const char *heading, const Hint *tasks, size_t n) {
        if (n == 0)
                return;

        fputs("<tr>", f);
        element(f, "th", heading);
        fputs("<td><ol>\n", f);
        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *text = task_to_string(tasks + i);

                element(f, "li", text);
        }
        fputs("</ol></td></tr>\n", f);
}

static bool is_class(const char *state) {
        return state && strspn(state, "abcdefghijklmnopqrstuvwxyz-") == strlen(state);
}

static void write_job_section(FILE *f, const JobView *job) {
        const char *state = job->record.state;

        fputs("<h1>Job ", f);
        html_escape(f, job->record.order.job ?: "?");
        fprintf(f, " <span class=\"badge %s\">", is_class(state) ? state : "");
        html_escape(f, state ?: "?");
        fputs("</span></h1>\n<table>\n", f);
        job_fields(job, /* brief= */ false, write_field, f);
        write_tasks(f, NEXT_STEPS_HEADING, job->next_steps, job->n_next_steps);
        write_tasks(f, GIVE_UP_HEADING, job->give_up_steps, job->n_give_up_steps);
        fputs("</table>\n", f);
}

static void write_span(FILE *f, int64_t begun, int64_t ended) {
        char span[32] = "";

        if (begun > 0 && ended >= begun)
                span_to_string((uint64_t) (ended - begun), span);
        fprintf(f, "<td class=\"n\">%s</td>", span);
}

static void write_host(FILE *f, const JobView *job, const char *address) {
        _cleanup_free_ char *host = job_host(job, address);

        html_escape(f, host);
}

static void write_step(FILE *f, const JobView *job, const JobStep *step) {
        const char *address;
        json_t *digest;

        fputs("<tr>", f);
        element(f, "td", step->step);
        element(f, "td", step->why && streq(step->state, "undone") ? "failed, undone" : step->state);
        write_time(f, step->started_usec);
        write_span(f, step->started_usec, step->ended_usec);
        write_span(f, step->undo_usec, step->undone_usec);
        fputs("<td>", f);
        json_object_foreach ((json_t *) step->hosts, address, digest) {
                write_host(f, job, address);
                fputs(" <code>", f);
                html_escape(f, json_string_value(digest) ?: "");
                fputs("</code><br>", f);
        }
        html_escape(f, step->why ?: "");
        fputs("</td></tr>\n", f);
}

static void write_steps(FILE *f, const JobView *job) {
        const BackupNote *backup = job->notes.backup;

        if (job->n_steps == 0)
                return;
        fputs("<h2>Steps</h2>\n<div class=\"wide\"><table "
              "class=\"steps\"><tr><th>Step<th>State<th>Started<th>Took<th>Undo<th>Hosts "
              "changed, "
              "SHA-256 before</tr>\n",
              f);
        FOREACH_ITEM (step, job, steps)
                write_step(f, job, step);
        fputs("</table></div>\n", f);
        if (backup && backup->sha256) {
                fputs("<p>Backup of etcd's data: <code>", f);
                html_escape(f, backup->path ?: "?");
                fprintf(f, "</code>, revision %" PRId64 ", SHA-256 <code>", backup->revision);
                html_escape(f, backup->sha256);
                fputs("</code></p>\n", f);
        }
}

static void write_change(FILE *f, const FileChange *change) {
        const char *diff = change->diff;
        _cleanup_free_ char *title = job_change(change);

        fputs("<p>", f);
        html_escape(f, title);
        STRV_FOREACH (path, change->paths) {
                fputs("<br><code>", f);
                html_escape(f, *path);
                fputs("</code>", f);
        }
        fputs("</p>\n", f);
        if (!diff)
                return;
        fputs("<pre>", f);
        for (size_t n; *diff; diff += n + (diff[n] == '\n')) {
                _cleanup_free_ char *line = xstrndup(diff, n = strcspn(diff, "\n"));

                html_escape(f, line);
                fputc('\n', f);
        }
        fputs("</pre>\n", f);
}

static void write_changes_section(FILE *f, const JobView *job, const json_t *changes) {
        const char *address;
        json_t *list;

        if (!changes)
                fputs("<p>Only root and operators can see which files were changed.</p>\n", f);
        json_object_foreach ((json_t *) changes, address, list) {
                _cleanup_(file_changes_done) FileChanges files = {};

                fputs("<h2>Files on ", f);
                write_host(f, job, address);
                fprintf(f, "%s</h2>\n", job_changes_remark(job));
                if (record_read_array(file_changes_type(), list, &files, NULL) < 0)
                        continue;
                FOREACH_ITEM (change, &files, items)
                        write_change(f, change);
        }
}

static void write_lines(FILE *f, const Report *report) {
        fputs("<h2>Journal</h2>\n", f);
        if (report->n_lines == 0)
                fputs("<p>The journal could not be read, or no longer has any lines of this job.</p>\n", f);
        fputs("<table class=\"log\">\n", f);
        FOREACH_ITEM (line, report, lines) {
                int priority = line->priority;

                fprintf(f, "<tr class=\"p%d\">", priority >= 0 && priority <= 7 ? priority : 6);
                write_time(f, line->usec);
                fputs("<td>", f);
                write_host(f, &report->job, line->host ?: "");
                fputs("</td>", f);
                element(f, "td", line->message);
                fputs("</tr>\n", f);
        }
        fputs("</table>\n", f);
}

static void write_gaps(FILE *f, const Report *report) {
        int64_t sum = 0;
        char span[32];

        FOREACH_ITEM (gap, report, gaps)
                sum += gap->until_usec - gap->from_usec;
        span_to_string(sum > 0 ? (uint64_t) sum : 0, span);
        if (sum > 0)
                fprintf(f,
                        "<p>The cluster took no writes while a voter that the quorum needed was restarted: at most %s, "
                        "in %zu part%s.</p>\n",
                        span, report->n_gaps, report->n_gaps == 1 ? "" : "s");
        else
                fputs("<p>No member that the quorum needed was restarted, and no gap in writes is known.</p>\n", f);
}

static void write_even_time(FILE *f, const Report *report) {
        int64_t sum = 0;
        char span[32];

        FOREACH_ITEM (period, report, tolerance)
                if (period->voters % 2 == 0)
                        sum += period->until_usec - period->from_usec;
        if (sum <= 0)
                return;

        span_to_string((uint64_t) sum, span);
        fprintf(f, "<p>During the job the cluster had an even number of voters for %s.</p>\n", span);
}

char *report_html(const Report *report) {
        const JobView *job = &report->job;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fputs(head, f);
        fputs("<title>dhetcd job ", f);
        html_escape(f, job->record.order.job ?: "?");
        fputs("</title>\n</head>\n<body>\n", f);
        write_job_section(f, job);
        report_svg(f, report);
        write_gaps(f, report);
        write_even_time(f, report);
        write_steps(f, job);
        write_changes_section(f, job, report->changes);
        write_lines(f, report);
        fputs("<footer><p>Written by dhetcd " DHETCD_VERSION " on ", f);
        html_escape(f, report->system ?: "an unknown system");
        fputs(".</p></footer>\n</body>\n</html>\n", f);
        return memstream_finish(&stream);
}
