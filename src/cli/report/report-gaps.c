/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* When the cluster took no writes: while a voter restarted that the quorum needed. */

#include "basic/string-util.h"
#include "report.h"

/* ---- jobs of dhetcd 1.0.0, whose records have no restarts ---- */

static size_t count_members_before(const JobView *job) {
        size_t members = 0;

        FOREACH_ITEM (host, job, hosts)
                members += host->before;
        return members;
}

/* Members are restarted by "trust-new-ca", which changes each living one and no other host, while a dead one still
 * counts; and by "restart", which restarts every voter, the new ones too. */
static bool was_needed_at(const Report *report, int64_t usec) {
        const JobStep *restart = job_view_find_step(&report->job, "restart");
        const JobStep *trust = job_view_find_step(&report->job, "trust-new-ca");
        int64_t begun = restart ? restart->started_usec : 0;
        _cleanup_json_ json_t *hosts = json_object();
        size_t alive, voters;

        if (begun == 0 || usec < begun) {
                alive = trust ? json_object_size(trust->hosts) : 0;
                voters = count_members_before(&report->job) ?: alive;
        } else {
                FOREACH_ITEM (line, report, lines)
                        if (line->usec >= begun && streq(line->phase, "restarting"))
                                (void) json_object_set_new(hosts, line->host ?: "", json_true());
                voters = alive = json_object_size(hosts);
        }
        return alive > 0 && alive <= voters / 2 + 1;
}

int64_t report_restarted_at(const Report *report, const ReportLine *first) {
        for (const ReportLine *line = first; line < report->lines + report->n_lines; line++)
                if (streq(line->host, first->host) && streq(line->phase, "restarted"))
                        return line->usec;
        return 0;
}

static void gaps_of_lines(Report *report) {
        FOREACH_ITEM (line, report, lines) {
                int64_t until;

                if (!line->host || !streq(line->phase, "restarting") || !was_needed_at(report, line->usec))
                        continue;

                until = report_restarted_at(report, line);
                if (until > line->usec)
                        report->gaps[report->n_gaps++] = (WriteGap){ line->host, line->usec, until };
        }
}

/* ---- from the job's record ---- */

void report_find_gaps(Report *report) {
        const JobView *job = &report->job;
        /* A restart whose end the job has not seen counts until the job's end, or until now. */
        uint64_t end = job->record.ended_usec ?: now_real();

        report->n_gaps = 0;
        report->gaps = pool_calloc(&report->pool, job->notes.restarts ? job->notes.n_restarts : report->n_lines,
                                   sizeof(WriteGap));

        if (!job->notes.restarts)
                gaps_of_lines(report);
        FOREACH_ITEM (restart, &job->notes, restarts)
                if (restart->outage)
                        report->gaps[report->n_gaps++] = (WriteGap){
                                .host = restart->host,
                                .from_usec = (int64_t) restart->from_usec,
                                .until_usec = (int64_t) (restart->until_usec ?: end),
                        };
}
