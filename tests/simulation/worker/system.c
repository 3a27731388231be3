/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Replaces the library functions for time, syncing, the system bus and the journal. meson.build lists them. */

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <sys/uio.h>
#include <systemd/sd-bus.h>
#include <time.h>
#include <unistd.h>

#include "basic/json-util.h"
#include "basic/string-util.h"
#include "model.h"

/* Simulated time is free, but calls are not, and the worker polls ten times a second while it waits. */
#define SLEEP_MIN_MSEC 1000

/* All clocks show the same time. */
WRAP(int, clock_gettime, clockid_t clock, struct timespec *ret) {
        ret->tv_sec = (time_t) (model_now() / USEC_PER_SEC);
        ret->tv_nsec = (long) (model_now() % USEC_PER_SEC) * 1000;
        return 0;
}

WRAP(time_t, time, time_t *ret) {
        time_t seconds = (time_t) (model_now() / USEC_PER_SEC);

        if (ret)
                *ret = seconds;
        return seconds;
}

/* Signals arrive only during calls to the model, so a descriptor that is not ready now stays so until the timeout. */
WRAP(int, poll, struct pollfd *fds, nfds_t n, int msec) {
        int r = ppoll(fds, n, &(struct timespec){}, NULL);

        REQUIRE(msec >= 0);
        if (r == 0 && msec > 0)
                model_advance((uint64_t) (msec > SLEEP_MIN_MSEC ? msec : SLEEP_MIN_MSEC) * USEC_PER_MSEC);
        return r;
}

WRAP(int, __poll_chk, struct pollfd *fds, nfds_t n, int msec, size_t size) {
        return __wrap_poll(fds, n, msec);
}

WRAP(unsigned, sleep, unsigned seconds) {
        model_advance(seconds * USEC_PER_SEC);
        return 0;
}

WRAP(int, fsync, int fd) {
        _cleanup_json_ json_t *reply = NULL;
        char link[64], path[PATH_MAX] = "";

        (void) snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
        REQUIRE(readlink(link, path, sizeof(path) - 1) > 0);

        reply = model_ask(json_pack("{ss ss ss}", "service", "disk", "target", path, "method", "fsync"));
        if (!json_object_get(reply, "errno"))
                return 0;

        errno = (int) json_get_integer(reply, "errno", 0);
        return -1;
}

/* Only one worker runs at a time, but the original of a branch would keep the job log locked while it waits. */
WRAP(int, flock, int fd, int operation) {
        return 0;
}

WRAP(int, sd_bus_open_system, sd_bus **ret) {
        return -ECONNREFUSED;
}

WRAP(int, sd_journal_sendv, const struct iovec *iov, int n) {
        json_t *fields = json_array();

        for (int i = 0; i < n; i++)
                REQUIRE(json_array_append_new(fields, json_stringn(iov[i].iov_base, iov[i].iov_len)) >= 0);
        model_tell(json_pack("{so}", "journal", fields));
        return 0;
}

WRAP(int, sd_journal_sendv_with_location, const char *file, const char *line, const char *function,
     const struct iovec *iov, int n) {
        return __wrap_sd_journal_sendv(iov, n);
}
