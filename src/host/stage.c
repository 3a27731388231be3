/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "stage.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/roots.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

#define TRIES_MAX 5U /* files that others change in between */
#define LINKS_MAX 20U

void stage_done(Stage *s) {
        free(s->snapshot);
        free(s->copies);
        strv_free(s->roots);
}

static int stage_new(const Call *c, Stage *ret, Error **reterr) {
        ret->snapshot = call_snapshot(c, c->step);
        ret->copies = format("%s/" COPIES_FOLDER, c->dir);
        return host_roots(&ret->roots, reterr);
}

/* ---- paths ---- */

/* Who has made the links on the way to a file, root apart. */
typedef struct LinkOwner {
        uid_t uid; /* 0: nobody */
        bool several;
} LinkOwner;

/* The target of the link at `path`, in the copy where there is one; "" where it is no link. */
static void read_link(const Stage *s, const char *path, LinkOwner *owner, char ret[static PATH_MAX]) {
        _cleanup_free_ char *at = format("%s%s", strv_covers(s->roots, path) ? s->copies : "", path);
        struct stat st;
        ssize_t n = lstat(at, &st) >= 0 ? readlink(at, ret, PATH_MAX - 1) : -1;

        ret[n > 0 ? n : 0] = '\0';
        if (n <= 0 || st.st_uid == 0 || (!strv_covers(s->roots, path) && link_is_of_root(path)))
                return;
        owner->several = owner->several || (owner->uid != 0 && owner->uid != st.st_uid);
        owner->uid = st.st_uid;
}

/* Component by component: `real` has no link any more, `left` is still to be followed. */
static int resolve_staged_path(const Stage *s, const char *path, LinkOwner *owner, char **ret) {
        _cleanup_free_ char *real = xstrdup(""), *left = xstrdup(path);
        unsigned links = 0;

        while (*left) {
                size_t n = strspn(left, "/"), length = strcspn(left + n, "/");
                _cleanup_free_ char *next = format("%s/%.*s", real, (int) length, left + n),
                                    *rest = xstrdup(left + n + length);
                char target[PATH_MAX];

                free(TAKE_PTR(left));
                read_link(s, next, owner, target);
                if (*target) {
                        if (++links > LINKS_MAX)
                                return -ELOOP;
                        left = format("%s%s", target, rest);
                        if (*target == '/')
                                *real = '\0';
                        continue;
                }
                left = TAKE_PTR(rest);
                if (length == 2 && strncmp(strrchr(next, '/'), "/..", 3) == 0) {
                        char *slash = strrchr(real, '/');

                        *(slash ?: real) = '\0';
                } else if (length > 0 && !streq(strrchr(next, '/'), "/.")) {
                        free(real);
                        real = TAKE_PTR(next);
                }
        }
        *ret = TAKE_PTR(real);
        return 0;
}

static int find_copy(const Stage *s, const char *path, LinkOwner *owner, char **ret, Error **reterr) {
        _cleanup_free_ char *real = NULL, *copy = NULL;
        int r = path[0] == '/' ? resolve_staged_path(s, path, owner, &real) : -EINVAL;

        if (r < 0)
                return fail(reterr, r, "'%s' cannot be resolved: %s", SHORT(path), strerror(-r));
        if (!strv_covers(s->roots, real))
                return fail(reterr, -EXDEV,
                            "%s points outside %s and %s, the only directories in which a job changes files", path,
                            DH_ETCD_DIR, DH_SYSCONFIG_DIR);
        copy = format("%s%s", s->copies, real);
        if (path_exists(copy) <= 0)
                return fail(reterr, -ENOENT, "%s does not exist", path);
        *ret = TAKE_PTR(copy);
        return 0;
}

int stage_path(const Stage *s, const char *path, char **ret, Error **reterr) {
        return find_copy(s, path, &(LinkOwner){}, ret, reterr);
}

int stage_path_of_account(const Stage *s, const char *path, char **ret, Error **reterr) {
        _cleanup_free_ char *copy = NULL;
        LinkOwner owner = {};
        struct stat st;
        int r;

        r = find_copy(s, path, &owner, &copy, reterr);
        if (r < 0)
                return r;
        if (lstat(copy, &st) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", path, strerror(errno));
        if (owner.several || (owner.uid != 0 && owner.uid != st.st_uid))
                return fail(reterr, -EPERM,
                            "%s points to another user's file, through a symbolic link that is not owned by root",
                            path);
        *ret = TAKE_PTR(copy);
        return 0;
}

int stage_path_below(const Stage *s, const char *dir, const char *path, char **ret, Error **reterr) {
        _cleanup_free_ char *top = NULL, *copy = NULL;
        int r = stage_path(s, dir, &top, reterr);

        if (r >= 0)
                r = stage_path(s, path, &copy, reterr);
        if (r < 0)
                return r;
        if (strncmp(copy, top, strlen(top)) != 0 || copy[strlen(top)] != '/')
                return fail(reterr, -EXDEV, "%s points outside %s", path, dir);
        *ret = TAKE_PTR(copy);
        return 0;
}

int stage_reset(const Stage *s, const char *path, Error **reterr) {
        _cleanup_free_ char *copy = NULL, *parent = NULL;
        struct stat st;
        int r;

        r = stage_path(s, path, &copy, NULL);
        if (r == -ENOENT || r == -EXDEV)
                return 0;
        if (r < 0)
                return fail(reterr, r, "%s cannot be resolved: %s", SHORT(path), strerror(-r));

        parent = xstrndup(copy, (size_t) (strrchr(copy, '/') - copy));
        if (stat(parent, &st) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", parent, strerror(errno));

        r = remove_tree(copy);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", copy, strerror(-r));

        r = snapshot_copy_part(s->snapshot, copy + strlen(s->copies), s->copies, reterr);
        if (r < 0)
                return r;

        /* Another time would count as a change of the folder. */
        return utimensat(AT_FDCWD, parent, (struct timespec[]){ st.st_atim, st.st_mtim }, 0) < 0 ? -errno : 0;
}

/* ---- copy, check, replace ---- */

/* The state before the step as it is now: somebody has changed a file since it was taken. */
static int take_anew(const Stage *s, Error **reterr) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, s->snapshot), *note = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r;

        r = snapshot_describe(s->snapshot, digest, &note, reterr);
        if (r >= 0)
                r = snapshot_remove(made, reterr);
        if (r >= 0)
                r = snapshot_remove(s->snapshot, reterr);
        return r < 0 ? r : snapshot_take(s->snapshot, s->roots, note, digest, reterr);
}

static int remove_copies(const Stage *s, Error **reterr) {
        int r = remove_tree(s->copies);

        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", s->copies, strerror(-r)) : 0;
}

typedef struct Task {
        const Call *call;
        const Stage *stage;
        StageWork work;
} Task;

static int work_on_copies(void *userdata, Error **reterr) {
        const Task *t = userdata;
        int r = t->work(t->call, t->stage, reterr);

        if (r < 0 && reterr && *reterr)
                error_delete_string(*reterr, t->stage->copies); /* so that it names the real files */
        if (r >= 0)
                CALL_FAILPOINT(t->call, "made");
        return r;
}

static int make(const Call *c, const Stage *s, StageWork work, Error **reterr) {
        char digest[DIGEST_HEX_SIZE];
        int r = remove_copies(s, reterr);

        if (r >= 0)
                r = snapshot_take(s->snapshot, s->roots, NULL, digest, reterr); /* mostly it is there */
        if (r >= 0)
                r = snapshot_copy(s->snapshot, s->copies, reterr);
        if (r >= 0)
                r = work_on_copies(&(Task){ c, s, work }, reterr);
        return r < 0 ? r : snapshot_take_copy(s->snapshot, s->copies, NULL, reterr);
}

static bool is_made(const Stage *s) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, s->snapshot);
        char digest[DIGEST_HEX_SIZE];

        return snapshot_describe(made, digest, NULL, NULL) >= 0;
}

void stage_log_kept(const Call *c, char *const *kept) {
        STRV_FOREACH (path, kept)
                call_event(c, EVENT_FILE_KEPT, LOG_WARNING,
                           "%s was changed by somebody else during the job, or may have been, and keeps that change",
                           *path);
}

/* An account that writes to its own files all the time cannot keep a job from its end: what the cluster needs of them
 * is checked afterwards. */
static int replace_host_files(const Call *c, const char *snapshot, bool keep_others, Error **reterr) {
        _cleanup_strv_ char **kept = NULL;
        int r = snapshot_change(snapshot, keep_others ? &kept : NULL, reterr);

        stage_log_kept(c, kept);
        return r;
}

static bool is_outdated(const Stage *s) {
        char then[DIGEST_HEX_SIZE], now[DIGEST_HEX_SIZE];

        return snapshot_describe(s->snapshot, then, NULL, NULL) >= 0 && snapshot_digest_now(s->roots, now, NULL) >= 0 &&
               !streq(then, now);
}

/* A person may have mended a file since the snapshot, on whose copy the work would fail for ever. */
static int make_of_present_files(const Call *c, const Stage *s, StageWork work, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = make(c, s, work, &why);
        if (r >= 0)
                return r;
        if (!is_outdated(s))
                return fail_with(reterr, r, why);

        r = take_anew(s, reterr);
        if (r < 0)
                return r;
        return make(c, s, work, reterr);
}

int stage_run(const Call *c, StageWork work, StageEnd end, Error **reterr) {
        _cleanup_(stage_done) Stage s = {};
        int r = stage_new(c, &s, reterr);

        for (unsigned tries = 1; r >= 0; tries++) {
                _cleanup_free_ Error *why = NULL;

                if (!is_made(&s)) {
                        if (end == STAGE_EDIT)
                                r = make_of_present_files(c, &s, work, reterr);
                        else
                                r = make(c, &s, work, reterr);
                        if (r < 0)
                                break;
                }
                if (end == STAGE_KEEP)
                        break;
                r = replace_host_files(c, s.snapshot, /* keep_others= */ tries >= TRIES_MAX, &why);
                if (r != -EAGAIN || tries >= TRIES_MAX) {
                        if (r < 0)
                                (void) fail_with(reterr, r, why);
                        break;
                }
                r = snapshot_undo(s.snapshot, NULL, reterr);
                if (r >= 0)
                        r = take_anew(&s, reterr);
        }
        RET_GATHER(r, remove_copies(&s, r < 0 ? NULL : reterr));
        return r;
}

int stage_rehearse(const Call *c, StageWork work, Error **reterr) {
        _cleanup_(stage_done) Stage s = {};
        int r = stage_new(c, &s, reterr);

        if (r >= 0)
                r = remove_copies(&s, reterr); /* of a call that was killed */
        if (r < 0)
                return r;
        r = snapshot_rehearse(s.roots, s.copies, work_on_copies, &(Task){ c, &s, work }, reterr);
        RET_GATHER(r, remove_copies(&s, r < 0 ? NULL : reterr));
        return r;
}

static int try_on_copies(const Call *c, const Stage *s, StageWork work, Error **reterr) {
        int r;

        r = remove_copies(s, reterr); /* of a call that was killed */
        if (r < 0)
                return r;

        r = snapshot_copy_now(s->roots, s->copies, reterr);
        if (r < 0)
                return r;

        return work_on_copies(&(Task){ c, s, work }, reterr);
}

int stage_try(const Call *c, StageWork work, Error **reterr) {
        _cleanup_(stage_done) Stage s = { .isolated = true };
        int r;

        r = stage_new(c, &s, reterr);
        if (r < 0)
                return r;

        r = try_on_copies(c, &s, work, reterr);
        RET_GATHER(r, remove_copies(&s, r < 0 ? NULL : reterr));
        return r;
}

int stage_replace(const Call *c, const char *step, Error **reterr) {
        _cleanup_(stage_done) Stage s = { .snapshot = call_snapshot(c, step) };

        return is_made(&s) ? replace_host_files(c, s.snapshot, /* keep_others= */ true, reterr) : 0;
}
