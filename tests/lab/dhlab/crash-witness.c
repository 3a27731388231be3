/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Linked into every program of dhetcd in the lab. Writes a crash to the journal, because systemd notices only that of a
 * unit's main process. A signal that another process has sent is no crash. */

#define _GNU_SOURCE

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static void on_signal(int number, siginfo_t *info, void *context) {
        static const struct sockaddr_un journal = { AF_UNIX, "/run/systemd/journal/socket" };
        char text[256];
        int size;

        if (info->si_code > 0 || (number == SIGABRT && info->si_pid == getpid())) {
                size = snprintf(text, sizeof(text), "LAB_CRASH=1\nMESSAGE=%.64s crashed with signal %d\n",
                                program_invocation_short_name, number);
                (void) sendto(socket(AF_UNIX, SOCK_DGRAM, 0), text, (size_t) size, MSG_DONTWAIT,
                              (const struct sockaddr *) &journal, sizeof(journal));
        }
        (void) raise(number);
}

__attribute__((constructor)) static void catch_crashes(void) {
        static const int signals[] = { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP };
        static char stack[65536]; /* for a stack overflow */
        const struct sigaction action = { .sa_sigaction = on_signal,
                                          .sa_flags = SA_SIGINFO | SA_RESETHAND | SA_ONSTACK };

        (void) sigaltstack(&(stack_t){ .ss_sp = stack, .ss_size = sizeof(stack) }, NULL);
        for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
                (void) sigaction(signals[i], &action, NULL);
}
