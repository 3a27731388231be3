/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A date's job is saved first, with the date among its options. Then the schedule gets a note of the job. After a crash
 * between the two writes, the job is found by its date. The note outlives the job's record, which may be pruned. */

#include "scheduled-job.h"

#include "basic/advice.h"
#include "basic/event.h"
#include "dhetcdd/job-policy.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "guidance/job-outcome.h"
#include "kinds/kinds.h"
#include "protocol/status-text.h"
#include "request.h"
#include "systemd/timer-state.h"
#include "systemd/unit-queue.h"
#include "transitions.h"

#define JUST_BOOTED (5 * 60 * USEC_PER_SEC)

const JobKind *scheduled_kind(const Schedule *schedule) {
        return job_kind_from_string(schedule_kind(&schedule->options));
}

/* The job belongs to whoever scheduled it. */
static Requester requester_of(const Schedule *schedule, const Job *j, const char *unit) {
        return (Requester){ .user = schedule->requested_by ? schedule->requested_by->user : j->record.order.user,
                            .unit = unit };
}

/* Without a date, the window begins now. */
static int make_job(const Schedule *schedule, const DueDate *due, Job **ret, Error **reterr) {
        _cleanup_(job_options_done) JobOptions options = job_options_copy(&schedule->options);
        char date[CALENDAR_FIXED_SIZE];
        int r;

        if (*schedule->until)
                job_options_set(&options, "until", json_string(schedule->until));

        /* Without a date, a person has started the job, and may have edited cluster.cnf for it. */
        if (!due)
                job_options_remove(&options, OPTION_SCHEDULED_CNF);

        r = job_request_window(&options, reterr);
        if (r < 0)
                return r;

        if (due)
                job_options_set(&options, "scheduled-for", json_string(calendar_fix(due->open ?: due->first, date)));
        if (due && due->window_end > 0)
                job_options_set(&options, "deadline", json_integer((json_int_t) due->window_end));

        return job_new(scheduled_kind(schedule), schedule->nodes, &options, schedule->uid, ret);
}

static int enqueue(JobStore *s, const Schedule *schedule, const DueDate *due, bool after_boot, const char *unit,
                   Job **ret, Error **reterr) {
        _cleanup_(job_freep) Job *j = NULL;
        Requester by;
        int r;

        r = schedule->options.no_wait ? job_check_idle(&s->queue, /* yielding= */ NULL, reterr) : 0;
        if (r < 0)
                return r;

        r = make_job(schedule, due, &j, reterr);
        if (r < 0)
                return r;

        if (after_boot)
                job_options_set(&j->record.order.options, OPTION_AFTER_BOOT, json_true());

        job_add_requesting_unit(j, unit);

        by = requester_of(schedule, j, unit);
        r = job_enqueue(s, j, &by, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(j);
        return 0;
}

/* ---- a date that was missed ---- */

static char *describe_inactive_timer(sd_bus *bus, const char *timer) {
        _cleanup_strv_ char **awaited = NULL;

        if (unit_list_awaited(bus, timer, &awaited) >= 0 && awaited)
                return timer_fault_text(timer_fault_find(TIMER_WAITING), timer, awaited);
        return format("%s is stopped or masked", timer);
}

static char *describe_miss(sd_bus *bus, ScheduleMiss miss, const DueDate *due, uint64_t since, const char *timer,
                           const TimerState *state) {
        bool booted = state->boot_usec > (due->open ?: due->first) && state->boot_usec > since;

        if (miss == MISS_TIMER_OFF)
                return describe_inactive_timer(bus, timer);
        if (miss == MISS_TIMER_MOVED)
                return format("%s did not fire at that time", timer);
        if (booted && due->window_end > 0)
                return format("this host was booted at %s, and the maintenance window ended at %s",
                              SCHEDULE_DATE(state->boot_usec), SCHEDULE_DATE(due->window_end));
        if (booted)
                return format("this host was booted at %s, and a schedule without --until is not started late",
                              SCHEDULE_DATE(state->boot_usec));
        if (due->window_end > 0)
                return format("its maintenance window ended at %s", SCHEDULE_DATE(due->window_end));
        return xstrdup("that time has passed, and a schedule without --until is not started late");
}

/* Programs find the command among the hints, so the error repeats the job's only next step. */
static Advice *advise_addition(const Job *j) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(pool_freep) Pool *pool = NULL;
        const JobRecord record = job_to_record(j);
        JobOutcome job = { .kind = j->kind, .order = &record.order, .state = JOB_REFUSED };

        job_outcome_complete(&job, &pool);
        next_steps_find(&(Situation){ &job }, &steps);
        if (steps.next.n == 0)
                return NULL;

        return advise(steps.next.items->text, "%s", steps.next.items->command);
}

static int refuse(JobStore *s, const Schedule *schedule, const DueDate *due, const char *unit, const char *cause,
                  Job **ret, Error **reterr) {
        _cleanup_free_ char *subject = schedule_subject(schedule->nodes, schedule->options.old);
        _cleanup_free_ Error *text = NULL;
        uint64_t date = due->open ?: due->first;
        _cleanup_(job_freep) Job *j = NULL;
        Requester by;
        int r;

        r = make_job(schedule, due, &j, reterr);
        if (r < 0)
                return r;

        job_options_set(&j->record.order.options, "missed", json_true());

        text = error_new("the schedule for %s was missed: %s", SCHEDULE_DATE(date), cause, advise_addition(j));

        log_event(EVENT_JOB_MISSED, LOG_WARNING, &(EventContext){ .job = j->id, .node = schedule->nodes[0] },
                  "The %s was scheduled for %s, but was not started: %s", subject, SCHEDULE_DATE(date), cause);

        by = requester_of(schedule, j, unit);
        r = job_add_refused(s, j, &by, text, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(j);
        return 0;
}

/* ---- one job for each date ---- */

/* A release before 1.3.0 stored no date with a job, and made no note of it. */
static bool is_job_of_date(const Job *j, const ScheduleEntry *entry, const DueDate *due, uint64_t now) {
        const char *date = j->record.order.options.scheduled_for;
        char buffer[CALENDAR_FIXED_SIZE];

        if (!job_adds_members(j->kind) || !streq(j->record.order.nodes[0], entry->schedule.nodes[0]))
                return false;
        if (date)
                return streq(date, calendar_fix(due->open ?: due->first, buffer));
        return entry->schedule.made_usec == 0 && j->record.order.queued_usec + USEC_PER_SEC >= due->first &&
               j->record.order.queued_usec <= now;
}

static Job *find_job_of_date(const JobStore *s, const ScheduleEntry *entry, const DueDate *due, uint64_t now) {
        for (size_t i = s->queue.n; i > 0; i--)
                if (is_job_of_date(s->queue.jobs[i - 1], entry, due, now))
                        return s->queue.jobs[i - 1];
        return NULL;
}

/* A missed date's job is refused without a log, whereas a job that a worker has refused has a log. */
static bool was_missed(const JobStore *s, const Job *j) {
        TxnState log;

        return j->state == JOB_REFUSED && job_log_state(j, s->dir, &log, NULL, NULL) >= 0 && log == TXN_EMPTY;
}

static void note_job(const ScheduleEntry *entry, const DueDate *due, const Job *j, bool missed) {
        uint64_t date = due->open ?: due->first;
        bool dated = j->record.order.options.scheduled_for;
        _cleanup_free_ Error *why = NULL;
        ScheduleTurn turn = {
                .on = entry->schedule.on,
                .job = j->id,
                .date_usec = dated ? date : due->first,
                .missed = missed,
        };
        int r;

        turn.usec = j->record.order.queued_usec > turn.date_usec ? j->record.order.queued_usec : turn.date_usec;
        r = add_timer_note(ADD_TIMERS_DIR, entry->schedule.nodes[0], &turn, &why);
        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                          "Job %s could not be noted in its schedule: %s", j->id, error_text(why, r));
}

/* Records a refused job for the date. A caller with --no-wait still gets -EBUSY. The error's text begins like that of a
 * unit whose job has ended, so that dhetcd-failed@.service does not report the job again. */
static int refuse_as_busy(JobStore *s, const ScheduleEntry *entry, const DueDate *due, const char *unit, int error,
                          Error **reterr) {
        const char *cause = error == -EBUSY ? "another job was running, and the schedule has --no-wait"
                                            : "too many jobs were queued";
        Job *j;
        int r;

        r = refuse(s, &entry->schedule, due, unit, cause, &j, reterr);
        if (r < 0)
                return r;

        note_job(entry, due, j, /* missed= */ true);
        return fail(reterr, -EBUSY, JOB_END_PREFIX("%s", "refused") "%s", j->id, CAUSE(j->record.problem, -EBUSY));
}

/* After a power cut, etcd and the other hosts need time. */
static bool has_just_booted(const ScheduleEntry *entry, const TimerState *timer) {
        return timer->boot_usec >= entry->since_usec && timer->boot_usec + JUST_BOOTED > now_real();
}

bool schedule_is_due_after_boot(sd_bus *bus, const ScheduleEntry *entry) {
        _cleanup_free_ char *timer = add_timer_name(entry->schedule.nodes[0]);
        TimerState state;
        DueDate due;

        if (timer_read_state(bus, timer, &state) < 0 || state.boot_usec < entry->since_usec)
                return false;
        return schedule_due(entry, now_real(), /* asked= */ true, &due) > 0;
}

static int start_due(JobStore *s, const ScheduleEntry *entry, const DueDate *due, const char *unit, Job **ret,
                     Error **reterr) {
        _cleanup_free_ char *timer = add_timer_name(entry->schedule.nodes[0]), *cause = NULL;
        TimerState state;
        ScheduleMiss miss;
        int r;

        r = timer_read_state(s->bus, timer, &state);
        if (r < 0)
                return fail(reterr, -EIO, "The state of %s is unknown: %s", timer, strerror(-r));

        miss = schedule_judge(entry, due, state.active ? state.started_usec : 0, state.elapsed_usec, now_real());
        if (miss == MISS_NONE)
                r = enqueue(s, &entry->schedule, due, has_just_booted(entry, &state), unit, ret, reterr);
        else {
                cause = describe_miss(s->bus, miss, due, entry->since_usec, timer, &state);
                r = refuse(s, &entry->schedule, due, unit, cause, ret, reterr);
        }
        if (r == -EBUSY || r == -EXFULL)
                return refuse_as_busy(s, entry, due, unit, r, reterr);
        if (r < 0)
                return r;

        note_job(entry, due, *ret, miss != MISS_NONE);
        return 0;
}

int scheduled_job_start(JobStore *s, const ScheduleEntry *entry, const char *unit, Job **ret, Error **reterr) {
        _cleanup_free_ char *service = add_timer_service(entry->schedule.nodes[0]);
        uint64_t now = now_real();
        DueDate due;
        Job *j;
        int r;

        /* The schedule may have been made anew while its service waited. */
        r = schedule_due(entry, now, /* asked= */ true, &due);
        if (r <= 0 && streq(unit, service))
                return fail(reterr, -EINVAL, "The schedule of %s is not due", entry->schedule.nodes[0]);
        if (r <= 0)
                return enqueue(s, &entry->schedule, NULL, /* after_boot= */ false, unit, ret, reterr);

        j = find_job_of_date(s, entry, &due, now);
        if (!j)
                return start_due(s, entry, &due, unit, ret, reterr);

        note_job(entry, &due, j, was_missed(s, j));
        *ret = j;
        return 0;
}
