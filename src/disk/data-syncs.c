/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-syncs.h"

#include <assert.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <time.h>

#include "basic/fs.h"
#include "basic/untrusted-path.h"
#include "protocol/disk-speed.h"

#define SAMPLES_FAST 5U /* suffice while the disk is fast */
#define SAMPLES_MAX 15U
#define PAUSE_NSEC 100000000           /* between the further samples, which must outlast a burst of other writes */
#define ENOUGH_USEC (3 * USEC_PER_SEC) /* no sample begins later, once there are enough */
#define TIMEOUT_USEC (20 * USEC_PER_SEC)
#define BLOCK_SIZE 4096U

/* Shortens `path` to the folder that is opened. */
static int open_nearest(char *path) {
        for (;;) {
                int fd = untrusted_path_open(path);
                char *slash = strrchr(path, '/');

                if (fd != -ENOENT || slash == path)
                        return fd;
                *slash = '\0';
        }
}

/* On a file system without O_TMPFILE the file has a name for a moment. */
static int open_nameless(int dir) {
        _cleanup_close_ int fd = openat(dir, ".", O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
        char name[32];

        if (fd >= 0)
                return TAKE_FD(fd);
        if (errno != EOPNOTSUPP)
                return -errno;

        (void) snprintf(name, sizeof(name), ".dhetcd-syncs-%d", (int) getpid());
        fd = openat(dir, name, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
        if (fd < 0)
                return -errno;
        if (unlinkat(dir, name, 0) < 0)
                return -errno;
        return TAKE_FD(fd);
}

/* The block is random, since storage may skip zeros. Returns microseconds or a negative errno. */
static int64_t time_one_sync(int fd, unsigned number) {
        uint8_t block[BLOCK_SIZE];
        uint64_t begun;
        ssize_t n;

        if (getrandom(block, sizeof(block), 0) < 0)
                return -errno;

        n = pwrite(fd, block, sizeof(block), (off_t) number * BLOCK_SIZE);
        if (n < 0)
                return -errno;
        if (n != sizeof(block))
                return -ENOSPC;

        begun = now_boot();
        if (fdatasync(fd) < 0)
                return -errno;
        return (int64_t) (now_boot() - begun) + 1;
}

/* Writes each result to the pipe at once, so that the parent has the earlier ones if a sync hangs. */
static void run_syncs(int fd, int results) {
        uint64_t samples[SAMPLES_MAX], enough = now_boot() + ENOUGH_USEC;

        (void) fallocate(fd, 0, 0, SAMPLES_MAX * BLOCK_SIZE); /* as etcd does, where the file system can */

        for (unsigned n = 1; n <= SAMPLES_MAX; n++) {
                int64_t result = time_one_sync(fd, n - 1);

                if (write_all(results, &result, sizeof(result)) < 0 || result < 0)
                        return;

                samples[n - 1] = (uint64_t) result;
                if (n < SAMPLES_FAST)
                        continue;
                if (!sync_exceeds_guidance(sync_median(samples, n)) || now_boot() >= enough)
                        return;

                (void) nanosleep(&(struct timespec){ .tv_nsec = PAUSE_NSEC }, NULL);
        }
}

int data_syncs_start(const char *path, DataSyncs *s, Error **reterr) {
        _cleanup_close_ int dir = -EBADF, fd = -EBADF, to_parent = -EBADF;
        int ends[2];

        assert(path[0] == '/');
        assert(!s->path);

        s->path = xstrdup(path);

        dir = open_nearest(s->path);
        if (dir < 0)
                return fail(reterr, dir, "%s cannot be opened: %s", s->path, strerror(-dir));

        fd = open_nameless(dir);
        if (fd < 0)
                return fail(reterr, fd, "no file can be created in %s: %s", s->path, strerror(-fd));

        if (pipe2(ends, O_CLOEXEC) < 0)
                return -errno;
        s->results = ends[0];
        to_parent = ends[1];

        s->deadline = now_boot() + TIMEOUT_USEC;
        s->pid = fork();
        if (s->pid < 0)
                return -errno;
        if (s->pid == 0) {
                run_syncs(fd, to_parent);
                _exit(EXIT_SUCCESS);
        }
        return 0;
}

/* Returns microseconds, the child's negative errno, or 0 at the child's end or the deadline. */
static int64_t read_result(const DataSyncs *s) {
        struct pollfd results = { .fd = s->results, .events = POLLIN };
        uint64_t now = now_boot(), left = s->deadline > now ? s->deadline - now : 0;
        int64_t result;

        if (poll(&results, 1, (int) (left / USEC_PER_MSEC)) <= 0)
                return 0;
        return read(s->results, &result, sizeof(result)) == sizeof(result) ? result : 0;
}

int data_syncs_finish(DataSyncs *s, uint64_t *ret_usec, unsigned *ret_count, Error **reterr) {
        uint64_t samples[SAMPLES_MAX];
        unsigned n = 0;

        assert(s->pid > 0);

        while (n < SAMPLES_MAX) {
                int64_t result = read_result(s);

                if (result < 0)
                        return fail(reterr, (int) result, "a file in %s cannot be written and synced: %s", s->path,
                                    strerror((int) -result));
                if (result == 0)
                        break;
                samples[n++] = (uint64_t) result;
        }
        if (n < SYNC_SAMPLES_MIN)
                return fail(reterr, -ETIMEDOUT, "only %u of %u syncs in %s have ended within %u s", n, SAMPLES_FAST,
                            s->path, (unsigned) (TIMEOUT_USEC / USEC_PER_SEC));

        *ret_usec = sync_median(samples, n);
        *ret_count = n;
        return 0;
}

/* A child that hangs in a sync cannot be waited for. It is left to init. */
void data_syncs_done(DataSyncs *s) {
        if (s->pid > 0) {
                (void) kill(s->pid, SIGKILL);
                (void) waitpid(s->pid, NULL, WNOHANG);
        }
        closep(&s->results);
        free(s->path);
        *s = (DataSyncs) DATA_SYNCS_NONE;
}
