/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "dialog.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <termios.h>

#include "basic/config-lists.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define EXIT_EXEC 203 /* as in systemd.exec(5) */
#define TICK_MSEC 100
#define PROMPT_USEC (5 * USEC_PER_SEC) /* after this time, a line that looks like a prompt counts as one */
#define EOF_USEC (USEC_PER_SEC / 2)
#define LINGER_USEC USEC_PER_SEC /* for the processes that a script leaves behind */
#define LINGER_PAUSE_USEC 5000U
#define DISCARD_AFTER_STOP_SEC 5U /* shorter than the stop timeouts of the units */
#define UNANSWERED_MAX 20U
#define REPEATS_MAX 20U /* how often one answer is typed in a row */

/* A secret may arrive in several reads, so output is held back until its line is complete. */
typedef struct HeldLine {
        char text[SECRET_LINE_SIZE];
        size_t used;
} HeldLine;

typedef struct Dialog {
        char *const *answers;
        Secrets *secrets;
        HeldLine from_output, from_terminal;
        pid_t pid;
        int output, signals;
        int keyboard, terminal; /* the two ends of the pseudo terminal */
        char terminal_path[64];

        char line[512]; /* the last line with any text since the last reply */
        size_t used;
        bool line_ended;
        uint64_t printed; /* when the script last printed, in CLOCK_BOOTTIME */

        const char *last_answer;
        unsigned repeats, unanswered;
        uint64_t eof_typed; /* when the end of input was typed; 0 if the last reply was an answer */
} Dialog;

static void dialog_done(Dialog *d) {
        closep(&d->output);
        closep(&d->signals);
        closep(&d->keyboard);
        closep(&d->terminal);
}

/* ---- the script's output ---- */

static void note_character(Dialog *d, char c) {
        if (c == '\n' || c == '\r') {
                d->line_ended = true;
                return;
        }
        if (d->line_ended || d->used + 1 == sizeof(d->line))
                d->used = 0;
        d->line_ended = false;
        d->line[d->used++] = c;
        d->line[d->used] = '\0';
}

static int tail_fd = -EBADF;

static ssize_t write_with_tail(void *cookie, const char *data, size_t size) {
        off_t end;

        (void) (write_all(STDOUT_FILENO, data, size) < 0);
        if (tail_fd < 0 || write_all(tail_fd, data, size) < 0)
                return (ssize_t) size;

        end = lseek(tail_fd, 0, SEEK_CUR);
        if (end > DIALOG_TAIL_SIZE)
                (void) fallocate(tail_fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, end - DIALOG_TAIL_SIZE);
        return (ssize_t) size;
}

void dialog_keep_tail(void) {
        tail_fd = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
        (void) dup2(STDERR_FILENO, STDOUT_FILENO);

        stderr = fopencookie(NULL, "w", (cookie_io_functions_t){ .write = write_with_tail }) ?: stderr;
        (void) setvbuf(stderr, NULL, _IONBF, 0);
}

static void print_masked(const Dialog *d, const char *prefix, const char *text, size_t size) {
        _cleanup_free_ char *masked = d->secrets ? secrets_mask(d->secrets, text, size) : xstrndup(text, size);
        _cleanup_free_ char *line = format("%s%s\n", prefix, masked);

        (void) write_with_tail(NULL, line, strlen(line));
}

static void release_text(const Dialog *d, HeldLine *held, size_t size) {
        print_masked(d, "", held->text, size);
        held->used -= size;
        memmove(held->text, held->text + size, held->used);
}

static void release_unfinished_lines(Dialog *d) {
        if (d->from_output.used > 0)
                release_text(d, &d->from_output, d->from_output.used);
        if (d->from_terminal.used > 0)
                release_text(d, &d->from_terminal, d->from_terminal.used);
}

static void hold_output(const Dialog *d, HeldLine *held, const char *data, size_t size) {
        for (size_t i = 0; i < size; i++) {
                if (data[i] == '\n')
                        release_text(d, held, held->used);
                else
                        held->text[held->used++] = data[i];
                if (held->used == sizeof(held->text))
                        release_text(d, held, secrets_find_break(d->secrets, held->text));
        }
}

static ssize_t copy_output(Dialog *d, int fd) {
        char data[65536]; /* all that a pipe holds */
        ssize_t n = read(fd, data, sizeof(data));

        if (n <= 0)
                return n;

        if (d->secrets)
                hold_output(d, fd == d->output ? &d->from_output : &d->from_terminal, data, (size_t) n);
        else
                (void) (write_all(STDOUT_FILENO, data, (size_t) n) < 0);
        for (ssize_t i = 0; i < n; i++)
                note_character(d, data[i]);
        d->printed = now_boot();
        return n;
}

/* ---- its questions ---- */

/* A terminal admits one reader at a time. While a process waits in read(2), even a read of no bytes would block. */
static bool terminal_is_read(const Dialog *d) {
        char nothing;

        return read(d->terminal, &nothing, 0) < 0 && errno == EAGAIN;
}

/* A program that waits in poll(2), or behind sudo's own terminal, shows only by its prompt. */
static bool shows_prompt(const Dialog *d) {
        size_t n = d->used;

        while (n > 0 && d->line[n - 1] == ' ')
                n--;
        if (n == 0 || d->line_ended)
                return false;
        if (answers_find(d->answers, d->line))
                return true;
        return strchr("?:])>", d->line[n - 1]) && now_boot() >= d->printed + PROMPT_USEC;
}

/* The last reply may not have been read yet. */
static bool is_asking(const Dialog *d) {
        if (d->terminal < 0 || poll(&(struct pollfd){ d->terminal, POLLIN }, 1, 0) != 0)
                return false;
        return terminal_is_read(d) || shows_prompt(d);
}

static int type_answer(const Dialog *d, const char *answer, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        struct termios modes;
        int r;

        if (strncmp(answer, ANSWER_FROM_FILE, strlen(ANSWER_FROM_FILE)) == 0) {
                const char *path = answer + strlen(ANSWER_FROM_FILE);

                r = root_owned_check(path, reterr);
                if (r < 0)
                        return r;

                r = read_file(path, ANSWER_FILE_SIZE_MAX, /* follow= */ true, &text, NULL);
                if (r < 0)
                        return fail_to_read(reterr, r, path, ANSWER_FILE_SIZE_MAX);
                answer = text;
        }

        /* The script may have switched the echo on, which would put the answer into the journal. */
        if (tcgetattr(d->terminal, &modes) < 0)
                return -errno;
        modes.c_lflag &= ~(tcflag_t) ECHO;
        if (tcsetattr(d->terminal, TCSANOW, &modes) < 0)
                return -errno;

        /* After "read -n 1", an Enter would answer the next question. */
        bool one_key = !(modes.c_lflag & ICANON) && (modes.c_lflag & ISIG) && strlen(answer) == 1;

        if (dprintf(d->keyboard, "%.*s%s", (int) strcspn(answer, "\r\n"), answer, one_key ? "" : "\n") < 0)
                return -errno;
        return 0;
}

static void leave_unanswered(Dialog *d) {
        const char *question = d->used > 0 ? d->line : "(it has no text)";

        print_masked(d, DIALOG_UNANSWERED, question, strlen(question));

        d->eof_typed = now_boot();
        if (++d->unanswered < UNANSWERED_MAX)
                (void) (write(d->keyboard, &(char){ CEOF }, 1) < 0);
        else
                (void) kill(-d->pid, SIGKILL);
}

/* A line of progress may look like a prompt. The end of input that nobody has read must not answer a later question. */
static void withdraw_eof(Dialog *d) {
        if (d->eof_typed == 0 || now_boot() < d->eof_typed + EOF_USEC)
                return;

        (void) tcflush(d->terminal, TCIFLUSH);
        d->eof_typed = 0;
}

static void reply_to_question(Dialog *d) {
        const char *answer = answers_find(d->answers, d->line);
        _cleanup_free_ Error *why = NULL;
        int r = -ENOENT;

        d->repeats = answer == d->last_answer ? d->repeats + 1 : 0;
        d->last_answer = answer;
        d->eof_typed = 0;

        release_unfinished_lines(d);
        if (!d->line_ended && !d->secrets)
                dprintf(STDOUT_FILENO, "\n");
        if (answer && d->repeats < REPEATS_MAX)
                r = type_answer(d, answer, &why);
        if (why)
                print_masked(d, "dhetcd: Answer= cannot be used: ", why->text, strlen(why->text));
        if (r < 0)
                leave_unanswered(d);

        d->used = 0;
        d->line[0] = '\0';
        d->line_ended = true;
}

/* ---- its process ---- */

static int open_dialog_terminal(Dialog *d) {
        _cleanup_close_ int keyboard = posix_openpt(O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC);
        struct termios modes;

        if (keyboard < 0 || unlockpt(keyboard) < 0 || tcgetattr(keyboard, &modes) < 0)
                return -errno;

        modes.c_lflag &= ~(tcflag_t) ECHO;
        modes.c_oflag &= ~(tcflag_t) OPOST;
        if (tcsetattr(keyboard, TCSANOW, &modes) < 0 ||
            ptsname_r(keyboard, d->terminal_path, sizeof(d->terminal_path)) != 0)
                return -errno;

        d->terminal = open(d->terminal_path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC);
        if (d->terminal < 0)
                return -errno;

        d->keyboard = TAKE_FD(keyboard);
        return 0;
}

/* Returns the exit status in a status of waitpid(2), or dies by its signal. */
static int mirror_end(int status) {
        sigset_t only;

        if (WIFEXITED(status))
                return WEXITSTATUS(status);

        sigemptyset(&only);
        sigaddset(&only, WTERMSIG(status));
        (void) prctl(PR_SET_DUMPABLE, 0);
        (void) sigprocmask(SIG_UNBLOCK, &only, NULL);
        (void) raise(WTERMSIG(status));
        return EXIT_FAILURE;
}

/* The exit of a session's leader hangs up its other processes, such as a tee(1) that still has the script's last lines.
 * So a separate process leads the session, and outlasts the script for a moment. The function returns only in the
 * child, which becomes the script. */
static void lead_session(void) {
        int status = W_EXITCODE(EXIT_FAILURE, 0);
        sigset_t all, before;
        uint64_t deadline;
        pid_t script, ended;

        sigfillset(&all);
        if (sigprocmask(SIG_BLOCK, &all, &before) < 0)
                _exit(EXIT_EXEC);
        (void) prctl(PR_SET_CHILD_SUBREAPER, 1);

        script = fork();
        if (script < 0)
                _exit(EXIT_EXEC);
        if (script == 0) {
                (void) sigprocmask(SIG_SETMASK, &before, NULL);
                return;
        }

        do
                ended = waitpid(-1, &status, 0);
        while (ended > 0 && ended != script);

        deadline = now_boot() + LINGER_USEC;
        while (waitpid(-1, NULL, WNOHANG) >= 0 && now_boot() < deadline)
                (void) usleep(LINGER_PAUSE_USEC);
        _exit(mirror_end(status));
}

static void exec_script(const Dialog *d, int output, char *const *argv) {
        sigset_t none;

        sigemptyset(&none);
        if (sigprocmask(SIG_SETMASK, &none, NULL) < 0 || setsid() < 0 || dup2(output, STDOUT_FILENO) < 0 ||
            dup2(output, STDERR_FILENO) < 0)
                _exit(EXIT_EXEC);

        /* The first terminal that a session opens becomes its /dev/tty. */
        int terminal = d->terminal >= 0 ? open(d->terminal_path, O_RDWR | O_CLOEXEC) : -EBADF;
        if (terminal >= 0)
                (void) dup2(terminal, STDIN_FILENO);

        lead_session();

        /* systemd ignores SIGPIPE, and a login does not. Like a shell, execvp() runs a script that has no "#!". */
        (void) signal(SIGPIPE, SIG_DFL);
        execvp(argv[0], argv);
        dprintf(STDERR_FILENO, "%s cannot be run: %m\n", argv[0]);
        _exit(EXIT_EXEC);
}

/* systemd sends SIGTERM to the script too. This process stays to copy its last lines. */
static int start_script(Dialog *d, char *const *argv) {
        _cleanup_close_ int output = -EBADF;
        sigset_t signals;
        int ends[2];

        sigemptyset(&signals);
        sigaddset(&signals, SIGCHLD);
        sigaddset(&signals, SIGTERM);
        if (sigprocmask(SIG_BLOCK, &signals, NULL) < 0 || pipe2(ends, O_CLOEXEC) < 0)
                return -errno;
        d->output = ends[0];
        output = ends[1];

        d->signals = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
        if (d->signals < 0 || fcntl(d->output, F_SETFL, O_NONBLOCK) < 0)
                return -errno;

        d->pid = fork();
        if (d->pid < 0)
                return -errno;
        if (d->pid == 0)
                exec_script(d, output, argv);
        return 0;
}

/* Returns the status of waitpid(2). The unit's timeout is the deadline. */
static int attend_script(Dialog *d) {
        struct pollfd sources[] = { { d->output, POLLIN }, { d->keyboard, POLLIN }, { d->signals, POLLIN } };

        for (;;) {
                struct signalfd_siginfo received;
                int status = W_EXITCODE(EXIT_FAILURE, 0);

                withdraw_eof(d);

                /* A question must last for a whole pause, in which all of its text arrives. */
                bool asked = is_asking(d);
                if (poll(sources, ELEMENTSOF(sources), TICK_MSEC) == 0 && asked && is_asking(d))
                        reply_to_question(d);

                (void) (read(d->signals, &received, sizeof(received)) < 0);
                bool ended = waitpid(d->pid, &status, WNOHANG) != 0;

                if (copy_output(d, d->output) == 0)
                        sources[0].fd = -EBADF;
                if (d->keyboard >= 0)
                        (void) copy_output(d, d->keyboard);
                if (ended)
                        return status;
        }
}

static void exit_after_grace_period(int signal_number) {
        (void) alarm(DISCARD_AFTER_STOP_SEC);
}

/* A daemon that the program has started may still have the pipe as its output, and would die of SIGPIPE without a
 * reader. The child discards that output, and exits with the last writer. Stopping the unit sends SIGTERM to both, so
 * the child stays a little longer while the daemon shuts down. */
static void keep_reading(Dialog *d) {
        const struct sigaction on_stop = { .sa_handler = exit_after_grace_period, .sa_flags = SA_RESTART };
        char data[4096];
        sigset_t none;

        if (copy_output(d, d->output) == 0 || fork() != 0)
                return;

        sigemptyset(&none);
        (void) sigaction(SIGTERM, &on_stop, NULL);
        (void) sigprocmask(SIG_SETMASK, &none, NULL);
        (void) fcntl(d->output, F_SETFL, 0);
        (void) prctl(PR_SET_NAME, "dhetcd-discard");
        closep(&d->keyboard);
        closep(&d->terminal);
        while (read(d->output, data, sizeof(data)) > 0)
                ;
        _exit(EXIT_SUCCESS);
}

int dialog_run(char *const *argv, char *const *answers, Secrets *secrets) {
        _cleanup_(dialog_done) Dialog d = {
                .answers = answers,
                .secrets = secrets,
                .output = -EBADF,
                .signals = -EBADF,
                .keyboard = -EBADF,
                .terminal = -EBADF,
                .line_ended = true,
        };
        int r;

        r = open_dialog_terminal(&d);
        if (r < 0)
                fprintf(stderr, "dhetcd: The script has no terminal, so no question can be answered: %s\n",
                        strerror(-r));

        r = start_script(&d, argv);
        if (r < 0)
                return r;

        int status = attend_script(&d);

        keep_reading(&d);
        release_unfinished_lines(&d);
        return mirror_end(status);
}
