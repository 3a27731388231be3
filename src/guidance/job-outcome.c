/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-outcome.h"

#include <time.h>

#include "deephaven/downgrade.h"
#include "disk/calendar.h"

#define DATE_SIZE 32U

/* Returns the first future moment with the same local weekday and time. */
static time_t next_same_weekday(time_t moment) {
        const time_t week = (time_t) 7 * 24 * 60 * 60, now = time(NULL);
        struct tm tm;

        if (!localtime_r(&moment, &tm))
                return moment + week;

        tm.tm_mday += 7 * (int) (now > moment ? (now - moment) / week + 1 : 1);
        tm.tm_isdst = -1;
        return mktime(&tm);
}

void job_outcome_complete(JobOutcome *job, Pool **pool) {
        const JobOptions *options = &job->order->options;
        char date[DATE_SIZE];
        struct tm tm = {};
        time_t next;

        if (downgrade_check_version("", options->announced_version, NULL) < 0)
                job->installer_outdated = true;

        if (!options->scheduled_for || !strptime(options->scheduled_for, CALENDAR_FIXED_DATE, &tm))
                return;

        next = next_same_weekday(timegm(&tm));
        if (!localtime_r(&next, &tm) || strftime(date, sizeof(date), "%F %H:%M", &tm) == 0)
                return;

        job->retry_time = pool_strdup(pool, date);
}
