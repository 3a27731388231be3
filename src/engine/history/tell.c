/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tell.h"

#include <systemd/sd-bus.h>

#include "basic/event.h"
#include "basic/fs.h"

#include "disk/outbox.h"
#include "engine/member-stop.h"
#include "inspect/checks/check.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

#define START_FOR_GOOD "systemctl enable --now --no-block " DH_ETCD_UNIT

/* The first line of the text is a mail's subject. */
static void tell(EventKind kind, const char *job, const char *address, char *owned_text) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        const char *event = kind == EVENT_MEMBER_STOPPED ? "member-stopped" : "host-returned";
        _cleanup_free_ char *text = owned_text;

        log_event(kind, LOG_WARNING, &(EventContext){ .job = job, .host = address }, "%s", text);
        if (outbox_put(&(Notification){ .event = event, .text = text }, NULL) > 0 && sd_bus_open_system(&bus) >= 0)
                (void) sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", NULL, NULL,
                                          "ss", OUTBOX_UNIT, "replace");
}

/* Returns "job ID (KIND, requested by USER on HOST)". */
static char *name_job(const History *h, const char *job) {
        _cleanup_(history_entry_done) HistoryEntry e = {};

        if (history_find_job(h, job, 0, &e) <= 0 || !streq(e.job, job))
                return format("job %s", job);
        if (!e.requested_by.user || !e.host)
                return format("job %s (%s)", job, SHORT(e.kind));
        return format("job %s (%s, requested by %s on %s)", job, SHORT(e.kind), SHORT(e.requested_by.user), e.host);
}

/* Returns "" unless this host has the snapshots of that step of the job. */
static char *advise_on_files(const char *address, const char *job, const char *step) {
        _cleanup_free_ char *snapshot =
                format("%s/%s/" SNAPSHOTS_FOLDER "/%s" SNAPSHOT_MADE, DHETCD_HOST_DIR, job, step ?: "");

        if (!step || path_exists(snapshot) <= 0)
                return xstrdup("");
        return format("\nTo put its previous files back, run on %s: " DHETCD_LIBEXEC_DIR "/dhetcd-host put-back %s %s",
                      address, job, step);
}

static const char *find_retired_data(const HostFacts *facts, const char *job) {
        FOREACH_ITEM (folder, facts, set_aside)
                if (streq(folder->job, job) && folder->path && strstr(folder->path, "." MEMBER_RETIRE_STEP))
                        return folder->path;
        return NULL;
}

char *stop_undo_command(const char *aside) {
        const char *suffix = aside ? strstr(aside, ".dhetcd-") : NULL;
        _cleanup_free_ char *data = NULL;

        if (!suffix)
                return xstrdup(START_FOR_GOOD);

        data = xstrndup(aside, (size_t) (suffix - aside));
        return format("mv -T %s %s && " START_FOR_GOOD, SHELL_PATH(aside, "OLD-DATA"), SHELL_PATH(data, "DATA-DIR"));
}

void tell_of_stop(const History *h, const EntryHost *host, const HostFacts *facts, const char *step) {
        _cleanup_free_ char *job = name_job(h, host->left_by),
                            *files = advise_on_files(host->address, host->left_by, step);
        const char *aside = find_retired_data(facts, host->left_by);
        _cleanup_free_ char *kept =
                aside ? format(" The data is kept in %s.", SHELL_PATH(aside, "OLD-DATA")) : xstrdup("");
        _cleanup_free_ char *undo = stop_undo_command(aside);

        /* The folder of the data or the snapshot shows that the order was carried out. */
        if (!facts->has_config || streq(facts->unit.unit_file_state, "enabled") || (!aside && !*files))
                return;

        tell(EVENT_MEMBER_STOPPED, host->left_by, host->address,
             format("%s returned with %s, and its etcd was stopped and disabled.\n"
                    "This was ordered by %s.%s Restart Deephaven's processes on that host.\n"
                    "To make it a member again, run on a member: dhetcd add --move-data-aside %s%s\n"
                    "To undo the stop, run on %s: %s",
                    host->address, host->left_out ? "the old cluster's data" : "the data of a removed member", job,
                    kept, host->address, files, host->address, undo));
}

void tell_of_update(const History *h, const char *job, const char *address, const char *step) {
        _cleanup_free_ char *name = name_job(h, job), *files = advise_on_files(address, job, step);

        tell(EVENT_HOST_RESTORED, job, address,
             format("%s returned, and its config.yaml and client directories were updated to the present "
                    "members.\n"
                    "This was ordered by %s.%s",
                    address, name, files));
}

void tell_of_job_end(const History *h, const char *job, const char *address, const char *deed, const char *undo) {
        _cleanup_free_ char *name = name_job(h, job);

        tell(EVENT_HOST_RESTORED, job, address,
             format("%s returned, and %s job %s.\nIt still had the lock of %s, which has ended. %s", address, deed, job,
                    name, undo ?: "See: dhetcd history"));
}

void tell_of_unproven_order(const History *h, const EntryHost *host) {
        _cleanup_free_ char *name = name_job(h, host->left_by);

        tell(EVENT_HOST_LEFT_OUT, host->left_by, host->address,
             format("%s returned with etcd's data, but is no longer a member.\n"
                    "Nothing was changed, since no order of %s is known to apply to that data.\n"
                    "If it must not serve, run on %s: " STOP_FOR_GOOD,
                    host->address, name, host->address));
}
