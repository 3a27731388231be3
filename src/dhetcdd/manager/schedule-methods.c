/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "methods.h"

#include <sys/random.h>

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/advice.h"
#include "basic/record-array.h"
#include "basic/time-of-day.h"
#include "caller.h"
#include "deephaven/cnf/cnf-approval.h"
#include "dhetcdd/job-policy.h"
#include "deephaven/installation-host.h"
#include "disk/add-timer.h"
#include "disk/schedule-dates.h"
#include "kinds/kinds.h"
#include "reply.h"
#include "scheduled-job.h"
#include "schedules.h"
#include "systemd/admin-timers.h"

#define NAMES_MAX 64U /* a request with more options is refused */

int manager_method_list_schedules(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_json_ json_t *json = NULL;
        Manager *m = userdata;
        int r;

        schedules_load(&all);

        r = admin_timers_append(m->store.bus, &all);
        if (r < 0)
                return r;

        json = record_write_array(schedule_list_type(), &all);
        return manager_reply_json(message, json);
}

/* Schedule has no argument for the kind of job: the names of its options tell the kind. */
static int find_kind(sd_bus_message *message, const JobKind **ret) {
        JobOptions options = {};
        const char *name;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = sd_bus_message_skip(message, "as");
        if (r < 0)
                return r;
        r = sd_bus_message_enter_container(message, 'a', "{sv}");
        if (r < 0)
                return r;

        for (unsigned n = 0; n < NAMES_MAX && sd_bus_message_enter_container(message, 'e', "sv") > 0; n++) {
                r = sd_bus_message_read_basic(message, 's', &name);
                if (r < 0)
                        return r;
                if (streq(name, "installer-dir"))
                        options.installer_dir = ""; /* The values are read and checked later. */
                if (streq(name, "old"))
                        options.old = "";
                r = sd_bus_message_skip(message, "v");
                if (r < 0)
                        return r;
                r = sd_bus_message_exit_container(message);
                if (r < 0)
                        return r;
        }

        *ret = job_kind_from_string(schedule_kind(&options));
        return 0;
}

/* Asks for one of the actions that starting the schedule's job directly would need. */
static int ask_for_action(Manager *m, sd_bus_message *message, const Schedule *schedule, const char *action,
                          sd_bus_message_handler_t self, sd_bus_error *error) {
        const JobOptions *o = &schedule->options;

        return manager_ask(m, message, action, schedule->nodes,
                           (const char *const[]){ "kind", schedule_kind(o), "dir", o->installer_dir ?: "", "old",
                                                  o->old ?: "", NULL },
                           self, error);
}

/* Whoever schedules the installer or a replacement, or starts such a schedule, needs the rights for that job. */
static int ask_for_job(Manager *m, sd_bus_message *message, const Schedule *schedule, sd_bus_message_handler_t self,
                       sd_bus_error *error) {
        const JobKind *kind = scheduled_kind(schedule);
        const char *action = job_action_to_start(kind, &schedule->options);
        int r;

        r = ask_for_action(m, message, schedule, kind->action, self, error);
        if (r != 0 || streq(action, kind->action))
                return r;

        return ask_for_action(m, message, schedule, action, self, error);
}

static int read_schedule_request(sd_bus_message *message, JobRequest *q, const char **on, const char **until,
                                 sd_bus_error *error) {
        const JobKind *kind;
        uint64_t end;
        int r;

        r = find_kind(message, &kind);
        if (r < 0)
                return r;
        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = job_request_read(message, kind, q, error);
        if (r < 0)
                return r;
        r = sd_bus_message_read(message, "ss", on, until);
        if (r < 0)
                return r;
        if (q->options.until || q->options.window)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Options 'until' and 'window' are valid only for StartJob");
        if (q->options.ssh_agent)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Option 'ssh-agent' is valid only for StartJob: a login's agent ends with it");
        if (q->options.old && !q->options.old_id)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Option 'old-id' is missing");
        if (!add_timer_takes(*on))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "'%s' is not a valid calendar event, such as 'Sat 02:00', '14:30' or "
                                         "'2027-01-09 02:00'; see systemd.time(7)",
                                         SHORT(*on));
        if (**until && time_of_day_after(*until, now_real(), &end) < 0)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "'%s' is not a valid time of day, such as '05:00'", SHORT(*until));
        return 0;
}

/* Stores the schedule that an authorized message requests. `cnf_record` is NULL for a job without the installer. */
static int store_schedule(sd_bus_message *message, const char *cnf_record, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = {};
        _cleanup_(caller_done) Caller caller = {};
        Schedule schedule = { .made_usec = now_real() };
        int r;

        r = read_schedule_request(message, &q, &schedule.on, &schedule.until, error);
        if (r < 0)
                return r;
        if (cnf_record)
                job_options_set(&q.options, OPTION_SCHEDULED_CNF, json_string(cnf_record));

        r = caller_identify(message, &caller);
        if (r < 0)
                return r;

        caller.requester.reason = q.options.request_reason;
        schedule.nodes = q.nodes;
        schedule.options = q.options;
        schedule.uid = caller.uid;
        schedule.requested_by = &caller.requester;
        return schedule_set_timer(sd_bus_message_get_bus(message), message, q.nodes[0], &schedule, NULL);
}

static int on_cnf_recorded(sd_bus_message *message, const char *text, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *json = json_loads(text, 0, NULL);
        _cleanup_free_ Error *why = probe_failure_error(json);
        _cleanup_(cnf_record_answer_done) CnfRecordAnswer answer = {};

        if (why || cnf_record_answer_read(json, &answer, &why) < 0)
                return manager_fail(error, -EIO, "Nothing was scheduled: %s", why);
        return store_schedule(message, answer.record, error);
}

/* A new key would not fit the digests of the existing schedules, whereas a backup of the old one still does. */
static int refuse_new_key(const Error *cause, sd_bus_error *error) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);

        FOREACH_ITEM (entry, &all, items)
                if (entry->schedule.options.scheduled_cnf && !schedule_is_spent(entry))
                        return manager_fail(
                                error, -ENOKEY,
                                "Nothing was scheduled, because the schedule of %s needs a key that is unusable: %s",
                                entry->schedule.nodes[0], cause,
                                advise("Restore the key, or remove that schedule and create it again",
                                       "dhetcd unschedule %s", entry->schedule.nodes[0]));
        return 0;
}

static int provide_cnf_record_key(sd_bus_error *error) {
        _cleanup_free_ char *existing = NULL;
        _cleanup_free_ Error *why = NULL;
        char key[CNF_RECORD_KEY_SIZE];
        int fault, r;

        fault = cnf_record_key_read(&existing, &why);
        if (fault >= 0)
                return 0;

        r = refuse_new_key(CAUSE(why, fault), error);
        if (r < 0)
                return r;

        if (getrandom(key, sizeof(key), 0) < 0)
                return -errno;

        r = write_file_durable(CNF_RECORD_KEY, key, sizeof(key), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return manager_fail(error, r, CNF_RECORD_KEY " cannot be written: %s", strerror(-r));

        if (fault != -ENOENT)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, NULL,
                          "Replaced the key of the schedules, which none of them used: %s", error_text(why, fault));
        return 0;
}

static int on_approval_checked(sd_bus_message *message, const char *text, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *json = json_loads(text, 0, NULL);
        _cleanup_(job_request_done) JobRequest q = {};
        _cleanup_free_ Error *why = probe_failure_error(json);
        const char *on, *until;
        int r;

        if (json && !why)
                return sd_bus_reply_method_return(message, NULL);

        r = read_schedule_request(message, &q, &on, &until, error);
        if (r < 0)
                return r;

        return manager_fail(error, -EINVAL, "%s is already scheduled, but that job would be refused: %s", q.nodes[0],
                            CAUSE(why, -EBADMSG),
                            advise("Before you schedule it again, run", "dhetcd unschedule %s", q.nodes[0]));
}

/* Answers a request for a schedule that exists already. That schedule stays as it is, with its approval, so the request
 * succeeds only if the timer is still armed and the approval still covers the pending changes. */
static int confirm_schedule(Manager *m, sd_bus_message *message, const ScheduleEntry *entry, sd_bus_error *error) {
        const TimerFault *fault = timer_fault_find(entry->fault);
        const Schedule *schedule = &entry->schedule;

        if (fault) {
                _cleanup_free_ char *timer = add_timer_of(entry);
                _cleanup_free_ char *text = timer_fault_text(fault, timer, entry->waits_for);

                return manager_fail(
                        error, -EINVAL, "%s is already scheduled, but %s", schedule->nodes[0], text,
                        advise("Before you schedule it again, run", "dhetcd unschedule %s", schedule->nodes[0]));
        }
        if (!schedule->options.scheduled_cnf)
                return sd_bus_reply_method_return(message, NULL);

        const ProbeRequest request = {
                .approval = true,
                .kind = schedule_kind(&schedule->options),
                .nodes = schedule->nodes,
                .options = schedule->options,
        };

        return probe_begin_with(&m->probes, message, &request, on_approval_checked, /* userdata= */ NULL, error);
}

int manager_method_schedule(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(job_request_done) JobRequest q = {};
        const ScheduleEntry *booked;
        const char *on, *until;
        Manager *m = userdata;
        int r;

        r = read_schedule_request(message, &q, &on, &until, error);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_SCHEDULE, q.nodes, (const char *const[]){ "on", on, NULL },
                        manager_method_schedule, error);
        if (r != 0)
                return r;

        /* The caller may have skipped the checks, but the job is certain to be refused. */
        if (on_installation_host())
                return manager_fail(error, -EINVAL, "This host has no etcd root client, so it cannot add nodes",
                                    advise_text("Schedule the job on an etcd member"), advise_separate_installer());

        if (q.options.installer_dir || q.options.old) {
                r = ask_for_job(m, message, &(Schedule){ .nodes = q.nodes, .options = q.options },
                                manager_method_schedule, error);
                if (r != 0)
                        return r;
        }

        schedules_load(&all);
        r = admin_timers_append(m->store.bus, &all);
        if (r < 0)
                return r;

        const Schedule wanted = { .nodes = q.nodes, .options = q.options, .on = on, .until = until };

        booked = schedule_find_booked(&all, &wanted);
        if (booked && schedules_have_same_options(&booked->schedule, &wanted))
                return confirm_schedule(m, message, booked, error);

        if (!q.options.installer_dir)
                return store_schedule(message, /* cnf_record= */ NULL, error);

        r = provide_cnf_record_key(error);
        if (r < 0)
                return r;

        /* A worker reads cluster.cnf, because the sandbox of this daemon hides /home and /tmp. */
        return probe_begin_with(&m->probes, message, &(ProbeRequest){ .record_cnf = q.options.installer_dir },
                                on_cnf_recorded, /* userdata= */ NULL, error);
}

/* Finds the schedule of the node that the message names. The result points into `all`. */
static int find_schedule(sd_bus_message *message, ScheduleList *all, const ScheduleEntry **ret, sd_bus_error *error) {
        const char *node;
        int r;

        r = manager_read_first(message, &node);
        if (r < 0)
                return r;
        schedules_load(all);
        r = admin_timers_append(sd_bus_message_get_bus(message), all);
        if (r < 0)
                return r;

        *ret = schedule_list_find(all, node);
        if (!*ret)
                return manager_fail(error, -EINVAL, "%s is not scheduled", SHORT(node),
                                    advise("To list the schedules, run", "dhetcd schedule"));
        return (*ret)->timer || job_nodes_are_valid((*ret)->schedule.nodes) ? 0 : -EBADMSG;
}

int manager_method_unschedule(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_(caller_done) Caller caller = {};
        const ScheduleEntry *entry;
        Manager *m = userdata;
        int r;

        r = find_schedule(message, &all, &entry, error);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_SCHEDULE, entry->schedule.nodes,
                        (const char *const[]){ "on", entry->schedule.on, NULL }, manager_method_unschedule, error);
        if (r != 0)
                return r;

        if (entry->schedule.options.old) {
                r = ask_for_action(m, message, &entry->schedule, scheduled_kind(&entry->schedule)->action,
                                   manager_method_unschedule, error);
                if (r != 0)
                        return r;
        }

        r = caller_identify(message, &caller);
        if (r < 0)
                return r;

        return schedule_set_timer(m->store.bus, message, entry->schedule.nodes[0], NULL, &caller.requester);
}

static int start_scheduled_job(Manager *m, sd_bus_message *message, const ScheduleEntry *entry, sd_bus_error *error) {
        _cleanup_(caller_done) Caller caller = {};
        _cleanup_free_ Error *why = NULL;
        Job *j;
        int r;

        r = caller_identify(message, &caller);
        if (r < 0)
                return r;

        r = scheduled_job_start(&m->store, entry, caller.requester.unit, &j, &why);
        if (r < 0)
                return manager_set_error(error, r, why);

        return sd_bus_reply_method_return(message, "s", j->id);
}

static int refuse_for_clock(const ClockAnswer *answer, sd_bus_error *error) {
        char span[32];

        span_to_string((uint64_t) llabs(answer->skew_usec) / USEC_PER_SEC * USEC_PER_SEC, span);
        return manager_fail(error, -EINVAL, "No job was started, because this host's clock is %s %s that of %s", span,
                            answer->skew_usec < 0 ? "ahead of" : "behind", answer->host,
                            advise_text("The schedule is kept, and is checked again every 5 minutes"),
                            advise("To find the wrong clock, run on both hosts", "timedatectl"));
}

/* If the comparison has failed, the job's own checks compare the clocks, and report whatever has made it fail. */
static int on_clocks_compared(sd_bus_message *message, const char *text, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *json = json_loads(text, 0, NULL);
        _cleanup_(clock_answer_done) ClockAnswer answer = {};
        _cleanup_(schedule_list_done) ScheduleList all = {};
        const ScheduleEntry *entry;
        Manager *m = userdata;
        int r;

        if (clock_answer_read(json, &answer, NULL) >= 0 && answer.host)
                return refuse_for_clock(&answer, error);

        r = find_schedule(message, &all, &entry, error);
        if (r < 0)
                return r;

        /* The caller was authorized for a schedule from before the boot, and not for one that has replaced it since. */
        if (entry->timer || entry->unreadable || !schedule_is_due_after_boot(m->store.bus, entry))
                return manager_fail(error, -EINVAL, "The schedule of %s is no longer due", entry->schedule.nodes[0]);

        return start_scheduled_job(m, message, entry, error);
}

int manager_method_add_scheduled(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        const ScheduleEntry *entry;
        Manager *m = userdata;
        int r;

        r = find_schedule(message, &all, &entry, error);
        if (r < 0)
                return r;
        if (entry->timer)
                return manager_fail(error, -EINVAL, "%s has no stored schedule, only %s", entry->schedule.nodes[0],
                                    entry->timer);

        r = ask_for_job(m, message, &entry->schedule, manager_method_add_scheduled, error);
        if (r != 0)
                return r;

        const char *unreadable = entry->unreadable ?: "its date is invalid";
        if (!add_timer_takes(entry->schedule.on))
                return manager_fail(error, -EINVAL, "The schedule of %s cannot be read: %s", entry->schedule.nodes[0],
                                    entry->damage ?: PLAIN(unreadable));

        if (!schedule_is_due_after_boot(m->store.bus, entry))
                return start_scheduled_job(m, message, entry, error);

        /* time-sync.target does not normally wait for the clock to be corrected, so the date may only seem due. */
        return probe_begin_with(&m->probes, message, &(ProbeRequest){ .clocks = true, .nodes = entry->schedule.nodes },
                                on_clocks_compared, m, error);
}
