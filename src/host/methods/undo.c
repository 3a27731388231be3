/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Undo: reverts all that this job has changed here since its first snapshot. Changes made by others meanwhile are kept
 * and logged, and so are the files that it displaces where a script has written in place. */

#include <limits.h>
#include <unistd.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/lock-file.h"
#include "disk/roots.h"
#include "host/defrag-copy.h"
#include "host/places.h"
#include "host/restore.h"
#include "host/scripts/elsewhere.h"
#include "host/scripts/transfer-watch.h"
#include "host/stage.h"
#include "host/unit-files.h"
#include "own-data-directory.h"
#include "protocol/displaced.h"
#include "protocol/method-files.h"
#include "snapshot.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"
#include "txn/snapshot.h"
#include "host/member.h"
#include "host/stop-calls.h"
#include "kinds/kinds.h"

/* etcd must not run, nor be listed as failed, where it did not run before; nor run while its data is moved. */
static int stop_etcd(const Call *c, bool was_active, bool data_was_moved, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        if (was_active && !data_was_moved)
                return 0;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (unit_has_processes(&unit) || streq(unit.active_state, "failed"))
                return member_stop(c, BLOCK_UNTIL_BOOT, reterr);
        if (data_was_moved && streq(unit.load_state, "loaded"))
                return member_block(c, BLOCK_UNTIL_BOOT, reterr);
        return 0;
}

/* What each step has made, the newest first. The number of files changed. */
static int undo_files(const Call *c, char ***all_kept, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/" SNAPSHOTS_FOLDER, c->dir);
        _cleanup_strv_ char **made = NULL, **kept = NULL;
        int r, changed = 0;

        r = unit_files_end_all(c, reterr);
        if (r < 0)
                return r;

        r = elsewhere_end(c, reterr);
        if (r < 0)
                return r;

        r = snapshot_list(dir, /* made= */ true, &made, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (path, made) {
                r = snapshot_undo(*path, &kept, reterr);
                if (r < 0)
                        break;
                changed += r;
        }
        stage_log_kept(c, kept);
        STRV_FOREACH (path, kept)
                strv_append(all_kept, *path);
        return r < 0 ? r : changed;
}

/* Also where an earlier call was cut short after it had restored the files. */
static bool needs_reload(const Call *c, const char *digest_before) {
        _cleanup_(unit_state_done) UnitState unit = {};
        char digest[DIGEST_HEX_SIZE];

        if (snapshot_digest_now(host_unit_files, digest, NULL) < 0 || !streq(digest, digest_before))
                return true;
        return unit_read_state(c->bus, DH_ETCD_UNIT, &unit, NULL) < 0 || unit.stale;
}

/* A boot at any moment finds etcd enabled only with the right data: a member's data is back before its files, and the
 * files of a node that was none before its data. */
static int undo_files_and_data(const Call *c, const Places *places, bool was_active, bool data_was_moved, char ***kept,
                               Error **reterr) {
        int r = 0, changed = 0;

        if (data_was_moved && was_active)
                r = changed = places_restore(c, places, reterr);
        if (r >= 0)
                r = undo_files(c, kept, reterr);
        CALL_FAILPOINT(c, "restored");
        changed = changed > 0 || r > 0;
        if (r >= 0 && data_was_moved && !was_active)
                r = places_restore(c, places, reterr);
        return r < 0 ? r : changed || r > 0;
}

static int undo_all(const Call *c, const SnapshotNote *before, bool data_was_moved, char ***kept, Error **reterr) {
        bool was_active = streq(before->active, "active"), changed;
        char unit_files[DIGEST_HEX_SIZE] = "";
        int r;

        r = stop_etcd(c, was_active, data_was_moved, reterr);
        if (r < 0)
                return r;
        CALL_FAILPOINT(c, "stopped");

        (void) (snapshot_digest_now(host_unit_files, unit_files, NULL) < 0);
        r = undo_files_and_data(c, &before->places, was_active, data_was_moved, kept, reterr);
        if (r < 0)
                return r;
        changed = r > 0;

        r = owners_restore(c, reterr);
        if (r < 0)
                return r;
        changed = changed || r > 0;

        if (needs_reload(c, unit_files)) {
                r = unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r,
                                           "the files are restored, but systemd did not reload its unit files");
        }

        r = member_undo(c, was_active, reterr);
        if (r < 0)
                return r;
        return changed || r > 0;
}

/* The proof of it. Files are proved where they are restored: one that somebody else has changed stays as it is. */
static int check_restored(const Call *c, const SnapshotNote *before, bool data_was_moved, Error **reterr) {
        bool ran = streq(before->active, "active");
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_strv_ char **differences = NULL;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (unit_runs(&unit) != ran)
                return fail(reterr, -EUCLEAN, "this host is not fully restored: %s %s", DH_ETCD_UNIT,
                            ran ? "is not running" : "runs");
        if (!data_was_moved)
                return 0;

        places_compare(&before->places, &differences);
        if (differences)
                return fail(reterr, -EUCLEAN, "this host is not fully restored: %s", differences[0]);
        return 0;
}

static bool is_rehearsal(const Call *c) {
        _cleanup_(portable_plan_done) PortablePlan kept = {};
        const JobKind *kind;

        if (!host_plan_find(c->job, &kept))
                return false;

        kind = job_kind_from_string(kept.job.kind);
        return kind && kind->rehearses;
}

/* A rehearsal touches etcd only on a host whose data directory it has prepared. Elsewhere an operator may start or stop
 * a member meanwhile, which must last. */
static int undo_files_only(const Call *c, char ***kept, Error **reterr) {
        int changed, r;

        changed = undo_files(c, kept, reterr);
        if (changed < 0)
                return changed;

        r = call_forget_notes(c, reterr);
        if (r < 0)
                return r;

        return changed > 0;
}

/* Somebody may have changed a file that the job has not touched. The undo is complete even if this look fails. */
static void add_changes_of_others(const Call *c, const char *first, char ***kept) {
        size_t known = strv_length(*kept);

        (void) (snapshot_add_changed(first, kept, NULL) < 0);
        if (*kept)
                stage_log_kept(c, *kept + known);
}

/* 1: something was changed. */
static int undo_since(const Call *c, const char *first, char ***kept, Error **reterr) {
        _cleanup_(snapshot_note_done) SnapshotNote before = {};
        int moved, swapped, changed, r;

        moved = places_any_prepared(c, reterr);
        if (moved < 0)
                return moved;
        if (moved == 0 && is_rehearsal(c))
                return undo_files_only(c, kept, reterr);

        r = read_snapshot_note(first, &before, reterr);
        if (r < 0)
                return r;

        swapped = restore_undo(c, reterr);
        if (swapped < 0)
                return swapped;
        changed = undo_all(c, &before, moved > 0, kept, reterr);
        if (changed < 0)
                return changed;
        r = check_restored(c, &before, moved > 0, reterr);
        if (r < 0)
                return r;

        add_changes_of_others(c, first, kept);

        r = call_forget_notes(c, reterr); /* what is done there from now on is not this job's */
        if (r < 0)
                return r;
        return changed > 0 || swapped > 0;
}

/* Returns whether the path is the dh-etcd unit, or a link to it, such as "systemctl enable" creates for Alias=. */
static bool is_etcd_unit(const char *path) {
        char target[PATH_MAX] = "";

        if (streq(basename(path), DH_ETCD_UNIT))
                return true;
        return readlink(path, target, sizeof(target) - 1) > 0 && streq(basename(target), DH_ETCD_UNIT);
}

/* The folder is the record, so a repeated call also names the files of one that was interrupted. Every rollback of a
 * new node removes the vendor's unit and its links, which is no reason for a warning. */
static int name_displaced(const Call *c, char ***displaced, Error **reterr) {
        _cleanup_free_ char *dir = format(DISPLACED_DIR "/%s", c->job);
        _cleanup_strv_ char **copies = NULL;
        int r;

        r = snapshot_list_displaced(dir, &copies, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (copy, copies) {
                const char *path = displaced_origin(*copy);
                bool is_unit = is_etcd_unit(*copy);

                if (!path)
                        continue;

                call_event(
                        c, is_unit ? EVENT_HOST_CHANGED : EVENT_WARNING, is_unit ? LOG_INFO : LOG_WARNING,
                        "%s changed while a Deephaven script ran, and was rolled back. The changed file is kept as %s",
                        path, *copy);
                if (!is_unit)
                        strv_append(displaced, *copy);
        }
        return 0;
}

int undo_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *first = NULL;
        _cleanup_strv_ char **kept = NULL, **displaced = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        bool changed;
        int r = stop_calls(c, reterr);

        if (r < 0)
                return r;
        r = transfer_restore_timeout(c, reterr);
        if (r < 0)
                return r;
        r = defrag_forget(c, reterr);
        if (r < 0)
                return r;
        r = first_snapshot(c, &first, reterr);
        if (r >= 0)
                r = undo_since(c, first, &kept, reterr);
        else if (r == -ENOENT) /* nothing was changed */
                r = 0;
        if (r < 0)
                return r;
        changed = r > 0;

        r = name_displaced(c, &displaced, reterr);
        if (r < 0)
                return r;

        if (changed)
                call_event(c, EVENT_HOST_RESTORED, LOG_NOTICE, "This host was restored to its state before the job");
        *ret = changed_answer_write(&(ChangedAnswer){ .changed = changed,
                                                      .kept = kept ? pool_texts(&pool, kept) : NULL,
                                                      .displaced = displaced ? pool_texts(&pool, displaced) : NULL });
        return 0;
}
