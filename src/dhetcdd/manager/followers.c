/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "followers.h"

#include <fcntl.h>

#include "basic/failpoint.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "dhetcdd/job-repetition.h"
#include "systemd/host-state.h"
#include "systemd/signal-sender.h"
#include "systemd/unit-io.h"
#include "units.h"

#define MARKERS_DIR UNIT_IO_DIR "/followers"         /* has a file for each unit, which contains the job ID */
#define MARKED_STAMP UNIT_IO_DIR "/followers-marked" /* exists once the markers of this boot are written */

/* ---- the markers ---- */

static char *marker_path(const char *unit) {
        return format(MARKERS_DIR "/%s", unit);
}

static int read_marker(const char *unit, char **ret) {
        _cleanup_free_ char *path = marker_path(unit);

        return read_file(path, JOB_ID_DIGITS, /* follow= */ false, ret, NULL);
}

static int remove_marker(const char *unit) {
        _cleanup_free_ char *path = marker_path(unit);

        return unlink_durable(path);
}

static int write_marker(const char *unit, const Job *j) {
        _cleanup_free_ char *path = marker_path(unit);
        int r;

        r = mkdir_durable(MARKERS_DIR, 0700);
        if (r < 0)
                return r;

        return write_file_durable(path, j->id, strlen(j->id), 0600, (uid_t) -1, (gid_t) -1);
}

/* A unit's wait ends when its job becomes stuck or is stopped, and a later retry or rollback has no such unit. */
static bool is_awaited_by_units(const Job *j) {
        return job_state_is_open(j->state) && !j->record.stopped && !j->record.stuck_text && !j->record.revert;
}

/* If a job and its repetition are both open, the marker names the first, from which the unit goes on to the second. */
static int write_markers(const JobQueue *q) {
        for (size_t i = q->n; i > 0; i--) {
                const Job *j = q->jobs[i - 1];

                if (!is_awaited_by_units(j))
                        continue;

                STRV_FOREACH (unit, j->record.requesting_units) {
                        int r = write_marker(*unit, j);
                        if (r < 0)
                                return r;
                }
        }
        return write_file_durable(MARKED_STAMP, "", 0, 0600, (uid_t) -1, (gid_t) -1);
}

int followers_claim(const char *unit, char **ret, Error **reterr) {
        _cleanup_free_ char *job = NULL;
        int r;

        *ret = NULL;
        if (!unit && dir_is_empty(MARKERS_DIR) == 0)
                return fail(reterr, -EAGAIN, "The caller's unit is unknown, and may have been started to follow a job");
        if (!unit)
                return 0;

        r = read_marker(unit, &job);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return fail(reterr, r, MARKERS_DIR "/%s cannot be read: %s", unit, strerror(-r));

        r = remove_marker(unit);
        if (r < 0)
                return fail(reterr, r, MARKERS_DIR "/%s cannot be removed: %s", unit, strerror(-r));

        *ret = TAKE_PTR(job);
        return 0;
}

/* ---- starting the units ---- */

/* Returns the job that the unit's unclaimed marker names, or the repetition of that job. Returns NULL if there is no
 * marker, or if the job has ended. */
static Job *find_marked_job(const Followers *f, const char *unit) {
        _cleanup_free_ char *id = NULL;
        Job *j;

        if (read_marker(unit, &id) < 0)
                return NULL;

        j = job_queue_find(&f->store->queue, id);
        if (!j)
                return NULL;

        j = job_find_repetition(&f->store->queue, j) ?: j;
        return job_state_is_open(j->state) && !j->record.revert ? j : NULL;
}

/* "systemctl stop" cancels the start job of a unit. If the unit has not claimed its marker yet, it cannot pass the stop
 * on to its job. A marker that outlived the start would make a person's later start do nothing. */
static int on_start_ended(sd_bus_message *signal, void *userdata, sd_bus_error *unused) {
        const char *path, *unit, *result;
        Followers *f = userdata;
        Job *j;

        if (!signal_is_authentic(signal) || sd_bus_message_read(signal, "uoss", NULL, &path, &unit, &result) < 0)
                return 0;
        if (!streq(json_get_string(f->starts, path), unit))
                return 0;

        j = find_marked_job(f, unit);
        if (j && streq(result, "canceled") && !host_goes_down())
                (void) dispatcher_stop(f->dispatcher, j);

        (void) (remove_marker(unit) < 0);
        (void) json_object_del(f->starts, path);
        if (json_object_size(f->starts) == 0)
                f->slot = sd_bus_slot_unref(f->slot);
        return 0;
}

/* A first job is recovered all the same, and the mask is heeded when its repetition is decided. */
static void heed_mask(Followers *f, const char *unit) {
        Job *j = find_marked_job(f, unit);

        if (j && j->record.order.options.repeats) {
                j->record.not_repeated = UNIT_IS_MASKED;
                (void) dispatcher_stop(f->dispatcher, j);
        }
        (void) (remove_marker(unit) < 0);
}

static void start_follower(Followers *f, const char *unit) {
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        const char *path;
        int r;

        if (unit_is_masked(f->store->bus, unit))
                return heed_mask(f, unit);

        /* After a failure the marker stays, because systemd may start the unit although it has not answered. */
        r = sd_bus_call_method(f->store->bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", &error,
                               &reply, "ss", unit, "fail");
        if (r < 0) {
                log_event(EVENT_UNIT_ERROR, LOG_WARNING, &(EventContext){ .unit = unit, .error = r },
                          "%s could not be started to follow its job: %s", unit, error.message ?: strerror(-r));
                return;
        }

        if (sd_bus_message_read_basic(reply, 'o', &path) > 0)
                json_set_string(f->starts, path, unit);
}

int followers_start(Followers *f) {
        _cleanup_close_ int dir = -EBADF;
        _cleanup_strv_ char **units = NULL;
        int r;

        r = path_exists(MARKED_STAMP) == 0 ? write_markers(&f->store->queue) : 0;
        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .error = r },
                          "The units of open jobs could not be recorded in " UNIT_IO_DIR ": %s", strerror(-r));

        /* The name of an unfinished marker would otherwise be taken for that of a unit. */
        (void) (remove_unfinished(MARKERS_DIR) < 0);

        dir = open(MARKERS_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (dir < 0 || list_directory(dir, SIZE_MAX, &units) < 0 || strv_length(units) == 0)
                return 0;

        FAILPOINT("manager", "followers", "marked");

        f->starts = json_object();
        r = sd_bus_match_signal(f->store->bus, &f->slot, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "JobRemoved",
                                on_start_ended, f);
        if (r < 0)
                return r;

        STRV_FOREACH (unit, units)
                start_follower(f, *unit);
        return 0;
}

void followers_done(Followers *f) {
        /* "systemctl soft-reboot" stops all units like any reboot, but keeps the files in /run. */
        if (f->store && host_goes_down())
                (void) (unlink_durable(MARKED_STAMP) < 0);

        sd_bus_slot_unref(f->slot);
        json_decref(f->starts);
}
