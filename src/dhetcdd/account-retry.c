/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-retry.h"

#include <fnmatch.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "deephaven/downgrade.h"
#include "disk/calendar.h"
#include "kinds/kinds.h"

static void write_time(FILE *f, const char *how, time_t seconds) {
        char text[64];
        struct tm tm;

        if (localtime_r(&seconds, &tm) && strftime(text, sizeof(text), how, &tm) > 0)
                fputs(text, f);
}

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

/* Suggests a single date, with the weekday, the time and the window of the failed run. */
static void write_date(FILE *f, const char *date, const JobOptions *options) {
        uint64_t deadline = options->deadline;
        struct tm tm = {};

        if (strptime(date, CALENDAR_FIXED_DATE, &tm))
                write_time(f, " --on='%F %H:%M'", next_same_weekday(timegm(&tm)));
        else
                fputs(" --on=DATE", f);
        if (deadline > 0)
                write_time(f, " --until=%H:%M", (time_t) (deadline / USEC_PER_SEC));
}

static void write_options(FILE *f, const JobKind *kind, const JobOptions *options) {
        for (const JobOption *o = kind->options; o->name; o++) {
                const json_t *value = json_object_get(options->json, o->name);
                const char *text = json_string_value(value);

                if (!o->help && !o->required)
                        continue;
                if (json_is_true(value))
                        fprintf(f, " --%s", o->name);
                if (text && !streq(text, o->values[0]))
                        fprintf(f, " --%s=%s", o->name, SHELL_QUOTED(text));
        }
}

static void write_command(FILE *f, const JobKind *kind, const JobOrder *order, const char *date) {
        fprintf(f, "dhetcd %s", date ? "schedule" : kind->name);
        write_options(f, kind, &order->options);
        if (date)
                write_date(f, date, &order->options);
        STRV_FOREACH (node, order->nodes)
                fprintf(f, " %s", *node);
}

int account_add_retry(JobView *view) {
        const JobOrder *order = &view->record.order;
        const JobKind *kind = job_kind_from_string(order->kind);
        const char *date = order->options.scheduled_for;
        const char *unit = order->requested_by ? order->requested_by->unit : NULL;
        _cleanup_free_ char *command = NULL;
        size_t size;
        FILE *f;

        if (!kind || !job_adds_members(kind) || kind->removes || view->record.cancel || view->unfinished_installation)
                return 0;
        if (order->options.incomplete)
                return 0;
        if (view->older_installer || downgrade_check_version("", order->options.announced_version, NULL) < 0)
                return 0;
        /* Such a schedule tries again by itself, and a person who was refused has just typed the command. */
        if (order->options.retry || (!date && !unit && streq(view->record.state, "refused")))
                return 0;

        f = open_memstream(&command, &size);
        if (!f)
                return -ENOMEM;

        if (order->options.timer || (unit && !date && fnmatch("dhetcd-add@*", unit, 0) == 0)) {
                fputs("systemctl start", f);
                STRV_FOREACH (node, order->nodes)
                        fprintf(f, " dhetcd-add@%s", *node);
        } else
                write_command(f, kind, order, date);
        if (fclose(f) != 0)
                return -ENOMEM;

        return job_view_add_command(view, "To retry", command, "fix the cause, then %s again: %s",
                                    date ? "schedule it" : "start it", command);
}
