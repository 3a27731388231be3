/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "session.h"

#include <assert.h>
#include <ctype.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "basic/advice.h"
#include "basic/firewall.h"
#include "basic/string-util.h"
#include "remote/ssh-failure.h"
#include "terminal.h"

#define DONE "@dhetcd-done "
#define LOGIN "@dhetcd-login "
#define ELSEWHERE "@dhetcd-elsewhere "
#define NOEXEC "@dhetcd-noexec"
#define SUDO_PROMPT "Password:"
#define PAM_PROMPT "Password: "
#define HELPER DHETCD_LIBEXEC_DIR "/dhetcd-setup"

#define LOGIN_SECONDS 300U /* a person may have to answer ssh */
#define OUTPUT_SIZE_MAX (1024U * 1024U)
#define MESSAGES_SIZE_MAX (64U * 1024U)
#define TICK_MSEC 200
#define QUESTION_PAUSE_USEC USEC_PER_SEC
#define END_TICKS 100U
#define END_TICK_USEC 20000U
#define PASSWORD_TRIES 3U
#define QUESTIONS_MAX 16U

/* Both scripts pass through the operator's login shell in single quotes. So that every shell leaves them as they are,
 * they have no single quote, backslash, exclamation mark or line break.
 *
 * The package manager has a session and a log file of its own, so that it is not interrupted with the connection. It
 * keeps changed settings, removes no package, and does not let needrestart restart etcd. A repository that does not
 * answer matters only if a package is lacking. dnf first tries without repositories, which saves their timeouts,
 * unless polkit is lacking: the package only recommends it, and the hosts' logins need it.
 *
 * read_settings() in disk/sshd.c explains "sshd -G". */
/* clang-format off */
#define ROOT_SCRIPT_START "export LC_ALL=C PATH="
#define ROOT_SCRIPT                                                                                                    \
        ROOT_SCRIPT_START "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; "                             \
        "export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1; "                                                \
        "umask 022; cd /; [ -t 0 ] && stty raw -echo; d=; "                                                            \
        "env true || { echo " NOEXEC "; exit 1; }; "                                                                   \
        "clean() { [ -z \"$d\" ] || rm -rf \"$d\"; d=; }; trap clean EXIT; trap \"exit 1\" HUP INT TERM PIPE; "        \
        "apart() { setsid -w \"$@\" </dev/null >\"$d/log\" 2>&1; }; "                                                  \
        "by_apt() { apart apt-get install -qy --reinstall --no-remove -o DPkg::Lock::Timeout=300 "                     \
                "-o Dpkg::Options::=--force-confold \"$f\"; }; "                                                       \
        "put_deb() { by_apt || { apart apt-get update -q; by_apt; }; }; "                                              \
        "needs_deb() { sed -n \"/not installable/s/.*Depends: /" SESSION_NEEDS "/p\" \"$d/log\"; }; "                  \
        "by_dnf() { apart dnf install -y \"$1\" \"$f\" && "                                                            \
                "{ [ -x " HELPER " ] || apart dnf reinstall -y \"$1\" \"$f\"; }; }; "                                  \
        "put_rpm() { if command -v dnf >/dev/null; then rpm -q polkit >/dev/null && by_dnf \"--disablerepo=*\" || "    \
                "by_dnf \"--setopt=*.skip_if_unavailable=1\"; else apart rpm -U --replacepkgs \"$f\"; fi; }; "         \
        "needs_rpm() { rpm -U --test --nosignature \"$f\" 2>&1 </dev/null | "                                          \
                "sed -n \"/ is needed by dhetcd/s/^[[:space:]]*/" SESSION_NEEDS "/p\"; }; "                            \
        "put() { d=$(mktemp -d) && chmod 755 \"$d\" && f=$d/dhetcd.$1 && head -c \"$size\" >\"$f\" && "                \
                "[ \"$(wc -c <\"$f\")\" -eq \"$size\" ] || exit 1; "                                                   \
                "\"put_$1\"; s=$?; tail -n 400 \"$d/log\"; "                                                           \
                "[ $s = 0 ] || { echo; \"needs_$1\"; }; clean; return $s; }; "                                         \
        "describe() { [ -x " HELPER " ] && echo " SESSION_HAS_HELPER "; "                                              \
                "[ -e /etc/debian_version ] && echo " SESSION_IS_DEBIAN "; "                                           \
                "grep -qs ^PLATFORM_ID=.*platform:el8 /etc/os-release && echo " SESSION_IS_RHEL_8 "; "                 \
                "grep -qs ^" UFW_ENABLED " " UFW_CONF " && echo " SESSION_FIREWALL FIREWALL_UFW "; "                   \
                "systemctl -q is-active firewalld && echo " SESSION_FIREWALL FIREWALL_FIREWALLD "; }; "                \
        "find_sshd() { o=; for u in ssh sshd; do p=$(systemctl show -p MainPID --value $u.service); "                  \
                "[ \"${p:-0}\" = 0 ] || o=$(xargs -0 </proc/$p/cmdline); "                                             \
                "systemctl -q is-active $u.socket && systemctl show -p Listen $u.socket; done; "                       \
                "o=${o%% ?listener*}; case $o in *\" -\"*) o=-${o#* -};; *) o=;; esac; }; "                            \
        "ask_sshd() { echo " SESSION_HOME "$(getent passwd \"$1\" | cut -d: -f6); find_sshd; set -f; "                 \
                "sshd -T -C \"$2\" $o || sshd -T -C \"$2\" || sshd -G -T -C \"$2\"; }; "                               \
        "echo; echo " DONE "0; "                                                                                       \
        "while read -r command size; do case $command in "                                                             \
                "version) describe </dev/null; dhetcd --version </dev/null;; "                                         \
                "sshd) read -r a c; (ask_sshd \"$a\" \"$c\") </dev/null 2>/dev/null;; "                                \
                "habits) read -r a; ssh -G \"$a\" </dev/null 2>/dev/null;; "                                           \
                "plan) read -r a; dhetcd --json=short plan $a </dev/null 2>/dev/null;; "                               \
                "deb|rpm) put \"$command\";; "                                                                         \
                "request) head -c \"$size\" | " HELPER " request;; "                                                   \
                "*) exit 1;; "                                                                                         \
        "esac; s=$?; echo; echo " DONE "$s; done"

/* If its own prompt is "Password:", sudo shows each question in PAM's words, and PAM's question for the password ends
 * with a space. With passprompt_override, sudo shows its own prompt for every question, which then lacks the space. */
#define LOGIN_SCRIPT                                                                                                   \
        "exec 2>&1; [ -t 0 ] && stty raw -echo; "                                                                      \
        "has() { PATH=$PATH:/usr/sbin:/sbin; [ -n \"$(ip -o addr show to $1)\" ] || "                                  \
                "case \" $(hostname -I) \" in *\" $1 \"*) ;; *) false;; esac; }; "                                     \
        "echo; [ -z \"$2\" ] || (has $2) </dev/null 2>/dev/null || { echo " ELSEWHERE "$(uname -n); exit 1; }; "       \
        "echo " LOGIN "$SSH_CONNECTION.; [ \"$(id -u)\" = 0 ] && exec sh -c \"$1\"; "                                  \
        "export LC_ALL=C SUDO_PROMPT=" SUDO_PROMPT "; exec sudo -S sh -c \"$1\""
/* clang-format on */

struct Session {
        pid_t pid; /* 0 once the process has ended */
        int status;
        int fd; /* does not block */
        bool is_terminal;
        bool reached_sudo; /* in the last attempt to log in */
        char *output;      /* the host's output since the last command */
        size_t size;

        /* ssh's own messages are kept apart, so that none is taken for the host's. */
        int messages_fd;
        char messages[MESSAGES_SIZE_MAX + 1];
        SessionWay way;
};

/* One try of a login. */
typedef struct Attempt {
        const char *destination, *address;
        bool terminal; /* for sudo's requiretty */
        bool as_root;  /* with root's own login in place of the operator's */

        bool takes_new_keys; /* ssh accepts an unknown host key without asking */
        bool at_sudo;        /* the login script has started sudo */
        bool after_password; /* the last answer was the password */
        unsigned passwords, questions;
} Attempt;

static void forget_password(Login *login) {
        free_secret(TAKE_PTR(login->password));
}

void login_done(Login *login) {
        operator_done(&login->operator);
        forget_password(login);
}

const SessionWay *session_way(const Session *s) {
        return &s->way;
}

/* Keeps the newest messages. */
static void receive_messages(Session *s) {
        size_t size = strlen(s->messages);
        ssize_t n;

        if (s->messages_fd < 0)
                return;
        if (size > MESSAGES_SIZE_MAX / 2) {
                memmove(s->messages, s->messages + size - MESSAGES_SIZE_MAX / 2, MESSAGES_SIZE_MAX / 2 + 1);
                size = MESSAGES_SIZE_MAX / 2;
        }

        n = read(s->messages_fd, s->messages + size, MESSAGES_SIZE_MAX - size);
        if (n == 0)
                close(TAKE_FD(s->messages_fd));
        for (; n > 0; n--, size++)
                s->messages[size] = s->messages[size] ?: ' ';
        s->messages[size] = '\0';
}

static bool has_ended(Session *s) {
        if (s->pid > 0 && waitpid(s->pid, &s->status, WNOHANG) != 0)
                s->pid = 0;
        return s->pid == 0;
}

static void end_process(Session *s) {
        closep(&s->fd);
        s->fd = -EBADF;
        for (unsigned i = 0; i < END_TICKS && !has_ended(s); i++) {
                if (i == END_TICKS / 4) /* the end of the input does not pass through a terminal */
                        (void) kill(s->pid, SIGTERM);
                (void) usleep(END_TICK_USEC);
        }

        receive_messages(s);
        closep(&s->messages_fd);
        s->messages_fd = -EBADF;
}

Session *session_free(Session *s) {
        if (!s)
                return NULL;

        end_process(s);
        free(s->output);
        free(s);
        return NULL;
}

/* ---- the stream ---- */

static void clear_output(Session *s) {
        s->size = 0;
        s->output[0] = '\0';
}

static int receive(Session *s) {
        ssize_t n;

        if (s->size == OUTPUT_SIZE_MAX)
                return -E2BIG;

        n = read(s->fd, s->output + s->size, OUTPUT_SIZE_MAX - s->size);
        if (n < 0 && (errno == EAGAIN || errno == EINTR))
                return 0;
        if (n <= 0)
                return -ECONNRESET;

        for (; n > 0; n--, s->size++)
                if (s->output[s->size] == '\0')
                        s->output[s->size] = ' ';
        s->output[s->size] = '\0';
        return 0;
}

/* Waits a moment for output, or for room to send. ssh's helpers may keep the socket open after ssh has ended. */
static int wait_for_stream(Session *s, short events, uint64_t deadline) {
        struct pollfd p[] = { { s->fd, events }, { s->messages_fd, POLLIN } };

        if (now_boot() >= deadline)
                return -ETIMEDOUT;
        if (poll(p, ELEMENTSOF(p), TICK_MSEC) < 0 && errno != EINTR)
                return -errno;

        receive_messages(s);
        if (p->revents & (POLLIN | POLLHUP | POLLERR))
                return receive(s);
        if (p->revents == 0 && has_ended(s))
                return -ECONNRESET;
        return 0;
}

static int send_all(Session *s, const char *data, size_t size, uint64_t deadline) {
        while (size > 0) {
                ssize_t n;
                int r;

                r = wait_for_stream(s, POLLIN | POLLOUT, deadline);
                if (r < 0)
                        return r;

                n = s->is_terminal ? write(s->fd, data, size) : send(s->fd, data, size, MSG_NOSIGNAL);
                if (n < 0) /* after the other end has closed, its last output is still to be read */
                        continue;

                data += n;
                size -= (size_t) n;
        }
        return 0;
}

/* Cuts the output at the line that ends a command. Returns the command's exit status, or -EAGAIN. */
static int take_status(Session *s) {
        char *line = strstr(s->output, "\n" DONE);
        const char *number = line ? line + strlen("\n" DONE) : "";

        if (!isdigit((unsigned char) *number) || !strchr(number, '\n'))
                return -EAGAIN;

        *line = '\0';
        return (int) (strtoul(number, NULL, 10) & 0xff);
}

/* ---- starting ---- */

/* With StrictHostKeyChecking=no, ssh warns of a changed host key and goes on, also in a connection that is shared. */
static void append_checking(const char *checking, char ***argv) {
        if (streq(checking, "ask") || streq(checking, "true") || streq(checking, "accept-new"))
                return;
        strv_append(argv, "-oControlPath=none");

        strv_append(argv, checking ? "-oStrictHostKeyChecking=accept-new" : "-oStrictHostKeyChecking=yes");
}

static int spawn_ssh(const Login *login, Attempt *a, Session *s, int fd, int messages_fd) {
        const Operator *who = a->as_root ? NULL : &login->operator;
        /* Nothing is forwarded, no connection is left for later, and no setting hides a warning. */
        const char *const fixed[] = {
                "ssh",
                "-ax",
                a->terminal ? "-tt" : "-T",
                "-enone",
                "-oClearAllForwardings=yes",
                "-oControlMaster=no",
                "-oRemoteCommand=none",
                "-oLogLevel=INFO",
                "-oServerAliveInterval=15",
                PURPOSE("-oConnectTimeout=%u", login->connect_timeout),
                !login->remedy && !a->as_root ? "-oBatchMode=no" : "-oBatchMode=yes",
                NULL,
        };
        _cleanup_strv_ char **argv = strv_copy((char *const *) fixed);
        _cleanup_(ssh_habits_done) SshHabits habits = {};

        operator_ssh_habits(who, a->destination, &habits);
        a->takes_new_keys = !streq(habits.checking, "ask") && !streq(habits.checking, "true");
        s->way.proxied = habits.proxied;

        append_checking(habits.checking, &argv);
        strv_append(&argv, "--");
        strv_append(&argv, a->destination);
        strv_appendf(&argv, "sh -c '%s' sh '%s' %s", LOGIN_SCRIPT, ROOT_SCRIPT, a->address);

        return operator_spawn(who, (const char *const *) argv, fd, messages_fd, &s->pid);
}

static int open_stream(int *ret_ours, int *ret_theirs) {
        int pair[2];

        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
                return -errno;

        *ret_ours = pair[0];
        *ret_theirs = pair[1];
        return fcntl(*ret_ours, F_SETFL, O_NONBLOCK) < 0 ? -errno : 0;
}

static int open_terminal_pair(int *ret_ours, int *ret_theirs) {
        char name[64];

        *ret_ours = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK);
        if (*ret_ours < 0 || unlockpt(*ret_ours) < 0 || ptsname_r(*ret_ours, name, sizeof(name)) != 0)
                return -errno;

        *ret_theirs = open(name, O_RDWR | O_NOCTTY | O_CLOEXEC);
        return *ret_theirs < 0 ? -errno : 0;
}

/* This host's sudo does not get the operator's terminal, from which it would read, and might log, all that he types. */
static int spawn_local(Session *s, int fd) {
        const char *const argv[] = {
                "setsid", s->is_terminal ? "-wc" : "-w", "sh", "-c", (LOGIN_SCRIPT), "sh", (ROOT_SCRIPT), NULL,
        };

        return operator_spawn(NULL, argv, fd, fd, &s->pid);
}

static int start(const Login *login, Attempt *a, Session *s) {
        _cleanup_close_ int fd = -EBADF, messages_fd = -EBADF;
        int r;

        clear_output(s);
        s->messages[0] = '\0';

        s->is_terminal = a->terminal && !a->destination;
        r = (s->is_terminal ? open_terminal_pair : open_stream)(&s->fd, &fd);
        if (r < 0)
                return r;
        if (!a->destination)
                return spawn_local(s, fd);

        r = open_stream(&s->messages_fd, &messages_fd);
        if (r < 0)
                return r;

        return spawn_ssh(login, a, s, fd, messages_fd);
}

/* The ssh of a jump host does not get our options, and may only warn. */
static bool has_key_warning(const Session *s) {
        return strstr(s->messages, "HOST IDENTIFICATION HAS CHANGED") || strstr(s->messages, "REVOKED HOST KEY") ||
               strstr(s->messages, "differs from the key for the IP address");
}

/* Reads the line with which the login script starts sudo. Only the output after it can be a question of sudo. */
static int take_login(Login *login, Attempt *a, Session *s) {
        char *line = strstr(s->output, "\n" LOGIN), *end = line ? strchr(line + 1, '\n') : NULL;
        SshdListener *l = &s->way.listener;
        char port[6] = "";

        if (strstr(s->output, "\n" ELSEWHERE) && s->output[s->size - 1] == '\n')
                return -EADDRNOTAVAIL;
        if (!end)
                return 0;

        receive_messages(s);
        if (has_key_warning(s))
                return -EKEYREVOKED;

        /* Nobody has checked this key, so the operator decides whether the host gets his password. */
        if (a->takes_new_keys && strstr(s->messages, "Permanently added")) {
                fprintf(stderr, "%s: Warning: your ssh configuration accepted this host's key without verifying it.\n",
                        a->address);
                forget_password(login);
        }

        *end = '\0';
        if (!a->destination || sscanf(line + strlen("\n" LOGIN), "%*s %*s %45s %5[0-9]", l->address, port) != 2 ||
            address_check(l->address) < 0)
                *l->address = '\0';
        l->port = (unsigned) strtoul(port, NULL, 10) & 0xffff;

        *end = '\n';
        s->size -= (size_t) (end - s->output);
        memmove(s->output, end, s->size + 1);
        a->at_sudo = true;
        return 0;
}

/* ---- sudo's questions ---- */

static const char *host_name(const Attempt *a) {
        return a->destination ?: "this host";
}

/* A question is a line that is not finished. */
static const char *open_line(const Session *s) {
        const char *end = strrchr(s->output, '\n');

        return end ? end + 1 : s->output;
}

/* sudo-rs shows PAM's question after its own prompt. */
static bool asks_for_password(const char *line) {
        const char *own_end = strchr(line, ']');

        return streq(line, PAM_PROMPT) || (strncmp(line, "[sudo", 5) == 0 && streq(own_end, "] " PAM_PROMPT));
}

static bool has_letters(const char *from, const char *to) {
        for (; from < to; from++)
                if (isalpha((unsigned char) *from))
                        return true;
        return false;
}

/* Shows what sudo has said before its question, such as a menu, or why it asks again. */
static void print_finished_lines(const Attempt *a, const Session *s) {
        for (const char *line = s->output, *end; (end = strchr(line, '\n')); line = end + 1) {
                _cleanup_free_ char *text = has_letters(line, end) ? xstrndup(line, (size_t) (end - line)) : NULL;

                if (text)
                        fprintf(stderr, "%s: %s\n", host_name(a), SHORT(text));
        }
}

/* A question may have ended while the operator typed. The answer would then reach the command, and its log. */
static int send_answer(Session *s, const char *answer) {
        size_t asked = s->size;
        int r;

        r = receive(s);
        if (r < 0 || s->size != asked)
                return r;

        clear_output(s);
        return send_all(s, answer, strlen(answer), now_boot() + LOGIN_SECONDS * USEC_PER_SEC);
}

/* The answer is used once, and is not kept. */
static int relay_question(Attempt *a, Session *s, const char *question) {
        _cleanup_(free_secretp) char *answer = NULL;
        int r;

        print_finished_lines(a, s);
        r = terminal_ask_secret(PURPOSE("sudo on %s asks: %s", host_name(a), SHORT(question)), LOGIN_SECONDS, &answer);
        if (r < 0)
                return r;

        a->after_password = false;
        return send_answer(s, answer);
}

static int give_password(Login *login, Attempt *a, Session *s) {
        int r;

        if (a->passwords == PASSWORD_TRIES)
                return -EKEYREJECTED;

        if (a->passwords > 0) {
                print_finished_lines(a, s);
                forget_password(login);
        }
        if (!login->password) {
                r = terminal_ask_secret(PURPOSE("Password for sudo on %s%s: ", host_name(a),
                                                a->passwords > 0 ? "" : " (it is tried on the next hosts too)"),
                                        LOGIN_SECONDS, &login->password);
                if (r < 0)
                        return r;
        }

        a->passwords++;
        a->after_password = true;
        return send_answer(s, login->password);
}

static int answer_sudo(Login *login, Attempt *a, Session *s) {
        const char *line = open_line(s);

        if (login->remedy)
                return -ENOKEY;
        if (a->questions++ == QUESTIONS_MAX)
                return -EKEYREJECTED;
        if (streq(line, SUDO_PROMPT))
                return relay_question(a, s,
                                      PURPOSE("(question %u, a password or a code; sudo hides which): ", a->questions));

        /* A second module of PAM may ask in the same words. Only a complaint between the two questions means that the
         * password was wrong. */
        if (!asks_for_password(line) || (a->after_password && !has_letters(s->output, line)))
                return relay_question(a, s, line);

        return give_password(login, a, s);
}

/* ---- the login ---- */

static int wait_for_root(Login *login, Attempt *a, Session *s) {
        uint64_t changed = now_boot(), deadline = changed + LOGIN_SECONDS * USEC_PER_SEC;

        for (;;) {
                size_t size = s->size;
                const char *line;
                int r;

                r = wait_for_stream(s, POLLIN, deadline);
                if (r < 0)
                        return r;
                if (s->size != size)
                        changed = now_boot();

                r = a->at_sudo ? 0 : take_login(login, a, s);
                if (r < 0)
                        return r;
                if (!a->at_sudo)
                        continue;
                if (take_status(s) >= 0)
                        return 0;

                line = open_line(s);
                if (!has_letters(line, s->output + s->size))
                        continue;
                if (!asks_for_password(line) && (*line == '@' || now_boot() < changed + QUESTION_PAUSE_USEC))
                        continue;

                r = answer_sudo(login, a, s);
                if (r < 0)
                        return r;

                deadline = now_boot() + LOGIN_SECONDS * USEC_PER_SEC;
        }
}

static int attempt_login(Login *login, Attempt a, Session *s) {
        int r;

        r = start(login, &a, s);
        if (r < 0)
                return r;

        r = wait_for_root(login, &a, s);
        s->reached_sudo = a.at_sudo;
        if (r < 0) {
                if (a.passwords > 0) /* a password that may be wrong would count as a failure on each further host */
                        forget_password(login);
                end_process(s);
                if (r == -ECONNRESET && !a.at_sudo && has_key_warning(s))
                        return -EKEYREVOKED;
                return r;
        }
        return 0;
}

static bool ssh_has_failed(const Session *s) {
        return WIFEXITED(s->status) && WEXITSTATUS(s->status) == 255;
}

static Phrase *quote_ssh(const Session *s) {
        const SshReport report = ssh_report_from_output(s->messages);

        if (report.failure != SSH_FAILURE_UNKNOWN)
                return quote(/* host= */ NULL, "ssh", report.line);

        return quote_output("ssh", *s->messages ? s->messages : s->output);
}

static int explain_elsewhere(const char *destination, Session *s, Error **reterr) {
        char *name = strstr(s->output, "\n" ELSEWHERE) + strlen("\n" ELSEWHERE);

        name[strcspn(name, "\r\n")] = '\0';
        return fail(reterr, -EADDRNOTAVAIL, "\"ssh %s\" leads to the host %s, which does not show this address",
                    destination, SHORT(name), advise_text("Check ~/.ssh/config"));
}

static int explain_sudo(const Session *s, int error, Error **reterr) {
        /* sudo repeats the command that its rules forbid. */
        if (strstr(s->output, "is not allowed to execute") || strstr(s->output, ROOT_SCRIPT_START))
                return fail(reterr, error, "sudo does not allow the login user to run a shell, which setup needs",
                            advise_text(HINT_MANUAL_SETUP));

        if (strstr(s->output, NOEXEC))
                return fail(reterr, error, "the shell that sudo has started cannot start programs",
                            advise_text("Check the sudo rules for \"noexec\""), advise_text(HINT_MANUAL_SETUP));

        return fail(reterr, error, "the login user cannot become root with sudo: %s", quote_output("sudo", s->output),
                    advise_text("Setup needs a login that may run a shell with sudo"), advise_text(HINT_MANUAL_SETUP));
}

static int explain_login(const Login *login, const char *destination, Session *s, int error, Error **reterr) {
        const char *purpose = login->operator.name ? PURPOSE("As %s, try", login->operator.name) : "Try";
        const char *line = open_line(s);

        if (error == -EADDRNOTAVAIL)
                return explain_elsewhere(destination, s, reterr);
        if (error == -EKEYREVOKED)
                return fail(reterr, error,
                            "ssh reports that a host key has changed or is revoked, so no password or key was sent. "
                            "Somebody may be intercepting the connection",
                            advise(purpose, "ssh %s true", destination));
        if (error == -ENOKEY && !asks_for_password(line))
                return fail(reterr, error, "sudo asks %s; %s", quote(NULL, "sudo", SHORT(line)),
                            login->remedy ?: "no answer was given");
        if (error == -ENOKEY)
                return fail(reterr, error, "sudo needs a password; %s", login->remedy ?: "none was given");
        if (error == -EKEYREJECTED)
                return fail(reterr, error, "sudo has not accepted the password");
        if (error == -ETIMEDOUT)
                return fail(reterr, error, "the login timed out after %u s: %s", LOGIN_SECONDS,
                            s->size > 0 ? quote_output("the login", s->output) : quote_ssh(s));
        if (error != -ECONNRESET)
                return fail(reterr, error, "the login failed: %s", strerror(-error));
        if (destination && (ssh_has_failed(s) || s->size == 0))
                return fail(reterr, error, "the ssh login failed: %s", quote_ssh(s),
                            geteuid() != 0 && strstr(s->messages, "Permission denied")
                                    ? advise_text("Under sudo, setup tries root's keys too")
                                    : NULL,
                            advise(purpose, "ssh %s true", destination));
        if (!s->reached_sudo)
                return fail(reterr, error, "the login ended before it ran sudo: %s",
                            quote_output("the login", s->output),
                            destination ? advise(purpose, "ssh %s true", destination) : NULL);

        return explain_sudo(s, error, reterr);
}

/* Somebody who has become root by sudo may mean root's own keys. They do not overrule his doubt about the host. */
static bool root_may_try(const Login *login, const Session *s, int error) {
        return error == -ECONNRESET && login->operator.name && !strstr(s->messages, "connect to host") &&
               !strstr(s->messages, "Host key verification failed");
}

int session_open(Login *login, const char *destination, const char *address, Session **ret, Error **reterr) {
        _cleanup_(session_freep) Session *s = xcalloc(1, sizeof(Session));
        _cleanup_free_ Error *why = NULL;
        int r;

        assert(!destination || address_check(address) >= 0);

        s->fd = s->messages_fd = -EBADF;
        s->output = xmalloc(OUTPUT_SIZE_MAX + 1);

        r = attempt_login(login, (Attempt){ destination, address }, s);
        if (r == -ECONNRESET && strstr(s->output, "must have a tty"))
                r = attempt_login(login, (Attempt){ destination, address, .terminal = true }, s);
        if (r < 0) {
                r = explain_login(login, destination, s, r, &why);
                if (!root_may_try(login, s, r) ||
                    attempt_login(login, (Attempt){ destination, address, .as_root = true }, s) < 0)
                        return fail_with(reterr, r, why);
        }

        s->messages[0] = '\0';
        *ret = TAKE_PTR(s);
        return 0;
}

/* ---- commands ---- */

static int exchange(Session *s, const char *command, const void *data, size_t size, uint64_t deadline) {
        _cleanup_free_ char *line = format("%s %zu\n", command, size);
        int r;

        r = send_all(s, line, strlen(line), deadline);
        if (r < 0)
                return r;

        r = send_all(s, data, size, deadline);
        if (r < 0)
                return r;

        for (;;) {
                r = take_status(s);
                if (r != -EAGAIN)
                        return r;

                r = wait_for_stream(s, POLLIN, deadline);
                if (r < 0)
                        return r;
        }
}

int session_run(Session *s, const char *command, const void *data, size_t size, unsigned seconds, char **ret,
                Error **reterr) {
        int r;

        clear_output(s);
        r = exchange(s, command, data, size, now_boot() + seconds * USEC_PER_SEC);
        if (r == -ETIMEDOUT)
                return fail(reterr, r, "timed out after %u s: %s", seconds, quote_output(command, s->output));
        if (r == -ECONNRESET)
                return fail(reterr, r, "the ssh session was closed: %s", quote_ssh(s));
        if (r < 0)
                return fail(reterr, r, "the login failed: %s", strerror(-r));

        *ret = xstrdup(s->output);
        return r;
}
