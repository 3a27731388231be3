/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-swap.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define MEMBER "member"
#define RESTORED "restored"
#define DISCARDED "discarded"
#define USED "failed"

typedef struct Swap {
        char *path; /* of the folder that holds both sets of data */
        int data, above, folder;
} Swap;

#define SWAP_NONE ((Swap){ NULL, -EBADF, -EBADF, -EBADF })

static void swap_done(Swap *s) {
        free(s->path);
        closep(&s->data);
        closep(&s->above);
        closep(&s->folder);
}

static const char *name_of(const Swap *s) {
        return strrchr(s->path, '/') + 1;
}

static bool has_entry(int fd, const char *name) {
        struct stat st;

        return fstatat(fd, name, &st, AT_SYMLINK_NOFOLLOW) >= 0;
}

/* Linux compares the mounts of a rename before it looks at the names, and so tells bind mounts too. */
static bool are_on_one_mount(int a, int b) {
        return renameat(a, ".", b, ".") >= 0 || errno != EXDEV;
}

/* Returns -ENOENT, without a text, if there is no data directory or no such folder. */
static int swap_open(const char *path, const char *tag, bool create, Swap *ret, Error **reterr) {
        _cleanup_free_ char *parent = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
        struct stat st;

        ret->data = untrusted_path_open(path);
        if (ret->data == -ENOENT && !create)
                return -ENOENT;
        if (ret->data < 0)
                return fail(reterr, ret->data, "%s cannot be opened: %s", path, strerror(-ret->data));
        ret->above = untrusted_path_open(parent);
        if (ret->above < 0)
                return fail(reterr, ret->above, "%s cannot be opened: %s", parent, strerror(-ret->above));

        if (are_on_one_mount(ret->data, ret->above))
                ret->path = format("%s.dhetcd-%s", path, tag);
        else {
                ret->path = format("%s/.dhetcd-%s", path, tag);
                if (dup3(ret->data, ret->above, O_CLOEXEC) < 0)
                        return -errno;
        }

        if (create && ((mkdirat(ret->above, name_of(ret), 0700) < 0 && errno != EEXIST) || fsync(ret->above) < 0))
                return fail(reterr, -errno, "%s cannot be created: %s", ret->path, strerror(errno));
        ret->folder = openat(ret->above, name_of(ret), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (ret->folder < 0 && errno == ENOENT)
                return -ENOENT;
        if (ret->folder < 0 || fstat(ret->folder, &st) < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", ret->path, strerror(errno));

        /* The directory above belongs to the user etcd. */
        if (st.st_uid != geteuid() || (st.st_mode & 0077) != 0)
                return fail(reterr, -EPERM, "another process has replaced the directory %s", ret->path,
                            advise("For details, run", "ls -ld %s", ret->path));
        return 0;
}

static int move_entry(const Swap *s, int from, const char *name, int to, const char *as, Error **reterr) {
        if (renameat(from, name, to, as) < 0 || fsync(to) < 0 || fsync(from) < 0)
                return fail(reterr, -errno, "etcd's data cannot be moved to or from %s: %s", s->path, strerror(errno));
        return 0;
}

static int open_restored(const Swap *s) {
        int fd = openat(s->folder, RESTORED, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

        return fd < 0 ? -errno : fd;
}

int data_swap_stage(const char *path, const char *tag, const FillProgram *program, Error **reterr) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;
        _cleanup_free_ char *restored = NULL;
        int r;

        r = swap_open(path, tag, /* create= */ true, &s, reterr);
        if (r < 0)
                return r;
        if (has_entry(s.folder, RESTORED))
                return 0;

        restored = format("%s/" RESTORED, s.path);
        return data_fill_run(restored, program, reterr);
}

int data_swap_open_staged(const char *path, const char *tag, Error **reterr) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;
        int r;

        r = swap_open(path, tag, /* create= */ false, &s, reterr);
        if (r < 0)
                return r;

        return open_restored(&s);
}

int data_swap(const char *path, const char *tag, Error **reterr) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;
        _cleanup_close_ int restored = -EBADF;
        int r;

        r = swap_open(path, tag, /* create= */ false, &s, reterr);
        if (r < 0 && r != -ENOENT)
                return r;
        restored = r < 0 ? r : open_restored(&s);
        if (restored < 0)
                return fail(reterr, restored, "no restored data is staged for %s: %s", path, strerror(-restored));

        if (!has_entry(restored, MEMBER)) { /* an earlier call may have died before its fsync */
                if (fsync(s.data) < 0 || fsync(restored) < 0)
                        return fail(reterr, -errno, "%s cannot be synced: %s", path, strerror(errno));
                return 0;
        }

        if (has_entry(s.data, MEMBER)) {
                r = move_entry(&s, s.data, MEMBER, s.folder, MEMBER, reterr);
                if (r < 0)
                        return r;
        }
        return move_entry(&s, restored, MEMBER, s.data, MEMBER, reterr);
}

bool data_swap_has_begun(const char *path, const char *tag) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;

        if (swap_open(path, tag, /* create= */ false, &s, NULL) < 0)
                return false;
        return has_entry(s.folder, MEMBER) ||
               (has_entry(s.folder, RESTORED) && !has_entry(s.folder, RESTORED "/" MEMBER));
}

/* The restored data is renamed first: half of it must not be taken for a swap that has happened. */
static int discard(const Swap *s, Error **reterr) {
        _cleanup_free_ char *restored = format("%s/" RESTORED, s->path);
        char at[PATH_MAX];
        int r;

        data_fill_forget(restored);

        if (has_entry(s->folder, RESTORED)) {
                r = move_entry(s, s->folder, RESTORED, s->folder, DISCARDED, reterr);
                if (r < 0)
                        return r;
        }
        r = remove_tree(file_at(s->folder, "/" DISCARDED, at));
        if (r < 0)
                return fail(reterr, r, "%s/" DISCARDED " cannot be removed: %s", s->path, strerror(-r));

        if (unlinkat(s->above, name_of(s), AT_REMOVEDIR) >= 0)
                (void) fsync(s->above);
        return 0;
}

int data_swap_undo(const char *path, const char *tag, bool keep_used, Error **reterr) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;
        _cleanup_close_ int restored = -EBADF;
        bool changed = false;
        int r;

        r = swap_open(path, tag, /* create= */ false, &s, reterr);
        if (r < 0)
                return r == -ENOENT ? 0 : r;

        restored = open_restored(&s);
        if (restored >= 0 && !has_entry(restored, MEMBER) && has_entry(s.data, MEMBER)) {
                r = move_entry(&s, s.data, MEMBER, restored, MEMBER, reterr);
                if (r < 0)
                        return r;
                changed = true;
                r = keep_used ? move_entry(&s, s.folder, RESTORED, s.folder, USED, reterr) : 0;
                if (r < 0)
                        return r;
        }

        if (has_entry(s.folder, MEMBER)) {
                r = move_entry(&s, s.folder, MEMBER, s.data, MEMBER, reterr);
                if (r < 0)
                        return r;
                changed = true;
        }

        r = discard(&s, reterr);
        if (r < 0)
                return r;
        return changed;
}

int data_swap_finish(const char *path, const char *tag, Error **reterr) {
        _cleanup_(swap_done) Swap s = SWAP_NONE;
        struct stat data;
        int r;

        r = swap_open(path, tag, /* create= */ false, &s, NULL);
        if (r == -ENOENT || r == -EPERM) /* an earlier call has removed the folder, or given it to etcd */
                return 0;
        if (r < 0)
                return fail(reterr, r, "the old data of %s cannot be opened: %s", path, strerror(-r));

        if (unlinkat(s.folder, RESTORED, AT_REMOVEDIR) < 0 && errno != ENOENT)
                return fail(reterr, -errno, "%s does not have the restored data: %s/" RESTORED ": %s", path, s.path,
                            strerror(errno));
        if (unlinkat(s.above, name_of(&s), AT_REMOVEDIR) < 0 &&
            (fstat(s.data, &data) < 0 || fchown(s.folder, data.st_uid, data.st_gid) < 0 || fsync(s.folder) < 0))
                return fail(reterr, -errno, "the owner of %s cannot be set: %s", s.path, strerror(errno));
        if (fsync(s.above) < 0)
                return fail(reterr, -errno, "%s cannot be synced: %s", path, strerror(errno));
        return 0;
}
