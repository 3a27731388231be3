/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "prune.h"

#include "basic/error.h"
#include "basic/event.h"
#include "disk/backup/backup-store.h"

#define PRUNED_AT_ONCE 16U /* jobs; then calls are answered, and the watchdog is fed */

static void stop_sparing(Job **j) {
        if (*j)
                (*j)->kept = false;
}

/* A missing backup counts as damaged. */
static bool has_damaged_backup(const Job *j, const Config *config) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup b;

        return backup_store_find(BACKUP_STORE(config), j->id, &pool, &b) < 0 || b.about.damaged;
}

bool prune_jobs(JobStore *s) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(stop_sparing) __attribute__((unused)) Job *spared = NULL; /* the next verification may release it */
        Job *j;

        if (config_load(NULL, &config, NULL, NULL) < 0)
                return false; /* the next order is refused for it, with its text */
        for (unsigned n = 0; (j = job_queue_prunable(&s->queue, config, now_real(), has_damaged_backup)); n++) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (n >= PRUNED_AT_ONCE)
                        return true;
                r = job_check_records(j, s->dir, &why);
                if (r < 0) {
                        log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                                  "Job %s is not pruned, because one of its records cannot be read: %s", j->id,
                                  error_text(why, r));
                        j->kept = true;
                        continue;
                }
                if (backup_store_is_last_verified(BACKUP_STORE(config), j->id)) {
                        spared = j;
                        j->kept = true;
                        continue;
                }
                r = job_remove(s->dir, j->id);
                if (r < 0)
                        log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .job = j->id, .error = r },
                                  "The records of job %s could not be removed: %s", j->id, strerror(-r));
                job_queue_remove(&s->queue, j);
        }
        return false;
}
