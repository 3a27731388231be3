/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "learner-restart.h"

#include <fnmatch.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/data-owner.h"
#include "etcd/etcd-log.h"
#include "systemd/journal.h"
#include "systemd/system-bus.h"
#include "systemd/unit-dependents.h"
#include "systemd/unit-state.h"

#define INTERVAL (40 * USEC_PER_MSEC)
#define GRACE (100 * USEC_PER_MSEC) /* an etcd that has not missed its entry becomes ready in this time */
#define JOURNAL_LINES 100U

/* A restart loads the database again, which may take as long as the first time. Later than this, waiting is faster. */
#define WORTHWHILE (3500 * USEC_PER_MSEC)

typedef struct DataFiles {
        bool database, snapshot;
        bool pending; /* a snapshot is arriving, or has not yet replaced the database */
} DataFiles;

static int classify_file(int fd, const char *path, const struct stat *st, void *userdata) {
        DataFiles *files = userdata;

        if (streq(path, "member/snap/db"))
                files->database = true;
        else if (fnmatch("member/snap/*.snap", path, 0) == 0)
                files->snapshot = true;
        else if (fnmatch("member/snap/*", path, 0) == 0)
                files->pending = true;
        return 0;
}

/* Only etcd's log shows that a snapshot has been applied. */
static bool has_applied_snapshot(const UnitState *unit) {
        _cleanup_strv_ char **lines = NULL;

        return journal_read_unit(DH_ETCD_UNIT, unit->started_usec, JOURNAL_LINES, &lines) >= 0 &&
               etcd_log_has_applied_snapshot(lines);
}

/* systemd merges the restart into the running start job, so the script's "systemctl start" goes on waiting.
 * TryRestartUnit would not do: systemd 247 ignores it for a unit that is still starting.
 * member_restart() does not fit here: it waits, and the event loop is already waiting for the script. */
static int request_restart(LearnerRestart *l) {
        _cleanup_strv_ char **dependents = NULL;
        int r;

        r = unit_list_dependents(l->call->bus, DH_ETCD_UNIT, &dependents, NULL);
        if (r < 0)
                return r;
        if (dependents)
                return 0;

        r = sd_bus_call_method(bus_current(l->call->bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "RestartUnit",
                               NULL, NULL, "ss", DH_ETCD_UNIT, "fail");
        if (r < 0)
                return r;

        l->requested = true;
        call_event(l->call, EVENT_STEP_PROGRESS, LOG_INFO,
                   "etcd has applied the leader's snapshot and does not serve yet; restarting it once");
        return 0;
}

/* Returns 1 if the decision is still open. */
static int consider_restart(LearnerRestart *l) {
        _cleanup_(unit_state_done) UnitState unit = {};
        DataFiles files = {};
        int r;

        r = data_owner_each(l->data_path, classify_file, &files, NULL);
        if (r < 0)
                return r;
        if (!files.database)
                return 1;

        l->created = l->created ?: now_boot();
        if (now_boot() > l->created + WORTHWHILE)
                return 0;
        if (!files.snapshot || files.pending)
                return 1;

        r = unit_read_state(l->call->bus, DH_ETCD_UNIT, &unit, NULL);
        if (r < 0)
                return r;

        /* With another Type= the unit is active already. The caller then ends this watch when etcd is ready. */
        if (unit_reports_ready(&unit) && (!streq(unit.sub_state, "start") || unit.job == 0))
                return 0;
        if (!unit_reports_ready(&unit) && (!streq(unit.active_state, "active") || !l->awaited))
                return 1;
        if (!has_applied_snapshot(&unit))
                return 1;

        l->applied = l->applied ?: now_boot();
        if (now_boot() < l->applied + GRACE)
                return 1;

        return request_restart(l);
}

/* After an error etcd is left alone, which only costs time. */
static int on_restart_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        int r;

        if (consider_restart(userdata) <= 0)
                return 0;

        r = sd_event_source_set_time(source, now_boot() + INTERVAL);
        if (r < 0)
                return r;

        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

int learner_restart_begin(const Call *c, const char *data_path, LearnerRestart *l) {
        DataFiles files = {};

        *l = (LearnerRestart){ .call = c, .data_path = data_path };
        if (data_owner_each(data_path, classify_file, &files, NULL) < 0 || files.database)
                return 0;

        return sd_event_add_time(bus_event(c->bus), &l->timer, CLOCK_BOOTTIME, now_boot() + INTERVAL, USEC_PER_MSEC,
                                 on_restart_timer, l);
}

void learner_restart_done(LearnerRestart *l) {
        l->timer = sd_event_source_unref(l->timer);
}
