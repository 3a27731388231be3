/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The timeline: steps from the job's record, and from the journal, by host, what was done there, restarts, and how
 * far the learner was behind. */

#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/job-text.h"
#include "report.h"

#define LEFT 190.0
#define LABEL_CHARS 26U /* that surely have room left of it */
#define WIDTH 800.0
#define ROW 20.0
#define LAG_HEIGHT 60.0
#define TICKS 8U
#define TOLERANCE_TEXT_WIDTH 40.0
#define WAIT_WIDTH_MIN 1.5
#define HOSTS_MAX 64U

typedef struct Chart {
        FILE *f;
        int64_t from, until; /* microseconds */
        double y;
        int64_t previous_end; /* of the step that was drawn last */
} Chart;

static double x_of(const Chart *c, int64_t usec) {
        double part = (double) (usec - c->from) / (double) (c->until - c->from);

        return LEFT + WIDTH * (part < 0 ? 0 : part > 1 ? 1 : part);
}

static void include(Chart *c, int64_t usec) {
        if (usec <= 0)
                return;
        c->from = c->from == 0 || usec < c->from ? usec : c->from;
        c->until = usec > c->until ? usec : c->until;
}

static void find_range(Chart *c, const JobView *job) {
        FOREACH_ITEM (step, job, steps) {
                include(c, step->started_usec);
                include(c, step->ended_usec);
                include(c, step->undo_usec);
                include(c, step->undone_usec);
        }
        c->until = c->until > c->from ? c->until : c->from + 1;
}

/* A long IPv6 address is pressed into the room that is there. */
static void label(const Chart *c, const char *text) {
        fprintf(c->f, "<text class=\"label\" x=\"%.1f\" y=\"%.1f\"", LEFT - 8, c->y + ROW - 6);
        if (text_width(text) > LABEL_CHARS)
                fprintf(c->f, " textLength=\"%.1f\" lengthAdjust=\"spacingAndGlyphs\"", LEFT - 12);
        fputc('>', c->f);
        html_escape(c->f, text);
        fputs("</text>\n", c->f);
}

static void bar(const Chart *c, const char *class, int64_t from, int64_t until, const char *title) {
        double x = x_of(c, from), w = x_of(c, until) - x;
        char span[32];

        span_to_string(until > from ? (uint64_t) (until - from) : 0, span);
        fprintf(c->f, "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"><title>", class, x,
                c->y + 3, w > 1.5 ? w : 1.5, ROW - 6);
        html_escape(c->f, title);
        fprintf(c->f, " (%s)</title></rect>\n", span);
}

static const char *class_of(const char *state) {
        static const char *const known[] = { "done", "skipped", "failed", "undone", "undoing", "running" };

        for (size_t i = 0; i < ELEMENTSOF(known); i++)
                if (streq(known[i], state))
                        return known[i];
        return "running";
}

static void draw_step(Chart *c, const JobStep *step) {
        int64_t begun = step->started_usec, ended = step->ended_usec;
        int64_t undo = step->undo_usec, undone = step->undone_usec;
        const char *name = step->step ?: "?", *class = class_of(step->state);
        int64_t stopped = undo ?: c->until;

        /* An undo overwrites the state. A step that had failed keeps its reason. */
        if (undo > 0)
                class = ended == 0 || step->why ? "failed" : "done";

        label(c, name);

        /* A step is recorded as begun only after its checks, which may have to wait. */
        if (c->previous_end > 0 && x_of(c, begun ?: ended) - x_of(c, c->previous_end) > WAIT_WIDTH_MIN)
                bar(c, "waiting", c->previous_end, begun ?: ended, "checks and waits before the step");
        c->previous_end = ended;

        if (begun > 0)
                bar(c, class, begun, ended ?: stopped, name);
        else if (ended > 0)
                bar(c, class, ended, ended, step->why ?: name);
        if (undo > 0)
                bar(c, undone > 0 ? "undone" : "undoing", undo, undone > 0 ? undone : c->until, "undo");
        c->y += ROW;
}

/* ---- by host ---- */

static char **find_timeline_hosts(const Report *report) {
        _cleanup_strv_ char **hosts = NULL;

        FOREACH_ITEM (line, report, lines) {
                const char *host = line->host;

                if (host && strv_length(hosts) < HOSTS_MAX)
                        strv_append_once(&hosts, host);
        }
        return TAKE_PTR(hosts);
}

static void draw_host(Chart *c, const Report *report, const char *host) {
        _cleanup_free_ char *name = job_host(&report->job, host);

        label(c, name);
        FOREACH_ITEM (line, report, lines) {
                int64_t when = line->usec, ended = when;
                bool restart = streq(line->phase, "restarting");

                if (!streq(line->host, host))
                        continue;
                if (restart)
                        ended = report_restarted_at(report, line) ?: c->until;
                bar(c, restart ? "restart" : "event", when, ended, line->message ?: "");
        }
        c->y += ROW;
}

/* ---- the learner ---- */

static int64_t lag_of_line(const ReportLine *line) {
        const LineProgress *p = line->progress;

        if (!streq(line->what, "entries"))
                return -1;
        return p->total > p->done ? p->total - p->done : 0;
}

/* Each learner has a line of its own. */
static void draw_lag_lines(Chart *c, const Report *report, int64_t most) {
        const char *node = NULL;
        bool open = false;

        FOREACH_ITEM (line, report, lines) {
                if (lag_of_line(line) < 0)
                        continue;
                if (!open || !streq(line->node, node))
                        fprintf(c->f, "%s<polyline stroke-linecap=\"round\" class=\"lag\" points=\"",
                                open ? "\"/>\n" : "");
                open = true;
                node = line->node;
                fprintf(c->f, "%.1f,%.1f ", x_of(c, line->usec),
                        c->y + LAG_HEIGHT - 4 -
                                (most > 0 ? (LAG_HEIGHT - 8) * (double) lag_of_line(line) / (double) most : 0));
        }
        if (open)
                fputs("\"/>\n", c->f);
}

static void draw_lag(Chart *c, const Report *report) {
        int64_t most = -1;

        FOREACH_ITEM (line, report, lines)
                most = lag_of_line(line) > most ? lag_of_line(line) : most;
        if (most <= 0) /* the learner had caught up when it was first asked */
                return;
        label(c, "raft lag");
        fprintf(c->f, "<text class=\"note\" x=\"%.1f\" y=\"%.1f\">at most %lld entries</text>\n", LEFT - 8,
                c->y + 2 * ROW - 8, (long long) most);
        draw_lag_lines(c, report, most);
        c->y += LAG_HEIGHT;
}

/* ---- all of it ---- */

static void draw_gaps(Chart *c, const Report *report) {
        if (report->n_gaps == 0)
                return;
        label(c, "no writes");
        FOREACH_ITEM (gap, report, gaps)
                bar(c, "gap", gap->from_usec, gap->until_usec, gap->host ?: "?");
        c->y += ROW;
}

static const char *class_of_tolerance(int64_t tolerance) {
        if (tolerance < 0)
                return "gap";
        return tolerance == 0 ? "exposed" : "tolerant";
}

static void draw_tolerance(Chart *c, const Report *report) {
        if (report->n_tolerance == 0)
                return;
        label(c, "fault tolerance");
        FOREACH_ITEM (period, report, tolerance) {
                int64_t from = period->from_usec, until = period->until_usec, tolerance = period->tolerance,
                        voters = period->voters;
                char title[96];

                (void) snprintf(title, sizeof(title), "voters: %lld; failures tolerated: %lld", (long long) voters,
                                (long long) (tolerance > 0 ? tolerance : 0));
                bar(c, class_of_tolerance(tolerance), from, until, title);
                if (tolerance >= 0 && x_of(c, until) - x_of(c, from) >= TOLERANCE_TEXT_WIDTH)
                        fprintf(c->f, "<text class=\"tick\" x=\"%.1f\" y=\"%.1f\">%lld of %lld</text>\n",
                                (x_of(c, from) + x_of(c, until)) / 2, c->y + ROW - 6, (long long) tolerance,
                                (long long) voters);
        }
        c->y += ROW;
}

static void draw_axis(const Chart *c, double top) {
        for (unsigned i = 0; i <= TICKS; i++) {
                uint64_t usec = (uint64_t) (c->until - c->from) * i / TICKS;
                double x = LEFT + WIDTH * i / TICKS;
                char span[32];

                span_to_string(usec, span);
                fprintf(c->f,
                        "<line class=\"grid\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>"
                        "<text class=\"tick\" x=\"%.1f\" y=\"%.1f\">%s</text>\n",
                        x, top, x, c->y, x, top - 6, i == 0 ? "0" : span);
        }
}

/* Explains the colours that the picture has. */
static void write_legend(FILE *f, const char *picture) {
        static const char *const meanings[][2] = {
                { "done", "step done" },
                { "waiting", "checks and waits before a step" },
                { "running", "step running" },
                { "skipped", "step skipped" },
                { "failed", "step failed" },
                { "undoing", "being rolled back" },
                { "undone", "undo" },
                { "event", "journal line of a host" },
                { "restart", "etcd restarts" },
                { "gap", "no writes" },
                { "exposed", "tolerates no failure" },
                { "tolerant", "tolerates at least one failure" },
                { "lag", "entries by which the new node lags" },
        };

        fputs("<p class=\"legend\">", f);
        for (size_t i = 0; i < ELEMENTSOF(meanings); i++) {
                char attribute[32];

                (void) snprintf(attribute, sizeof(attribute), " class=\"%s\"", meanings[i][0]);
                if (strstr(picture, attribute))
                        fprintf(f,
                                "<span><svg viewBox=\"0 0 14 9\" aria-hidden=\"true\"><path%s "
                                "d=\"%s\"/></svg>%s</span> ",
                                attribute, streq(meanings[i][0], "lag") ? "M0 1L14 8" : "M0 0H14V9H0Z", meanings[i][1]);
        }
        fputs("</p>\n", f);
}

void report_svg(FILE *f, const Report *report) {
        const JobView *job = &report->job;
        _cleanup_strv_ char **hosts = find_timeline_hosts(report);
        _cleanup_free_ char *body = NULL;
        MemStream stream;
        Chart c = { .y = 24 };

        if (job->n_steps == 0)
                return;
        find_range(&c, job);
        c.f = memstream_open(&stream);

        FOREACH_ITEM (step, job, steps)
                draw_step(&c, step);
        STRV_FOREACH (host, hosts)
                draw_host(&c, report, *host);
        draw_tolerance(&c, report);
        draw_gaps(&c, report);
        draw_lag(&c, report);
        draw_axis(&c, 24);
        body = memstream_finish(&stream);
        fprintf(f,
                "<div class=\"wide\"><svg viewBox=\"0 0 %.0f %.0f\" role=\"img\" "
                "aria-label=\"Timeline\">\n%s</svg></div>\n",
                LEFT + WIDTH + 40, c.y + 8, body);
        write_legend(f, body);
}
