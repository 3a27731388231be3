/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Lock, Unlock, TakeLock, Recall: the host's one lock, a file, which survives every crash and says whose it is; and
 * what is kept of a job beside it, so that another host can end it, and the old one heeds that when it comes back. */

#include <time.h>

#include "basic/config.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/advice.h"
#include "disk/history/history.h"
#include "host-operation.h"
#include "systemd/stopped-member.h"

#define FORMER_LOCK "former-lock.json"
#define ROOM (1024U * 1024U) /* bytes; what is written while a job is undone is far less */

/* ---- files ---- */

static char *job_path(const char *job, const char *name) {
        return format("%s/%s/%s", DHETCD_HOST_DIR, job, name);
}

/* Reads the lock that the job has taken over from another one. Returns -ENOENT if there is none. */
static int read_former_lock(const char *job, HostLock *ret, Error **reterr) {
        _cleanup_free_ char *path = job_path(job, FORMER_LOCK);

        return lock_file_load(path, ret, reterr);
}

static int write_json(HostOperation *op, const char *path, const json_t *v) {
        _cleanup_free_ char *dir = host_job_dir(op->job);
        int r = mkdir_durable(dir, 0700);

        return r < 0 ? fail(&op->why, r, "%s cannot be created: %s", dir, strerror(-r))
                     : json_file_write(path, v, &op->why);
}

static char *room_in_etc(const char *job) {
        return format(CONFIG_DIR "/.%s.room", job);
}

int host_room_keep(const char *job, Error **reterr) {
        _cleanup_free_ char *dir = host_job_dir(job), *own = job_path(job, "room"), *etc = room_in_etc(job);
        int r = mkdir_durable(dir, 0700);

        if (r >= 0)
                r = reserve_space(own, ROOM);
        if (r < 0)
                return fail(reterr, r, "%u KiB of disk space cannot be reserved in %s: %s", ROOM / 1024, dir,
                            strerror(-r));
        r = reserve_space(etc, ROOM);
        return r < 0 ? fail(reterr, r, "%u KiB of disk space cannot be reserved in %s: %s", ROOM / 1024, CONFIG_DIR,
                            strerror(-r))
                     : 0;
}

int host_room_free(const char *job) {
        _cleanup_free_ char *own = job_path(job, "room"), *etc = room_in_etc(job);
        int r = unlink_durable(own);

        return r < 0 ? r : unlink_durable(etc);
}

/* ---- whose it is ---- */

static int busy(HostOperation *op, const HostLock *lock) {
        time_t seconds = (time_t) (lock->since_usec / USEC_PER_SEC);
        char when[64] = "";
        struct tm tm;

        if (localtime_r(&seconds, &tm))
                strftime(when, sizeof(when), "%F %T %Z", &tm);
        op->error_name = DHETCD_ERROR_BUSY;
        return fail(&op->why, -EBUSY, "locked by job %s of %s since %s", lock->job, lock->coordinator, when,
                    advise_on(lock->coordinator, "For details, run", "dhetcd show %s", lock->job));
}

static int taken_over(HostOperation *op, const char *coordinator, const char *outcome) {
        op->error_name = DHETCD_ERROR_TAKEN_OVER;
        if (outcome)
                return fail(&op->why, -ESTALE, "job %s was taken over by %s, and has ended on that host: %s", op->job,
                            coordinator, outcome);
        return fail(&op->why, -ESTALE, "job %s is now run by %s", op->job, coordinator,
                    advise_on(coordinator, "For details, run", "dhetcd show %s", op->job));
}

/* Nobody goes on with a job that another host has ended: neither this one nor those of `lost`. */
static int check_outcome(HostOperation *op, char *const *lost) {
        _cleanup_(outcome_file_done) HostOutcome ended = {};

        if (!host_outcome_find(op->job, &ended))
                return 0;
        if (ended.by && (streq(ended.by, op->by) || strv_contains(lost, ended.by)))
                return 0;
        return taken_over(op, ended.by ?: "another host", ended.outcome ?: "see that host");
}

bool host_lock_was_taken(const HostOperation *op) {
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_(host_lock_done) HostLock former = {};

        if (host_lock_read(&lock, NULL) <= 0)
                return false;
        return read_former_lock(lock.job, &former, NULL) >= 0 && streq(former.job, op->job);
}

/* 1: the operation's own job has locked this host, and it is asked by who works on the job; 0: nobody has. */
static int check_lock_owner(HostOperation *op) {
        _cleanup_(host_lock_done) HostLock lock = {};
        int r = host_lock_read(&lock, &op->why);

        if (r < 0)
                return r;
        if (r == 0)
                return check_outcome(op, NULL);
        if (!streq(lock.job, op->job))
                return busy(op, &lock);
        return !op->by || streq(lock.coordinator, op->by) ? 1 : taken_over(op, lock.coordinator, NULL);
}

int host_lock_check(HostOperation *op) {
        int r = check_lock_owner(op);

        return r != 0 ? r : fail(&op->why, -ENOLCK, "job %s has not locked this host", op->job);
}

/* ---- locking ---- */

static int write_lock(HostOperation *op, const char *coordinator) {
        _cleanup_json_ json_t *lock =
                lock_file_write(&(HostLock){ .job = op->job, .coordinator = coordinator, .since_usec = now_real() });

        return write_json(op, HOST_LOCK_PATH, lock);
}

/* A host that has missed a job's end keeps trying to end its own part, and such a try may be running. */
static bool is_catching_up_with(const HostService *h, const char *job) {
        _cleanup_(history_state_done) HistoryState state = {};

        if (history_state_load(HISTORY_STATE_PATH, &state, NULL) < 0 || !history_state_keeps_lock(&state, job))
                return false;

        for (const HostOperation *other = h->operations; other; other = other->next)
                if (streq(other->job, job) && (other->method->flags & METHOD_CHANGES))
                        return true;
        return false;
}

/* 1: the lock of the job that this one takes over is kept, for the case that this one is rolled back. */
static int keep_other(HostOperation *op, const char *instead_of) {
        _cleanup_free_ char *kept = job_path(op->job, FORMER_LOCK);
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_json_ json_t *other = NULL;
        int r = host_lock_read(&lock, &op->why);

        if (r < 0 || !streq(lock.job, instead_of))
                return r < 0 ? r : 0;
        if (is_catching_up_with(op->host, instead_of))
                return busy(op, &lock);

        other = lock_file_write(&lock);
        r = write_json(op, kept, other);
        return r < 0 ? r : 1;
}

/* A call that was under way while its job was ended comes too late. */
static int check_not_ended(HostOperation *op) {
        _cleanup_(outcome_file_done) HostOutcome ended = {};

        if (host_outcome_find(op->job, &ended))
                return host_operation_refuse(op, "job %s has already ended on this host", op->job);
        return 0;
}

static bool is_plan_of(const json_t *json, const char *job) {
        _cleanup_(portable_plan_done) PortablePlan plan = {};

        return portable_plan_read(json, &plan, NULL) >= 0 && streq(plan.job.job, job);
}

static void log_lock(HostOperation *op, const char *coordinator) {
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        _cleanup_free_ char *who = NULL;

        if (!host_plan_find(op->job, &plan))
                return host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, NULL, "Locked by job %s of %s", op->job,
                                            coordinator);

        const Requester requester = portable_plan_requester(&plan);

        who = requester_with_reason(&requester);
        text_make_printable(who);
        host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, NULL, "Locked by job %s of %s: %s, requested by %s",
                             op->job, coordinator, plan.reverted_by ? "rollback" : SHORT(plan.job.kind), who);
}

int host_do_lock(HostOperation *op) {
        const char *coordinator = op->request.lock.coordinator, *instead_of = op->request.lock.instead_of;
        const json_t *plan = op->request.lock.plan;
        bool locked = false;
        int r;

        if (!op->job || !coordinator || address_check(coordinator) < 0 ||
            (instead_of && !job_id_is_valid(instead_of)) || (plan && !is_plan_of(plan, op->job)))
                return host_operation_refuse(op,
                                             "Lock needs a job, the address of the job's host, and that job's plan");
        r = instead_of ? keep_other(op, instead_of) : 0;
        if (r == 0) {
                r = check_lock_owner(op);
                locked = r > 0;
        }
        if (r == 0 && !op->request.lock.reopen)
                r = check_not_ended(op);
        if (r < 0)
                return r;
        if (plan) { /* first: a host that is locked knows what for */
                _cleanup_free_ char *path = host_plan_path(op->job);

                r = write_json(op, path, plan);
                if (r < 0)
                        return r;
                HOST_FAILPOINT(op, "planned");
        }
        r = host_room_keep(op->job, &op->why);
        if (r >= 0)
                r = write_lock(op, coordinator);
        if (r >= 0 && !locked)
                log_lock(op, coordinator);
        return r;
}

/* A manual Unlock passes no outcome; then none is recorded. */
static int write_outcome(HostOperation *op, const char *how) {
        _cleanup_free_ char *path = host_outcome_path(op->job);
        _cleanup_json_ json_t *outcome =
                outcome_file_write(&(HostOutcome){ .outcome = how, .by = op->by, .time_usec = now_real() });

        return how ? write_json(op, path, outcome) : 0;
}

/* For whoever takes the job over next, should the new host be lost, too. */
static int note_lost(HostOperation *op, PortablePlan *kept, char *const *lost) {
        _cleanup_free_ char *path = host_plan_path(op->job);

        FOREACH_ITEM (host, &kept->plan, hosts)
                if (strv_contains(lost, host->address))
                        ((RosterHost *) host)->lost = true;
        return portable_plan_save(path, kept, &op->why);
}

int host_do_take_lock(HostOperation *op) {
        char *const *lost = op->request.take_lock.from;
        const char *coordinator = op->request.take_lock.coordinator, *outcome;
        _cleanup_(outcome_file_done) HostOutcome ended = {};
        _cleanup_(portable_plan_done) PortablePlan kept = {};
        _cleanup_(host_lock_done) HostLock lock = {};
        bool known, ours;
        int r;

        if (!op->job || !coordinator || address_check(coordinator) < 0 || strv_length(lost) == 0)
                return host_operation_refuse(op,
                                             "TakeLock needs a job, the lost hosts, and the address of the new host");
        known = host_plan_find(op->job, &kept);
        outcome = host_outcome_find(op->job, &ended) ? ended.outcome : NULL;
        r = host_lock_read(&lock, &op->why);
        if (r < 0)
                return r;
        ours = r > 0 && streq(lock.job, op->job);
        op->answer = take_lock_answer_write(&(TakeLockAnswer){
                .known = known,
                .locked = ours || (known && !outcome),
                .outcome = outcome,
                .revert = ours && kept.revert,
                .decided = kept.plan.decided || history_has_decision(op->job),
        });
        if (!known)
                return 0;
        if (!ours && outcome) { /* nothing is left to do; only the new host is heeded */
                r = check_outcome(op, lost);
                return r < 0 ? r : write_outcome(op, outcome);
        }
        if (r > 0 && !ours)
                return busy(op, &lock);
        if (ours && streq(lock.coordinator, coordinator))
                return 0;
        if (ours)
                r = strv_contains(lost, lock.coordinator) ? 0 : taken_over(op, lock.coordinator, NULL);
        else
                r = check_outcome(op, lost);
        if (r >= 0)
                r = note_lost(op, &kept, lost);
        if (r >= 0)
                r = write_lock(op, coordinator);
        if (r < 0)
                return r;
        host_operation_event(op, EVENT_JOB_TAKEN_OVER, LOG_NOTICE, NULL, "Job %s is now run by %s", op->job,
                             coordinator);
        return 0;
}

/* ---- the end ---- */

/* 1: the job whose lock this one has taken over has it again, as this one was rolled back. */
static int restore_former_lock(HostOperation *op) {
        _cleanup_(host_lock_done) HostLock former = {};
        int r;

        r = read_former_lock(op->job, &former, &op->why);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;

        r = lock_file_save(HOST_LOCK_PATH, &former, &op->why);
        if (r < 0)
                return r;
        return 1;
}

/* The job whose lock this one has taken over has ended with it. */
static void prune_other(HostOperation *op) {
        _cleanup_(host_lock_done) HostLock former = {};

        if (read_former_lock(op->job, &former, NULL) >= 0 && job_id_is_valid(former.job))
                host_prune(op->host, former.job);
}

/* These units cannot be started without starting etcd. */
static void give_up_stopped_units(HostOperation *op) {
        _cleanup_(stopped_units_done) StoppedUnits stopped = {};

        if (stopped_units_find(&stopped, NULL) == 0)
                return;

        STRV_FOREACH (unit, stopped.units)
                host_operation_event(op, EVENT_WARNING, LOG_WARNING, NULL,
                                     "%s was stopped with %s, and stays stopped. The status of %s has the details",
                                     *unit, DH_ETCD_UNIT, *unit);
        (void) (stopped_units_forget(NULL) < 0);
}

/* A member that a successful job leaves stopped was removed, and its host may be used again. Any other block across
 * boots stays, because nothing proves that the member has the right data. */
static int release_member(HostOperation *op, bool succeeded) {
        BlockScope scope = succeeded && path_exists(START_BLOCK_PATH) != 0 ? BLOCK_ACROSS_BOOTS : BLOCK_UNTIL_BOOT;
        int r;

        r = start_block_lift(op->job, scope, &op->why);
        if (r < 0)
                return r;
        if (r > 0)
                (void) sd_bus_call_method_async(sd_bus_message_get_bus(op->callers[0]), NULL, SYSTEMD_SERVICE,
                                                SYSTEMD_PATH, SYSTEMD_MANAGER, "Reload", NULL, NULL, NULL);

        if (path_exists(START_BLOCK_PATH) > 0)
                host_operation_event(
                        op, EVENT_WARNING, LOG_WARNING, NULL,
                        "An unfinished job has blocked the start of %s. If the member's data is in order, run: rm %s",
                        DH_ETCD_UNIT, START_BLOCK_PATH);
        else
                give_up_stopped_units(op);
        return 0;
}

static int remove_lock(HostOperation *op) {
        const char *outcome = op->request.unlock.outcome;
        int r = unlink_durable(HOST_LOCK_PATH);

        if (r < 0)
                return fail(&op->why, r, "%s cannot be removed: %s", HOST_LOCK_PATH, strerror(-r));

        /* The outcome only concerns this host. A later step, such as the last installer run, can still fail. */
        if (streq(outcome, "succeeded"))
                host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, NULL,
                                     "Lock released, and the changes on this host are kept. For the result of the job, "
                                     "run on %s: dhetcd show %s",
                                     op->by ?: "its host", op->job);
        else
                host_operation_event(op, EVENT_HOST_CHANGED, LOG_INFO, NULL, "Lock released%s",
                                     outcome ? " after the rollback" : "");
        return 0;
}

/* Where another job has locked this host, this one has ended here, or never begun. The outcome first, and always:
 * there is no moment at which neither lock nor outcome keeps off a former host of the job, or a late call. */
int host_do_unlock(HostOperation *op) {
        const char *how = op->request.unlock.outcome;
        int r, locked;

        if (!op->job || (how && !streq(how, "succeeded") && !streq(how, "rolled-back")))
                return host_operation_refuse(op, "Unlock needs a job, whose outcome must be succeeded or rolled-back");
        locked = check_lock_owner(op);
        if (locked < 0 && (locked != -EBUSY || host_lock_was_taken(op)))
                return locked;
        op->error_name = NULL;
        r = host_room_free(op->job);
        if (r < 0)
                return r;

        if (locked > 0) {
                r = release_member(op, streq(how, "succeeded"));
                if (r < 0)
                        return r;
        }

        r = write_outcome(op, how);
        HOST_FAILPOINT(op, "outcome");
        if (r >= 0 && locked > 0) {
                r = streq(how, "rolled-back") ? restore_former_lock(op) : 0;
                if (r == 0)
                        r = remove_lock(op);
        }
        if (r < 0)
                return r;
        HOST_FAILPOINT(op, "released");
        /* Also when asked again: we may have died in it. */
        host_prune(op->host, op->job);
        if (streq(how, "succeeded"))
                prune_other(op);
        return 0;
}

/* ---- what is known ---- */

int host_do_recall(HostOperation *op) {
        _cleanup_free_ char *plan = op->job ? host_plan_path(op->job) : NULL,
                            *own = op->job ? format("%s/%s/job.json", DHETCD_JOBS_DIR, op->job) : NULL;
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_(outcome_file_done) HostOutcome ended = {};
        RecallAnswer answer = {};
        int r;

        if (!plan || !own)
                return host_operation_refuse(op, "Recall needs a job");

        if (host_outcome_find(op->job, &ended))
                answer = (RecallAnswer){ .outcome = ended.outcome ?: "unknown", .by = ended.by };

        r = host_lock_read(&lock, &op->why);
        if (r < 0)
                return r;

        answer.known = path_exists(plan) != 0;
        answer.job = path_exists(own) != 0;
        answer.lock.job = lock.job;
        answer.lock.coordinator = lock.coordinator;
        op->answer = recall_answer_write(&answer);
        return 0;
}
