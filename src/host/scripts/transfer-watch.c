/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "transfer-watch.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/remote-error.h"
#include "basic/string-util.h"
#include "disk/data-owner.h"
#include "disk/data-path.h"
#include "host/member-ready.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define DROP_IN_FOLDER "/run/systemd/system/" DH_ETCD_UNIT ".d"
#define ORDINARY_START_USEC (10 * USEC_PER_SEC)
#define EMPTY_DATABASE_MAX (256U * 1024U)
#define INTERVAL (500 * USEC_PER_MSEC)

/* ---- systemd's own timeout ---- */

static char *drop_in_path(const Call *c) {
        return format(DROP_IN_FOLDER "/dhetcd-%s.conf", c->job);
}

/* A reload applies the new timeout to the start that is under way. */
static int suspend_timeout(const Call *c, Error **reterr) {
        static const char text[] = "# While dhetcd waits for this new member's data.\n"
                                   "[Service]\nTimeoutStartSec=infinity\n";
        _cleanup_free_ char *path = drop_in_path(c);
        int r;

        r = mkdir_durable(DROP_IN_FOLDER, 0755);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", DROP_IN_FOLDER, strerror(-r));

        r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));

        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}

int transfer_restore_timeout(const Call *c, Error **reterr) {
        _cleanup_free_ char *path = drop_in_path(c);

        if (path_exists(path) <= 0)
                return 0;
        if (unlink(path) < 0)
                return fail(reterr, -errno, "%s cannot be removed: %s", path, strerror(errno));
        (void) rmdir(DROP_IN_FOLDER);

        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}

/* ---- the watch ---- */

static int add_file(int fd, const char *path, const struct stat *st, void *userdata) {
        Received *received = userdata;

        if (!S_ISREG(st->st_mode))
                return 0;

        /* A file of the WAL has its size from the start. */
        if (!strstr(path, "/wal"))
                received->bytes += (uint64_t) st->st_blocks * 512;
        else if (streq(strrchr(path, '.'), ".wal") && st->st_mtime > received->logged)
                received->logged = st->st_mtime;
        return 0;
}

/* Only a new maximum counts, so that an etcd that fails and begins again and again is given up. */
static void measure(TransferWatch *w) {
        Received now = {};

        (void) (data_owner_each(w->data.path, add_file, &now, NULL) < 0); /* etcd may just have renamed a file */
        if (now.bytes > w->received.bytes) {
                w->received.bytes = now.bytes;
                w->grown = now_boot();
        }
        if (now.logged > w->received.logged) {
                w->received.logged = now.logged;
                w->grown = now_boot();
        }
}

static void note_long_transfer(TransferWatch *w) {
        _cleanup_free_ Error *why = NULL;
        int r;

        w->is_long = true;
        call_event(w->call, EVENT_STEP_PROGRESS, LOG_INFO,
                   "etcd is still receiving its data; the job waits as long as data arrives");

        r = suspend_timeout(w->call, &why);
        if (r < 0)
                call_event(w->call, EVENT_ETCD_SLOW, LOG_WARNING, "TimeoutStartSec= of %s may end the transfer: %s",
                           DH_ETCD_UNIT, error_text(why, r));
}

static int on_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        TransferWatch *w = userdata;
        int r;

        measure(w);
        if (!w->is_long && w->received.bytes > EMPTY_DATABASE_MAX && now_boot() >= w->begun + ORDINARY_START_USEC)
                note_long_transfer(w);

        if (now_boot() >= w->grown + w->stall_timeout) {
                w->stalled = true;
                (void) sd_bus_call_method(bus_current(w->call->bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                          "StopUnit", NULL, NULL, "ss", w->unit, "replace");
                return 0;
        }

        r = sd_event_source_set_time(source, now_boot() + INTERVAL);
        if (r < 0)
                return r;

        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

int transfer_watch_begin(const Call *c, const char *unit, uint64_t stall_timeout, TransferWatch *w, Error **reterr) {
        int r;

        *w = (TransferWatch){ .call = c, .unit = unit, .stall_timeout = stall_timeout };
        w->begun = w->grown = now_boot();
        r = data_place_find_own(&w->data, reterr);
        if (r < 0)
                return r;

        return sd_event_add_time(bus_event(c->bus), &w->timer, CLOCK_BOOTTIME, w->begun + INTERVAL, 0, on_timer, w);
}

void transfer_watch_done(TransferWatch *w) {
        w->timer = sd_event_source_unref(w->timer);
}

bool transfer_goes_on(const TransferWatch *w) {
        _cleanup_(unit_state_done) UnitState unit = {};

        if (!w->is_long || w->stalled || unit_read_state(w->call->bus, DH_ETCD_UNIT, &unit, NULL) < 0)
                return false;

        return member_is_starting(w->call, &unit);
}

int transfer_wait(TransferWatch *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        const char *script_unit = w->unit;
        char span[32];
        int r;

        w->unit = DH_ETCD_UNIT;
        r = member_wait_ready(w->call, w->begun + call_timeout(w->call), &why);
        w->unit = script_unit;
        if (r >= 0)
                return 0;

        span_to_string(w->stall_timeout, span);
        if (w->stalled)
                return fail(reterr, -EREMOTEIO, "etcd has stored no data for %s", span,
                            advise("For details, run", "journalctl -u %s", DH_ETCD_UNIT), advise_text(HINT_SLOW_LINK));
        if (r == -ETIMEDOUT)
                return fail(reterr, -EREMOTEIO, "timed out while etcd was receiving its data",
                            advise_text(HINT_LONG_TRANSFER));
        return fail(reterr, -EREMOTEIO, "%s", CAUSE(why, r));
}
