/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-retry.h"

#include <fnmatch.h>
#include <time.h>

#include "basic/string-util.h"
#include "deephaven/downgrade.h"
#include "disk/calendar.h"
#include "kinds/kinds.h"
#include "protocol/job-command.h"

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

/* Suggests a single date, with the weekday and the time of the failed run. */
static const char *suggest_date(const char *scheduled_for, char ret[static DATE_SIZE]) {
        struct tm tm = {};
        time_t next;

        if (!strptime(scheduled_for, CALENDAR_FIXED_DATE, &tm))
                return "DATE";

        next = next_same_weekday(timegm(&tm));
        return localtime_r(&next, &tm) && strftime(ret, DATE_SIZE, "%F %H:%M", &tm) > 0 ? ret : "DATE";
}

static char *command_to_retry(const JobOrder *order, const char *unit) {
        const char *date = order->options.scheduled_for;
        _cleanup_free_ char *units = NULL;
        char buffer[DATE_SIZE];

        if (date)
                return job_command(
                        &(JobCommand){ "schedule", order->options, order->nodes, .on = suggest_date(date, buffer) });
        if (!order->options.timer && fnmatch("dhetcd-add@*", unit ?: "", 0) != 0)
                return job_command(&(JobCommand){ order->kind, order->options, order->nodes });

        units = strv_join(order->nodes, " dhetcd-add@");
        return units ? format("systemctl start dhetcd-add@%s", units) : NULL;
}

int account_add_retry(JobView *view) {
        const JobOrder *order = &view->record.order;
        const JobKind *kind = job_kind_from_string(order->kind);
        const char *date = order->options.scheduled_for;
        const char *unit = order->requested_by ? order->requested_by->unit : NULL;
        _cleanup_free_ char *command = NULL;

        if (!kind || !job_adds_members(kind) || kind->removes || view->record.cancel || view->unfinished_installation)
                return 0;
        if (order->options.incomplete)
                return 0;
        if (view->older_installer || downgrade_check_version("", order->options.announced_version, NULL) < 0)
                return 0;
        /* Such a schedule tries again by itself, and a person who was refused has just typed the command. */
        if (order->options.retry || (!date && !unit && streq(view->record.state, "refused")))
                return 0;

        command = command_to_retry(order, unit);
        if (!command)
                return -ENOMEM;

        return job_view_add_command(view, ACCOUNT_RETRY_LABEL, command, "fix the cause, then %s again: %s",
                                    date ? "schedule it" : "start it", command);
}
