/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-fill.h"

#include <fcntl.h>
#include <fts.h>
#include <linux/fs.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/threads.h"
#include "basic/untrusted-path.h"

#define STAGING ".dhetcd-fill"
#define MADE "data" /* in it */
#define DEPTH_MAX 64U
#define BLOCK (64U * 1024U)
#define WRITEBACK_USEC (20 * USEC_PER_MSEC)
#define PIECE ((size_t) 1 << 30)

typedef struct Staging {
        int parent, fd;
        const char *name; /* of the data directory in the parent */
} Staging;

/* Also of a call that failed: it may be as large as etcd's data. */
static void staging_done(Staging *s) {
        char at[PATH_MAX];

        if (s->parent >= 0)
                (void) (remove_tree(file_at(s->parent, "/" STAGING, at)) < 0);
        closep(&s->parent);
        closep(&s->fd);
}

/* Whoever owns the directory above may have put something else there before it is opened: then it is not root's. */
static int staging_open(const char *path, Staging *ret, Error **reterr) {
        _cleanup_free_ char *parent = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
        char at[PATH_MAX];
        struct stat st;
        int r;

        ret->name = strrchr(path, '/') + 1;
        ret->parent = untrusted_path_open(parent);
        if (ret->parent < 0)
                return fail(reterr, ret->parent, "%s cannot be opened: %s", parent, strerror(-ret->parent));
        r = remove_tree(file_at(ret->parent, "/" STAGING, at));
        if (r >= 0 && mkdirat(ret->parent, STAGING, 0700) < 0)
                r = -errno;
        if (r < 0)
                return fail(reterr, r, "%s/" STAGING " cannot be created: %s", parent, strerror(-r));
        ret->fd = openat(ret->parent, STAGING, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (ret->fd < 0 || fstat(ret->fd, &st) < 0)
                return fail(reterr, -errno, "%s/" STAGING " cannot be opened: %s", parent, strerror(errno));
        if (st.st_uid != geteuid() || (st.st_mode & 0777) != 0700)
                return fail(reterr, -EPERM, "another process has replaced the directory %s/" STAGING, parent,
                            advise("For details, run", "ls -la %s", parent));
        return 0;
}

/* syncfs() would also write the received backup, which is about to be deleted. */
static int sync_entry(int at, const char *name, unsigned depth) {
        _cleanup_close_ int fd = openat(at, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;
        struct stat st;
        int r;

        if (fd < 0 && errno == ELOOP) /* a link is synced with its directory */
                return 0;
        if (fd < 0 || fstat(fd, &st) < 0 || fsync(fd) < 0)
                return -errno;
        if (!S_ISDIR(st.st_mode))
                return 0;
        if (depth > DEPTH_MAX)
                return -E2BIG;

        r = list_directory(fd, SIZE_MAX, &names);
        if (r < 0)
                return r;

        STRV_FOREACH (entry, names) {
                r = sync_entry(fd, *entry, depth + 1);
                if (r < 0)
                        return r;
        }

        return 0;
}

/* On disk first; then in place, where an empty directory is replaced and a full one is not. */
static int staging_finish(const Staging *s, const char *path, Error **reterr) {
        struct stat st;
        int r;

        if (fstatat(s->fd, MADE, &st, AT_SYMLINK_NOFOLLOW) < 0 || !S_ISDIR(st.st_mode))
                return fail(reterr, -ENOTDIR, "the data that was prepared for %s is not a directory", path);
        r = sync_entry(s->fd, MADE, 0);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written to the disk: %s", path, strerror(-r));
        if (renameat(s->fd, MADE, s->parent, s->name) < 0)
                return fail(reterr, -errno, "%s cannot be put in place: %s", path, strerror(errno));
        if (fsync(s->fd) < 0 || fsync(s->parent) < 0)
                return fail(reterr, -errno, "%s cannot be synced: %s", path, strerror(errno));
        return 0;
}

/* ---- a copy ---- */

static int copy_entry(int from, int to, const char *name, const char *as, unsigned depth);

static int write_differences(int from, int to) {
        char wanted[BLOCK], found[BLOCK];

        for (off_t at = 0;;) {
                ssize_t n = pread(from, wanted, sizeof(wanted), at);

                if (n < 0)
                        return -errno;
                if (n == 0)
                        return ftruncate(to, at) < 0 ? -errno : 0;

                if (pread(to, found, (size_t) n, at) != n || memcmp(wanted, found, (size_t) n) != 0)
                        n = pwrite(to, wanted, (size_t) n, at);
                if (n < 0)
                        return -errno;
                at += n;
        }
}

static int copy_content(int from, int to) {
        ssize_t n;

        if (lseek(to, 0, SEEK_END) > 0)
                return write_differences(from, to);
        if (ioctl(to, FICLONE, from) >= 0)
                return 0;
        do
                n = sendfile(to, from, NULL, PIECE);
        while (n > 0 || (n < 0 && errno == EINTR));
        return n < 0 ? -errno : 0;
}

static int copy_entries(int from, int to, unsigned depth) {
        _cleanup_(closedirp) DIR *dir = NULL;
        struct dirent *e;
        int r = depth > DEPTH_MAX ? -E2BIG : open_directory(from, &dir);

        while (r >= 0 && (errno = 0, e = readdir(dir)))
                if (!streq(e->d_name, ".") && !streq(e->d_name, ".."))
                        r = copy_entry(from, to, e->d_name, e->d_name, depth + 1);
        return r < 0 ? r : -errno;
}

/* What is neither file, directory nor link, a socket perhaps, is no data. A link is -ELOOP: etcd would follow it to the
 * original, and change that. */
static int copy_entry(int from, int to, const char *name, const char *as, unsigned depth) {
        _cleanup_close_ int old = -EBADF, new = -EBADF;
        struct stat st;
        int r;

        if (fstatat(from, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
                return errno == ENOENT && depth > 0 ? 0 : -errno; /* a temporary file of a running etcd */
        if (!S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode) && !S_ISLNK(st.st_mode))
                return 0;
        old = openat(from, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (old < 0 || fstat(old, &st) < 0)
                return -errno;
        if (S_ISDIR(st.st_mode)) {
                if (mkdirat(to, as, 0700) < 0 && errno != EEXIST)
                        return -errno;
                new = openat(to, as, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        } else
                new = openat(to, as, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (new < 0)
                return -errno;
        r = S_ISDIR(st.st_mode)   ? copy_entries(old, new, depth)
            : S_ISREG(st.st_mode) ? copy_content(old, new)
                                  : -EBADFD;
        if (r < 0)
                return r;
        if (fchown(new, st.st_uid, st.st_gid) < 0 || fchmod(new, st.st_mode & 07777) < 0 ||
            futimens(new, (struct timespec[]){ st.st_atim, st.st_mtim }) < 0)
                return -errno;
        return 0;
}

int data_fill_copy(const char *path, const char *from, Error **reterr) {
        _cleanup_(staging_done) Staging s = { -EBADF, -EBADF, NULL };
        _cleanup_close_ int source = untrusted_path_open(from);
        int r;

        if (source < 0)
                return fail(reterr, source, "%s cannot be opened: %s", from, strerror(-source));
        r = staging_open(path, &s, reterr);
        if (r < 0)
                return r;
        r = copy_entry(source, s.fd, ".", MADE, 0);
        return r < 0 ? fail(reterr, r, "%s cannot be copied: %s", from, strerror(-r))
                     : staging_finish(&s, path, reterr);
}

/* A file with a second name is a backup itself, and must not change. */
static void seed_database(const char *similar, int to) {
        struct stat st;

        if (lstat(similar, &st) >= 0 && st.st_nlink == 1 && mkdirat(to, "member", 0700) >= 0 &&
            mkdirat(to, "member/snap", 0700) >= 0)
                (void) renameat(AT_FDCWD, similar, to, "member/snap/db");
        (void) unlink(similar);
}

int data_copy_member(int from, const char *to, const char *similar, Error **reterr) {
        _cleanup_close_ int fd = open(to, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        int r;

        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", to, strerror(errno));

        if (similar)
                seed_database(similar, fd);

        r = copy_entry(from, fd, "member", "member", 0);
        if (r < 0)
                return fail(reterr, r, "etcd's data cannot be copied to %s: %s", to, strerror(-r));
        return 0;
}

/* ---- what a program makes ---- */

/* The program syncs the database only after it has copied all of it. This keeps the disk busy during the copy. */
static void start_writeback(void) {
        _cleanup_close_ int fd = open(MADE "/member/snap/db", O_RDONLY | O_CLOEXEC);

        if (fd >= 0)
                (void) sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE);
}

/* The program is killed once its input has been rejected, because damaged data can make it hang. */
static int run_fill_program(char *const *argv, atomic_bool *rejected, Error **reterr) {
        _cleanup_strv_ char **all = strv_copy(argv);
        int status;
        pid_t pid;

        strv_append(&all, "--data-dir");
        strv_append(&all, MADE);
        pid = fork();
        if (pid < 0)
                return -errno;
        if (pid == 0) {
                execv(all[0], all);
                _exit(127);
        }

        for (pid_t ended; (ended = waitpid(pid, &status, WNOHANG)) != pid; usleep(WRITEBACK_USEC)) {
                if (ended < 0)
                        return -errno;
                if (*rejected)
                        (void) kill(pid, SIGKILL);
                start_writeback();
        }
        if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
                return 0;
        return fail(reterr, -EREMOTEIO, "%s failed with status %d", argv[0],
                    WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

static int give_all(uid_t uid, gid_t gid) {
        FTS *tree = fts_open((char *const[]){ (char *) MADE, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
        FTSENT *e;
        int r = 0;

        if (!tree)
                return -errno;
        while (r >= 0 && (errno = 0, e = fts_read(tree)))
                if (e->fts_info == FTS_DNR || e->fts_info == FTS_ERR || e->fts_info == FTS_NS)
                        r = -e->fts_errno;
                else if (e->fts_info != FTS_DP && lchown(e->fts_path, uid, gid) < 0)
                        r = -errno;
        if (r >= 0 && errno > 0)
                r = -errno;
        (void) fts_close(tree);
        return r;
}

typedef struct FillTask {
        const FillProgram *program;
        atomic_bool *rejected;
        bool checks;
        int result;
        Error *error;
} FillTask;

static void run_fill_task(void *item) {
        FillTask *t = item;

        if (!t->checks) {
                t->result = run_fill_program(t->program->argv, t->rejected, &t->error);
                return;
        }

        t->result = t->program->check(t->program->userdata, &t->error);
        *t->rejected = t->result < 0;
}

/* A failed check is reported first, because it explains a failure of the program. */
static int run_and_check(const FillProgram *program, Error **reterr) {
        atomic_bool rejected = false;
        FillTask tasks[] = { { program, &rejected }, { program, &rejected, .checks = true } };
        const FillTask *decisive;
        int r = 0;

        run_in_parallel(run_fill_task, tasks, program->check ? 2 : 1, sizeof(FillTask));

        decisive = rejected ? &tasks[1] : &tasks[0];
        if (decisive->result < 0)
                r = fail_with(reterr, decisive->result, decisive->error);
        free(tasks[0].error);
        free(tasks[1].error);
        return r;
}

int data_fill_run(const char *path, const FillProgram *program, Error **reterr) {
        _cleanup_(staging_done) Staging s = { -EBADF, -EBADF, NULL };
        int r;

        r = staging_open(path, &s, reterr);
        if (r < 0)
                return r;
        if (fchdir(s.fd) < 0)
                return -errno;
        r = run_and_check(program, reterr);
        if (r < 0)
                return r;
        r = give_all(program->uid, program->gid);
        return r < 0 ? fail(reterr, r, "the owner of the files in %s cannot be set: %s", path, strerror(-r))
                     : staging_finish(&s, path, reterr);
}

void data_fill_forget(const char *path) {
        _cleanup_free_ char *parent = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
        Staging s = { untrusted_path_open(parent), -EBADF, NULL };

        staging_done(&s);
}
