/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Room: etcd stops when its file system is full, and refuses writes when its database reaches the quota. */

#include <inttypes.h>

#include "basic/advice.h"
#include "inspect/certificate-dates.h"
#include "protocol/displaced.h"
#include "subjects.h"

#define WAL_FILE (64 * MIB)
#define WAL_FILES_KEPT 7U  /* five old ones, the present one, and the next, which etcd makes ahead */
#define WAL_FILES_AHEAD 2U /* old ones are purged only now and then */
#define NEW_NODE_MARGIN (256 * MIB)
#define RELOAD_ROOM_MIN (16 * MIB) /* systemd refuses to reload with less free space in /run */
#define UNUSED_MIN (32 * MIB)      /* of a database whose defragmentation is advised */

static uint64_t larger(uint64_t a, uint64_t b) {
        return a > b ? a : b;
}

/* Returns what a member's file system must keep free: the WAL files that it does not have yet, and a quarter more for
 * the database. */
static uint64_t reserve_of(const HostFacts *facts, uint64_t db_size) {
        uint64_t used = bytes_of(facts->data_directory.used_bytes), all = WAL_FILES_KEPT * WAL_FILE;
        uint64_t wal = used > db_size ? used - db_size : 0;
        uint64_t missing = all > wal ? all - wal : 0;

        return larger(missing, WAL_FILES_AHEAD * WAL_FILE) + larger(db_size / 4, 64 * MIB);
}

static bool has_data(const HostFacts *facts) {
        return facts && streq(facts->data_directory.state, "in-use");
}

bool room_is_known(Examiner *e, const ViewHost *h, int64_t free_bytes) {
        if (free_bytes < 0)
                add_unchecked(e, h->address, "the free disk space", PLAIN("the file system does not report it"));
        return free_bytes >= 0;
}

Advice *room_hint(const HostFacts *facts) {
        uint64_t bytes = room_set_aside(facts);

        if (bytes == 0)
                return NULL;

        /* A stuck job's lock keeps "prune-data" out. */
        if (facts->lock.job)
                return advise("Data that earlier jobs have set aside may be deleted by hand. To list it, run",
                              "dhetcd doctor");

        return advise(PURPOSE("Data that earlier jobs have set aside takes %" PRIu64 " MiB. To list and delete it",
                              bytes / MIB),
                      "dhetcd prune-data");
}

char *aside_to_text(const AsideFacts *folder) {
        char date[32], *text;

        utc_to_string((time_t) (folder->usec / USEC_PER_SEC), "%F %R UTC", date);

        text = format("%s: %" PRIu64 " MiB, of job %s, %s", folder->path, folder->bytes / MIB, folder->job, date);
        text_make_printable(text);
        return text;
}

void check_set_aside(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (folder, &h->facts, set_aside) {
                _cleanup_free_ char *text = aside_to_text(folder);

                if (folder->bytes >= MIB || !path_is_below(folder->path, DISPLACED_DIR))
                        finding_command(finding_add(e, h->address, folder->path, "%s", text), NULL, "dhetcd prune-data",
                                        advise_text("once it is no longer needed"));
        }
}

/* The present data stays on the disk, and the new data begins without WAL files. */
void check_room_afterwards(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        uint64_t free_bytes = bytes_of(facts->data_directory.free_bytes), size = e->view->job.backup_bytes;
        uint64_t needed = size + reserve_of(&(HostFacts){}, size);

        if (!e->view->job.from_backup)
                needed = bytes_of(facts->data_directory.used_bytes) + reserve_of(facts, view_db_size(e->view));
        if (h->role == ROLE_LEFT || !has_data(facts) || facts->data_directory.free_bytes < 0 || free_bytes >= needed)
                return;

        finding_add(e, h->address, NULL,
                    "the file system of %s has %" PRIu64
                    " MiB free, and with its WAL files the new data will grow to %" PRIu64
                    " MiB. etcd stops when it runs out of room",
                    facts->data_directory.path ?: DH_ETCD_DATA_PARENT, free_bytes / MIB, needed / MIB,
                    advise("Once the cluster works, delete the old data", "dhetcd prune-data"));
}

void check_member_room(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        uint64_t free_bytes, needed;
        Finding *f;

        if (!has_data(facts) || !room_is_known(e, view_host(e->view, m->address), facts->data_directory.free_bytes))
                return;

        free_bytes = bytes_of(facts->data_directory.free_bytes);
        needed = reserve_of(facts, view_db_size(e->view));
        if (free_bytes >= needed)
                return;

        f = finding_add(e, m->address, NULL,
                        "the file system of %s has %" PRIu64 " MiB free; etcd needs %" PRIu64
                        " MiB for its WAL files and for its database to grow",
                        facts->data_directory.path ?: DH_ETCD_DATA_PARENT, free_bytes / MIB, needed / MIB);
        if (room_set_aside(facts) > 0)
                finding_command(f, NULL, "dhetcd prune-data",
                                advise_text("lists the data that jobs have set aside, and asks"));
        else
                finding_command(f, m->address, "df -h %s", SHELL_PATH(facts->data_directory.path, DH_ETCD_DATA_PARENT),
                                advise_text("free some space%s", facts->state_with_data
                                                                         ? "; dhetcd's backups in " DHETCD_STATE_DIR
                                                                           " are on it too"
                                                                         : ""));
}

void check_backup_room(Examiner *e, const ViewHost *h) {
        const char *elsewhere = h->facts.backup_directory.path, *dir = elsewhere ?: DHETCD_STATE_DIR;
        int64_t reported = elsewhere ? h->facts.backup_directory.free_bytes : h->facts.state_free_bytes;
        uint64_t free_bytes = bytes_of(reported);
        bool with_data = elsewhere ? h->facts.backup_directory.with_data : h->facts.state_with_data;
        uint64_t db_size = view_db_size(e->view);
        uint64_t size = e->view->job.before_installer ? 2 * db_size : db_size; /* such a job makes two backups */
        uint64_t needed = size + db_size / 4 + 64 * MIB, reserve = reserve_of(&h->facts, db_size);

        if (!h->this_host || (e->moment == MOMENT_RESTORE && e->view->cluster.source != LIST_OF_QUORUM))
                return;
        if (!room_is_known(e, h, reported))
                return;

        if (free_bytes < needed)
                finding_add(e, NULL, NULL,
                            "this host: %s has %" PRIu64 " MiB free, and the backup needs %" PRIu64 " MiB", dir,
                            free_bytes / MIB, needed / MIB, advise_text("Free some space on its file system"),
                            advise("For details, run", "df -h %s", dir), with_data ? room_hint(&h->facts) : NULL);
        else if (with_data && has_data(&h->facts) && free_bytes < size + reserve)
                finding_add(e, NULL, NULL,
                            "this host: %s is on the file system of etcd's data, which has %" PRIu64
                            " MiB free. After a backup of %" PRIu64 " MiB, etcd would lack the %" PRIu64
                            " MiB that it needs for its WAL files and for its database to grow",
                            dir, free_bytes / MIB, size / MIB, reserve / MIB,
                            advise_text("Free some space, or remove the directories of old backups and keep fewer "
                                        "(KeepBackups= in dhetcd.conf)"),
                            advise("To list the backups, run", "dhetcd backup --list"), room_hint(&h->facts));
}

/* A new node holds the database twice while it receives it. */
void check_new_node_room(Examiner *e, const ViewHost *h) {
        const char *id = e->view->job.vendor_cluster_id ?: "";
        DirectoryFacts place = host_facts_directory(&h->facts, id);
        int64_t reported = place.free_bytes >= 0 ? place.free_bytes : h->facts.data_parent_free_bytes;
        uint64_t free_bytes = bytes_of(reported);
        uint64_t needed = 2 * view_db_size(e->view) + NEW_NODE_MARGIN;

        if (h->role == ROLE_JOINING && room_is_known(e, h, reported) && free_bytes < needed)
                finding_add(e, h->address, NULL,
                            "%" PRIu64 " MiB are free for etcd's data, and %" PRIu64 " MiB are needed",
                            free_bytes / MIB, needed / MIB,
                            advise_text("Free some space on the file system of %s%s%s", DH_ETCD_DATA_PARENT,
                                        place.state ? "/" : "", place.state ? id : ""),
                            advise_on(h->address, "For details, run", "df -h"));
}

static void check_run_room(Examiner *e, const ViewHost *h) {
        int64_t free_bytes = h->facts.run_free_bytes;
        Finding *f;

        if (free_bytes < 0 || bytes_of(free_bytes) >= RELOAD_ROOM_MIN)
                return;

        f = finding_add(e, h->address, NULL, "/run has %" PRIu64 " MiB free, and systemd needs %" PRIu64 " MiB there",
                        bytes_of(free_bytes) / MIB, RELOAD_ROOM_MIN / MIB);
        finding_command(f, h->address, "du -xh --max-depth=2 /run",
                        advise_text("free some space, or enlarge /run with \"mount -o remount,size=SIZE /run\""));
}

/* Enabling etcd on a new node always needs a reload. */
void check_new_node_run_room(Examiner *e, const ViewHost *h) {
        if (h->role == ROLE_JOINING)
                check_run_room(e, h);
}

/* An addition reloads systemd on a member only if its unit files have changed. */
void check_member_run_room(Examiner *e, const ViewHost *h) {
        if (h->role != ROLE_JOINING && view_member_at(e->view, h->address))
                check_run_room(e, h);
}

void check_quota(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        uint64_t quota = member_quota(m, facts);
        Finding *f;

        if (!member_works(m) || m->status.db_size <= quota / 10 * 9)
                return;

        f = finding_add(e, m->address, NULL,
                        "the database has %" PRIu64 " MiB, and etcd refuses all writes at %" PRIu64 " MiB",
                        m->status.db_size / MIB, quota / MIB);
        finding_command(f, NULL, "dhetcd defrag --compact",
                        advise_text("discards the keys' history; or raise quota-backend-bytes"));
        finding_message(f, "%s: %s", m->address, f->evidence,
                        advise("To shrink the database, run", "dhetcd defrag --compact"),
                        advise_text("Alternatively, raise quota-backend-bytes in %s on every member and "
                                    "restart them one at a time",
                                    DH_ETCD_CONFIG));
}

void check_fragmentation(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        uint64_t size = m->status.db_size, used = m->status.db_size_in_use;
        Finding *f;

        if (!member_works(m) || used == 0 || used > size / 2 || size - used < UNUSED_MIN)
                return;

        f = finding_add(e, m->address, NULL, "the database has %" PRIu64 " MiB, of which %" PRIu64 " MiB are in use",
                        size / MIB, used / MIB);
        finding_command(f, NULL, "dhetcd defrag");
}
