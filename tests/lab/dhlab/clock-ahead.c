/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* For LD_PRELOAD: the wall clock is an hour ahead. All other clocks, and so all deadlines, stay as they are.
 * If ONLY_WITH is defined as a path, the clock is ahead only while that file exists. */

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t id, struct timespec *ret) {
        if (syscall(SYS_clock_gettime, id, ret) < 0)
                return -1;

#ifdef ONLY_WITH
        if (access(ONLY_WITH, F_OK) < 0)
                return 0;
#endif
        if (id == CLOCK_REALTIME)
                ret->tv_sec += 3600;
        return 0;
}

time_t time(time_t *ret) {
        struct timespec now = {};

        (void) clock_gettime(CLOCK_REALTIME, &now);
        if (ret)
                *ret = now.tv_sec;
        return now.tv_sec;
}
