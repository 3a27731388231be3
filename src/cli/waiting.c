/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "waiting.h"

#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <termios.h>

#include "cli.h"

#define FIRST_MSEC 2000
#define NEXT_MSEC 1000

struct Waiting {
        const char *text;
        pthread_t thread;
        int stop; /* an eventfd */
};

/* A terminal that does not echo is asking for a password, or belongs to a pager. */
static bool terminal_is_free(void) {
        struct termios modes;

        return tcgetpgrp(STDERR_FILENO) == getpgrp() && tcgetattr(STDERR_FILENO, &modes) >= 0 && (modes.c_lflag & ECHO);
}

static void *tick(void *userdata) {
        const Waiting *w = userdata;
        bool shown = false;

        while (poll(&(struct pollfd){ .fd = w->stop, .events = POLLIN }, 1, shown ? NEXT_MSEC : FIRST_MSEC) == 0) {
                if (!terminal_is_free())
                        continue;

                fprintf(stderr, "%s.", shown ? "" : w->text);
                fflush(stderr);
                shown = true;
        }
        if (shown)
                fputc('\n', stderr);
        return NULL;
}

Waiting *waiting_begin(const char *text) {
        _cleanup_free_ Waiting *w = NULL;

        if (args.quiet || args.json != JSON_OFF || !isatty(STDERR_FILENO))
                return NULL;

        w = xmalloc(sizeof(Waiting));

        *w = (Waiting){ .text = text, .stop = eventfd(0, EFD_CLOEXEC) };
        if (w->stop < 0)
                return NULL;

        if (pthread_create(&w->thread, NULL, tick, w) != 0) {
                close(w->stop);
                return NULL;
        }
        return TAKE_PTR(w);
}

void waiting_end(Waiting *w) {
        if (!w)
                return;

        (void) eventfd_write(w->stop, 1);
        (void) pthread_join(w->thread, NULL);
        close(w->stop);
        free(w);
}
