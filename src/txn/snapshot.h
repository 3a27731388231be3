/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Snapshots of a set of paths ("roots": directories, files, symlinks or nothing at all) as plain copies, with owner,
 * mode, modification time and extended attributes:
 *
 *   SNAPSHOT/info         JSON: its roots, its digest, the digest of each content (null where nothing was), its
 *                         note, and when it was taken
 *   SNAPSHOT/files/A/B    what was at /A/B; a file that the snapshot before has, too, is the same file on disk
 *
 * What has no info is no snapshot: it is written last, and removed first. What is taken is in tree.h. Everything is
 * fsynced, with its parents, before success is returned. Those of one job are in one directory.
 *
 * How roots are changed: snapshot_take(), snapshot_copy() it elsewhere, change the copies at will, and
 * snapshot_take_copy() of them: that is SNAPSHOT.made, what the roots are to become. Then snapshot_change() replaces
 * each file that differs between the two, by a rename. snapshot_undo() does the same the other way round. Both may be
 * repeated after a crash at any point, and neither touches a file that somebody else has changed meanwhile.
 * All functions return a negative errno and set *reterr on failure, and never log. */

#include <stdbool.h>

#include "basic/error.h"
#include "basic/digest.h"
#include "basic/json-util.h"
#include "basic/record.h"

/* Takes a snapshot of `roots` (absolute, NULL-terminated). `note` (NULL or a short text, such as the unit's state as
 * JSON) is kept with it. Idempotent: where it exists it is left alone and its digest is returned. Equal digests are
 * equal trees, byte for byte, owner, mode, mtime, links. 1 when taken now, 0 when it was there. */
int snapshot_take(const char *path, char *const *roots, const char *note, char ret_digest[static DIGEST_HEX_SIZE],
                  Error **reterr) _must_check_;

/* The digest of the roots as they are now, without storing anything. */
int snapshot_digest_now(char *const *roots, char ret_digest[static DIGEST_HEX_SIZE], Error **reterr) _must_check_;

/* The digest and the note (caller frees; may be NULL for "not wanted") of a snapshot. -ENOENT where there is none. */
int snapshot_describe(const char *path, char ret_digest[static DIGEST_HEX_SIZE], char **ret_note,
                      Error **reterr) _must_check_;

/* Describes the files that a snapshot omits because they kept changing or exceeded the limits. Returns NULL if it omits
 * none. Caller frees. */
char *snapshot_omissions(const char *path);

/* The directories in which a change of the roots, and its undo, is made: each root that was one, and those that the
 * others are in. Caller frees. -ENOENT where there is no such snapshot. */
int snapshot_directories(const char *path, char ***ret, Error **reterr) _must_check_;

/* Is told of each file or link that this process changes, restores (`undo`), or finds changed in place. `before` and
 * `after` are digests of the content, or NULL where there was or is no such file. */
typedef void (*SnapshotObserver)(const char *path, const char *before, const char *after, bool undo, void *userdata);
void snapshot_set_observer(SnapshotObserver observer, void *userdata);

#define SNAPSHOT_MADE ".made"

/* Copies every root of a snapshot to TO + its path. Nothing may be there but folders on the way. */
int snapshot_copy(const char *path, const char *to, Error **reterr) _must_check_;
/* The same for one path below a root. Nothing is copied if the snapshot has nothing there, or a link on the way. */
int snapshot_copy_part(const char *path, const char *part, const char *to, Error **reterr) _must_check_;
int snapshot_copy_now(char *const *roots, const char *to, Error **reterr) _must_check_; /* without taking one */

/* Takes SNAPSHOT.made of the copies below `at`, under the paths of `roots`, or of all roots of the snapshot where that
 * is NULL. Of the roots themselves where `at` is "", that is after something has changed them in place. Idempotent as
 * snapshot_take(). */
int snapshot_take_copy(const char *path, const char *at, char *const *roots, Error **reterr) _must_check_;

/* How to undo a change of roots to which others may have written too. */
typedef struct InPlace {
        Pool *pool;
        const char *displaced; /* before the undo removes or replaces the content of /A/B, it keeps it at A/B below */
        char *const *spared;   /* the undo leaves these trees alone */
        uint64_t ended;        /* and also a file written after this time, in CLOCK_REALTIME, unless that is 0 */
        uint64_t begun;        /* a content that is dated before this time was copied, perhaps after `ended` */
} InPlace;
DECLARE_RECORD(InPlace, in_place);

/* Takes SNAPSHOT.made of such roots. `displaced` must be on the snapshot's file system. */
int snapshot_take_in_place(const char *path, char *const *roots, const InPlace *in_place, Error **reterr) _must_check_;

/* Lists the files and links that undos have kept below a folder. Caller frees; NULL where there is none. */
int snapshot_list_displaced(const char *dir, char ***ret, Error **reterr) _must_check_;

/* Makes every path that differs between the snapshot and SNAPSHOT.made what it is in the second. First of all each of
 * them is checked: -EAGAIN where one is as in neither, since somebody else has changed it, and -EPERM or -EBUSY where
 * one cannot be replaced (immutable, a mount point); then nothing is changed. With `kept` somebody else's changes stay
 * as they are instead, and their paths are appended to it. Returns the number of paths changed. */
int snapshot_change(const char *path, char ***kept, Error **reterr) _must_check_;

/* Copies the roots to `at`, lets `work` change the copies, and checks the result as snapshot_change() with `kept` does.
 * Takes no snapshot and changes no root. The caller removes the copies. */
typedef int (*SnapshotWork)(void *userdata, Error **reterr);
int snapshot_rehearse(char *const *roots, const char *at, SnapshotWork work, void *userdata,
                      Error **reterr) _must_check_;

/* Reverts snapshot_change() for paths that are still as SNAPSHOT.made says; then that is removed. Paths that somebody
 * else has changed stay as they are, and are appended to *kept. Returns the number of paths changed; 0 where there is
 * no SNAPSHOT.made. */
int snapshot_undo(const char *path, char ***kept, Error **reterr) _must_check_;

/* The snapshots in a directory, or with `made` those that have a SNAPSHOT.made, the newest first. Caller frees; NULL
 * where there is none. */
int snapshot_list(const char *dir, bool made, char ***ret, Error **reterr) _must_check_;

/* Lists what now differs from the snapshot, one sentence per path (caller frees with strv_free(); at most 100).
 * Returns the number of differences. */
int snapshot_compare(const char *path, char ***ret_differences, Error **reterr) _must_check_;

/* The same, but a file with the same content, owner and mode has not changed, even if it was written again. */
int snapshot_compare_contents(const char *path, char ***ret_differences, Error **reterr) _must_check_;

/* Appends the files and links that now differ from the snapshot in more than their time, unless *paths has them. */
int snapshot_add_changed(const char *path, char ***paths, Error **reterr) _must_check_;

/* What differs between two snapshots, folders and times left out: [ { "what": "new", "removed", or what of them differs
 * ("content", "owner", …), "paths": [ s ], "diff": s | null } ]. Files that differ alike are one entry. Contents are
 * read, and compared line by line, of files with one of the names `shown` alone. */
int snapshot_diff(const char *before, const char *after, const char *const *shown, json_t **ret,
                  Error **reterr) _must_check_;

int snapshot_remove(const char *path, Error **reterr) _must_check_;
int snapshot_remove_unfinished(const char *dir, Error **reterr) _must_check_; /* what a crash left of taking one */
