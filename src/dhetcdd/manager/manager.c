/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "manager.h"

#include <dirent.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "dhetcdd/job-steps.h"
#include "dhetcdd/v0/v0.h"
#include "disk/lock-file.h"
#include "manager-internal.h"

/* %s is the job ID. */
#define STUCK_NEXT                                                                                                     \
        "dhetcd-recover.timer retries every 5 minutes. Once the cause is fixed, \"dhetcd recover %s\" retries at once"

#define PRUNED_AT_ONCE 16U /* jobs; then calls are answered, and the watchdog is fed */
#define PRUNE_PAUSE_USEC (50 * USEC_PER_MSEC)

static void dispatch(Manager *m);

static void revert_ended(Manager *m, Job *j, TxnState state, const char *reason) {
        _cleanup_free_ char *nodes = strv_join(j->nodes, ", "), *text = NULL;

        switch (state) {
        case TXN_ROLLED_BACK:
                text = format("%s; removed from the cluster: %s", j->why_revert ?: "rolled back", nodes ?: "");
                return manager_end_job(m, j, JOB_ROLLED_BACK, text ?: "rolled back");
        case TXN_SUCCEEDED:
        case TXN_FAILED:
                j->revert = false;
                text = format("the job stays in effect, because the rollback was refused: %s",
                              reason ?: "see its journal");
                return manager_end_job(m, j, state == TXN_FAILED ? JOB_FAILED : JOB_SUCCEEDED,
                                       text ?: "the rollback was refused");
        default:
                text = format("%s; when the cause is fixed, run \"dhetcd recover %s\"", reason ?: "stuck", j->id);
                return manager_end_job(m, j, JOB_STUCK, text ?: "stuck");
        }
}

/* A job whose nodes are all members already skips every step but the installer's. No other job skips "lock". */
static const char *success_text(const Manager *m, const Job *j) {
        _cleanup_free_ char *dir = job_dir(j, m->jobs_dir);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_json_ json_t *steps = NULL;
        const JobKind *traits = j->kind;

        if (!traits->adds || !dir || txn_log_read(dir, &records, NULL, NULL) < 0)
                return traits->job_did;

        steps = job_steps(records);
        if (!streq(json_get_string(json_find(steps, "step", "lock"), "state"), "skipped"))
                return traits->job_did;
        if (streq(j->kind->name, "grow"))
                return "installed; already in the etcd cluster, so no member was added";
        return "already in the etcd cluster; nothing was changed";
}

/* A job whose result varies puts it into its log, as the note "summary". Caller frees. */
static char *success_summary(const Manager *m, const Job *j) {
        _cleanup_free_ char *dir = job_dir(j, m->jobs_dir);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        if (!dir || txn_log_read(dir, &records, NULL, NULL) < 0)
                return NULL;
        return copy_or_null(json_string_value(txn_noted(records, "summary")));
}

static void on_run_ended(Manager *m, Job *j, TxnState state, const char *reason) {
        _cleanup_free_ char *nodes = strv_join(j->nodes, ", "), *text = NULL;

        if (j->revert)
                return revert_ended(m, j, state, reason);
        switch (state) {
        case TXN_SUCCEEDED:
                text = success_summary(m, j) ?: format("%s: %s", nodes ?: "nodes", success_text(m, j));
                manager_end_rescued(m, j);
                if (job_adds_members(j->kind))
                        manager_end_schedules(m, j->nodes);
                return manager_end_job(m, j, JOB_SUCCEEDED, text ?: j->kind->job_did);
        case TXN_ROLLED_BACK:
                return manager_end_job(m, j, JOB_ROLLED_BACK, reason ?: "rolled back");
        case TXN_FAILED:
                manager_end_rescued(m, j);
                return manager_end_job(m, j, JOB_FAILED, reason ?: "failed");
        case TXN_REFUSED:
                if (!j->cancel)
                        return manager_end_job(m, j, JOB_REFUSED, reason ?: "refused by a check; nothing was changed");
                text = format("canceled before anything was changed (%s)", reason ?: "see its journal");
                return manager_end_job(m, j, JOB_CANCELED, text ?: "canceled; nothing was changed");
        case TXN_EMPTY:
                if (j->cancel)
                        return manager_end_job(m, j, JOB_CANCELED, "canceled before it started; nothing was changed");
                text = format("the worker exited before it started the job; nothing was changed (%s)",
                              reason ?: "see \"journalctl -u dhetcdd\"");
                return manager_end_job(m, j, JOB_REFUSED, text ?: "nothing was changed");
        case TXN_STUCK:
                text = format("%s. " STUCK_NEXT, reason ?: "stuck", j->id);
                return manager_end_job(m, j, JOB_STUCK, text ?: "stuck");
        default: /* still open, and its recovery has ended, too */
                text = format("it could be neither completed nor rolled back (%s). " STUCK_NEXT,
                              reason ?: "the worker exited", j->id);
                return manager_end_job(m, j, JOB_STUCK, text ?: "stuck");
        }
}

/* Reports to each queued job what it waits for; logs an event only when that has changed. */
static void report_waiting(Manager *m) {
        const Job *ahead = manager_running_job(m);

        for (size_t i = 0; ahead && i < m->queue.n; i++) {
                Job *j = m->queue.jobs[i];
                _cleanup_free_ char *what = job_phrase(ahead->kind->noun, ahead->nodes), *until = NULL, *text = NULL;

                if (j->state != JOB_QUEUED)
                        continue;
                if (j->wait_timeout_usec > 0)
                        until = time_of_day_to_string(j->queued_usec + j->wait_timeout_usec);
                text = format("waiting for job %s (%s)%s%s; position %u in the queue", ahead->id, what ?: "running",
                              until ? ", until " : "", until ?: "", job_queue_position(&m->queue, j));
                if (!text || streq(j->text, text))
                        continue;
                log_event(EVENT_JOB_WAITING, LOG_INFO, &(EventContext){ .job = j->id }, "Job %s: %s", j->id, text);
                manager_set_job(m, j, JOB_QUEUED, text);
        }
}

/* Caller frees; NULL on OOM. */
static char *present_text(const Job *j) {
        const char *verb = j->revert ? "rolling back" : j->recover ? "recovering" : j->cancel ? "canceling" : NULL;
        _cleanup_free_ char *what = job_phrase(verb ? j->kind->noun : j->kind->doing, j->nodes);

        return verb && what ? format("%s the %s", verb, what) : TAKE_PTR(what);
}

static bool needs_free_hosts(const JobKind *kind) {
        return kind->nodes_max > 0 || streq(kind->name, "defrag") || streq(kind->name, "renew");
}

/* A stuck job that has locked this host is not tried again while another one is at work: neither would come to an end.
 */
static bool end_behind_stuck(Manager *m, Job *j) {
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_free_ char *text = NULL;
        const Job *stuck;

        if (!needs_free_hosts(j->kind) || host_lock_read(&lock, NULL) <= 0)
                return false;
        stuck = job_queue_find(&m->queue, lock.job);
        if (!stuck || stuck->state != JOB_STUCK)
                return false;
        text = format("job %s is stuck, and its hosts are locked; recover it first: dhetcd recover %s", stuck->id,
                      stuck->id);
        manager_end_job(m, j, JOB_REFUSED, text ?: "another job is stuck");
        return true;
}

/* Lets a worker do what is due, after checking the log; or ends the job. */
static void advance(Manager *m, Job *j) {
        _cleanup_free_ char *text = NULL;
        bool begun = j->state != JOB_QUEUED;
        int r;

        if (!begun && end_behind_stuck(m, j))
                return;
        if (!begun)
                manager_follow_jobs(m); /* it may be about such a host */
        text = present_text(j);
        manager_set_job(m, j, JOB_RUNNING, text ?: "running");
        r = job_run_begin(m, j, on_run_ended);
        if (r >= 0 || !manager_has_bus(m))
                return;
        free(text);
        text = format("its worker could not be started: %s", strerror(-r));
        manager_end_job(m, j, begun ? JOB_STUCK : JOB_REFUSED, text ?: strerror(-r));
}

static int on_wait_over(sd_event_source *source, uint64_t usec, void *userdata) {
        dispatch(userdata);
        return 0;
}

/* Not manager_kick(): a deferred source that enables itself again always runs before the bus, and the bus daemon
 * closes a new connection that is not served. If the timer cannot be set, the next change of a job continues. */
static void prune_later(Manager *m) {
        m->prune_source = sd_event_source_unref(m->prune_source);
        (void) sd_event_add_time(m->event, &m->prune_source, CLOCK_BOOTTIME, now_boot() + PRUNE_PAUSE_USEC,
                                 USEC_PER_MSEC, on_wait_over, m);
}

static bool watches_for_hosts(const Manager *m, const Job *j) {
        _cleanup_free_ char *path = format("%s/%s/" JOB_LOST_HOSTS_FILE, m->jobs_dir, j->id);

        return j->kind->leaves_out && (!path || path_exists(path) != 0);
}

static void prune(Manager *m) {
        _cleanup_(config_freep) Config *config = NULL;
        Job *j;

        if (config_load(NULL, &config, NULL, NULL) < 0)
                return; /* the next order is refused for it, with its text */
        for (unsigned n = 0; (j = job_queue_prunable(&m->queue, config, now_real())); n++) {
                _cleanup_free_ char *why = NULL;
                int r;

                if (n >= PRUNED_AT_ONCE)
                        return prune_later(m);
                if (watches_for_hosts(m, j)) {
                        j->kept = true;
                        continue;
                }
                r = job_check_records(j, m->jobs_dir, &why);
                if (r < 0) {
                        log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                                  "Job %s is not pruned, because one of its records cannot be read: %s", j->id,
                                  error_text(why, r));
                        j->kept = true;
                        continue;
                }
                r = job_remove(m->jobs_dir, j->id);
                if (r < 0)
                        log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                                  "The records of job %s could not be removed: %s", j->id, strerror(-r));
                job_queue_remove(&m->queue, j);
        }
}

static void end_expired(Manager *m) {
        uint64_t next;
        Job *j;

        while ((j = job_queue_expired(&m->queue, now_real(), &next))) {
                _cleanup_free_ char *text =
                        format("timed out after %llu s in the queue; nothing was changed. It was %s",
                               (unsigned long long) (j->wait_timeout_usec / USEC_PER_SEC), j->text);

                manager_end_job(m, j, JOB_REFUSED, text ?: "timed out in the queue");
        }
        m->wait_source = sd_event_source_unref(m->wait_source);
        if (next != UINT64_MAX)
                (void) sd_event_add_time(m->event, &m->wait_source, CLOCK_REALTIME, next, 0, on_wait_over, m);
}

static void dispatch(Manager *m) {
        Job *j;

        end_expired(m);
        while (!m->run && manager_has_bus(m) && (j = job_queue_next(&m->queue)) &&
               !(j->gathers && j->state == JOB_QUEUED))
                advance(m, j);
        report_waiting(m);
        prune(m);
}

static int on_dispatch(sd_event_source *source, void *userdata) {
        dispatch(userdata);
        return 0;
}

/* One job's record that cannot be read does not keep the others from going on. */
static int load_job(Manager *m, const char *id) {
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ char *error = NULL;
        int r;

        r = job_remove_untaken(m->jobs_dir, id);
        if (r > 0 || v0_is_job(m->jobs_dir, id))
                return 0;
        r = job_load(m->jobs_dir, id, &j, &error);
        if (r == -ENOMEM)
                return r;
        if (r < 0) {
                log_event(EVENT_RECORD_FAILED, LOG_ERR, &(EventContext){ .job = id, .error = r },
                          "Job %s cannot be read, and its records are kept: %s", id, error_text(error, r));
                return 0;
        }
        (void) (job_unmark(j, m->jobs_dir) < 0);
        r = job_queue_load(&m->queue, j);
        if (r < 0)
                return r;
        TAKE_PTR(j);
        return 0;
}

static int load_jobs(Manager *m) {
        _cleanup_(closedirp) DIR *d = NULL;
        struct dirent *e;
        int r;

        r = mkdir_durable(m->jobs_dir, 0700);
        if (r < 0)
                return r;
        d = opendir(m->jobs_dir);
        if (!d)
                return -errno;
        while ((errno = 0, e = readdir(d))) {
                r = job_id_is_valid(e->d_name) ? load_job(m, e->d_name) : 0;
                if (r < 0)
                        return r;
        }
        return -errno;
}

static int on_subscribed(sd_bus_message *reply, void *userdata, sd_bus_error *unused) {
        return 0; /* without it, the polling of manager-run.c is what is left */
}

int manager_new(sd_event *event, sd_bus *bus, Manager **ret) {
        _cleanup_(manager_freep) Manager *m = calloc(1, sizeof(Manager));
        int r;

        if (!m)
                return -ENOMEM;
        *m = (Manager){ .event = sd_event_ref(event), .bus = sd_bus_ref(bus), .jobs_dir = strdup(DHETCD_JOBS_DIR) };
        if (!m->jobs_dir)
                return -ENOMEM;
        r = polkit_new(bus, &m->polkit);
        if (r < 0)
                return r;
        r = load_jobs(m);
        if (r < 0)
                return r;
        r = sd_event_add_defer(event, &m->dispatch_source, on_dispatch, m);
        if (r < 0)
                return r;
        r = manager_bus_register(m);
        if (r < 0)
                return r;
        r = v0_bus_register(m);
        if (r < 0)
                return r;
        /* systemd sends signals of units and jobs only while somebody has subscribed. */
        r = sd_bus_call_method_async(bus, &m->subscribe_slot, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                     "Subscribe", on_subscribed, m, NULL);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(m);
        return 0;
}

Manager *manager_free(Manager *m) {
        if (!m)
                return NULL;
        m->run = job_run_free(m->run);
        probes_free(m->probes);
        sd_bus_slot_unref(m->vtable_slot);
        sd_bus_slot_unref(m->subscribe_slot);
        for (size_t i = 0; i < ELEMENTSOF(m->v0_slots); i++)
                sd_bus_slot_unref(m->v0_slots[i]);
        sd_event_source_unref(m->dispatch_source);
        sd_event_source_unref(m->wait_source);
        sd_event_source_unref(m->prune_source);
        sd_event_source_unref(m->gather_source);
        json_decref(m->instances);
        sd_event_source_unref(m->save_source);
        polkit_free(m->polkit);
        job_queue_done(&m->queue);
        sd_event_unref(m->event);
        sd_bus_unref(m->bus);
        free(m->jobs_dir);
        free(m);
        return NULL;
}
