/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "model.h"

#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "basic/json-util.h"

#define FDS_MAX 64

static uint64_t now;

void model_abort(const char *file, int line, const char *condition) {
        fprintf(stderr, "%s:%d: %s is false\n", file, line, condition);
        abort();
}

uint64_t model_now(void) {
        if (now == 0) {
                const char *start = getenv("SIMULATION_USEC");

                REQUIRE(start);
                now = strtoull(start, NULL, 10);
        }
        return now;
}

void model_advance(uint64_t usec) {
        now = model_now() + usec;
}

bool is_canceled(int cancel_fd) {
        return cancel_fd >= 0 && poll(&(struct pollfd){ .fd = cancel_fd, .events = POLLIN }, 1, 0) > 0;
}

void model_tell(json_t *message) {
        REQUIRE(json_object_set_new(message, "usec", json_integer((json_int_t) model_now())) >= 0);
        REQUIRE(json_dumpf(message, stdout, JSON_COMPACT) >= 0 && putchar('\n') != EOF);
        json_decref(message);
}

static json_t *receive(void) {
        _cleanup_free_ char *line = NULL;
        size_t size = 0;
        json_t *reply;

        if (fflush(stdout) == EOF || getline(&line, &size, stdin) < 0)
                _exit(EXIT_FAILURE); /* The model has exited. */

        reply = json_loads(line, 0, NULL);
        REQUIRE(reply);
        return reply;
}

/* Returns twice: first in a copy of the worker, and in the original after the copy has exited. */
static void branch(void) {
        off_t offsets[FDS_MAX];
        int status;
        pid_t pid;

        for (int fd = STDERR_FILENO + 1; fd < FDS_MAX; fd++)
                offsets[fd] = lseek(fd, 0, SEEK_CUR);

        pid = fork();
        REQUIRE(pid >= 0);
        if (pid == 0)
                return model_tell(json_pack("{sb}", "branched", true));

        REQUIRE(waitpid(pid, &status, 0) == pid);
        for (int fd = STDERR_FILENO + 1; fd < FDS_MAX; fd++)
                if (offsets[fd] >= 0)
                        (void) lseek(fd, offsets[fd], SEEK_SET);
        model_tell(json_pack("{si}", "exit", WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status)));
}

json_t *model_ask(json_t *message) {
        json_t *reply;

        model_tell(message);
        for (reply = receive(); json_object_get(reply, "branch"); reply = receive()) {
                json_decref(reply);
                branch();
        }

        now = (uint64_t) json_get_integer(reply, "usec", 0);
        if (json_object_get(reply, "timer")) /* The worker tells the end of its window from a stop by si_code. */
                REQUIRE(syscall(SYS_rt_sigqueueinfo, getpid(), SIGTERM,
                                &(siginfo_t){ .si_signo = SIGTERM, .si_code = SI_TIMER }) >= 0);
        if (json_object_get(reply, "signal"))
                REQUIRE(kill(getpid(), (int) json_get_integer(reply, "signal", 0)) >= 0);
        return reply;
}
