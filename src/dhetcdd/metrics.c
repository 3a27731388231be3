/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "metrics.h"

#include "basic/string-util.h"
#include "disk/backup/backup-store.h"
#include "job-steps.h"
#include "systemd/textfile.h"

/* By what became of them. */
typedef struct Steps {
        size_t done, undone, undo_failed;
} Steps;

static void put_states(FILE *f, const JobQueue *q) {
        textfile_header(f, "dhetcd_jobs", "Jobs that this host has records of.");
        for (JobState s = 0; s < _JOB_STATE_MAX; s++) {
                size_t n = 0;

                for (size_t i = 0; i < q->n; i++)
                        n += q->jobs[i]->state == s;
                fprintf(f, "dhetcd_jobs{state=\"%s\"} %zu\n", job_state_to_string(s), n);
        }
}

static const Job *last_ended(const JobQueue *q) {
        const Job *last = NULL;

        for (size_t i = 0; i < q->n; i++)
                if (!job_state_is_open(q->jobs[i]->state) &&
                    (!last || q->jobs[i]->record.ended_usec >= last->record.ended_usec))
                        last = q->jobs[i];
        return last;
}

static void put_last_backup(FILE *f, const JobQueue *q, const StoredBackups *stored) {
        uint64_t newest = 0;

        for (size_t i = 0; i < q->n; i++) {
                const Job *j = q->jobs[i];

                /* Another host may have made the night's backup instead. */
                if (streq(j->record.order.options.reason, BACKUP_NIGHTLY) && !stored_backups_find(stored, j->id))
                        continue;
                if (j->kind->is_backup && j->state == JOB_SUCCEEDED && j->record.ended_usec > newest)
                        newest = j->record.ended_usec;
        }
        textfile_header(f, "dhetcd_last_backup_timestamp_seconds",
                        "When the last successful backup on this host ended; 0 if there is none.");
        fprintf(f, "dhetcd_last_backup_timestamp_seconds %.3f\n", (double) newest / USEC_PER_SEC);
}

static void put_good_backups(FILE *f, const StoredBackups *stored) {
        const StoredBackup *good = stored_backups_newest(stored, backup_is_good),
                           *proved = stored_backups_newest(stored, backup_is_verified);

        textfile_header(
                f, "dhetcd_last_good_backup_timestamp_seconds",
                "When the newest backup of any job was made that has not failed a verification; 0 if there is none.");
        fprintf(f, "dhetcd_last_good_backup_timestamp_seconds %.3f\n",
                good ? (double) good->about.usec / USEC_PER_SEC : 0);

        textfile_header(f, "dhetcd_last_verified_backup_timestamp_seconds",
                        "When the newest backup was made that has passed a verification; 0 if there is none.");
        fprintf(f, "dhetcd_last_verified_backup_timestamp_seconds %.3f\n",
                proved ? (double) proved->about.usec / USEC_PER_SEC : 0);
}

static void put_result(FILE *f, const Job *j) {
        textfile_header(f, "dhetcd_last_job_id_info", "The job that ended last, with its ID in the label job_id.");
        fprintf(f, "dhetcd_last_job_id_info{job_id=\"%s\",kind=\"%s\",state=\"%s\"} 1\n", j->id, j->kind->name,
                job_state_to_string(j->state));
        textfile_header(f, "dhetcd_last_job_success", "Whether the last job succeeded.");
        fprintf(f, "dhetcd_last_job_success %d\n", j->state == JOB_SUCCEEDED);
        textfile_header(f, "dhetcd_last_job_end_timestamp_seconds", "When the last job ended.");
        fprintf(f, "dhetcd_last_job_end_timestamp_seconds %.3f\n", (double) j->record.ended_usec / USEC_PER_SEC);
        textfile_header(f, "dhetcd_last_job_duration_seconds", "Time from the request of the last job to its end.");
        fprintf(f, "dhetcd_last_job_duration_seconds %.3f\n",
                j->record.ended_usec > j->record.order.queued_usec
                        ? (double) (j->record.ended_usec - j->record.order.queued_usec) / USEC_PER_SEC
                        : 0.0);
}

static void count_steps(const Job *j, const char *jobs_dir, Steps *s) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_(job_view_done) JobView view = {};

        if (job_read_log(j, jobs_dir, &records, NULL) < 0)
                return; /* there is none yet, or the job itself says what is wrong with it */

        FOREACH_ITEM (record, records, items) {
                s->done += record->type == TXN_RECORD_DONE || record->type == TXN_RECORD_COMMIT;
                s->undo_failed += record->type == TXN_RECORD_UNDO_FAILED;
        }

        job_view_add_steps(&view, j->kind, records);

        FOREACH_ITEM (step, &view, steps)
                s->undone += streq(step->state, "undone");
}

static void put_steps(FILE *f, const Job *j, const char *jobs_dir) {
        Steps s = {};

        count_steps(j, jobs_dir, &s);

        textfile_header(f, "dhetcd_last_job_steps", "Steps of the last job, by their result.");
        fprintf(f,
                "dhetcd_last_job_steps{result=\"done\"} %zu\n"
                "dhetcd_last_job_steps{result=\"undone\"} %zu\n"
                "dhetcd_last_job_steps{result=\"undo-failed\"} %zu\n",
                s.done, s.undone, s.undo_failed);
}

char *metrics_format(const JobQueue *q, const char *jobs_dir, const BackupStore *store) {
        _cleanup_(stored_backups_done) StoredBackups stored = {};
        const Job *last = last_ended(q);
        MemStream stream;
        FILE *f = memstream_open(&stream);

        put_states(f, q);
        backup_store_list(store, &stored);
        put_last_backup(f, q, &stored);
        put_good_backups(f, &stored);
        if (last) {
                put_result(f, last);
                put_steps(f, last, jobs_dir);
        }
        return memstream_finish(&stream);
}
