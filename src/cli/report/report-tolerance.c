/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The fault tolerance over time, from the member lists that the job has read and from its restarts. */

#include "report.h"

/* Returns the earlier of `next` and `usec`, where `usec` counts only if it lies after `now`. */
static int64_t next_change(int64_t now, int64_t next, int64_t usec) {
        return usec > now && usec < next ? usec : next;
}

static TolerancePeriod period_from(const JobView *job, int64_t from, int64_t end) {
        int64_t voters = 0, down = 0, until = end;

        FOREACH_ITEM (entry, &job->notes, voter_history) {
                int64_t usec = (int64_t) entry->usec;

                until = next_change(from, until, usec);
                if (usec > from)
                        continue;
                voters = entry->voters;
                down = entry->dead;
        }
        FOREACH_ITEM (entry, &job->notes, restarts) {
                int64_t stopped = (int64_t) entry->from_usec, back = (int64_t) entry->until_usec ?: end;

                until = next_change(from, until, stopped);
                until = next_change(from, until, back);
                down += stopped <= from && from < back;
        }
        return (TolerancePeriod){ from, until, voters, .tolerance = voters - down - (voters / 2 + 1) };
}

void report_find_tolerance(Report *report) {
        const JobView *job = &report->job;
        int64_t from = job->notes.n_voter_history > 0 ? (int64_t) job->notes.voter_history->usec : 0;
        int64_t end = (int64_t) (job->record.ended_usec ?: now_real());

        /* A period begins with a member list, or at either end of a restart. */
        report->n_tolerance = 0;
        report->tolerance = pool_calloc(&report->pool, job->notes.n_voter_history + 2 * job->notes.n_restarts,
                                        sizeof(TolerancePeriod));

        while (from > 0 && from < end) {
                TolerancePeriod period = period_from(job, from, end);

                report->tolerance[report->n_tolerance++] = period;
                from = period.until_usec;
        }
}
