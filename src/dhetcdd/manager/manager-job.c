/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What can be done with a job: add, cancel, recover, roll back and end it. The queue (manager.c) acts on the
 * change in the next turn of the event loop. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "manager-internal.h"

static const struct {
        EventKind kind;
        int priority;
        const char *words;
} endings[_JOB_STATE_MAX] = {
        [JOB_SUCCEEDED] = { EVENT_JOB_SUCCEEDED, LOG_NOTICE, "is done" },
        [JOB_REFUSED] = { EVENT_JOB_REFUSED, LOG_ERR, "was refused, and nothing was changed" },
        [JOB_ROLLED_BACK] = { EVENT_JOB_ROLLED_BACK, LOG_WARNING,
                              "was rolled back, and the etcd cluster is as it was before" },
        [JOB_FAILED] = { EVENT_JOB_FAILED, LOG_ERR, "has failed" },
        [JOB_STUCK] = { EVENT_JOB_STUCK, LOG_CRIT, "is stuck" },
        [JOB_CANCELED] = { EVENT_JOB_CANCELED, LOG_NOTICE, "was canceled" },
        [JOB_RESCUED] = { EVENT_JOB_RESCUED, LOG_NOTICE, "was ended by a rescue" },
};

void manager_kick(Manager *m) {
        (void) sd_event_source_set_enabled(m->dispatch_source, SD_EVENT_ONESHOT);
}

/* Nothing depends on it, and so nobody waits for the answer. */
static void ask_systemd(Manager *m, const char *method, const char *unit) {
        (void) sd_bus_call_method_async(m->bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, method, NULL,
                                        NULL, "ss", unit, "replace");
}

/* The administrator's own unit, if there is one: contrib/notify. What it still reports of the job is out of date. */
static void notify(Manager *m, const Job *j) {
        _cleanup_free_ char *unit = format("dhetcd-notify@%s.service", j->id);

        if (unit)
                ask_systemd(m, "RestartUnit", unit);
}

void manager_end_job(Manager *m, Job *j, JobState state, const char *text) {
        /* A timer that tried in vain does not cry each time, and notifies nobody. */
        bool again = state == JOB_STUCK && streq(text, j->stuck_text), known = state == JOB_STUCK && j->stuck_text;

        if (state == JOB_STUCK) /* a host that was not booted since dhetcd was installed has not started it yet */
                ask_systemd(m, "StartUnit", "dhetcd-recover.timer");
        j->ended_usec = now_real();
        /* In the journal before the signal: who follows both has the last line when notified of the end. */
        log_event(endings[state].kind, again ? LOG_INFO : endings[state].priority, &(EventContext){ .job = j->id },
                  "Job %s %s: %s", j->id, endings[state].words, text);
        if (!known) /* before it is on disk: after a crash twice rather than never */
                notify(m, j);
        manager_set_job(m, j, state, text);
        if (j->kind->leaves_out)
                manager_follow_jobs(m);
        manager_kick(m);
}

int manager_add_job(Manager *m, Job *j, char **reterr) {
        _cleanup_free_ char *what = job_phrase(j->kind->doing, j->nodes);
        int r, k;

        if (!what)
                return -ENOMEM;
        if (job_queue_open(&m->queue) >= JOB_QUEUE_OPEN_MAX)
                return fail(reterr, -EXFULL, "%u jobs are already queued; see \"dhetcd list\"", JOB_QUEUE_OPEN_MAX);
        r = job_set_text(j, "queued");
        if (r < 0)
                return r;
        r = job_save(j, m->jobs_dir, reterr);
        if (r < 0) { /* the caller learns that there is no such job: none may turn up later */
                k = job_remove_refused(m->jobs_dir, j->id);
                if (k < 0)
                        log_event(EVENT_RECORD_FAILED, LOG_ERR, &(EventContext){ .job = j->id, .error = k },
                                  "Job %s was not accepted, but %s/%s cannot be removed (%s), so the next start of "
                                  "dhetcdd may run it. Remove it: rm -r %s/%s",
                                  j->id, m->jobs_dir, j->id, strerror(-k), m->jobs_dir, j->id);
                return r;
        }
        r = job_queue_add(&m->queue, j);
        if (r < 0)
                return r;

        log_event(EVENT_JOB_QUEUED, LOG_NOTICE, &(EventContext){ .job = j->id }, "Job %s: %s, requested by %s", j->id,
                  what, j->user ?: "?");
        manager_report_job(m, j);
        manager_kick(m);
        return 0;
}

void manager_cancel_job(Manager *m, Job *j) {
        _cleanup_free_ char *text = NULL;

        if (j->state == JOB_QUEUED)
                return manager_end_job(m, j, JOB_CANCELED, "canceled while it was queued; nothing was changed");

        j->cancel = true;
        text = format("canceling: %s", j->text);
        manager_set_job(m, j, JOB_RUNNING, text ?: "canceling");
        if (m->run && job_run_job(m->run) == j)
                job_run_cancel(m->run);
}

void manager_recover_job(Manager *m, Job *j, bool retry, const char *without) {
        free(j->without);
        free(j->stuck_text);
        j->without = copy_or_null(without);
        j->stuck_text = strdup(j->text);
        j->retry = retry;
        j->recover = true;
        j->attempts = 0;
        j->ended_usec = 0;
        manager_set_job(m, j, JOB_RUNNING, "recovering");
        manager_kick(m);
}

/* The worker that watches for members that were left out has stopped one. */
static void pass_news_on(Manager *m, Job *j) {
        _cleanup_free_ char *path = format("%s/%s/" JOB_NEWS_FILE, m->jobs_dir, j->id), *said = NULL, *text = NULL;
        _cleanup_json_ json_t *news = NULL;

        if (!path || json_file_read(path, &news, NULL) < 0)
                return;
        said = json_join(news, ". ");
        text = said ? format("%s. Earlier: %s", said, j->text) : NULL;
        if (!text)
                return;

        log_event(EVENT_MEMBER_STOPPED, LOG_WARNING, &(EventContext){ .job = j->id }, "Job %s: %s", j->id, said);
        manager_set_job(m, j, j->state, text);
        notify(m, j);
        (void) (unlink_durable(path) < 0);
}

void manager_follow_jobs(Manager *m) {
        for (size_t i = 0; i < m->queue.n; i++) {
                _cleanup_(sd_bus_message_unrefp) sd_bus_message *message = NULL;
                Job *j = m->queue.jobs[i];
                _cleanup_free_ char *path = format("%s/%s/" JOB_LOST_HOSTS_FILE, m->jobs_dir, j->id);
                bool watches = j->kind->leaves_out;

                if (watches && (j->state == JOB_STUCK || !job_state_is_open(j->state)))
                        pass_news_on(m, j);
                if (job_state_is_open(j->state) || j->state == JOB_STUCK)
                        continue;
                if (!path || path_exists(path) <= 0 ||
                    job_unit_message(m->bus, j, watches ? "watch" : "follow", &message) < 0)
                        continue;

                (void) sd_bus_send(m->bus, message, NULL);
                if (watches) /* it starts the worker again, should that end */
                        ask_systemd(m, "StartUnit", "dhetcd-recover.timer");
        }
}

/* While a job is recovered after it was stuck, there may be two in state "running"; this is the one that moves. */
Job *manager_running_job(const Manager *m) {
        return m->run ? job_run_job(m->run) : job_queue_running(&m->queue);
}

int manager_revert_job(Manager *m, Job *j, const char *why) {
        _cleanup_free_ char *copy = text_limit(why, JOB_TEXT_MAX, false), *text = format("rolling back: %s", why);

        if (!copy || !text)
                return -ENOMEM;
        free(j->why_revert);
        j->why_revert = TAKE_PTR(copy);
        free(j->stuck_text);
        j->stuck_text = NULL;
        j->revert = true;
        j->attempts = 0;
        j->ended_usec = 0;
        log_event(EVENT_JOB_REVERTING, LOG_WARNING, &(EventContext){ .job = j->id }, "Job %s is being rolled back: %s",
                  j->id, why);
        manager_set_job(m, j, JOB_RUNNING, text);
        manager_kick(m);
        return 0;
}
