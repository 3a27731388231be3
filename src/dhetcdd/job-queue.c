/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-queue.h"

#include "basic/string-util.h"
#include "protocol/backup-catalog.h"

#define USEC_PER_DAY (86400U * USEC_PER_SEC)

void job_queue_done(JobQueue *q) {
        for (size_t i = 0; i < q->n; i++)
                job_free(q->jobs[i]);
        free(q->jobs);
        *q = (JobQueue){};
}

/* Two jobs of one microsecond are ordered by their ids, so that a restart finds the same order. */
static bool goes_before(const Job *a, const Job *b) {
        return a->record.order.queued_usec != b->record.order.queued_usec
                       ? a->record.order.queued_usec < b->record.order.queued_usec
                       : strcmp(a->id, b->id) < 0;
}

int job_queue_add(JobQueue *q, Job *j) {
        if (job_state_is_open(j->state) && job_queue_open(q) >= JOB_QUEUE_OPEN_MAX && !job_queue_find(q, j->id))
                return -EXFULL;
        return job_queue_load(q, j);
}

int job_queue_load(JobQueue *q, Job *j) {
        size_t at = q->n;

        if (job_queue_find(q, j->id))
                return -EEXIST;
        q->jobs = xreallocarray(q->jobs, q->n + 1, sizeof(Job *));

        while (at > 0 && goes_before(j, q->jobs[at - 1]))
                at--;
        memmove(q->jobs + at + 1, q->jobs + at, (q->n - at) * sizeof(*q->jobs));
        q->jobs[at] = j;
        q->n++;
        return 0;
}

void job_queue_remove(JobQueue *q, Job *j) {
        for (size_t i = 0; i < q->n; i++)
                if (q->jobs[i] == j) {
                        memmove(q->jobs + i, q->jobs + i + 1, (q->n - i - 1) * sizeof(*q->jobs));
                        q->n--;
                        job_free(j);
                        return;
                }
}

Job *job_queue_find(const JobQueue *q, const char *id) {
        for (size_t i = 0; i < q->n; i++)
                if (streq(q->jobs[i]->id, id))
                        return q->jobs[i];
        return NULL;
}

size_t job_queue_open(const JobQueue *q) {
        size_t n = 0;

        for (size_t i = 0; i < q->n; i++)
                n += job_state_is_open(q->jobs[i]->state);
        return n;
}

static Job *first_in_state(const JobQueue *q, JobState state) {
        for (size_t i = 0; i < q->n; i++)
                if (q->jobs[i]->state == state)
                        return q->jobs[i];
        return NULL;
}

Job *job_queue_running(const JobQueue *q) {
        if (q->active)
                return q->active;

        for (size_t i = 0; i < q->n; i++)
                if (q->jobs[i]->state == JOB_RUNNING && !q->jobs[i]->record.revert)
                        return q->jobs[i];
        return first_in_state(q, JOB_RUNNING);
}

Job *job_queue_next(const JobQueue *q) {
        return job_queue_running(q) ?: first_in_state(q, JOB_QUEUED);
}

unsigned job_queue_position(const JobQueue *q, const Job *j) {
        unsigned before = 0;

        if (j->state != JOB_QUEUED)
                return 0;
        for (size_t i = 0; i < q->n; i++)
                before += q->jobs[i]->state == JOB_QUEUED && goes_before(q->jobs[i], j);
        return before + 1;
}

Job *job_queue_expired(const JobQueue *q, uint64_t now, uint64_t *ret_next) {
        uint64_t next = UINT64_MAX;
        Job *expired = NULL;

        for (size_t i = 0; i < q->n; i++) {
                Job *j = q->jobs[i];
                uint64_t deadline;

                if (j->state != JOB_QUEUED || j->record.order.options.wait_timeout <= 0 ||
                    __builtin_add_overflow(j->record.order.queued_usec, j->record.order.options.wait_timeout,
                                           &deadline))
                        continue;
                if (deadline <= now)
                        expired = expired ?: j;
                else if (deadline < next)
                        next = deadline;
        }
        if (ret_next)
                *ret_next = next;
        return expired;
}

static size_t reason_index(const Job *j) {
        const char *reason = j->record.order.options.reason;

        if (!reason)
                return 0;
        return streq(reason, BACKUP_NIGHTLY) ? 1 : 2;
}

static bool has_made_backup(const Job *j) {
        return j->kind->is_backup && j->state == JOB_SUCCEEDED;
}

Job *job_queue_prunable(const JobQueue *q, const Config *keep, uint64_t now,
                        bool (*is_damaged)(const Job *j, const Config *keep)) {
        unsigned
                newer[_JOB_STATE_MAX] = {}; /* by how they ended: jobs that were refused push out no job that was not */
        unsigned backups[3] = {};           /* by reason; they push out no job that can still be rolled back */
        unsigned intact[3] = {};            /* the same without the damaged ones */
        unsigned routine = 0;               /* nor do these, which may be made every night too */
        unsigned all_backups[3] = {};
        uint64_t newest = 0, second = 0;

        for (size_t i = 0; i < q->n; i++) {
                uint64_t ended = q->jobs[i]->record.ended_usec;

                if (has_made_backup(q->jobs[i]))
                        all_backups[reason_index(q->jobs[i])]++;
                if (ended > newest) {
                        second = newest;
                        newest = ended;
                } else if (ended > second)
                        second = ended;
        }
        if (now > second) /* a host may boot with a clock that is years ahead, and run a job at once */
                now = second;

        for (size_t i = q->n; i > 0; i--) {
                Job *j = q->jobs[i - 1];

                if (job_state_is_open(j->state) || j->state == JOB_STUCK || j->kept)
                        continue;
                if (has_made_backup(j)) {
                        size_t reason = reason_index(j);
                        bool damaged = all_backups[reason] > keep->keep_backups && is_damaged(j, keep);

                        backups[reason]++;
                        intact[reason] += !damaged;
                        if ((damaged ? backups : intact)[reason] > keep->keep_backups)
                                return j;
                } else if (j->kind->routine || j->record.order.options.idle) {
                        if (++routine > keep->keep_jobs)
                                return j;
                } else if (++newer[j->state] > keep->keep_jobs ||
                           (now > j->record.ended_usec && now - j->record.ended_usec > keep->keep_days * USEC_PER_DAY))
                        return j;
        }
        return NULL;
}
