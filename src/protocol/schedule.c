/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "schedule.h"

#include "job-kind.h"

DEFINE_RECORD(Schedule, schedule,
        FIELD(nodes, .required = true),
        FIELD_RECORD(options, job_options, .required = true),
        FIELD(on, .required = true),
        FIELD(until, .required = true),
        FIELD(uid),
        FIELD_RECORD(requested_by, requester),
        FIELD(made_usec, .empty = EMPTY_OMIT));

DEFINE_RECORD(ScheduleTurn, schedule_turn,
        FIELD(on, .required = true),
        FIELD(job, .required = true),
        FIELD(date_usec),
        FIELD(usec),
        FIELD(missed));

DEFINE_RECORD(ScheduleEntry, schedule_entry,
        FIELD_RECORD(schedule, schedule, .flat = true),
        FIELD(timer),
        FIELD(unreadable),
        FIELD(calendar),
        FIELD(since_usec),
        FIELD_RECORD(last, schedule_turn),
        FIELD(asked_usec),
        FIELD(armed),
        FIELD(fault),
        FIELD(waits_for, .empty = EMPTY_OMIT),
        FIELD(persistent, .empty = EMPTY_OMIT),
        FIELD(next_usec));

DEFINE_RECORD(ScheduleList, schedule_list,
        FIELD_LIST(items, schedule_entry));

const char *schedule_kind(const JobOptions *options) {
        if (options->old)
                return options->installer_dir ? KIND_REPLACE_INSTALL : "replace";
        return options->installer_dir ? "grow" : "add";
}

char *schedule_subject(char *const *nodes, const char *old) {
        _cleanup_free_ char *all = strv_join(nodes, ", ");

        return old ? format("replacement of %s with %s", SHORT(old), all) : format("addition of %s", all);
}

bool schedules_coincide(const Schedule *a, const Schedule *b) {
        STRV_FOREACH (node, a->nodes)
                if (!strv_contains(b->nodes, *node))
                        return false;
        return strv_length(a->nodes) == strv_length(b->nodes) && streq(a->on, b->on) && streq(a->until, b->until);
}

static JobOptions copy_without_approval(const JobOptions *options) {
        JobOptions copy = job_options_copy(options);

        job_options_remove(&copy, OPTION_SCHEDULED_CNF);
        job_options_remove(&copy, "announced-version");
        job_options_remove(&copy, "downgrade");
        return copy;
}

bool schedules_have_same_options(const Schedule *a, const Schedule *b) {
        _cleanup_(job_options_done) JobOptions of_a = copy_without_approval(&a->options);
        _cleanup_(job_options_done) JobOptions of_b = copy_without_approval(&b->options);

        return json_equal(of_a.json, of_b.json);
}

const ScheduleEntry *schedule_list_find(const ScheduleList *list, const char *node) {
        FOREACH_ITEM (entry, list, items)
                if (strv_contains(entry->schedule.nodes, node))
                        return entry;
        return NULL;
}

const TimerFault timer_persistent = {
        .text = "has Persistent=true, so a boot, a restart of the timer or a change of its time can start the job "
                "immediately. Remove that setting unless you want this",
        .verb = "edit",
};

const TimerFault *timer_fault_find(const char *id) {
        static const TimerFault faults[] = {
                { TIMER_NO_TIME, "will not fire, because it has no valid OnCalendar= setting", "edit" },
                { TIMER_STOPPED, "will not fire, because it is stopped or masked", "status" },
                { TIMER_NOT_ARMED, "has elapsed, and will not fire at its new time until it is restarted", "restart" },
                { TIMER_EXPIRED, "will not fire, because its time is in the past", "edit" },
                { TIMER_RANDOM_DELAY,
                  "has RandomizedDelaySec=, so its node will be added in a separate job from the nodes of other timers",
                  "edit" },
                { TIMER_BLOCKED, "starts no job while a schedule names its node, even a missed one", "cat" },
                { TIMER_OVERRIDDEN, "is not armed for the scheduled time, because a drop-in changes it", "cat" },
                { TIMER_WAITING, "cannot fire while systemd delays its start", "status" },
        };

        for (size_t i = 0; i < ELEMENTSOF(faults); i++)
                if (streq(faults[i].id, id))
                        return faults + i;
        return NULL;
}

static bool names_awaited_units(const TimerFault *fault, char *const *waits_for) {
        return streq(fault->id, TIMER_WAITING) && strv_length(waits_for) > 0;
}

char *timer_fault_text(const TimerFault *fault, const char *timer, char *const *waits_for) {
        _cleanup_free_ char *units = NULL;

        if (!names_awaited_units(fault, waits_for))
                return format("%s %s", SHORT(timer), fault->text);

        units = strv_join_and(waits_for);
        return format("%s %s. It is waiting for %s", SHORT(timer), fault->text, SHORT(units));
}

const char *timer_fault_unit(const TimerFault *fault, const char *timer, char *const *waits_for) {
        return names_awaited_units(fault, waits_for) ? waits_for[strv_length(waits_for) - 1] : timer;
}
