/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "write-trace.h"

#include <assert.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/inotify.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <time.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"

#define FILES_MAX 4096U
#define DEPTH_MAX 32U
#define PENDING_MAX 256U
#define LOG_SIZE_MAX (64U * 1024U * 1024U)
#define WRITE_FLAGS (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)
#define NONE (-1)

/* A record of the log is one of these characters, a path, and a NUL. */
enum { MARK_TRACED = 'T', MARK_WRITTEN = '+', MARK_REMOVED = '-', MARK_SHARED = '!' };

typedef struct SyscallInfo {
        uint64_t mode; /* identifies a 32-bit program, whose calls have other numbers */
        uint64_t number, args[6];
        int64_t result;
} SyscallInfo;

/* The numbers are positions among a call's arguments. Without a path, the call changes the descriptor's own file. */
typedef struct WritingCall {
        uint32_t number;
        struct {
                int8_t fd, path;
        } targets[2];
        int8_t flags; /* the position of the flags of open(2); 0 for other calls */
        bool follows; /* the call follows a link at the end of the path */
} WritingCall;

/* clang-format off */
#define ONE(fd, path) { { fd, path }, { NONE, NONE } }
static const WritingCall writing_calls[] = {
        { SYS_openat, ONE(0, 1), .flags = 2, .follows = true },
        { SYS_mkdirat, ONE(0, 1) },
        { SYS_unlinkat, ONE(0, 1) },
        { SYS_symlinkat, ONE(1, 2) },
        { SYS_linkat, { { 0, 1 }, { 2, 3 } } },
        { SYS_renameat2, { { 0, 1 }, { 2, 3 } } },
        { SYS_truncate, ONE(NONE, 0), .follows = true },
        { SYS_utimensat, ONE(0, 1) },
        { SYS_fchmod, ONE(0, NONE) },
        { SYS_fchmodat, ONE(0, 1), .follows = true },
        { 452 /* fchmodat2, on every architecture */, ONE(0, 1), .follows = true },
        { SYS_fchown, ONE(0, NONE) },
        { SYS_fchownat, ONE(0, 1) },
        { SYS_setxattr, ONE(NONE, 0), .follows = true },
        { SYS_lsetxattr, ONE(NONE, 0) },
        { SYS_fsetxattr, ONE(0, NONE) },
        { SYS_removexattr, ONE(NONE, 0), .follows = true },
        { SYS_lremovexattr, ONE(NONE, 0) },
        { SYS_fremovexattr, ONE(0, NONE) },
#ifdef SYS_renameat
        { SYS_renameat, { { 0, 1 }, { 2, 3 } } },
#endif
#ifdef SYS_open
        { SYS_open, ONE(NONE, 0), .flags = 1, .follows = true },
        { SYS_creat, ONE(NONE, 0), .follows = true },
        { SYS_mkdir, ONE(NONE, 0) },
        { SYS_rmdir, ONE(NONE, 0) },
        { SYS_unlink, ONE(NONE, 0) },
        { SYS_symlink, ONE(NONE, 1) },
        { SYS_link, { { NONE, 0 }, { NONE, 1 } } },
        { SYS_rename, { { NONE, 0 }, { NONE, 1 } } },
        { SYS_chmod, ONE(NONE, 0), .follows = true },
        { SYS_chown, ONE(NONE, 0), .follows = true },
        { SYS_lchown, ONE(NONE, 0) },
#endif
};
/* clang-format on */

typedef struct TracedFile {
        char *path;
        int watch;        /* the inotify watch, or NONE */
        unsigned writers; /* the script's calls in progress on the file, plus its descriptors for writing */
        char mark;        /* the file's last mark in the log */
} TracedFile;

/* A call that a thread has begun. */
typedef struct PendingCall {
        pid_t tid;
        TracedFile *files[2];
        bool opens;
} PendingCall;

typedef struct Tracer {
        int log, inotify;
        uint64_t mode;
        struct timespec begun;
        const TracedFile *refused; /* the last file that the sandbox refused */
        TracedFile files[FILES_MAX];
        size_t n_files;
        PendingCall pending[PENDING_MAX];
} Tracer;

/* ---- the log ---- */

/* A record that is lost only makes a rollback keep and report a file. */
static void log_mark(const Tracer *t, char mark, const char *path) {
        _cleanup_free_ char *record = format("%c%s", mark, path);

        if (record && t->log >= 0 && write_all(t->log, record, strlen(record) + 1) >= 0)
                (void) fdatasync(t->log);
}

static void mark_file(const Tracer *t, TracedFile *f, char mark) {
        if (f->mark == mark || f->mark == MARK_SHARED)
                return;

        f->mark = mark;
        log_mark(t, mark, f->path);
}

void write_trace_done(WriteTrace *t) {
        strv_free(t->own);
        strv_free(t->shared);
}

/* A path that the script has removed last, and that exists again, was made by somebody else. */
static char last_mark(const char *record, const char *end) {
        const char *path = record + 1;
        char mark = *record;

        for (; record < end && mark != MARK_SHARED; record += strlen(record) + 1)
                if (*record && streq(record + 1, path))
                        mark = *record;
        if (mark == MARK_REMOVED && path_exists(path) != 0)
                return MARK_SHARED;
        return mark;
}

int write_trace_read(const char *log, WriteTrace *ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        r = read_file(log, LOG_SIZE_MAX, /* follow= */ false, &text, &size);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return fail_to_read(reterr, r, log, LOG_SIZE_MAX);

        /* A power cut may have left half a record. */
        while (size > 0 && text[size - 1] != '\0')
                size--;

        for (const char *record = text; record < text + size; record += strlen(record) + 1) {
                const char *path = record + 1;

                ret->traced |= *record == MARK_TRACED;
                if (!*record || *path != '/' || strv_contains(ret->own, path) || strv_contains(ret->shared, path))
                        continue;

                r = strv_append(last_mark(record, text + size) == MARK_SHARED ? &ret->shared : &ret->own, path);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- what others do to the same files ---- */

/* A file may have several names. A change that none of the script's calls and descriptors explains is foreign. */
static void judge_event(Tracer *t, const struct inotify_event *event) {
        for (TracedFile *f = t->files; f < t->files + t->n_files; f++)
                if (f->watch == event->wd && f->writers > 0) {
                        f->writers -= (event->mask & IN_CLOSE_WRITE) != 0;
                        return;
                }

        for (TracedFile *f = t->files; f < t->files + t->n_files; f++)
                if (f->watch == event->wd && f->mark == MARK_WRITTEN)
                        mark_file(t, f, MARK_SHARED);
}

/* No folder is watched, so no event has a name. */
static void read_events(Tracer *t) {
        struct inotify_event event;

        while (read(t->inotify, &event, sizeof(event)) == sizeof(event))
                if (!(event.mask & (IN_IGNORED | IN_Q_OVERFLOW)))
                        judge_event(t, &event);
}

static bool is_later(struct timespec a, struct timespec b) {
        return a.tv_sec > b.tv_sec || (a.tv_sec == b.tv_sec && a.tv_nsec > b.tv_nsec);
}

/* Returns whether the file was written since the script's start. */
static bool is_recent(const Tracer *t, const char *path) {
        struct stat st;

        return lstat(path, &st) >= 0 && !S_ISDIR(st.st_mode) && is_later(st.st_mtim, t->begun) &&
               is_later(st.st_ctim, t->begun);
}

/* Returns the present entry if there is one, and NULL if there is no room. */
static TracedFile *add_file(Tracer *t, const char *path) {
        TracedFile *f;

        for (f = t->files; f < t->files + t->n_files; f++)
                if (streq(f->path, path))
                        return f;
        if (t->n_files == FILES_MAX)
                return NULL;

        *f = (TracedFile){ .path = strdup(path), .watch = NONE };
        if (!f->path)
                return NULL;

        t->n_files++;
        return f;
}

/* Somebody else may have written the file before the script came to it. */
static TracedFile *find_file(Tracer *t, const char *path) {
        TracedFile *f = add_file(t, path);

        if (f && f->mark != MARK_WRITTEN && f->writers == 0 && is_recent(t, path))
                mark_file(t, f, MARK_SHARED);
        return f;
}

/* ---- one call ---- */

static long trace(int request, pid_t tid, uintptr_t address, uintptr_t data) {
        return syscall(SYS_ptrace, (long) request, (long) tid, address, data);
}

#ifdef __x86_64__
static bool read_call(pid_t tid, SyscallInfo *ret) {
        struct user_regs_struct r;

        if (trace(PTRACE_GETREGS, tid, 0, (uintptr_t) &r) < 0)
                return false;

        *ret = (SyscallInfo){ r.cs, r.orig_rax, { r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9 }, (int64_t) r.rax };
        return true;
}
#else
/* PTRACE_GET_SYSCALL_INFO needs Linux 5.3, and the headers of glibc 2.28 lack it. */
static bool read_call(pid_t tid, SyscallInfo *ret) {
        struct {
                uint32_t op, arch;
                uint64_t instruction_pointer, stack_pointer, number_or_result, args[6];
        } info = {};

        if (trace(0x420e, tid, sizeof(info), (uintptr_t) &info) <= 0)
                return false;

        *ret = (SyscallInfo){ info.arch, info.number_or_result, .result = (int64_t) info.number_or_result };
        memcpy(ret->args, info.args, sizeof(ret->args));
        return true;
}
#endif

/* A read that meets the end of the mapping is short. */
static bool read_string(pid_t tid, uint64_t address, char ret[static PATH_MAX]) {
        _cleanup_free_ char *memory = format("/proc/%d/mem", tid);
        _cleanup_close_ int fd = memory ? open(memory, O_RDONLY | O_CLOEXEC) : -EBADF;
        ssize_t n = pread(fd, ret, PATH_MAX, (off_t) address);

        return n > 0 && memchr(ret, '\0', (size_t) n);
}

/* Returns the path without links, or NULL if its folder does not exist. */
static char *resolve_path(char *path, bool follow) {
        _cleanup_free_ char *real = follow ? realpath(path, NULL) : NULL;
        char *slash;

        if (real)
                return TAKE_PTR(real);

        while ((slash = strrchr(path, '/')) != path && !slash[1])
                *slash = '\0';
        *slash = '\0';
        real = realpath(*path ? path : "/", NULL);
        if (!real)
                return NULL;
        return format("%s/%s", streq(real, "/") ? "" : real, slash + 1);
}

static char *find_target(pid_t tid, int fd, uint64_t address, bool follow) {
        static const char self[] = "/proc/self/";
        _cleanup_free_ char *path = NULL;
        char name[PATH_MAX] = "";

        if (address != 0 && !read_string(tid, address, name))
                return NULL;

        if (strncmp(name, self, strlen(self)) == 0)
                path = format("/proc/%d/%s", tid, name + strlen(self));
        else if (*name == '/')
                path = strdup(name);
        else if (fd == AT_FDCWD)
                path = format("/proc/%d/cwd/%s", tid, name);
        else
                path = format("/proc/%d/fd/%d%s%s", tid, fd, *name ? "/" : "", name);
        if (!path || path_is_below(path, "/dev"))
                return NULL;

        return resolve_path(path, follow || !*name);
}

static const WritingCall *find_writing_call(uint64_t number) {
        for (size_t i = 0; i < ELEMENTSOF(writing_calls); i++)
                if (writing_calls[i].number == number)
                        return writing_calls + i;
        return NULL;
}

static PendingCall *find_pending(Tracer *t, pid_t tid) {
        for (PendingCall *p = t->pending; p < t->pending + PENDING_MAX; p++)
                if (p->tid == tid)
                        return p;
        return NULL;
}

/* Returns whether the call's result is of interest. The folders for temporary files are the script's own. */
static bool begin_call(Tracer *t, pid_t tid) {
        PendingCall *p = find_pending(t, 0);
        const WritingCall *call;
        SyscallInfo info;

        if (!p || !read_call(tid, &info) || info.mode != t->mode)
                return false;
        call = find_writing_call(info.number);
        if (!call)
                return false;

        read_events(t);
        *p = (PendingCall){ .opens = call->flags > 0 && (info.args[call->flags] & O_ACCMODE) != O_RDONLY };
#ifdef SYS_creat
        p->opens |= call->number == SYS_creat;
#endif
        for (size_t i = 0; i < ELEMENTSOF(p->files); i++) {
                int fd = call->targets[i].fd, name = call->targets[i].path;
                _cleanup_free_ char *path = NULL;

                if (fd == NONE && name == NONE)
                        continue;
                path = find_target(tid, fd == NONE ? AT_FDCWD : (int) info.args[fd], name == NONE ? 0 : info.args[name],
                                   call->follows);
                if (!path || path_is_below(path, "/tmp") || path_is_below(path, "/var/tmp"))
                        continue;

                p->files[i] = find_file(t, path);
                if (p->files[i]) {
                        p->files[i]->writers++;
                        p->tid = tid;
                }
        }
        return p->tid != 0;
}

static void note_change(Tracer *t, TracedFile *f) {
        const uint32_t events = IN_MODIFY | IN_ATTRIB | IN_CLOSE_WRITE | IN_MOVE_SELF | IN_DONT_FOLLOW;
        struct stat st;

        if (lstat(f->path, &st) < 0) {
                mark_file(t, f, MARK_REMOVED);
                return;
        }

        mark_file(t, f, MARK_WRITTEN);
        if (t->log >= 0 && !S_ISDIR(st.st_mode))
                f->watch = inotify_add_watch(t->inotify, f->path, events);
}

/* The script has renamed a folder. Its content counts as the script's, except for files that somebody else has written
 * meanwhile. */
static void note_move(Tracer *t, const char *from, const char *to, unsigned depth) {
        _cleanup_close_ int fd = open(to, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;

        if (fd < 0 || depth > DEPTH_MAX || list_directory(fd, FILES_MAX, &names) < 0)
                return;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *old_path = format("%s/%s", from, *name), *new_path = format("%s/%s", to, *name);
                TracedFile *old = old_path ? find_file(t, old_path) : NULL,
                           *new = new_path ? add_file(t, new_path) : NULL;

                if (!old || !new || old->mark == MARK_SHARED || (old->mark != MARK_WRITTEN && is_recent(t, new_path)))
                        continue;

                note_change(t, old);
                note_change(t, new);
                note_move(t, old_path, new_path, depth + 1);
        }
}

static void end_call(Tracer *t, pid_t tid) {
        PendingCall *p = find_pending(t, tid);
        SyscallInfo info;

        if (!p)
                return;
        if (!read_call(tid, &info))
                info.result = -ESRCH;

        read_events(t);
        for (size_t i = 0; i < ELEMENTSOF(p->files); i++) {
                TracedFile *f = p->files[i];

                if (!f)
                        continue;
                if (f->writers > 0 && (info.result < 0 || !p->opens))
                        f->writers--;

                /* Python works without its cache, so that refusal explains no failure. */
                if (info.result == -EROFS && !strstr(f->path, "/__pycache__"))
                        t->refused = f;
                if (info.result >= 0)
                        note_change(t, f);
        }
        if (info.result >= 0 && t->log >= 0 && p->files[0] && p->files[1])
                note_move(t, p->files[0]->path, p->files[1]->path, 0);
        p->tid = 0;
}

/* ---- the processes ---- */

static void resume(Tracer *t, pid_t tid, int status) {
        int event = status >> 16, number = WSTOPSIG(status);

        if (event == PTRACE_EVENT_SECCOMP)
                (void) trace(begin_call(t, tid) ? PTRACE_SYSCALL : PTRACE_CONT, tid, 0, 0);
        else if (number == (SIGTRAP | 0x80)) {
                end_call(t, tid);
                (void) trace(PTRACE_CONT, tid, 0, 0);
        } else if (event == PTRACE_EVENT_STOP && number != SIGTRAP)
                (void) trace(PTRACE_LISTEN, tid, 0, 0); /* a signal has stopped the process */
        else
                (void) trace(PTRACE_CONT, tid, 0, event == 0 ? (uintptr_t) number : 0);
}

/* The timeout of the script's unit is the deadline. */
static int follow_script(Tracer *t, pid_t script) {
        for (;;) {
                int status;
                pid_t tid = waitpid(-1, &status, __WALL);

                if (tid < 0)
                        return W_EXITCODE(EXIT_FAILURE, 0);
                if (WIFSTOPPED(status))
                        resume(t, tid, status);
                else if (tid == script)
                        return status;
                else
                        end_call(t, tid);
        }
}

/* A drop-in with SystemCallFilter= may kill whoever calls ptrace(2). */
static bool survives_ptrace(void) {
        pid_t probe = fork();
        int status;

        if (probe == 0) {
                (void) prctl(PR_SET_DUMPABLE, 0);
                (void) trace(PTRACE_CONT, 0, 0, 0);
                _exit(EXIT_SUCCESS);
        }
        return probe > 0 && waitpid(probe, &status, 0) == probe && WIFEXITED(status);
}

static bool attach(Tracer *t, pid_t script) {
        const unsigned options = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEFORK |
                                 PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE;
        SyscallInfo info;
        bool works;

        if (!survives_ptrace() || trace(PTRACE_SEIZE, script, 0, options) < 0)
                return false;

        works = trace(PTRACE_INTERRUPT, script, 0, 0) >= 0 && waitpid(script, NULL, __WALL) == script &&
                read_call(script, &info);
        if (works)
                t->mode = info.mode;
        (void) trace(works ? PTRACE_CONT : PTRACE_DETACH, script, 0, 0);
        return works;
}

/* All other calls, and those that open a file for reading, run at full speed. */
static bool stop_at_writes(void) {
        const struct sock_filter stop = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
        const struct sock_filter pass = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
        const unsigned low_half = __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__ ? sizeof(uint32_t) : 0;
        struct sock_filter code[ELEMENTSOF(writing_calls) * 5 + 2], *next = code;

        *next++ = (struct sock_filter) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
        for (const WritingCall *call = writing_calls; call < writing_calls + ELEMENTSOF(writing_calls); call++) {
                unsigned flags = offsetof(struct seccomp_data, args) + sizeof(uint64_t) * call->flags + low_half;

                *next++ =
                        (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call->number, 0, call->flags ? 4 : 1);
                if (call->flags) {
                        *next++ = (struct sock_filter) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, flags);
                        *next++ = (struct sock_filter) BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, WRITE_FLAGS, 1, 0);
                        *next++ = pass;
                }
                *next++ = stop;
        }
        *next++ = pass;
        return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){ next - code, code }) >= 0;
}

int write_trace_fork(const char *log, int *ret_status) {
        static Tracer t; /* too large for the stack, and needed until the process ends */
        _cleanup_close_ int wait_end = -EBADF, go_end = -EBADF;
        int ends[2];
        pid_t script;
        sigset_t all;
        char go;

        assert(ret_status);

        t.log = log ? open(log, O_WRONLY | O_APPEND | O_NOFOLLOW | O_CLOEXEC) : -EBADF;
        t.inotify = log ? inotify_init1(IN_NONBLOCK | IN_CLOEXEC) : -EBADF;
        if (clock_gettime(CLOCK_REALTIME, &t.begun) < 0 || pipe2(ends, O_CLOEXEC) < 0)
                return -errno;
        wait_end = ends[0];
        go_end = ends[1];

        script = fork();
        if (script < 0)
                return -errno;
        if (script == 0) {
                (void) close(TAKE_FD(go_end));
                if (read(wait_end, &go, 1) == 1 && stop_at_writes())
                        log_mark(&t, MARK_TRACED, "");
                return 0;
        }

        /* Without its tracer the script could write nothing, not even to clean up after a signal. */
        sigfillset(&all);
        (void) sigprocmask(SIG_BLOCK, &all, NULL);
        if (attach(&t, script))
                (void) (write(go_end, "", 1) < 0);
        (void) close(TAKE_FD(go_end));

        *ret_status = follow_script(&t, script);
        read_events(&t);
        if (*ret_status != 0 && t.refused)
                dprintf(STDERR_FILENO, "\n" WRITE_TRACE_REFUSED "%s\n", t.refused->path);
        return 1;
}
