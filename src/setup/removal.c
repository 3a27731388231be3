/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "removal.h"

#include <glob.h>

#include "basic/config.h"
#include "basic/advice.h"
#include "basic/fs.h"
#include "disk/add-timer.h"
#include "disk/backup/backup-store.h"
#include "disk/history/history.h"
#include "disk/lock-file.h"
#include "disk/set-aside.h"

#define SELF "self"

/* A former member gets no later entries, so its own history cannot tell who is still awaited. */
static void find_awaited(char ***ret) {
        _cleanup_(history_status_done) HistoryStatus status = {};
        _cleanup_(history_done) History history = {};
        const EntryHost *self;

        history_read_own(&history, &status);

        self = entry_own_host(&history.last);
        if (self && self->left_out && status.state.behind > 0)
                strv_append(ret, SELF);
        if (!self || !self->member)
                return;

        FOREACH_ITEM (host, &history.last, hosts)
                if (host != self && host_is_awaited(&status.state, host))
                        strv_append(ret, host->address);
}

int removal_list_awaited(void) {
        _cleanup_strv_ char **awaited = NULL;

        find_awaited(&awaited);

        STRV_FOREACH (address, awaited)
                puts(*address);
        return EXIT_SUCCESS;
}

static bool has_open_job(void) {
        glob_t found = {};
        int error = glob(DHETCD_JOBS_DIR "/*/open", 0, NULL, &found);

        globfree(&found);
        return error != GLOB_NOMATCH || path_exists(HOST_LOCK_PATH) != 0;
}

static int check_no_schedule(Error **reterr) {
        _cleanup_(schedule_list_done) ScheduleList schedules = {};

        add_timers_read(ADD_TIMERS_DIR, &schedules);

        /* A schedule for one date is over once that date has got its job. */
        FOREACH_ITEM (entry, &schedules, items)
                if (!entry->last || entry->schedule.options.retry || !streq(entry->last->on, entry->schedule.on))
                        return fail(reterr, -EBUSY, "an addition is scheduled, and needs the keys",
                                    advise("To remove the schedule, run on that host", "dhetcd unschedule %s",
                                           entry->schedule.nodes[0]));
        return 0;
}

int removal_check_idle(Error **reterr) {
        _cleanup_strv_ char **awaited = NULL;

        if (has_open_job())
                return fail(reterr, -EBUSY, "a job is unfinished, and needs the keys",
                            advise("To list the jobs, run", "dhetcd list"));

        find_awaited(&awaited);
        if (strv_contains(awaited, SELF))
                return fail(reterr, -EBUSY, "it has missed a job, and needs the keys to catch up", advise_doctor());
        if (awaited)
                return fail(reterr, -EBUSY, "a job has left out %s, which is to be updated when it returns", *awaited,
                            advise("If that host is permanently lost, run", "dhetcd abandon %s", *awaited));

        return check_no_schedule(reterr);
}

static void list_backup_directory(void) {
        _cleanup_(stored_backups_done) StoredBackups backups = {};
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        _cleanup_free_ char *real = NULL;
        size_t n = 0;

        if (!config->backup_directory)
                return;

        backup_store_list(BACKUP_STORE(config), &backups);

        real = realpath(config->backup_directory, NULL);
        FOREACH_ITEM (backup, &backups, items) {
                _cleanup_free_ char *path = realpath(backup->path, NULL);

                n += real && path && path_is_below(path, real);
        }
        if (n > 0)
                printf("%s (backups: %zu)\n", config->backup_directory, n);
}

int removal_list_copies(void) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r = 0;

        RET_GATHER(r, set_aside_find(&facts, /* with_displaced= */ false));
        FOREACH_ITEM (folder, &facts, set_aside)
                printf("%s (set aside by job %s)\n", folder->path, folder->job);

        list_backup_directory();
        return r >= 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
