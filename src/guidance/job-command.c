/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-command.h"

#include <time.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "disk/backup/scratch-file.h"
#include "disk/calendar.h"
#include "protocol/job-kind.h"

#define DATE_SIZE 32U

/* Returns the first future moment with the same local weekday and time. */
static time_t next_same_weekday(time_t moment) {
        const time_t week = (time_t) 7 * 24 * 60 * 60, now = time(NULL);
        struct tm tm;

        if (moment > now) /* A wrong clock has started the job early. */
                return moment;
        if (!localtime_r(&moment, &tm))
                return moment + week;

        tm.tm_mday += 7 * (int) ((now - moment) / week + 1);
        tm.tm_isdst = -1;
        return mktime(&tm);
}

char *same_time_next_week(const JobOptions *options) {
        char date[DATE_SIZE];
        struct tm tm = {};
        time_t next;

        if (!options->scheduled_for || !strptime(options->scheduled_for, CALENDAR_FIXED_DATE, &tm))
                return NULL;

        next = next_same_weekday(timegm(&tm));
        if (!localtime_r(&next, &tm) || strftime(date, sizeof(date), "%F %H:%M", &tm) == 0)
                return NULL;
        return xstrdup(date);
}

static void write_word(FILE *f, const char *word) {
        fputs(shell_word(word, NULL) || streq(word, "-") ? word : SHELL_QUOTED(word), f);
}

static bool is_replaced(const char *name, const char *extra) {
        return extra && strcspn(extra, "=") == strlen(name) && strncmp(extra, name, strlen(name)) == 0;
}

/* A new schedule gets a new window. The advice of a scheduled job is read after its window, even if that is still open
 * when the advice is written. */
static const char *find_until(const JobCommand *c) {
        if (c->on)
                return c->options.until;
        return !job_is_unattended(&c->options) && c->options.deadline > now_real() ? c->options.until : NULL;
}

/* A job's options include the configured defaults. The usual default is left out, to keep the command short. */
static const char *find_restart(const JobOptions *options) {
        return options->overrides_restart || streq(options->restart, "always") ? options->restart : NULL;
}

/* The copy of a piped backup is removed when its command ends, so the backup has to be piped in again. */
static const char *find_backup(const JobOptions *options) {
        return options->backup && strstr(options->backup, "/" SCRATCH_FILE_PREFIX) ? "-" : options->backup;
}

static bool is_replacement(const JobCommand *c) {
        return job_is_replacement(c->verb) || (streq(c->verb, "schedule") && c->options.old);
}

static void write_options(FILE *f, const JobCommand *c) {
        const JobOptions *o = &c->options;
        bool installs = streq(c->verb, "install"), replaces = is_replacement(c);
        bool only_etcd = streq(c->verb, "replace") || streq(c->verb, "add");
        bool adds = only_etcd || replaces || streq(c->verb, "grow") || streq(c->verb, "rehearse") ||
                    streq(c->verb, "schedule");
        bool other = !adds && !installs; /* Such a verb only repeats its own job, so it accepts that job's options. */
        const struct {
                const char *name;
                bool accepted, flag;
                const char *value;
        } table[] = {
                { "no-ssh-check", !only_etcd, o->no_ssh_check },
                { "all-roles", replaces && !only_etcd, o->all_roles },
                { "expect", installs, .value = o->expect },
                { "restart", adds, .value = find_restart(o) },
                { "move-data-aside", adds, o->move_data_aside },
                { "require-odd", adds, o->require_odd },
                { "no-wait", adds, o->no_wait },
                { "on", adds, .value = c->on },
                { "until", adds, .value = find_until(c) },
                { "yes-i-lose-quorum", other, o->confirmed },
                { "compact", other, o->compact },
                { "others-are-off", other, o->others_are_off },
                { "leave-out", other, .value = o->leave_out },
                { "without-authentication", other, o->without_auth },
                { "from-snapshot", streq(c->verb, "rescue"), .value = find_backup(o) },
                { "first-phase", other, o->pauses },
                { "start-over", other, o->starts_over },
                { "continue", other, o->resumes },
                { "drop-names", other, o->drops_names },
                { "partial", other, o->partial },
                { "of-job", other, .value = o->of_job },
                { "force", replaces || other, o->force },
                { "reason", true, .value = o->request_reason },
        };

        if (o->installer_dir && !only_etcd)
                fprintf(f, " --installer-dir=%s", SHELL_QUOTED(o->installer_dir));

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                if (!table[i].accepted || !(table[i].flag || table[i].value) || is_replaced(table[i].name, c->extra))
                        continue;

                fprintf(f, " --%s%s", table[i].name, table[i].value ? "=" : "");
                if (table[i].value)
                        write_word(f, table[i].value);
        }
}

static void write_argument(FILE *f, const char *argument) {
        if (!argument)
                return;

        fputc(' ', f);
        write_word(f, argument);
}

char *job_command(const JobCommand *c) {
        bool replaces = is_replacement(c);
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fprintf(f, "dhetcd %s%s%s%s", replaces && streq(c->verb, "schedule") ? "schedule " : "",
                replaces ? "replace" : c->verb, c->extra ? " --" : "", c->extra ?: "");
        write_options(f, c);
        write_argument(f, replaces ? c->options.old : NULL);
        write_argument(f, streq(c->verb, "restore") ? find_backup(&c->options) : NULL);
        write_argument(f, streq(c->verb, "restore") || streq(c->verb, "rescue") ? c->options.ends_job : NULL);
        STRV_FOREACH (node, c->nodes)
                write_argument(f, *node);

        return memstream_finish(&stream);
}

char *job_command_scheduled(const JobCommand *c, const char *on) {
        _cleanup_free_ char *command = NULL;
        JobCommand schedule = *c;

        if (!is_replacement(c))
                schedule.options.old = NULL;
        schedule.verb = "schedule";
        schedule.on = on ?: "DATE";
        command = job_command(&schedule);

        /* A recurring schedule still exists, and would refuse another one. */
        return c->options.retry ? format("dhetcd unschedule %s && %s", c->nodes[0], command) : TAKE_PTR(command);
}

Advice *advise_job(const char *host, const char *purpose, const JobCommand *command) {
        _cleanup_free_ char *on = same_time_next_week(&command->options), *text = NULL;

        /* Whether the installer can wait depends on how the job leaves Deephaven, so only the next steps say that. */
        if (on && streq(command->verb, "install"))
                return NULL;

        if (on && (streq(command->verb, "grow") || streq(command->verb, KIND_REPLACE_INSTALL)))
                text = job_command_scheduled(command, on);
        else
                text = job_command(command);
        return advise_on(host, purpose, "%s", text);
}

Advice *advise_removal_then_growth(const char *old, const JobOptions *options, char *const *nodes) {
        return advice_join(advise("To use the installer, first remove the dead member, which cannot be rolled back",
                                  "dhetcd remove %s", old),
                           advise_job(/* host= */ NULL,
                                      "Then set the host up again, and add it, which may stop Deephaven",
                                      &(JobCommand){ "grow", *options, nodes }));
}
