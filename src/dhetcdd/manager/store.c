/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "store.h"

#include "basic/error.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "dhetcdd/metrics.h"
#include "dhetcdd/old-formats/v0-records.h"
#include "protocol/status-text.h"
#include "systemd/textfile.h"

#define AGAIN_USEC (2 * USEC_PER_SEC)

void store_emit_job_changed(JobStore *s, const Job *j) {
        (void) sd_bus_emit_signal(s->bus, DHETCD_PATH, DHETCD_MANAGER, "JobChanged", "sss", j->id,
                                  job_state_to_string(j->state), j->record.text);
}

static void emit_running_job(JobStore *s) {
        (void) sd_bus_emit_properties_changed(s->bus, DHETCD_PATH, DHETCD_MANAGER, "RunningJob", NULL);
}

/* For a collector of metrics: it is no reason to fail. */
static void update_metrics(const JobStore *s, const Job *changed) {
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        _cleanup_free_ char *text = NULL;

        if (!textfile_has_collector(config->textfile_directory))
                return;

        text = metrics_format(&s->queue, s->dir, BACKUP_STORE(config));
        textfile_publish(s->bus, config->textfile_directory, METRICS_FILE, text);
        /* This also withdraws the result of an earlier night. */
        if (streq(changed->record.text, NIGHT_OF_FORMER_MEMBER) ||
            streq(changed->record.text, NIGHT_WITHOUT_ROOT_CLIENT))
                textfile_publish(s->bus, config->textfile_directory, BACKUP_METRICS_FILE, "");
        else if (changed->kind->is_backup && !job_state_is_open(changed->state))
                textfile_publish_backup_result(s->bus, config->textfile_directory, changed->state == JOB_SUCCEEDED);
}

static int on_again(sd_event_source *source, uint64_t usec, void *userdata);

/* A failure is logged once, however often it repeats. */
void store_save_job(JobStore *s, Job *j) {
        _cleanup_free_ Error *error = NULL;
        int r = job_save(j, s->dir, &error);

        if (r < 0 && !j->unsaved)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                          "The state '%s' of job %s could not be saved; retrying until it is: %s",
                          job_state_to_string(j->state), j->id, error_text(error, r));
        j->unsaved = r < 0;
        if (r < 0 && !s->save_source)
                (void) sd_event_add_time(s->event, &s->save_source, CLOCK_BOOTTIME, now_boot() + AGAIN_USEC, 0,
                                         on_again, s);
}

static int on_again(sd_event_source *source, uint64_t usec, void *userdata) {
        JobStore *s = userdata;

        s->save_source = sd_event_source_unref(s->save_source);
        for (size_t i = 0; i < s->queue.n; i++)
                if (s->queue.jobs[i]->unsaved)
                        store_save_job(s, s->queue.jobs[i]);
        return 0;
}

void store_set_job(JobStore *s, Job *j, JobState state, const char *text) {
        bool moved = (j->state == JOB_RUNNING) != (state == JOB_RUNNING);

        if (j->state == state && streq(j->record.text, text))
                return;
        j->state = state;
        job_set_text(j, text);
        store_save_job(s, j);
        store_report_job(s, j);
        if (moved)
                emit_running_job(s);
}

void store_show_job(JobStore *s, Job *j, const char *text) {
        if (streq(j->record.text, text))
                return;
        job_set_text(j, text);
        store_emit_job_changed(s, j);
}

void store_report_job(JobStore *s, const Job *j) {
        store_emit_job_changed(s, j);
        update_metrics(s, j);
}

void store_wake(JobStore *s) {
        (void) sd_event_source_set_enabled(s->wake_source, SD_EVENT_ONESHOT);
}

/* One job's record that cannot be read does not keep the others from going on. */
static int load_job(JobStore *s, const char *id) {
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ Error *error = NULL;
        int r;

        r = job_remove_untaken(s->dir, id);
        if (r > 0 || v0_is_job(s->dir, id))
                return 0;
        r = job_load(s->dir, id, &j, &error);
        if (r < 0) {
                log_event(EVENT_RECORD_FAILED, LOG_ERR, &(EventContext){ .job = id, .error = r },
                          "Job %s cannot be read, and its records are kept: %s", id, error_text(error, r));
                return 0;
        }
        (void) (job_unmark(j, s->dir) < 0);
        r = job_queue_load(&s->queue, j);
        if (r < 0)
                return r;
        TAKE_PTR(j);
        return 0;
}

int store_load(JobStore *s) {
        _cleanup_(closedirp) DIR *d = NULL;
        struct dirent *e;
        int r;

        r = mkdir_durable(s->dir, 0700);
        if (r < 0)
                return r;
        (void) (mkdir_durable(BACKUPS_DIR, 0700) < 0); /* a probe cannot create it */
        d = opendir(s->dir);
        if (!d)
                return -errno;
        while ((errno = 0, e = readdir(d))) {
                r = job_id_is_valid(e->d_name) ? load_job(s, e->d_name) : 0;
                if (r < 0)
                        return r;
        }
        return -errno;
}

void store_done(JobStore *s) {
        sd_event_source_unref(s->wake_source);
        sd_event_source_unref(s->save_source);
        job_queue_done(&s->queue);
}
