/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "terminal.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <termios.h>

#include "basic/fs.h"
#include "basic/string-util.h"

#define ANSWER_SIZE 4097U /* a terminal's longest line, and the NUL */

static const char *volatile last_words;
static volatile sig_atomic_t silenced_fd = -EBADF;
static const char *volatile open_question;
static struct termios usual_mode, silent_mode;

static int open_terminal(void) {
        int fd = open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC);

        return fd < 0 ? -errno : fd;
}

bool terminal_exists(void) {
        _cleanup_close_ int fd = open_terminal();

        return fd >= 0;
}

static void on_interrupt(int signal) {
        if (silenced_fd >= 0)
                (void) tcsetattr(silenced_fd, TCSAFLUSH, &usual_mode);
        (void) (write(STDERR_FILENO, last_words, strlen(last_words)) < 0);
        (void) raise(signal);
}

void terminal_on_interrupt(const char *text) {
        const struct sigaction action = { .sa_handler = on_interrupt, .sa_flags = (int) SA_RESETHAND };

        last_words = text;
        (void) sigaction(SIGINT, &action, NULL);
        (void) sigaction(SIGTERM, &action, NULL);
}

/* The shell gets its echo back while the program is stopped. An orphaned process group is not stopped at all. */
static void on_stop(int signal) {
        int saved_errno = errno;
        struct sigaction own;

        (void) tcsetattr(silenced_fd, TCSAFLUSH, &usual_mode);
        (void) sigaction(signal, &(struct sigaction){ .sa_handler = SIG_DFL }, &own);
        (void) raise(signal);
        (void) sigaction(signal, &own, NULL);
        (void) tcsetattr(silenced_fd, TCSANOW, &silent_mode);
        errno = saved_errno;
}

/* A shell leaves the echo on when it continues a program. What was typed before the stop is lost. */
static void on_continue(int signal) {
        int saved_errno = errno;

        if (tcsetattr(silenced_fd, TCSAFLUSH, &silent_mode) >= 0)
                (void) (write(silenced_fd, open_question, strlen(open_question)) < 0);
        errno = saved_errno;
}

static int read_answer(int fd, const char *question, unsigned seconds, char answer[static ANSWER_SIZE]) {
        struct pollfd p = { fd, POLLIN };
        ssize_t n;
        int r;

        if (tcsetattr(fd, TCSAFLUSH, &silent_mode) < 0)
                return -errno;

        r = write_all(fd, question, strlen(question));
        if (r < 0)
                return r;

        /* After a stop the question is asked again, and the operator has the whole time again. */
        r = (int) TEMP_FAILURE_RETRY(poll(&p, 1, (int) seconds * 1000));
        if (r < 0)
                return -errno;
        if (r == 0)
                return -ETIMEDOUT;

        n = read(fd, answer, ANSWER_SIZE - 1);
        if (n < 0)
                return -errno;

        /* A second line would reach sudo's command, and its log of the input. */
        n = (ssize_t) strcspn(answer, "\r\n");
        if (n == 0 || answer[n] == '\0')
                return -ENOKEY;

        explicit_bzero(answer + n, ANSWER_SIZE - (size_t) n);
        answer[n] = '\n';
        return 0;
}

int terminal_ask_secret(const char *question, unsigned seconds, char **ret) {
        _cleanup_(free_secretp) char *answer = xcalloc(1, ANSWER_SIZE);
        _cleanup_close_ int fd = open_terminal();
        const struct sigaction stop = { .sa_handler = on_stop, .sa_flags = SA_RESTART | SA_NODEFER };
        const struct sigaction resume = { .sa_handler = on_continue, .sa_flags = SA_RESTART };
        struct sigaction usual_stop, usual_resume;
        int r;

        if (fd < 0)
                return fd;
        if (tcgetattr(fd, &usual_mode) < 0)
                return -errno;

        silent_mode = usual_mode;
        silent_mode.c_lflag = (silent_mode.c_lflag | ICANON | ISIG) & ~(tcflag_t) (ECHO | ECHONL);
        silent_mode.c_iflag |= ICRNL;
        silenced_fd = fd;
        open_question = question;
        (void) sigaction(SIGTSTP, &stop, &usual_stop);
        (void) sigaction(SIGCONT, &resume, &usual_resume);

        r = read_answer(fd, question, seconds, answer);

        (void) sigaction(SIGTSTP, &usual_stop, NULL);
        (void) sigaction(SIGCONT, &usual_resume, NULL);
        (void) tcsetattr(fd, TCSAFLUSH, &usual_mode);
        silenced_fd = -EBADF;
        (void) (write_all(fd, "\n", 1) < 0);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(answer);
        return 0;
}
