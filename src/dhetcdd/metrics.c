/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "metrics.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/backup/backup-store.h"

/* By what became of them. */
typedef struct Steps {
        size_t begun, done, undo_failed;
} Steps;

static void write_metric_header(FILE *f, const char *name, const char *help) {
        fprintf(f, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
}

static void put_states(FILE *f, const JobQueue *q) {
        write_metric_header(f, "dhetcd_jobs", "Jobs that this host has records of.");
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
                if (!job_state_is_open(q->jobs[i]->state) && (!last || q->jobs[i]->ended_usec >= last->ended_usec))
                        last = q->jobs[i];
        return last;
}

static void put_last_backup(FILE *f, const JobQueue *q) {
        uint64_t newest = 0;

        for (size_t i = 0; i < q->n; i++) {
                const Job *j = q->jobs[i];

                if (j->kind->is_backup && j->state == JOB_SUCCEEDED && j->ended_usec > newest)
                        newest = j->ended_usec;
        }
        write_metric_header(f, "dhetcd_last_backup_timestamp_seconds",
                            "When the last successful backup on this host ended; 0 if there is none.");
        fprintf(f, "dhetcd_last_backup_timestamp_seconds %.3f\n", (double) newest / USEC_PER_SEC);
}

static void put_good_backups(FILE *f, const char *jobs_dir) {
        StoredBackup good, proved;

        backup_store_newest(jobs_dir, /* proved= */ false, &good);
        write_metric_header(
                f, "dhetcd_last_good_backup_timestamp_seconds",
                "When the newest backup of any job was made that has not failed a verification; 0 if there is none.");
        fprintf(f, "dhetcd_last_good_backup_timestamp_seconds %.3f\n", (double) good.usec / USEC_PER_SEC);

        backup_store_newest(jobs_dir, /* proved= */ true, &proved);
        write_metric_header(f, "dhetcd_last_verified_backup_timestamp_seconds",
                            "When the newest backup was made that has passed a verification; 0 if there is none.");
        fprintf(f, "dhetcd_last_verified_backup_timestamp_seconds %.3f\n", (double) proved.usec / USEC_PER_SEC);
}

static void put_result(FILE *f, const Job *j) {
        write_metric_header(f, "dhetcd_last_job_info", "The job that ended last.");
        fprintf(f, "dhetcd_last_job_info{job=\"%s\",kind=\"%s\",state=\"%s\"} 1\n", j->id, j->kind->name,
                job_state_to_string(j->state));
        write_metric_header(f, "dhetcd_last_job_success", "Whether the last job succeeded.");
        fprintf(f, "dhetcd_last_job_success %d\n", j->state == JOB_SUCCEEDED);
        write_metric_header(f, "dhetcd_last_job_end_timestamp_seconds", "When the last job ended.");
        fprintf(f, "dhetcd_last_job_end_timestamp_seconds %.3f\n", (double) j->ended_usec / USEC_PER_SEC);
        write_metric_header(f, "dhetcd_last_job_duration_seconds", "Time from the request of the last job to its end.");
        fprintf(f, "dhetcd_last_job_duration_seconds %.3f\n",
                j->ended_usec > j->queued_usec ? (double) (j->ended_usec - j->queued_usec) / USEC_PER_SEC : 0.0);
}

static void count_steps(const char *dir, Steps *s) {
        static const char *const words[] = { "done", "commit", "intent", "undo-failed" };
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        size_t *const counts[] = { &s->done, &s->done, &s->begun, &s->undo_failed };

        if (txn_log_read(dir, &records, NULL, NULL) < 0)
                return; /* there is none yet, or the job itself says what is wrong with it */
        FOREACH_ITEM (record, records, items) {
                const char *type = record->type;

                for (size_t k = 0; k < ELEMENTSOF(words); k++)
                        *counts[k] += streq(type, words[k]);
        }
}

static int put_steps(FILE *f, const Job *j, const char *jobs_dir) {
        _cleanup_free_ char *dir = job_dir(j, jobs_dir);
        Steps s = {};

        if (!dir)
                return -ENOMEM;
        count_steps(dir, &s);
        write_metric_header(f, "dhetcd_last_job_steps", "Steps of the last job, by their result.");
        fprintf(f,
                "dhetcd_last_job_steps{result=\"done\"} %zu\n"
                "dhetcd_last_job_steps{result=\"undone\"} %zu\n"
                "dhetcd_last_job_steps{result=\"undo-failed\"} %zu\n",
                s.done, j->state == JOB_ROLLED_BACK ? s.begun : 0, s.undo_failed);
        return 0;
}

char *metrics_format(const JobQueue *q, const char *jobs_dir) {
        const Job *last = last_ended(q);
        char *text = NULL;
        size_t size;
        FILE *f = open_memstream(&text, &size);
        int r = 0;

        if (!f)
                return NULL;
        put_states(f, q);
        put_last_backup(f, q);
        put_good_backups(f, jobs_dir);
        if (last) {
                put_result(f, last);
                r = put_steps(f, last, jobs_dir);
        }
        if (fclose(f) != 0 || r < 0) {
                free(text);
                return NULL;
        }
        return text;
}

int metrics_write(const char *directory, const JobQueue *q, const char *jobs_dir, char **reterr) {
        _cleanup_free_ char *path = NULL, *text = NULL;
        int r;

        if (*directory == '\0' || path_exists(directory) == 0)
                return 0;
        path = format("%s/" METRICS_FILE, directory);
        text = metrics_format(q, jobs_dir);
        if (!path || !text)
                return -ENOMEM;
        r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", path, strerror(-r)) : 0;
}
