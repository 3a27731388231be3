/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether a disk accepts new files, and whether that of a new node would slow the cluster. Every write waits for the
 * syncs of a majority of the voters. */

#include <inttypes.h>

#include "basic/advice.h"
#include "inspect/gather.h"
#include "protocol/disk-speed.h"
#include "subjects.h"

#define HEARTBEAT_DEFAULT_MSEC 100U

static uint64_t sync_time_of(const ViewHost *h) {
        return h->survey.syncs.count >= SYNC_SAMPLES_MIN ? h->survey.syncs.usec : 0;
}

static bool is_member(const View *v, const ViewHost *h) {
        return h->role != ROLE_JOINING && view_member_at(v, h->address);
}

/* Returns the time that a majority of the measured members keep, or 0 if none was measured. */
static uint64_t members_sync_time(const View *v) {
        uint64_t times[EXAMINED_HOSTS_MAX];
        size_t n = 0;

        FOREACH_VIEW_HOST (h, v)
                if (is_member(v, h) && sync_time_of(h) > 0 && n < ELEMENTSOF(times))
                        times[n++] = sync_time_of(h);
        if (n == 0)
                return 0;

        (void) sync_median(times, n);
        return times[n / 2];
}

/* A new node gets the members' settings. */
static uint64_t heartbeat_msec(const View *v) {
        uint64_t longest = 0;

        FOREACH_VIEW_HOST (h, v) {
                const char *value = json_get_string(h->facts.config.all_settings, "heartbeat-interval");
                uint64_t msec = value ? strtoull(value, NULL, 0) : HEARTBEAT_DEFAULT_MSEC;

                if (is_member(v, h) && msec > longest)
                        longest = msec;
        }
        return longest ?: HEARTBEAT_DEFAULT_MSEC;
}

static bool is_slow_node(const View *v, const ViewHost *h) {
        return h->role == ROLE_JOINING && sync_is_slow(sync_time_of(h), members_sync_time(v));
}

static bool misses_heartbeat(const View *v, const ViewHost *h) {
        uint64_t members = members_sync_time(v), heartbeat = heartbeat_msec(v);

        return members > 0 && members / USEC_PER_MSEC < heartbeat && sync_time_of(h) / USEC_PER_MSEC > heartbeat;
}

static void report_slow_node(Examiner *e, const ViewHost *h, const char *limit, uint64_t limit_msec, const char *then) {
        uint64_t members = members_sync_time(e->view);
        _cleanup_free_ char *compared = NULL;

        if (members > 0)
                compared = format(", and %.1f ms on the members", (double) members / USEC_PER_MSEC);

        finding_add(e, h->address, NULL,
                    "its disk is slow: a sync (fdatasync) in %s takes %" PRIu64
                    " ms (the median of %u)%s. %s is %" PRIu64 " ms, %s",
                    SHORT(h->survey.syncs.path ?: DH_ETCD_DATA_PARENT), sync_time_of(h) / USEC_PER_MSEC,
                    h->survey.syncs.count, compared ?: "", limit, limit_msec, then,
                    advise_text("Put " DH_ETCD_DATA_PARENT " of %s on a faster disk", h->address));
}

void check_disk_too_slow(Examiner *e, const ViewHost *h) {
        if (is_slow_node(e->view, h) && misses_heartbeat(e->view, h))
                report_slow_node(e, h, "etcd's heartbeat-interval", heartbeat_msec(e->view),
                                 "which the node could not keep");
}

void check_disk_slow(Examiner *e, const ViewHost *h) {
        if (is_slow_node(e->view, h) && !misses_heartbeat(e->view, h))
                report_slow_node(e, h, "etcd's guidance", SYNC_GUIDANCE_USEC / USEC_PER_MSEC,
                                 "and writes that need this node's vote wait for its disk");
}

/* A job writes little on a host that leaves, and such a host must not prevent its own replacement. */
static bool job_writes_on(const ViewHost *h) {
        return h->role != ROLE_LEAVING && h->role != ROLE_LEFT;
}

void check_disk_unwritable(Examiner *e, const ViewHost *h) {
        const char *path = h->survey.syncs.path;

        if (!job_writes_on(h))
                return;

        STRV_FOREACH (full, h->facts.without_inodes)
                finding_command(
                        finding_add(e, h->address, *full, "the file system of %s has run out of inodes", SHORT(*full)),
                        h->address, "df -i %s", SHELL_PATH(*full, "/"),
                        advise_text("delete files there, however small they are"));

        if (h->survey.syncs.unwritable && strv_length(h->facts.without_inodes) == 0)
                finding_command(
                        finding_add(e, h->address, NULL, "etcd could not write its data: %s",
                                    h->survey.syncs.error ?: "a test write has failed"),
                        h->address, "df -h %s", SHELL_PATH(path, DH_ETCD_DATA_PARENT),
                        advise_text("if there is room, check the quotas, and the kernel's log for disk errors"));
}

/* Other checks report a data directory that cannot be used or written. */
void check_disk_unknown(Examiner *e, const ViewHost *h) {
        if (h->role == ROLE_JOINING && h->survey.syncs.error && !h->survey.syncs.unwritable &&
            !h->facts.data_directory.refused)
                add_unchecked(e, h->address, "the speed of its disk", PLAIN(h->survey.syncs.error));
}
