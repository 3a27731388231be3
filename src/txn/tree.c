/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What something is, is asked of a descriptor of O_PATH, which every kind of file has: so nobody can put another one in
 * its place in between. A file that changes while it is read is noticed by its ctime and read again. */

#include "tree.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/sendfile.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/xattr.h"

#define TRIES_MAX 5U /* of a file that changes while it is read */
#define ENTRIES_MAX 20000U
#define BYTES_MAX (1024U * 1024U * 1024U)
#define DEPTH_MAX 32U

/* ---- in memory ---- */

static void drop_last(Tree *t) {
        free(t->entries[--t->n].path);
}

Tree *tree_free(Tree *t) {
        if (!t)
                return NULL;
        while (t->n > 0)
                drop_last(t);
        free(t->first_omitted);
        free(t->entries);
        free(t);
        return NULL;
}

static void append_tree_entry(Tree *t, const char *path) {
        if (t->n == t->room) {
                t->room = 2 * t->room + 64;
                t->entries = xreallocarray(t->entries, t->room, sizeof(TreeEntry));
        }
        t->entries[t->n++] = (TreeEntry){ .path = xstrdup(path) };
}

static int rank(char c) {
        return c == '\0' ? -1 : c == '/' ? 0 : (unsigned char) c;
}

/* "/" comes before every other byte, so that a tree is in one piece. */
static int order_paths(const char *a, const char *b) {
        while (*a && *a == *b) {
                a++;
                b++;
        }
        return rank(*a) - rank(*b);
}

bool tree_next(const Tree *a, const Tree *b, size_t at[static 2], const TreeEntry **ret_a, const TreeEntry **ret_b) {
        const TreeEntry *x = at[0] < a->n ? a->entries + at[0] : NULL, *y = at[1] < b->n ? b->entries + at[1] : NULL;
        int order = !x ? 1 : !y ? -1 : order_paths(x->path, y->path);

        *ret_a = order <= 0 ? x : NULL;
        *ret_b = order >= 0 ? y : NULL;
        at[0] += order <= 0;
        at[1] += order >= 0;
        return x || y;
}

static int order_entries(const void *a, const void *b) {
        return order_paths(((const TreeEntry *) a)->path, ((const TreeEntry *) b)->path);
}

const TreeEntry *tree_find(const Tree *t, const char *path) {
        const TreeEntry key = { .path = (char *) path };

        return t->n > 0 ? bsearch(&key, t->entries, t->n, sizeof(TreeEntry), order_entries) : NULL;
}

const char *tree_difference(const TreeEntry *a, const TreeEntry *b) {
        if ((a->st.st_mode & S_IFMT) != (b->st.st_mode & S_IFMT))
                return "type";
        if (!streq(a->content, b->content))
                return S_ISLNK(a->st.st_mode) ? "link target" : "content";
        if (a->st.st_mode != b->st.st_mode)
                return "mode";
        if (a->st.st_uid != b->st.st_uid || a->st.st_gid != b->st.st_gid)
                return "owner";
        if (!streq(a->xattrs, b->xattrs))
                return TREE_XATTRS_DIFFER;
        if (a->st.st_mtim.tv_sec != b->st.st_mtim.tv_sec || a->st.st_mtim.tv_nsec != b->st.st_mtim.tv_nsec)
                return TREE_TIME_DIFFERS;
        return NULL;
}

void tree_digest(const Tree *t, char ret[static DIGEST_HEX_SIZE]) {
        _cleanup_free_ char *text = NULL;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        for (size_t i = 0; i < t->n; i++) {
                const TreeEntry *e = t->entries + i;

                fprintf(f, "%zu:%s %o %u %u %lld.%09ld '%s' '%s'\n", strlen(e->path), e->path, e->st.st_mode,
                        e->st.st_uid, e->st.st_gid, (long long) e->st.st_mtim.tv_sec, e->st.st_mtim.tv_nsec, e->content,
                        e->xattrs);
        }
        text = memstream_finish(&stream);
        digest_bytes(text, stream.size, ret);
}

/* ---- one file, directory or link ---- */

/* -EFBIG: the file has more than `size` bytes. */
static int digest_content(int fd, mode_t mode, size_t size, char ret[static DIGEST_HEX_SIZE]) {
        char path[FD_PATH_SIZE], target[PATH_MAX];
        _cleanup_close_ int file = -EBADF;
        ssize_t n;

        *ret = '\0';
        if (S_ISDIR(mode))
                return 0;
        if (S_ISLNK(mode)) {
                n = readlinkat(fd, "", target, sizeof(target));
                if (n < 0)
                        return -errno;

                digest_bytes(target, (size_t) n, ret);
                return 0;
        }
        fd_path(fd, path);
        file = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        return file < 0 ? -errno : digest_fd(file, size, ret);
}

/* 1 with a descriptor, 0 where nothing is. -EAGAIN where it has changed meanwhile, -EBADFD where it is something else,
 * -EFBIG where it is a file of more than `max` bytes, or has too many extended attributes. */
static int inspect_entry(int dir_fd, const char *name, size_t max, bool contents, TreeEntry *e, int *ret_fd) {
        _cleanup_close_ int fd = openat(dir_fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
        struct stat after;
        int r;

        e->st = (struct stat){};
        e->content[0] = e->xattrs[0] = '\0';
        if (fd < 0)
                return errno == ENOENT ? 0 : -errno;
        if (fstat(fd, &e->st) < 0)
                return -errno;
        if (!S_ISREG(e->st.st_mode) && !S_ISDIR(e->st.st_mode) && !S_ISLNK(e->st.st_mode))
                return -EBADFD;
        if (!S_ISREG(e->st.st_mode))
                e->st.st_size = 0;
        if ((size_t) e->st.st_size > max)
                return -EFBIG;
        r = contents ? digest_content(fd, e->st.st_mode, (size_t) e->st.st_size, e->content) : 0;
        if (r == -EFBIG) /* it grows */
                return -EAGAIN;
        if (r >= 0)
                r = xattrs_digest(fd, e->xattrs);
        if (r < 0)
                return r;
        if (fstat(fd, &after) < 0)
                return -errno;
        if (!S_ISDIR(after.st_mode) && (after.st_ctim.tv_sec != e->st.st_ctim.tv_sec ||
                                        after.st_ctim.tv_nsec != e->st.st_ctim.tv_nsec || after.st_nlink == 0))
                return -EAGAIN;
        *ret_fd = TAKE_FD(fd);
        return 1;
}

int tree_inspect(int dir_fd, const char *name, const char *path, TreeEntry *ret, Error **reterr) {
        int r = -EAGAIN;

        for (unsigned tries = 0; tries < TRIES_MAX && r == -EAGAIN; tries++) {
                _cleanup_close_ int fd = -EBADF;

                r = inspect_entry(dir_fd, name, BYTES_MAX, /* contents= */ true, ret, &fd);
        }
        if (r == -EFBIG || r == -EBADFD || r == -EAGAIN) {
                strcpy(ret->content, "?"); /* as in no snapshot */
                return 0;
        }
        return r < 0 ? fail(reterr, r, "%s cannot be read: %s", path, strerror(-r)) : 0;
}

/* Ownership first, since changing it drops capabilities and set-id bits; times last, since all else changes them. */
static int set_metadata(int from, int to, const TreeEntry *e) {
        const struct timespec times[2] = { { .tv_nsec = UTIME_OMIT }, e->st.st_mtim };
        char path[FD_PATH_SIZE];
        int r;

        fd_path(to, path);
        if (fchownat(to, "", e->st.st_uid, e->st.st_gid, AT_EMPTY_PATH) < 0)
                return -errno;
        r = xattrs_copy(from, to);
        if (r < 0)
                return r;
        if (!S_ISLNK(e->st.st_mode) && chmod(path, e->st.st_mode & 07777) < 0)
                return -errno;
        return utimensat(AT_FDCWD, path, times, 0) < 0 ? -errno : 0;
}

static int make_link(int from, int dir_fd, const char *name) {
        char target[PATH_MAX];
        ssize_t n = readlinkat(from, "", target, sizeof(target) - 1);
        _cleanup_close_ int fd = -EBADF;
        struct stat st;

        if (n < 0)
                return -errno;
        target[n] = '\0';
        if (symlinkat(target, dir_fd, name) < 0)
                return -errno;
        fd = openat(dir_fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        return S_ISLNK(st.st_mode) ? TAKE_FD(fd) : -EAGAIN;
}

/* Of `size` bytes at most: it may grow meanwhile. */
static int make_file(int from, size_t size, int dir_fd, const char *name) {
        _cleanup_close_ int file = -EBADF, fd = -EBADF;
        char path[FD_PATH_SIZE];
        ssize_t n = 0;

        fd_path(from, path);
        file = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (file < 0)
                return -errno;
        fd = openat(dir_fd, name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (fd < 0)
                return -errno;
        while (size > 0 && (n = sendfile(fd, file, NULL, size)) > 0)
                size -= (size_t) n;
        return n < 0 ? -errno : TAKE_FD(fd);
}

/* Of the open file or link. */
static int copy_leaf(int from, const TreeEntry *e, int dir_fd, const char *name, bool sync) {
        bool file = S_ISREG(e->st.st_mode);
        _cleanup_close_ int fd =
                file ? make_file(from, (size_t) e->st.st_size, dir_fd, name) : make_link(from, dir_fd, name);
        char content[DIGEST_HEX_SIZE];
        int r = fd < 0 ? fd : digest_content(fd, e->st.st_mode, (size_t) e->st.st_size, content);

        if (r >= 0 && !streq(content, e->content))
                r = -EBADMSG;
        if (r >= 0)
                r = set_metadata(from, fd, e);
        return r >= 0 && file && sync && fsync(fd) < 0 ? -errno : r;
}

/* Copies are in folders of root's alone. */
static int open_copy(const char *at, const TreeEntry *e) {
        _cleanup_free_ char *path = format("%s%s", at, e->path);
        int fd = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);

        return fd >= 0 ? fd : -errno;
}

int tree_put_leaf(const char *at, const TreeEntry *e, int dir_fd, const char *name) {
        _cleanup_close_ int from = open_copy(at, e);

        return from < 0 ? from : copy_leaf(from, e, dir_fd, name, /* sync= */ true);
}

int tree_set_metadata(const char *at, const TreeEntry *e, int fd) {
        _cleanup_close_ int from = open_copy(at, e);

        return from < 0 ? from : set_metadata(from, fd, e);
}

/* ---- all below a root ---- */

typedef struct Walk {
        Tree *tree;
        const TreeCopy *copy; /* NULL: read without copying */
        bool contents;
        size_t bytes;
        Error **reterr;
} Walk;

static void note_omission(Tree *t, const char *path, const char *reason) {
        if (t->n_omitted++ > 0)
                return;

        t->first_omitted = format("%s (%s)", SHORT(path), reason);
}

/* A file that another copy has as well: 1. Not where that is damaged by now: each copy after it would be, too. */
static int link_same(const Walk *w, const TreeEntry *e, int to, const char *name) {
        const TreeEntry *like = w->copy->like ? tree_find(w->copy->like, e->path) : NULL;
        _cleanup_free_ char *path = NULL;
        _cleanup_close_ int fd = -EBADF;
        char content[DIGEST_HEX_SIZE];

        if (!tree_is_there(like) || tree_difference(like, e))
                return 0;
        fd = open_copy(w->copy->like_at, e);
        if (fd < 0 || digest_content(fd, e->st.st_mode, (size_t) e->st.st_size, content) < 0 ||
            !streq(content, e->content))
                return 0;
        path = format("%s%s", w->copy->like_at, e->path);
        return linkat(AT_FDCWD, path, to, name, 0) >= 0;
}

/* Inspects the last entry and copies it, without the contents of a directory. */
static int inspect_and_copy(const Walk *w, int from, int to, const char *name, int *ret_fd) {
        TreeEntry *e = w->tree->entries + w->tree->n - 1;
        int r = -EAGAIN;

        for (unsigned tries = 0; tries < TRIES_MAX && r == -EAGAIN; tries++) {
                _cleanup_close_ int fd = -EBADF;

                r = inspect_entry(from, name, BYTES_MAX - w->bytes, w->contents, e, &fd);
                if (r > 0 && w->copy && !S_ISDIR(e->st.st_mode)) {
                        r = link_same(w, e, to, name);
                        if (r == 0)
                                r = copy_leaf(fd, e, to, name, w->copy->sync);
                        if (r < 0 && unlinkat(to, name, 0) < 0 && errno != ENOENT)
                                return -errno;
                        r = r == -EBADMSG ? -EAGAIN : r < 0 ? r : 1;
                }
                if (r > 0)
                        *ret_fd = TAKE_FD(fd);
        }
        return r;
}

static int walk_tree(Walk *w, int from, int to, const char *name, const char *path, unsigned depth);

static int walk_directory(Walk *w, int from, int to, const char *name, const char *path, unsigned depth) {
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int made = -EBADF;
        size_t own = w->tree->n - 1;
        int r = 0;

        if (w->copy) {
                if (mkdirat(to, name, 0700) < 0)
                        return -errno;
                made = openat(to, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
                if (made < 0)
                        return -errno;
        }
        if (depth < DEPTH_MAX) /* nobody has configuration below that */
                r = list_directory(from, ENTRIES_MAX, &names);
        else
                note_omission(w->tree, path, "nested too deeply");
        STRV_FOREACH (child, names) {
                _cleanup_free_ char *child_path = format("%s/%s", path, *child);

                r = walk_tree(w, from, made, *child, child_path, depth + 1);
                if (r < 0)
                        return r;
        }
        if (r >= 0 && w->copy)
                r = set_metadata(from, made, w->tree->entries + own);
        return r >= 0 && w->copy && w->copy->sync && fsync(made) < 0 ? -errno : r;
}

static int walk_tree(Walk *w, int from, int to, const char *name, const char *path, unsigned depth) {
        _cleanup_close_ int fd = -EBADF;
        const TreeEntry *e;
        int r;

        if (w->tree->n >= ENTRIES_MAX && depth > 0) {
                note_omission(w->tree, path, "too many files");
                return 0;
        }
        append_tree_entry(w->tree, path);
        r = inspect_and_copy(w, from, to, name, &fd);
        if (depth > 0 && (r == 0 || r == -EAGAIN || r == -EBADFD || r == -EFBIG)) {
                drop_last(w->tree);
                if (r == -EAGAIN || r == -EFBIG)
                        note_omission(w->tree, path, r == -EAGAIN ? "it keeps changing" : "too large");
                return 0;
        }
        e = w->tree->entries + w->tree->n - 1;
        w->bytes += r > 0 ? (size_t) e->st.st_size : 0;
        if (r > 0 && S_ISDIR(e->st.st_mode))
                r = walk_directory(w, fd, to, name, path, depth);
        if (r >= 0 || (w->reterr && *w->reterr))
                return r;
        if (r == -EAGAIN)
                return fail(w->reterr, r, "%s keeps changing", path, advise_text("Stop the process that writes to it"));
        if (r == -EBADFD)
                return fail(w->reterr, r, "%s is neither a file, a directory nor a symbolic link", path);
        return fail(w->reterr, r, "%s cannot be copied: %s", path, strerror(-r));
}

static int walk_root(Walk *w, const char *at, const char *root) {
        size_t n = (size_t) (strrchr(root, '/') - root);
        _cleanup_free_ char *from_path = format("%s%.*s/", at, (int) n, root), *to_path = NULL;
        _cleanup_close_ int from = open(from_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), to = -EBADF;
        int r = 0;

        if (from < 0) {
                if (errno != ENOENT)
                        return fail(w->reterr, -errno, "%s cannot be accessed: %s", root, strerror(errno));

                append_tree_entry(w->tree, root);
                return 0;
        }
        if (w->copy) {
                to_path = format("%s%.*s", w->copy->to, (int) n, root);
                r = mkdir_durable(to_path, 0755);
                to = r < 0 ? r : open(to_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
                if (to < 0)
                        return fail(w->reterr, r < 0 ? r : -errno, "%s cannot be created: %s", to_path,
                                    strerror(r < 0 ? -r : errno));
        }
        r = walk_tree(w, from, to, root + n + 1, root, 0);
        return r >= 0 && w->copy && w->copy->sync && fsync(to) < 0 ? -errno : r;
}

static bool is_clean_path(const char *path) {
        if (*path != '/')
                return false;
        for (const char *s = path; *s;) {
                size_t length = strcspn(++s, "/");

                if (length == 0 || (length <= 2 && strncmp(s, "..", length) == 0))
                        return false;
                s += length;
        }
        return true;
}

static int order_strings(const void *a, const void *b) {
        return order_paths(*(char *const *) a, *(char *const *) b);
}

static int read_tree(const char *at, char *const *roots, const TreeCopy *copy, bool contents, Tree **ret,
                     Error **reterr) {
        _cleanup_(tree_freep) Tree *t = xcalloc(1, sizeof(Tree));
        _cleanup_strv_ char **sorted = strv_copy(roots);
        _cleanup_free_ Error *why = NULL;
        Walk w = { .tree = t, .copy = copy, .contents = contents, .reterr = &why };
        int r = 0;

        qsort(sorted, strv_length(sorted), sizeof(char *), order_strings);
        STRV_FOREACH (root, sorted) {
                if (!is_clean_path(*root))
                        return fail(reterr, -EINVAL, "'%s' is not a normalized absolute path", *root);
                if (root > sorted && path_is_below(*root, root[-1]))
                        return fail(reterr, -EINVAL, "'%s' is inside '%s'", *root, root[-1]);
        }
        STRV_FOREACH (root, sorted) {
                r = walk_root(&w, at, *root);
                if (r < 0)
                        return fail_with(reterr, r, why);
        }
        *ret = TAKE_PTR(t);
        return 0;
}

int tree_read(const char *at, char *const *roots, const TreeCopy *copy, Tree **ret, Error **reterr) {
        return read_tree(at, roots, copy, /* contents= */ true, ret, reterr);
}

int tree_list(const char *at, char *const *roots, Tree **ret, Error **reterr) {
        return read_tree(at, roots, /* copy= */ NULL, /* contents= */ false, ret, reterr);
}

const char *tree_file_change(const TreeEntry *a, const TreeEntry *b) {
        const char *what;

        if (!tree_is_file_or_link(a))
                return tree_is_file_or_link(b) ? "new" : NULL;
        if (!tree_is_file_or_link(b))
                return "removed";

        what = tree_difference(a, b);
        return streq(what, TREE_TIME_DIFFERS) ? NULL : what;
}
