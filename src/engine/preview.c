/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "preview.h"

#include <assert.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <time.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/node-name.h"
#include "basic/time-of-day.h"
#include "deephaven/installer.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "guidance/job-command.h"
#include "resolve.h"
#include "retry.h"
#include "systemd/admin-timers.h"
#include "systemd/host-state.h"
#include "window.h"

/* An examination listens on the new nodes' ports, so it must have ended when the job's own begins. */
#define QUIET_USEC (3 * 60 * USEC_PER_SEC)
#define AFTER_JOB_USEC (60 * USEC_PER_SEC) /* how long the examinations may delay the end of a job */

#define BOOT_WAIT_MAX (5 * 60 * USEC_PER_SEC)
#define BOOT_PAUSE (10 * USEC_PER_SEC)

int preview_job(Work *w, Error **reterr) {
        assert(!w->transaction);

        return w->steps.steps[0]->apply(w, reterr);
}

/* ---- the wait after a boot ---- */

/* Each preview starts afresh, so a host that was late for one of them does not use up the job's patience. */
static int preview_own_job(Work *w, const char *dir, Error **reterr) {
        const JobOrder order = {
                .kind = w->request->kind->name, .nodes = w->request->named, .options = w->request->options, .uid = -1
        };
        _cleanup_(work_freep) Work *probe = NULL;
        int r;

        r = work_new_probe(&order, w->lookup, dir, w->cancel_fd, &probe, reterr);
        if (r < 0)
                return r;

        probe->shows_plan = true;
        return preview_job(probe, reterr);
}

static int checks_pass(Work *w, void *dir, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = preview_own_job(w, dir, &why);
        if (r >= 0 || r == -ECANCELED)
                return 1;

        (void) fail(reterr, r, "the checks do not pass yet after the boot: %s", error_first_cause(why, r));
        return 0;
}

void preview_await(Work *w, const char *dir) {
        uint64_t half = window_left(w) / 2;
        const Poll poll = { now_boot() + (half < BOOT_WAIT_MAX ? half : BOOT_WAIT_MAX), BOOT_PAUSE, .reports = true };

        if (w->request->options.after_boot && half > 0)
                (void) (work_poll(w, &poll, checks_pass, (char *) dir, /* reterr= */ NULL) < 0);
}

/* ---- schedules ---- */

/* A Work is canceled through one descriptor. This one is readable at the deadline, and whenever the probe's is. */
typedef struct Limit {
        int fd, timer;
} Limit;

static void limit_done(Limit *limit) {
        closep(&limit->fd);
        closep(&limit->timer);
}

static int limit_open(Limit *limit, int cancel_fd, uint64_t deadline) {
        const struct itimerspec at = { .it_value.tv_sec = (time_t) (deadline / USEC_PER_SEC) };
        struct epoll_event readable = { .events = EPOLLIN };

        limit->fd = epoll_create1(EPOLL_CLOEXEC);
        if (limit->fd < 0)
                return -errno;

        limit->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
        if (limit->timer < 0)
                return -errno;

        if (timerfd_settime(limit->timer, TFD_TIMER_ABSTIME, &at, NULL) < 0)
                return -errno;
        if (epoll_ctl(limit->fd, EPOLL_CTL_ADD, limit->timer, &readable) < 0)
                return -errno;
        if (cancel_fd >= 0 && epoll_ctl(limit->fd, EPOLL_CTL_ADD, cancel_fd, &readable) < 0)
                return -errno;
        return 0;
}

/* The job's window is as long as that of the date, but begins now. */
static void add_window(JobOptions *options, const char *until, uint64_t date) {
        uint64_t end;

        tzset();
        if (date == 0 || time_of_day_after(until, date, &end) < 0)
                return;

        job_options_set(options, "window", json_integer((json_int_t) (end - date)));

        job_options_set(options, "deadline", json_integer((json_int_t) (now_real() + end - date)));
}

/* The instance of a manual timer may be a host name, or a typo. */
static int resolve_instances(Work *doctor, char *const *instances, char ***ret, Error **reterr) {
        STRV_FOREACH (instance, instances) {
                char address[ADDRESS_MAX];

                if (!address_canonical(*instance, address)) {
                        int r = resolve_node(doctor, *instance, /* member= */ false, address, reterr);
                        if (r < 0)
                                return r;
                }

                if (address_check(address) < 0 || address_is_local(address) > 0)
                        return fail(reterr, -EINVAL, "%s is not the address of another host", address);
                strv_append_once(ret, address);
        }
        return 0;
}

static int preview_schedule(Work *doctor, const Schedule *schedule, uint64_t date, int cancel_fd, Error **reterr) {
        _cleanup_(job_options_done) JobOptions options = {};
        _cleanup_strv_ char **nodes = NULL;
        _cleanup_(work_freep) Work *w = NULL;
        int r;

        options = job_options_copy(&schedule->options);

        add_window(&options, schedule->until, date);

        r = resolve_instances(doctor, schedule->nodes, &nodes, reterr);
        if (r < 0)
                return r;

        const JobOrder order = { .kind = schedule_kind(&options), .nodes = nodes, .options = options, .uid = -1 };
        r = work_new_probe(&order, doctor->lookup, doctor->dir, cancel_fd, &w, reterr);
        if (r < 0)
                return r;

        return preview_job(w, reterr);
}

/* `date` is 0 if it is unknown, and `refusal` is NULL after a timeout. */
static void add_to_view(View *v, const Schedule *schedule, uint64_t date, const Error *refusal) {
        _cleanup_free_ char *subject = schedule_subject(schedule->nodes, schedule->options.old);
        ViewSchedule *s = v->schedules + v->n_schedules++;

        *s = (ViewSchedule){
                .node = xstrdup(schedule->nodes[0]),
                .description = format("the %s on %s", subject, date > 0 ? SCHEDULE_DATE(date) : schedule->on),
                .refusal = error_copy(refusal),
        };
}

/* What a running job has half done is no cause of a later refusal. What a stuck job has left is one. */
static bool a_job_is_running(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                FOREACH_ITEM (job, &h->facts, open_jobs)
                        if (streq(job->state, "running") || streq(job->state, "queued"))
                                return true;
        return false;
}

static int examine_entry(Work *w, const ScheduleEntry *entry, uint64_t deadline, View *v) {
        _cleanup_(limit_done) Limit limit = { -EBADF, -EBADF };
        const Schedule *schedule = &entry->schedule;
        _cleanup_free_ Error *why = NULL;
        uint64_t date = entry->timer ? entry->next_usec : 0, now = now_real();
        int verdict, r;

        /* Other checks report a schedule that has no date left. An old systemd tells only a fixed date. */
        if (!entry->timer && calendar_dates(schedule->on, now - SCHEDULE_LATE_MAX, &date, 1) == 0)
                return 0;
        if (a_job_is_running(v) || (date > 0 && date < now + QUIET_USEC)) {
                v->schedules_skipped = true;
                return 0;
        }

        r = limit_open(&limit, w->cancel_fd, deadline);
        if (r < 0)
                return r;

        verdict = preview_schedule(w, schedule, date, limit.fd, &why);
        if (verdict >= 0)
                return 0;
        if (verdict != -ECANCELED) {
                add_to_view(v, schedule, date, CAUSE(why, verdict));
                return 0;
        }

        r = work_sleep(w, 0);
        if (r < 0)
                return r;

        v->schedules_skipped = true;
        add_to_view(v, schedule, date, /* refusal= */ NULL);
        return 0;
}

static bool timer_starts_job(const ScheduleList *all, const ScheduleEntry *entry) {
        return entry->timer && entry->next_usec > 0 && schedule_list_find(all, entry->schedule.nodes[0])->timer;
}

/* Manual timers that fire together share one job, which is examined with the first of them. */
static int examine_timer(Work *w, const ScheduleList *all, const ScheduleEntry *entry, uint64_t deadline, View *v) {
        _cleanup_free_ char *dir = installer_configured_dir();
        _cleanup_json_ json_t *options = NULL;
        _cleanup_strv_ char **nodes = NULL;
        ScheduleEntry job = *entry;

        if (!timer_starts_job(all, entry))
                return 0;

        FOREACH_ITEM (other, all, items) {
                if (!timer_starts_job(all, other) || other->next_usec >= entry->next_usec + USEC_PER_SEC ||
                    entry->next_usec >= other->next_usec + USEC_PER_SEC)
                        continue;
                if (other < entry)
                        return 0;
                strv_append(&nodes, other->schedule.nodes[0]);
        }

        if (dir)
                options = json_pack("{sb ss ss}", "timer", 1, "installer-dir", dir, "announced-version", "");
        else
                options = json_pack("{sb}", "timer", 1);

        job.schedule.nodes = nodes;
        job.schedule.options = job_options_parse(options);
        return examine_entry(w, &job, deadline, v);
}

int preview_schedules(Work *w, uint64_t deadline, View *v) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int r;

        assert(!v->schedules);

        add_timers_read(ADD_TIMERS_DIR, &all);

        if (sd_bus_open_system(&bus) < 0 || admin_timers_append(bus, &all) < 0)
                v->schedules_skipped = true;

        v->schedules = xcalloc(all.n_items + 1, sizeof(ViewSchedule));

        FOREACH_ITEM (entry, &all, items) {
                if (entry->unreadable || schedule_is_spent(entry))
                        continue;

                if (entry->timer)
                        r = examine_timer(w, &all, entry, deadline, v);
                else
                        r = examine_entry(w, entry, deadline, v);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Returns NULL for the timer of an administrator, which stores nothing that could be renewed. Caller frees. */
static char *command_to_reschedule(const ScheduleEntry *entry) {
        _cleanup_free_ char *command = NULL;
        JobCommand c;

        if (!entry)
                return NULL;

        c = (JobCommand){ "schedule", entry->schedule.options, entry->schedule.nodes };
        c.options.until = *entry->schedule.until ? entry->schedule.until : NULL;
        c.extra = c.options.retry ? "retry" : NULL;
        c.on = entry->schedule.on;
        command = job_command(&c);
        return format("dhetcd unschedule %s && %s", shell_word(c.nodes[0], "NODE"), command);
}

void preview_add_tasks(Work *w, Tasks *tasks) {
        _cleanup_(schedule_list_done) ScheduleList stored = {};
        _cleanup_(view_done) View v = {};

        if (!job_changes_cluster(w->request->kind) || host_goes_down())
                return;

        (void) (preview_schedules(w, now_boot() + AFTER_JOB_USEC, &v) < 0);
        add_timers_read(ADD_TIMERS_DIR, &stored);

        FOREACH_ITEM (s, &v, schedules) {
                /* The summary already has the result of the job's own schedule. */
                if (!s->refusal || (w->request->options.scheduled_for && strv_contains(w->request->named, s->node)))
                        continue;

                tasks_add(
                        tasks, "reschedule",
                        format("The schedule for %s would now be refused: %s. Fix that, or else schedule the job again",
                               s->description, error_first_cause(s->refusal, -EINVAL)),
                        command_to_reschedule(schedule_list_find(&stored, s->node)));
        }
}
